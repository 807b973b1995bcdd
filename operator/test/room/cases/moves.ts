// SPDX-License-Identifier: Apache-2.0
// A runner that has gone to another pod of its relay by itself, and one that has found none.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { timestamp } from '../../../src/api/conditions.ts'
import type { Observed } from '../../../src/room/state/observed.ts'
import { decide, reasons, stored } from '../../support/decisions.ts'
import { NOW_MS, RUNNER_URL, aPod, aRelay, aRoom, aStatus, aRoomInfo, running } from '../../support/room-fixtures.ts'

/** The room plays at main-1, its pod was told main-0. */
function moved(change: Partial<Observed> = {}): Partial<Observed> {
  return {
    room: aRoom({}, aStatus()),
    pod: aPod(running()),
    relays: [aRelay({ replicas: 2 })],
    relayPod: 'main-1',
    info: aRoomInfo({ players: 1 }),
    ...change,
  }
}

test('the status follows a runner to another pod of its relay, and neither pod nor epoch change', () => {
  const plan = decide(moved())
  const { relay, epoch, joinURL, phase } = plan.status
  assert.deepEqual(relay, {
    name: 'main',
    namespace: 'play',
    pod: 'main-1',
    url: 'ws://main-1.main-pods.play.svc:8088',
  })
  assert.deepEqual([epoch, phase, joinURL], [1, 'Streaming', 'http://203.0.113.2:8088/?room=play.doom'])
  assert.deepEqual([plan.create, plan.deletePod], [undefined, undefined])
  assert.equal(plan.access?.publicURL, 'http://203.0.113.2:8088', 'links are written anew')
  const again = decide(moved({ room: stored(plan) }))
  assert.deepEqual(again.status, plan.status)
  assert.equal(again.deletePod, undefined, 'its pod was told another address, and that does not matter')
})

test('a room whose relay pod is gone for good goes on where its runner has found another one', () => {
  const relays = [aRelay({ replicas: 1 })]
  const room = aRoom({}, aStatus({ relay: { pod: 'main-1', url: RUNNER_URL.replace('main-0', 'main-1') } }))
  const waits = decide(moved({ room, relays, relayPod: 'main-1', relayLink: 'unknown', info: undefined }))
  assert.equal(reasons(waits)['RelayAssigned'], 'RelayNotReady')
  assert.deepEqual([waits.status.epoch, waits.deletePod], [1, undefined])
  assert.equal(waits.wakeAtMs, NOW_MS + 10_000)
  const found = decide(moved({ room: stored(waits), relays, relayPod: 'main-0' }))
  assert.deepEqual([found.status.relay?.pod, found.status.epoch, found.deletePod], ['main-0', 1, undefined])
  const nowMs = NOW_MS + 10_000
  const late = decide(moved({ room: stored(waits), relays, relayLink: 'lost', info: undefined, nowMs }))
  assert.deepEqual([late.status.relay?.pod, late.status.epoch], ['main-0', 2], 'it has not: another runner is told')
  assert.equal(late.deletePod?.uid, 'pod-uid')
})

test('a runner that was told another relay is replaced', () => {
  const url = 'ws://other-0.other-pods.play.svc:8088'
  const room = aRoom({}, aStatus({ relay: { name: 'other', pod: 'other-0', url } }))
  const plan = decide(moved({ room, relays: [aRelay({ name: 'other' })], relayPod: 'other-0', info: undefined }))
  assert.deepEqual([plan.status.epoch, plan.deletePod?.uid], [2, 'pod-uid'])
})

test('a relay pod that the relay’s status does not name yet is no reason to leave the one before', () => {
  const plan = decide(moved({ relayPod: 'main-7' }))
  assert.deepEqual([plan.status.relay?.pod, plan.status.epoch, plan.status.phase], ['main-0', 1, 'Streaming'])
  assert.equal(timestamp(NOW_MS), plan.status.timestamps?.readyAt)
})
