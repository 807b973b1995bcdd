// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RoomInfo } from '@nestri/protocol'
import { roomSummary } from './room-summary.ts'

test('a room of the list says how long it runs, who is there and what makes the picture', () => {
  const room: RoomInfo = {
    id: 'x',
    room: 'doom',
    epoch: 1,
    state: 'live',
    code: 'live',
    reason: '',
    public: true,
    sinceUnixMs: 100_000,
    players: 1,
    spectators: 2,
    seats: [{ seat: 0, holder: 'a', connected: true }],
    encoder: { name: 'x264enc', codec: 'h264', type: 'software', memory: 'system', fallbackReason: '', rejected: [] },
    stats: null,
  }
  assert.deepEqual(roomSummary(room, 3_800_000), {
    state: 'Live for 1 h 1 min',
    people: '3 viewers, seat taken',
    video: 'H.264, encoded on the CPU',
  })
  assert.equal(roomSummary({ ...room, state: 'waiting', encoder: null, reason: 'no GPU' }, 0).video, 'no GPU')
  const elsewhere = roomSummary({ ...room, sinceUnixMs: 0, seats: [], encoder: null }, 3_800_000)
  assert.deepEqual(elsewhere, { state: 'Live', people: '3 viewers', video: 'On another relay' })
})
