// SPDX-License-Identifier: Apache-2.0
// What holds for every encoder of a session until the relay says otherwise: one that starts later is told it, too. Pure.

import type { CommandBody } from '../encoder/contract.ts'

export interface StandingOrders {
  /** Whether anybody looks at the room, as far as the relay tells it. */
  readonly watched: boolean
  /** Players who have neither keyboard nor mouse. */
  readonly padsOnly: readonly string[]
  /** Whether the player wants half the frames, and those sharper. */
  readonly halved: boolean
}

/** What an encoder does that was told nothing. */
export const NO_ORDERS: StandingOrders = { watched: true, padsOnly: [], halved: false }

/** The commands that take an encoder from some orders to others. */
export function commandsFor(orders: StandingOrders, before: StandingOrders = NO_ORDERS): CommandBody[] {
  const { watched, padsOnly, halved } = orders
  const commands: CommandBody[] = []
  if (watched !== before.watched) commands.push({ type: 'watched', watched })
  if (padsOnly.join() !== before.padsOnly.join()) commands.push({ type: 'pads-only', viewers: padsOnly })
  if (halved !== before.halved) commands.push({ type: 'halved', halved })
  return commands
}
