// SPDX-License-Identifier: Apache-2.0
// Turns changes of a running room, as the relay reports them, into one status line each. Pure.

import { unreadGamepads } from '@nestri/protocol'
import type { RoomInfo } from '@nestri/protocol'

/** Lines for the change from `before` to `after`; undefined = the relay does not know the room. */
export function statusLines(before: RoomInfo | undefined, after: RoomInfo | undefined): string[] {
  if (after === undefined) return before?.state === 'live' ? ['the room is gone from the relay'] : []
  return [...stateLines(before, after), ...peopleLines(before, after), ...gamepadLines(before, after)]
}

function stateLines(before: RoomInfo | undefined, { state, reason }: RoomInfo): string[] {
  if (before === undefined || (before.state === state && before.reason === reason)) return []
  if (state === 'live') return before.state === 'live' ? [] : ['the room is live again']
  return [reason === '' ? `the room is ${state}` : `the room is ${state}: ${reason}`]
}

function peopleLines(before: RoomInfo | undefined, after: RoomInfo): string[] {
  const is = people(after)
  return is === people(before) ? [] : [is]
}

function gamepadLines(before: RoomInfo | undefined, after: RoomInfo): string[] {
  const known = new Set(unreadGamepads(before?.stats).map(({ pad }) => pad))
  return unreadGamepads(after.stats)
    .filter(({ pad }) => !known.has(pad))
    .map(({ pad }) => `gamepad ${pad + 1} is pressed, but no program reads it; see docs/gamepads.md`)
}

/** `1 player, 2 spectators`. */
function people(info: RoomInfo | undefined): string {
  const { players, spectators } = info ?? { players: 0, spectators: 0 }
  if (players + spectators === 0) return 'nobody is watching'
  return [count(players, 'player'), count(spectators, 'spectator')].filter((text) => text !== '').join(', ')
}

function count(number: number, word: string): string {
  return number === 0 ? '' : `${number} ${word}${number === 1 ? '' : 's'}`
}
