// SPDX-License-Identifier: Apache-2.0
// The chart is uninstalled while a room streams: the room goes on, and its namespace can be deleted all the same, because
// nothing waits for an operator that is not there.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { RELEASE } from '@nestri/deploy'
import { pause } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { linksOf, receive, relayIs, relayObject, roomIs, roomObject, roomOf } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, OPERATOR_NAMESPACE, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-uninstall'
const ROOM = 'orphan'
const GONE_WITHIN_MS = 60_000

describe('a release that is uninstalled', () => {
  let suite: Suite
  let place: Place

  before(async () => {
    suite = await openSuite()
    await install(suite)
    place = await openNamespace(suite, NAMESPACE)
    await suite.kubectl.applyObjects(NAMESPACE, relayObject('nestri'), roomObject(ROOM))
    await relayIs(suite, NAMESPACE, 'nestri')
    await roomIs(suite, NAMESPACE, ROOM, 'Streaming')
  })
  after(async () => {
    await place?.[Symbol.asyncDispose]()
    // The journeys after this one find the chart as they need it.
    await install(suite)
  })

  step('leaves a live room and its viewers alone', async () => {
    using viewer = receive((await linksOf(suite, NAMESPACE, ROOM)).player)
    await viewer.playing()
    const uid = (await roomOf(suite, NAMESPACE, ROOM)).status?.pod?.uid
    const { videoPackets } = viewer.received
    await suite.helm.run(['uninstall', RELEASE, '--namespace', OPERATOR_NAMESPACE, '--wait'])
    await pause(5_000)
    assert.ok(viewer.received.videoPackets > videoPackets + 100, 'media went on')
    assert.equal(viewer.received.lost, 0)
    assert.equal((await roomOf(suite, NAMESPACE, ROOM)).status?.pod?.uid, uid)
    const definitions = await suite.kubectl.run(['get', 'crd', '-o', 'name'])
    assert.match(definitions, /nestrirooms\.nestri\.io/)
    assert.match(definitions, /nestrirelays\.nestri\.io/)
  })

  step('leaves a namespace that can be deleted within 60 s, with the room in it', async () => {
    const startedMs = performance.now()
    await suite.kubectl.run(['delete', 'namespace', NAMESPACE], { timeoutMs: GONE_WITHIN_MS })
    console.log(`row: namespace gone after ${((performance.now() - startedMs) / 1000).toFixed(1)} s`)
    const left = await suite.kubectl.call(['get', 'namespace', NAMESPACE])
    assert.match(left.stderr, /not found/)
  })

  step('can be installed again', async () => {
    await install(suite)
    const pods = await suite.kubectl.run(['get', 'deploy', '-n', OPERATOR_NAMESPACE, '-o', 'wide'])
    assert.match(pods, /2\/2/)
  })
})
