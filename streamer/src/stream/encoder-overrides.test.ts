// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SeatTraits } from '@nestri/protocol'
import { commandsFor, NO_OVERRIDES, withSeat } from './encoder-overrides.ts'

function commandsAfter(...seats: SeatTraits[]) {
  const messages = seats.map((traits, seat) => ({ seat, holder: `v${seat}`, connected: true, ...traits }))
  return commandsFor(messages.reduce((all, message) => withSeat(all, { type: 'seat', ...message }), NO_OVERRIDES))
}

test('a screen is no player', () => {
  assert.deepEqual(commandsAfter({ screenOnly: true }), [{ type: 'seats', players: [] }])
  assert.deepEqual(commandsAfter({ screenOnly: true }, { player: 0, fixedPlayer: true }), [
    { type: 'seats', players: [{ viewer: 'v1', player: 0, isFixed: true }] },
  ])
})

test('the layout is that of the first seat that is more than a gamepad', () => {
  const commands = commandsAfter(
    { inputOnly: true, keyboardLayout: 'us' },
    { keyboardLayout: 'de' },
    { keyboardLayout: 'fr' },
  )
  assert.deepEqual(commands.at(-1), { type: 'keyboard-layout', layout: 'de' })
})
