// SPDX-License-Identifier: Apache-2.0
// Remembers why visitors are out of a session, so that their pages can say it. No code that grants access reads this.

import type { Departure } from '@nestri/protocol/library'
import type { Play, Session, Visitor } from './documents.ts'

/** Pages ask within seconds, so only the latest are needed. */
const MAX_DEPARTURES = 100

/** Replaces what was noted about these visitors before. */
export function noteDepartures(play: Play, { room }: Session, visitors: readonly Visitor[], reason: Departure): void {
  const added = visitors.filter(({ isRemoved }) => isRemoved !== true).map((one) => ({ who: keyOf(one), room, reason }))
  if (added.length === 0) return
  const others = (play.departures ?? []).filter(({ who }) => !added.some((one) => one.who === who))
  play.departures = [...others, ...added].slice(-MAX_DEPARTURES)
}

/** @param who a member's handle, or the hash of a guest's secret */
export function departureOf({ departures }: Play, who: string): { sessionId: string; reason: Departure } | undefined {
  const found = departures?.find((one) => one.who === who)
  return found && { sessionId: found.room, reason: found.reason }
}

function keyOf(visitor: Visitor): string {
  return visitor.person ?? (visitor.phone ?? visitor.guest ?? visitor).hash ?? ''
}
