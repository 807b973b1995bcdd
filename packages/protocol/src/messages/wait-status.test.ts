// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { RoomWaitStatus } from './room-info.ts'
import { waitStatusPath, readWaitStatus } from './wait-status.ts'

test('what an operator tells of a room is what the relay reads', () => {
  const outlook: RoomWaitStatus = {
    state: 'queued',
    generation: 3,
    position: 2,
    length: 5,
    latestUnixMs: 1_798_000_000_000,
  }
  const { pathname, searchParams } = new URL(waitStatusPath('play.doom', outlook), 'http://relay')
  assert.equal(pathname, '/api/rooms/play.doom/outlook')
  assert.deepEqual(readWaitStatus(searchParams), outlook)
})

test('a state that is none and a number that is none are refused by their names', () => {
  const read = (query: string) => () => readWaitStatus(new URLSearchParams(query))
  assert.throws(read('state=hungry&generation=1'), /state/)
  assert.throws(read('state=asleep&generation=-1'), /generation.*number/)
  assert.throws(read('state=asleep'), /generation/)
  assert.equal(read('state=asleep&generation=1&mood=good')().state, 'asleep', 'a newer operator may say more')
})
