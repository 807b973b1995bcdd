// SPDX-License-Identifier: Apache-2.0
// Follows the pauses of a session's game. A pause costs no minutes, and has its own time limit. For a tester,
// the time without video counts as a pause too.

import type { LibraryLimits } from '@nestri/protocol/library'
import { PAUSE_SECONDS } from '@nestri/room'
import type { Person, Session } from './documents.ts'
import type { Facts } from './facts.ts'
import { count } from './minutes.ts'

/** Whether a tester is known to get no video. The relay says so, because a page could claim it and play for free. */
export function isAbsent({ test, pass }: Session, facts: Facts): boolean {
  return test !== undefined && facts.hasVideo(pass) === false
}

/** Whether the game itself is paused, and not only the minutes of an absent tester. */
export function isGamePaused({ pausedAt, test, room }: Session, facts: Facts): boolean {
  return pausedAt !== undefined && (test === undefined || facts.isPaused(room) === true)
}

/** Records the start or end of a pause. Without a report, as while a relay restarts, the session stays as it is. */
export function followPause(limits: LibraryLimits, owner: Person, session: Session, facts: Facts): void {
  const { nowMs } = facts
  const { readyAt, pausedAt, pausedMs = 0 } = session
  const hasVideo = session.test && facts.hasVideo(session.pass)
  const isPaused =
    hasVideo === undefined ? facts.isPaused(session.room) : !hasVideo || facts.isPaused(session.room) === true
  if (readyAt === undefined || isPaused === undefined || isPaused === (pausedAt !== undefined)) return
  count(limits, owner, session, nowMs)
  if (pausedAt === undefined) {
    session.pausedAt = nowMs
  } else {
    session.pausedMs = pausedMs + Math.max(0, nowMs - pausedAt)
    session.resumedAt = nowMs
    delete session.pausedAt
  }
}

/** How long the session may stay paused if nobody needs its place. */
export function pauseLimitMs({ game }: Session, { games }: Facts): number {
  return (games.get(game)?.pauseSeconds ?? PAUSE_SECONDS) * 1_000
}
