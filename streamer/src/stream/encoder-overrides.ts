// SPDX-License-Identifier: Apache-2.0
// Settings from the relay that apply to every encoder of a session, including those that start later. Pure.

import type { CommandBody } from '../encoder/contract.ts'

export interface EncoderOverrides {
  /** Whether anybody looks at the room, as far as the relay tells it. */
  readonly watched: boolean
  /** Players who have neither keyboard nor mouse. */
  readonly gamepadsOnly: readonly string[]
  /** Whether the player wants half the frames, and those sharper. */
  readonly halved: boolean
}

/** What an encoder does that was told nothing. */
export const NO_OVERRIDES: EncoderOverrides = { watched: true, gamepadsOnly: [], halved: false }

/** The commands that take an encoder from some orders to others. */
export function commandsFor(overrides: EncoderOverrides, before: EncoderOverrides = NO_OVERRIDES): CommandBody[] {
  const { watched, gamepadsOnly, halved } = overrides
  const commands: CommandBody[] = []
  if (watched !== before.watched) commands.push({ type: 'watched', watched })
  if (gamepadsOnly.join() !== before.gamepadsOnly.join()) commands.push({ type: 'pads-only', viewers: gamepadsOnly })
  if (halved !== before.halved) commands.push({ type: 'halved', halved })
  return commands
}
