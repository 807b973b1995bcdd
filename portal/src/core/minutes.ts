// SPDX-License-Identifier: Apache-2.0
// Counts the time that people play, by the days of the host's time zone.

import type { LibraryLimits } from '@nestri/protocol/library'
import type { Person, Session } from './documents.ts'
import { MINUTE_MS } from './facts.ts'

interface Day {
  name: string
  startMs: number
}

/** Formatting a date is slow, and everybody asks about the same minute. */
let cached: { key: string; day: Day } | undefined

function dayOf({ timeZone }: LibraryLimits, nowMs: number): Day {
  const minuteMs = nowMs - (nowMs % MINUTE_MS)
  const key = `${timeZone} ${minuteMs}`
  if (cached?.key !== key) {
    // Swedish dates are those of ISO 8601.
    const [name = '', hours, minutes] = new Date(minuteMs)
      .toLocaleString('sv', { timeZone: timeZone || 'UTC' })
      .split(/[ :]/)
    cached = { key, day: { name, startMs: minuteMs - (Number(hours) * 60 + Number(minutes)) * MINUTE_MS } }
  }
  return cached.day
}

/** From when a running session has not been counted yet. */
export function countedUntilMs({ played }: Person, readyAt: number): number {
  return Math.max(readyAt, played?.until ?? 0)
}

export function playedTodayMs(
  limits: LibraryLimits,
  person: Person,
  session: Session | undefined,
  nowMs: number,
): number {
  const { name, startMs } = dayOf(limits, nowMs)
  const stored = person.played?.day === name ? person.played.ms : 0
  // Time in one's own session and in a friend's at once counts once.
  const ownSinceMs = session?.pausedAt === undefined ? (session?.resumedAt ?? session?.readyAt) : undefined
  const sinceMs = Math.min(ownSinceMs ?? Infinity, person.playsAlongSince ?? Infinity)
  return stored + Math.max(0, nowMs - Math.max(startMs, countedUntilMs(person, sinceMs)))
}

export function count(limits: LibraryLimits, person: Person, session: Session | undefined, untilMs: number): void {
  person.played = {
    day: dayOf(limits, untilMs).name,
    ms: playedTodayMs(limits, person, session, untilMs),
    until: untilMs,
  }
}

/** Infinity without a limit. */
export function leftTodayMs(
  limits: LibraryLimits,
  person: Person,
  session: Session | undefined,
  nowMs: number,
): number {
  return limitMs(person.limits.minutesPerDay ?? limits.minutesPerDay) - playedTodayMs(limits, person, session, nowMs)
}

/** What both limits leave of a session. */
export function leftMs(limits: LibraryLimits, person: Person, session: Session, nowMs: number): number {
  const { readyAt = nowMs, pausedAt = nowMs, pausedMs = 0 } = session
  const playedMs = pausedAt - readyAt - pausedMs
  const ofSession = limitMs(person.limits.minutesPerSession ?? limits.minutesPerSession) - playedMs
  return Math.min(ofSession, leftTodayMs(limits, person, session, nowMs))
}

function limitMs(minutes: number): number {
  return minutes === 0 ? Infinity : minutes * MINUTE_MS
}
