// SPDX-License-Identifier: Apache-2.0
// Who is which player, and which swaps this page may offer. Pure.

import type { SeatInfo, StreamStats } from '@nestri/protocol'
import { playersOf, viewerName } from '@nestri/protocol/viewer'

export interface Roster {
  /** This page's player numbers, from 0. */
  own: number[]
  /** In the game's order. `players` is empty if the room does not number them. */
  rows: { seat: number; name: string; players: number[] }[]
  /** The numbers that this page may give to a seat. Empty if it may not swap. */
  choices: number[]
}

export function rosterOf(
  viewer: string | undefined,
  seats: readonly SeatInfo[],
  stats: Pick<StreamStats, 'gamepadPlayers'> | null,
): Roster {
  const playing = seats.filter(({ screenOnly }) => screenOnly !== true)
  const rows = playing.flatMap(({ seat, holder, name, connected }) => {
    if (holder === null) return []
    const known = holder === viewer ? 'You' : (name ?? viewerName(holder))
    return { seat, name: connected ? known : `${known} (connection lost)`, players: playersOf(holder, seats, stats) }
  })
  const leader =
    seats.find(({ owner }) => owner) ?? seats.find(({ holder, inputOnly }) => holder !== null && inputOnly !== true)
  // Only relays that understand a swap send numbers.
  const maySwap = leader?.holder === viewer && playing.length > 1 && rows.some(({ players }) => players.length > 0)
  return {
    own: playersOf(viewer, seats, stats),
    rows: rows.toSorted((a, b) => (a.players[0] ?? a.seat) - (b.players[0] ?? b.seat)),
    choices: maySwap ? playing.map((_, player) => player) : [],
  }
}

/** Such as `Player 2` or `Players 1 and 3`. Without numbers it is `Players`. */
export function playersText(players: readonly number[]): string {
  // Not Intl.ListFormat: its first use loads locale data, which delays the first frame.
  const numbers = players.map((player) => player + 1)
  const last = numbers.pop()
  if (last === undefined) return 'Players'
  return numbers.length === 0 ? `Player ${last}` : `Players ${numbers.join(', ')} and ${last}`
}
