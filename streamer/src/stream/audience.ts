// SPDX-License-Identifier: Apache-2.0
// Who is in a room, as far as its relay has said. Pure.

import type { SeatInfo } from '@nestri/protocol'
import type { SessionEvent } from './session-types.ts'

export interface Audience {
  /** The seats that are taken. */
  seats: readonly SeatInfo[]
  isWatched: boolean
}

export const NOBODY: Audience = { seats: [], isWatched: false }

/** Returns the same object if the event says nothing about the audience. */
export function nextAudience(audience: Audience, event: SessionEvent): Audience {
  // A new relay reports all seats again.
  if (event.type === 'relay-lost' || event.type === 'admitted') return NOBODY
  if (event.type !== 'relay-message') return audience
  const { message } = event
  if (message.type === 'watched') return { ...audience, isWatched: message.watched }
  if (message.type !== 'seat') return audience
  const others = audience.seats.filter(({ seat }) => seat !== message.seat)
  return { ...audience, seats: message.holder === null ? others : [...others, message] }
}
