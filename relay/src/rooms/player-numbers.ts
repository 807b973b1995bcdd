// SPDX-License-Identifier: Apache-2.0
// Gives each seated viewer one of the game's player numbers. Pure.

import { MAX_GAMEPADS } from '@nestri/protocol'
import type { GamepadPlayer } from '@nestri/protocol'

/** A seated viewer. Of its numbers, the first free one counts, in the order of these fields. */
export interface Candidate {
  viewer: string
  /** What it has now. */
  current: number | undefined
  /** What it had on an earlier connection. */
  former: number | undefined
  /** What its pass asks for. */
  preferred: number | undefined
  /** What goes with its seat. */
  ofSeat: number | undefined
}

const ALL = Array.from({ length: MAX_GAMEPADS }, (_, player) => player)

/**
 * A different number for each candidate. Of two equal claims, the earlier candidate's wins.
 * @param further numbers of further gamepads, which a newcomer gets only if no other is left
 */
export function numberPlayers(candidates: readonly Candidate[], further: readonly number[]): Map<string, number> {
  const numbers = new Map<string, number>()
  const give = (choices: (candidate: Candidate) => (number | undefined)[], avoided: readonly number[] = []): void => {
    for (const candidate of candidates.filter(({ viewer }) => !numbers.has(viewer))) {
      const taken = [...numbers.values(), ...avoided]
      const player = choices(candidate).find((one) => one !== undefined && !taken.includes(one))
      if (player !== undefined) numbers.set(candidate.viewer, player)
    }
  }
  give(({ current }) => [current])
  give(({ former }) => [former])
  give(({ preferred }) => [preferred], further)
  give(({ ofSeat }) => [ofSeat], further)
  give(() => ALL, further)
  give(() => ALL)
  return numbers
}

/** The gamepads of a runner's report that are not their viewer's first. */
export function furtherGamepads(reported: readonly GamepadPlayer[]): GamepadPlayer[] {
  return reported.filter(({ viewer }, at) => reported.findIndex((one) => one.viewer === viewer) < at)
}

/**
 * Moves players whose number is beyond the game's `count` to the lowest free ones, in their order.
 * @param held numbers of further gamepads, and of players who may be back in a moment
 */
export function moveDown(numbers: Map<string, number>, count: number, held: readonly number[]): void {
  for (const [viewer] of [...numbers].filter(([, player]) => player >= count).sort((a, b) => a[1] - b[1])) {
    const free = ALL.slice(0, count).find((player) => ![...numbers.values(), ...held].includes(player))
    if (free !== undefined) numbers.set(viewer, free)
  }
}
