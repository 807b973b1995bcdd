// SPDX-License-Identifier: Apache-2.0
// A room on a relay with three pods plays on while every pod is replaced, one is killed, and all but one go.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { RelayObject, RelayPodStatus } from '../support/cluster/rooms.ts'
import { step, type Suite } from '../support/cluster/suite.ts'
import { longestPauseMs } from '../support/frames.ts'
import { DRAIN_SECONDS, type Mesh, openMesh, PODS, RELAY, signalling, untilMeshed } from './mesh.support.ts'

const NAMESPACE = 'e2e-mesh-failover'
/** Longest time without a new picture that is no fault, on a machine that is busy with all of it. */
const MAX_BLACK_MS = 10_000

describe('a room on a relay with several pods', () => {
  const stack = new AsyncDisposableStack()
  let mesh: Mesh
  let suite: Suite

  before(async () => {
    mesh = await openMesh(stack, NAMESPACE)
    suite = mesh.suite
    await mesh.playsOn()
    await Promise.all(Object.values(mesh.pages).map((page) => longestPauseMs(page)))
  })
  after(async () => await stack.disposeAsync())

  const relayPods = async (): Promise<RelayPodStatus[]> =>
    (await suite.kubectl.get<RelayObject>(NAMESPACE, ['nrl', RELAY]))?.status?.pods ?? []
  const uidOf = async (pod: string): Promise<string | undefined> =>
    (await suite.kubectl.get(NAMESPACE, ['pod', pod]))?.metadata.uid

  const rows = async (what: string): Promise<void> => {
    for (const [name, page] of Object.entries(mesh.pages)) {
      const blackMs = Math.round(await longestPauseMs(page))
      console.log(`row: ${what} ${name} ${blackMs} ms`)
      assert.ok(blackMs < MAX_BLACK_MS, `${name}: ${blackMs} ms without a picture\n${signalling.join('\n')}`)
    }
    signalling.length = 0
  }

  step('plays on while every relay pod is replaced', async () => {
    const names = Array.from({ length: PODS }, (_, ordinal) => `${RELAY}-${ordinal}`)
    const before = await Promise.all(names.map(uidOf))
    await suite.kubectl.run(['rollout', 'restart', `statefulset/${RELAY}`, '-n', NAMESPACE])
    const replaced = async (): Promise<boolean> => {
      const uids = await Promise.all(names.map(uidOf))
      return uids.every((uid, at) => uid !== undefined && uid !== before[at])
    }
    // Were the room not handed on, each pod that carries it would take the whole time of its drain.
    await waitFor(replaced, { what: 'other relay pods', deadlineMs: DRAIN_SECONDS * 1_000 * 2, everyMs: 500 })
    await untilMeshed(suite, NAMESPACE, PODS)
    await mesh.playsOn()
    await rows('drain-black')
  })

  step('plays on when the relay pod that carries it is killed', async () => {
    const home = await mesh.carrier()
    await suite.kubectl.run(['delete', 'pod', home, '-n', NAMESPACE, '--grace-period=0', '--force'])
    await waitFor(async () => (await mesh.carrier()) !== home, {
      what: 'another relay pod in the status',
      deadlineMs: 30_000,
      everyMs: 200,
    })
    await mesh.playsOn()
    await rows('kill-black')
    await untilMeshed(suite, NAMESPACE, PODS)
  })

  step('gathers on the last pod when the others are scaled away, long before they would have to go', async () => {
    const startedMs = performance.now()
    await suite.kubectl.run(['scale', `nrl/${RELAY}`, '-n', NAMESPACE, '--replicas=1'])
    await waitFor(async () => (await relayPods()).length === 1, {
      what: 'one relay pod',
      deadlineMs: 120_000,
      everyMs: 300,
    })
    const seconds = (performance.now() - startedMs) / 1_000
    assert.ok(seconds < DRAIN_SECONDS, `the others went after ${seconds.toFixed(1)} s`)
    assert.equal(await mesh.carrier(), `${RELAY}-0`)
    await mesh.playsOn()
    await rows('scale-black')
  })
})
