// SPDX-License-Identifier: Apache-2.0
// Takes the time in which the machine slept out of everybody's minutes.

import type { State } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import { count } from './minutes.ts'
import { sessionOf } from './sessions.ts'

/** A running portal decides once a second. After a longer gap than this, its machine has slept or its clock has jumped. */
export const MIN_SLEEP_MS: number = 2 * MINUTE_MS

/** Counts play up to `fromMs`, and lets the count go on from `untilMs`. */
export function skipSleep({ accounts, play }: State, fromMs: number, untilMs: number): void {
  for (const person of accounts.people) {
    const session = sessionOf(play, person.handle)
    const isPlaying = session?.readyAt !== undefined && session.pausedAt === undefined
    if (!isPlaying && person.playsAlongSince === undefined) continue
    count(accounts.limits, person, session, fromMs)
    if (person.played !== undefined) person.played.until = untilMs
    if (isPlaying) session.pausedMs = (session.pausedMs ?? 0) + untilMs - fromMs
  }
  for (const session of play.sessions) {
    if (session.test !== undefined && session.readyAt !== undefined && session.pausedAt === undefined)
      session.pausedMs = (session.pausedMs ?? 0) + untilMs - fromMs
  }
}
