// SPDX-License-Identifier: Apache-2.0
// Keeps everybody's minutes right when the machine sleeps or its clock jumps.

import type { State } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import { count } from './minutes.ts'
import { sessionOf } from './sessions.ts'

/** A running portal decides once a second. After a longer gap than this, its machine has slept or its clock has jumped. */
export const MIN_SLEEP_MS: number = 2 * MINUTE_MS

/** A clock that goes back by more than this was set. */
export const MIN_STEP_BACK_MS = 2_000
/** A wrong clock is usually corrected within this time. */
export const CLOCK_SETTLES_MS: number = 10 * MINUTE_MS

const SESSION_TIMES = ['askedAt', 'startedAt', 'readyAt', 'pausedAt', 'resumedAt', 'wantedAt'] as const

/** Moves the times of all sessions along with a clock that was set back by `ms`. */
export function stepBack({ accounts, play }: State, ms: number): void {
  for (const session of [...play.sessions, ...play.queue])
    for (const name of SESSION_TIMES) if (session[name] !== undefined) session[name] -= ms
  for (const person of accounts.people) {
    if (person.playsAlongSince !== undefined) person.playsAlongSince -= ms
    if (person.played !== undefined) person.played.until -= ms
  }
}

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
