// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RoomInfo } from '@nestri/protocol'
import { aRoom, aStatus, aRoomInfo } from '../../../test/support/room-fixtures.ts'
import { findRunner } from './observe.ts'

const BOUND = { namespace: 'play', relay: 'main', pod: 'main-0' }

/** Where the runner is, for what relay pods say; `main-0 gone` = at none of them. */
function find(said: Record<string, Partial<RoomInfo>>, cut: readonly string[] = []): string {
  const locations = Object.entries(said).map(([pod, change]) => ({
    pod: { ...BOUND, relay: pod.replace(/-\d+$/, ''), pod },
    info: aRoomInfo(change),
  }))
  const { pod, isThere } = findRunner(
    aRoom({}, aStatus({ epoch: 2 })),
    { bound: BOUND, relayRoom: 'play.doom' },
    { locations: () => locations, isConnected: (one) => !cut.includes(one.pod) },
  )
  return isThere ? pod.pod : `${pod.pod} gone`
}

const LOST = { epoch: 2, state: 'waiting', code: 'runner-lost' } as const

test('a runner is where it is connected, and its own pod counts before others', () => {
  assert.equal(find({ 'main-0': { epoch: 2 } }), 'main-0')
  assert.equal(find({ 'main-0': LOST, 'main-1': { epoch: 2 } }), 'main-1')
  assert.equal(find({ 'main-0': { epoch: 2 }, 'main-1': { epoch: 2 } }), 'main-0')
  assert.equal(find({ 'main-0': { epoch: 2 }, 'main-1': { epoch: 2 } }, ['main-0']), 'main-1')
  assert.equal(find({ 'main-0': LOST, 'main-1': LOST }), 'main-0 gone')
})

test('a runner of another epoch or of a room before this one, or at another relay, is not the room’s', () => {
  assert.equal(find({ 'main-1': { epoch: 1 } }), 'main-0 gone')
  assert.equal(find({ 'main-1': { epoch: 2, uid: 'older' } }), 'main-0 gone')
  assert.equal(find({ 'main-1': { epoch: 2, uid: 'room-uid' } }), 'main-1')
  assert.equal(find({ 'other-0': { epoch: 2 } }), 'main-0 gone')
})
