// SPDX-License-Identifier: Apache-2.0
// Counts the time that people play in a friend's session against their own minutes per day. Watching is free.

import type { Person, State } from './documents.ts'
import { MINUTE_MS, newPassId } from './facts.ts'
import type { Facts } from './facts.ts'
import { count, countedUntilMs, leftTodayMs } from './minutes.ts'
import { findPerson } from './people.ts'
import { sessionOf } from './sessions.ts'

/** A running portal counts every minute. After a longer gap it was down, and the visitor may have left long ago. */
const MAX_UNCOUNTED_MS = 2 * MINUTE_MS

/** Counts the minutes of connected visitors who may play, and makes those without minutes spectators. */
export function followPlayingAlong(state: State, facts: Facts): void {
  const { accounts, play } = state
  const players = play.sessions
    .flatMap(({ readyAt, pausedAt, visitors }) => (readyAt === undefined || pausedAt !== undefined ? [] : visitors))
    .filter(({ role }) => role === 'player')
  const connected = new Set(players.filter(({ id }) => facts.isPassConnected(id)).map(({ person }) => person))
  for (const person of accounts.people) countVisit(state, person, connected.has(person.handle), facts.nowMs)
  for (const visitor of players) {
    const person = findPerson(accounts, visitor.person)
    if (person === undefined || hasMinutes(state, person, facts.nowMs)) continue
    visitor.role = 'spectator'
    // Their pass and resume token say `player`, and end with the old id.
    visitor.id = newPassId(facts)
  }
}

/** Whether the person may still play today. */
export function hasMinutes({ accounts, play }: State, person: Person, nowMs: number): boolean {
  return leftTodayMs(accounts.limits, person, sessionOf(play, person.handle), nowMs) > 0
}

function countVisit({ accounts, play }: State, person: Person, isConnected: boolean, nowMs: number): void {
  if (isConnected) person.playsAlongSince ??= nowMs
  if (person.playsAlongSince === undefined) return
  const countedMs = countedUntilMs(person, person.playsAlongSince)
  const own = sessionOf(play, person.handle)
  if (!isConnected) {
    count(accounts.limits, person, own, Math.min(nowMs, countedMs + MAX_UNCOUNTED_MS))
    delete person.playsAlongSince
  } else if (countedMs < nowMs - (nowMs % MINUTE_MS)) count(accounts.limits, person, own, nowMs)
}
