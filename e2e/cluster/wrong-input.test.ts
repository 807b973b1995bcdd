// SPDX-License-Identifier: Apache-2.0
// What people get wrong, and what they are told: by the API server where it can know, by a condition where only the
// cluster knows.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { condition, relayIs, relayObject, roomIs, roomObject, roomOf, roomSays } from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-wrong'

describe('a person who gets something wrong', () => {
  let suite: Suite
  let place: Place

  before(async () => {
    suite = await openSuite()
    await install(suite)
    place = await openNamespace(suite, NAMESPACE)
    await suite.kubectl.applyObjects(NAMESPACE, relayObject('nestri'))
    await relayIs(suite, NAMESPACE, 'nestri')
  })
  after(async () => {
    await place?.[Symbol.asyncDispose]()
  })

  /** Applies a room that the API server is to refuse, and returns its words. */
  const refused = async (text: string): Promise<string> => {
    const { status, stderr } = await suite.kubectl.call(['apply', '-n', NAMESPACE, '-f', '-'], { input: text })
    assert.notEqual(status, 0, 'the room was accepted')
    return stderr
  }
  const refusedRoom = async (spec: object): Promise<string> =>
    await refused(JSON.stringify(roomObject('refused', spec)))
  const applyRoom = async (name: string, spec: object): Promise<void> => {
    await suite.kubectl.applyObjects(NAMESPACE, roomObject(name, spec))
  }
  const deleteRoom = async (name: string): Promise<void> => {
    await suite.kubectl.run(['delete', 'nr', name, '-n', NAMESPACE])
  }

  step('is told by kubectl apply about YAML that is none, unknown fields, and impossible combinations', async () => {
    assert.match(await refused('kind: NestriRoom\n  metadata: {'), /error parsing|yaml|YAML/)
    assert.match(await refusedRoom({ flavour: 'demo' }), /unknown field "spec\.flavour"/)
    assert.match(await refusedRoom({ video: { bitDepth: 10 } }), /bitDepth 10 needs video.codec h265 or av1/)
    assert.match(await refusedRoom({ display: { widthPixels: 641 } }), /spec\.display\.widthPixels.*multiple of 2/)
    const hardware = { video: { encoder: { type: 'hardware', fallback: 'deny' } } }
    assert.match(await refusedRoom(hardware), /needs a GPU; set gpu\.mode, or video\.encoder\.fallback to allow/)
  })

  step('who names a relay that is not there is told so, and the room goes on once it is', async () => {
    await applyRoom('lost', { relayRef: { name: 'nowhere' } })
    const said = await roomSays(suite, NAMESPACE, 'lost', { type: 'RelayAssigned', reason: 'RelayNotFound' })
    assert.match(said.message ?? '', /nowhere does not exist/)
    await suite.kubectl.applyObjects(NAMESPACE, relayObject('nowhere'))
    await roomIs(suite, NAMESPACE, 'lost', 'Streaming')
    await deleteRoom('lost')
    await suite.kubectl.run(['delete', 'nrl', 'nowhere', '-n', NAMESPACE, '--wait=false'])
  })

  step('who names an image that is not there is told which, and why', async () => {
    const image = 'localhost:1/nestri/nothing:1'
    await applyRoom('imageless', { runner: { image } })
    const said = await roomSays(suite, NAMESPACE, 'imageless', { type: 'RunnerReady', reason: 'ImagePullFailed' })
    assert.match(said.message ?? '', /localhost:1\/nestri\/nothing:1 cannot be pulled.*images\.pullSecrets/s)
    const described = await suite.kubectl.run(['describe', 'nr', 'imageless', '-n', NAMESPACE])
    assert.match(described, /Events:[\s\S]*ImagePullFailed/)
    await deleteRoom('imageless')
  })

  step('who asks for a GPU where there is none is told what would help', async () => {
    await applyRoom('gpu', { gpu: { mode: 'exclusive', vendor: 'nvidia', allocation: 'extendedResource' } })
    const said = await roomSays(suite, NAMESPACE, 'gpu', { type: 'PodScheduled', reason: 'NoGPUNode' })
    assert.match(said.message ?? '', /no node of the cluster offers .*nvidia.*spec\.gpu\.mode to none/s)
    assert.equal(condition(await roomOf(suite, NAMESPACE, 'gpu'), 'Ready')?.status, 'False')
    await deleteRoom('gpu')
  })

  step('who asks for more than any node has is told so', async () => {
    await applyRoom('huge', { resources: { requests: { cpu: '900', memory: '1Gi' } } })
    const said = await roomSays(suite, NAMESPACE, 'huge', { type: 'PodScheduled', reason: 'Unschedulable' })
    assert.match(said.message ?? '', /Insufficient cpu/)
    await deleteRoom('huge')
  })

  step('whose game fills the disk is told so, and gets another runner', async () => {
    const resources = {
      requests: { cpu: '50m', memory: '128Mi' },
      limits: { memory: '1Gi', 'ephemeral-storage': '32Mi' },
    }
    await applyRoom('full', { resources })
    await roomIs(suite, NAMESPACE, 'full', 'Streaming')
    const fill = ['dd', 'if=/dev/zero', 'of=/home/nestri/cache', 'bs=1M', 'count=64']
    await suite.kubectl.run(['exec', '-n', NAMESPACE, 'full-runner', '--', ...fill])
    // A kubelet may tell of the end before it tells why; the operator then knows that the node ended the runner, and no more.
    const told = async (): Promise<string | undefined> => {
      const said = condition(await roomOf(suite, NAMESPACE, 'full'), 'RunnerReady')
      return said?.reason === 'DiskFull' || said?.reason === 'Evicted' ? said.message : undefined
    }
    const words = await waitFor(told, { what: 'a full disk', deadlineMs: 180_000, everyMs: 200 })
    assert.match(words, /the disk is full: .*32Mi|node \S+ evicted the runner/s)
    const again = await roomIs(suite, NAMESPACE, 'full', 'Streaming')
    assert.equal(again.status?.epoch, 2)
    await deleteRoom('full')
  })

  step('whose quota is used up is told so, and the room goes on when it is raised', async () => {
    const quota = (pods: string): object => ({
      apiVersion: 'v1',
      kind: 'ResourceQuota',
      metadata: { name: 'small' },
      spec: { hard: { pods } },
    })
    await suite.kubectl.applyObjects(NAMESPACE, quota('1'))
    await applyRoom('over', {})
    const said = await roomSays(suite, NAMESPACE, 'over', { type: 'PodScheduled', reason: 'QuotaExceeded' })
    assert.match(said.message ?? '', /quota of namespace e2e-wrong.*exceeded quota: small/s)
    await suite.kubectl.applyObjects(NAMESPACE, quota('10'))
    await roomIs(suite, NAMESPACE, 'over', 'Streaming')
    await deleteRoom('over')
    await suite.kubectl.run(['delete', 'resourcequota', 'small', '-n', NAMESPACE])
  })
})
