// SPDX-License-Identifier: Apache-2.0
// The small pure parts of the room controller: restarts, queue, tokens, names.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { roomLink } from '@nestri/protocol'
import { aRoom, NOW_MS } from '../../test/support/room-fixtures.ts'
import { mergeConditions, timestamp } from '../api/conditions.ts'
import { relayRoomName, roomKeyOf } from '../api/labels.ts'
import { accessDigest, roomRunnerClaims } from './children/access.ts'
import { afterEnd, GOOD_RUN_MS } from './decide/runner-end.ts'

const CRASH = { policy: 'Always', kind: 'crash', everReady: true, ranMs: 1_000 } as const

test('waits between runners double from 10 s to 5 minutes and end after five', () => {
  const waits = [0, 1, 2, 3, 4, 5].map((restarts) => afterEnd({ ...CRASH, restarts }))
  assert.deepEqual(
    waits.map((verdict) => (verdict.kind === 'restart' ? verdict.afterMs : verdict.because)),
    [10_000, 20_000, 40_000, 80_000, 160_000, 'limit'],
  )
})

test('a run of ten minutes makes the count begin anew', () => {
  assert.deepEqual(afterEnd({ ...CRASH, restarts: 5, ranMs: GOOD_RUN_MS }), {
    kind: 'restart',
    afterMs: 10_000,
    restarts: 1,
  })
})

test('what the policy allows depends on who is to blame', () => {
  const kinds = (change: object): string => afterEnd({ ...CRASH, restarts: 0, ...change }).kind
  assert.equal(kinds({ policy: 'BeforeReady' }), 'giveUp')
  assert.equal(kinds({ policy: 'BeforeReady', everReady: false }), 'restart')
  assert.equal(kinds({ policy: 'BeforeReady', kind: 'disruption' }), 'restart')
  assert.equal(kinds({ policy: 'Never', kind: 'disruption' }), 'giveUp')
  assert.equal(kinds({ kind: 'permanent' }), 'giveUp')
})

test('tokens say the room by namespace and name, and what they were signed for is told apart', () => {
  const room = aRoom({ session: { visibility: 'public', seats: 2 } })
  const access = { epoch: 1, keyId: 'k', relay: { namespace: 'play', name: 'main' }, publicURL: 'http://a' }
  assert.deepEqual(roomRunnerClaims(room, { ...access, epoch: 4 }), {
    use: 'runner',
    room: 'play.doom',
    uid: 'room-uid',
    epoch: 4,
    generation: 0,
    public: true,
    seats: 2,
    maxViewers: 64,
  })
  const digests = [
    accessDigest(room, access),
    accessDigest(room, { ...access, epoch: 2 }),
    accessDigest(room, { ...access, removed: ['AAAAAAAAAAA'] }),
    accessDigest(room, { ...access, keyId: 'l' }),
    accessDigest(room, { ...access, publicURL: 'http://b' }),
    accessDigest(aRoom({ session: { visibility: 'public', seats: 2, accessGeneration: 1 } }), access),
  ]
  assert.equal(new Set(digests).size, digests.length)
  assert.equal(accessDigest(room, access), digests[0])
})

test('a link carries its token where no server sees it', () => {
  const link = roomLink({ origin: 'https://play.example/', room: 'play.doom', token: 'abc' })
  assert.equal(link, 'https://play.example/?room=play.doom#token=abc')
})

test('names at the relay lead back to the room', () => {
  assert.deepEqual(roomKeyOf(relayRoomName({ namespace: 'a', name: 'b.c' })), { namespace: 'a', name: 'b.c' })
  assert.equal(roomKeyOf('plain'), undefined)
})

test('a type that was published stays, and a long message is cut', () => {
  const before = [{ type: 'Old', status: 'True', reason: 'Was', lastTransitionTime: timestamp(0) }] as const
  const conditions = mergeConditions(
    before,
    [{ type: 'New', status: 'True', reason: 'Is', message: 'x'.repeat(3_000) }],
    { nowMs: NOW_MS, generation: 2 },
  )
  assert.deepEqual(
    conditions.map(({ type, message }) => [type, message?.length]),
    [
      ['New', 2_000],
      ['Old', undefined],
    ],
  )
})
