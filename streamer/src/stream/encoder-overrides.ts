// SPDX-License-Identifier: Apache-2.0
// Settings from the relay that apply to every encoder of a session, including those that start later. Pure.

import { MAX_SEATS, type RelayToRunner } from '@nestri/protocol'
import type { CommandBody } from '../encoder/contract.ts'

export interface EncoderOverrides {
  /** Whether anybody looks at the room, as far as the relay tells it. */
  readonly watched: boolean
  /** Players who have neither keyboard nor mouse. */
  readonly gamepadsOnly: readonly string[]
  /** The holder of each seat, or an empty name. */
  readonly seats: readonly string[]
  /** Whether the player wants half the frames, and those sharper. */
  readonly halved: boolean
}

/** What an encoder does that was told nothing. */
export const NO_OVERRIDES: EncoderOverrides = { watched: true, gamepadsOnly: [], seats: [], halved: false }

/** The commands that take an encoder from some orders to others. */
export function commandsFor(overrides: EncoderOverrides, before: EncoderOverrides = NO_OVERRIDES): CommandBody[] {
  const { watched, gamepadsOnly, seats, halved } = overrides
  const commands: CommandBody[] = []
  if (watched !== before.watched) commands.push({ type: 'watched', watched })
  if (gamepadsOnly.join() !== before.gamepadsOnly.join()) commands.push({ type: 'pads-only', viewers: gamepadsOnly })
  if (seats.join() !== before.seats.join()) commands.push({ type: 'seats', holders: seats })
  if (halved !== before.halved) commands.push({ type: 'halved', halved })
  return commands
}

/** The overrides after the relay has reported a seat. */
export function withSeat(
  overrides: EncoderOverrides,
  { seat, holder, keys = true }: Extract<RelayToRunner, { type: 'seat' }>,
): EncoderOverrides {
  const length = Math.max(overrides.seats.length, Math.min(seat + 1, MAX_SEATS))
  const seats = Array.from({ length }, (_, index) => (index === seat ? holder : overrides.seats[index]) ?? '')
  const rest = overrides.gamepadsOnly.filter((viewer) => viewer !== holder && seats.includes(viewer))
  return { ...overrides, seats, gamepadsOnly: holder === null || keys ? rest : [...rest, holder] }
}
