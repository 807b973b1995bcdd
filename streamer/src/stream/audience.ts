// SPDX-License-Identifier: Apache-2.0
// Who is in a room, as far as its relay has said. Pure.

import type { SessionEvent } from './session.ts'

export interface Audience {
  /** Seats whose holder is connected, with a visible page. */
  playedSeats: readonly number[]
  isWatched: boolean
}

export const NOBODY: Audience = { playedSeats: [], isWatched: false }

/** Returns the same object if the event says nothing about the audience. */
export function nextAudience(audience: Audience, event: SessionEvent): Audience {
  // A new relay reports all seats again.
  if (event.type === 'relay-lost' || event.type === 'admitted') return NOBODY
  if (event.type !== 'relay-message') return audience
  const { message } = event
  if (message.type === 'watched') return { ...audience, isWatched: message.watched }
  if (message.type !== 'seat') return audience
  const others = audience.playedSeats.filter((seat) => seat !== message.seat)
  const isPlayed = message.holder !== null && message.connected && message.away !== true
  return { ...audience, playedSeats: isPlayed ? [...others, message.seat] : others }
}
