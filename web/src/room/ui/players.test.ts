// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SeatInfo } from '@nestri/protocol'
import { playersText, rosterOf } from './players.ts'

const SEATS: SeatInfo[] = [
  { seat: 0, holder: 'tv', connected: true, owner: true, screenOnly: true },
  { seat: 1, holder: 'a', name: 'Ada', connected: true, player: 1, fixedPlayer: true },
  { seat: 2, holder: 'b', name: 'Bo', connected: true, player: 0, fixedPlayer: true },
]

test("players are listed in the game's order without the screen, and only the owner swaps", () => {
  assert.deepEqual(
    rosterOf('a', SEATS, null).rows.map(({ name }) => name),
    ['Bo', 'You'],
  )
  assert.deepEqual(rosterOf('a', SEATS, null).choices, [])
  assert.deepEqual(rosterOf('tv', SEATS, null).choices, [0, 1])
})

test('an older relay or runner is offered no swap', () => {
  const unnumbered = SEATS.map(({ seat, holder, connected }) => ({ seat, holder, connected }))
  assert.deepEqual(rosterOf('tv', unnumbered, null).choices, [])
  assert.deepEqual(rosterOf('tv', SEATS, {}).choices, [])
})

test('the badge names each gamepad of the page', () => {
  assert.deepEqual([[], [1], [0, 2]].map(playersText), ['Players', 'Player 2', 'Players 1 and 3'])
  assert.equal(playersText([0, 2, 3]), 'Players 1, 3 and 4')
})

test("a seat beyond the game's players waits, and the owner may give it any number", () => {
  const seats: SeatInfo[] = [
    { seat: 0, holder: 'a', connected: true, owner: true, player: 0 },
    { seat: 1, holder: 'b', connected: true, player: 2 },
  ]
  const { own, waits } = rosterOf('b', seats, null)
  assert.deepEqual([own, waits, rosterOf('a', seats, null).choices], [[], true, [0, 1]])
})
