// SPDX-License-Identifier: Apache-2.0
// Rooms that hold a GPU while nobody plays: without a picture, or with spectators only.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Room } from '../../../src/api/room.ts'
import { isAsleep } from '../../../src/room/decide/lifecycle.ts'
import type { Observed } from '../../../src/room/state/observed.ts'
import { decide, reasons, stored } from '../../support/decisions.ts'
import { NOW_MS, aPod, aRelay, aRoom, aStatus, aRoomInfo, running } from '../../support/room-fixtures.ts'

type Step = [atSeconds: number, seen: Partial<Observed>]

/** Decides at each step from the stored status alone, as a restarted operator does, and returns the room at the end. */
function after(session: Partial<Room['spec']['session']>, ...steps: Step[]): { room: Room; suspended: string } {
  let room = aRoom({ session }, aStatus())
  let suspended = ''
  for (const [atSeconds, seen] of steps) {
    const plan = decide({ room, pod: aPod(running()), nowMs: NOW_MS + atSeconds * 1000, ...seen })
    room = stored(plan, room)
    suspended = reasons(plan)['Suspended'] ?? ''
  }
  return { room, suspended }
}

const EMPTY = { info: aRoomInfo() }
const PLAYED = { info: aRoomInfo({ players: 1, spectators: 1 }) }
const WATCHED = { info: aRoomInfo({ spectators: 1 }) }
const NO_RELAY_POD = { relays: [aRelay({ replicas: 0 })], relayLink: 'lost' } as const

const NOT_LIVE: Record<string, Partial<Observed>> = {
  'whose picture has stalled': { info: aRoomInfo({ state: 'waiting', code: 'stalled' }) },
  'whose runner is away': { info: aRoomInfo({ state: 'waiting', code: 'runner-lost' }) },
  'whose runner is away while a tab stays open': {
    info: aRoomInfo({ state: 'waiting', code: 'runner-lost', players: 1 }),
  },
  'that its relay has forgotten': {},
  'whose relay is scaled to zero': NO_RELAY_POD,
  'whose relay is deleted': { relays: [], relayLink: 'unknown' },
}
for (const [how, seen] of Object.entries(NOT_LIVE)) {
  test(`a room ${how} gives its GPU back after the idle timeout`, () => {
    const steps: Step[] = [
      [0, PLAYED],
      [5_000, seen],
    ]
    assert.equal(after({}, ...steps, [5_899, seen]).suspended, 'NotSuspended')
    assert.equal(after({}, ...steps, [5_900, seen]).suspended, 'IdleTimeout')
    assert.equal(after({ idleTimeoutSeconds: 0 }, ...steps, [99_000, seen]).suspended, 'NotSuspended')
    const { room } = after({}, ...steps, [5_500, seen])
    assert.equal(
      decide({ room, pod: aPod(running()), nowMs: NOW_MS + 5_800_000, ...seen }).wakeAtMs,
      NOW_MS + 5_900_000,
    )
  })
}

test('a room that lost its relay before it was ever ready gives its GPU back too', () => {
  assert.equal(after({}, [0, NO_RELAY_POD], [899, NO_RELAY_POD]).suspended, 'NotSuspended')
  assert.equal(after({}, [0, NO_RELAY_POD], [900, NO_RELAY_POD]).suspended, 'IdleTimeout')
})

test('a room is not suspended while people may play at a relay that the operator cannot ask', () => {
  for (const relayLink of ['lost', 'unknown'] as const) {
    assert.equal(after({}, [0, EMPTY], [1, { relayLink }], [9_000, { relayLink }]).suspended, 'NotSuspended')
  }
})

test('spectators keep a room running unless spectatorTimeoutSeconds is set', () => {
  const { room, suspended } = after({}, [0, WATCHED], [604_800, WATCHED])
  assert.deepEqual([suspended, room.status?.timestamps?.spectatorsOnlyAt], ['NotSuspended', undefined])
})

const LIMIT = { spectatorTimeoutSeconds: 600 }

test('a room with spectators only falls asleep after their time, also across a restart of the operator', () => {
  const steps: Step[] = [
    [0, PLAYED],
    [1_000, WATCHED],
    [1_300, { relayLink: 'unknown' }],
  ]
  assert.equal(after(LIMIT, ...steps, [1_599, WATCHED]).suspended, 'NotSuspended')
  const { room, suspended } = after(LIMIT, ...steps, [1_600, WATCHED])
  assert.deepEqual([suspended, isAsleep(room)], ['SpectatorTimeout', true])
})

test("the spectators' time starts over with a player or a later visit, but not with a reconnect", () => {
  assert.equal(after(LIMIT, [0, WATCHED], [500, PLAYED], [510, WATCHED], [700, WATCHED]).suspended, 'NotSuspended')
  assert.equal(after(LIMIT, [0, WATCHED], [100, EMPTY], [700, WATCHED]).suspended, 'NotSuspended')
  assert.equal(after(LIMIT, [0, WATCHED], [500, EMPTY], [510, WATCHED], [600, WATCHED]).suspended, 'SpectatorTimeout')
})
