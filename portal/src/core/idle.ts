// SPDX-License-Identifier: Apache-2.0
// When a session ends because its players are away, or send no input.

import { UNTOUCHED_GRACE_MS, UNTOUCHED_MS } from '@nestri/protocol/library'
import type { Session, State } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { Facts } from './facts.ts'
import { isAbsent, isGamePaused, pauseLimitMs } from './pauses.ts'
import { maxSessions, waitsForGpu } from './sessions.ts'
import { isInTheWay, yieldsTo } from './shortages.ts'

/** How long an owner may be away: if nobody waits, and otherwise. The latter also holds in the queue. */
const AWAY_MS = { alone: 5 * MINUTE_MS, contended: 2 * MINUTE_MS }
/** Later than a client's own limit, so that a client that asks its player comes first. */
const NO_INPUT_MS = UNTOUCHED_MS + UNTOUCHED_GRACE_MS + 2 * MINUTE_MS
/** A tester whose page gets no first video gives the place up after this. */
const UNREACHABLE_MS = MINUTE_MS
/** A page that tries again is back within this time. */
const RETRY_GAP_MS = 20_000
/** A large game takes hours to install, and all of that is lost if its session ends. */
const INSTALLER_MS = 4 * 60 * MINUTE_MS

/** An installer's session goes on without its host, and no limit on playing time ends it. */
export function isInstaller({ game }: Session, { games }: Facts): boolean {
  return games.get(game)?.onlyFor !== undefined
}

/**
 * When the session ends unless somebody returns; Infinity = not as things are. Visitors who play stand in for the owner
 * until somebody waits, and then get as long as an owner would.
 */
export function abandonedAtMs(state: State, session: Session, facts: Facts): number {
  const { askedAt, readyAt, pass, resumedAt = 0, wantedAt = facts.nowMs } = session
  if (isInstaller(session, facts))
    return Math.max(session.startedAt ?? askedAt, facts.lastInputMs(session.room) ?? 0) + INSTALLER_MS
  const isContended = isWanted(state, session, facts)
  const visitedMs = Math.min(visitorsSeenMs(session, facts), isContended ? wantedAt : Infinity)
  // An absent tester pays no minutes, so a connection without video must not hold the place.
  const ownerSeenMs = isAbsent(session, facts) ? facts.videoSeenMs(pass) : facts.passSeenMs(pass)
  const seenMs =
    readyAt === undefined
      ? Math.max(askedAt, facts.pageSeenMs(session.person))
      : Math.max(readyAt, ownerSeenMs, visitedMs)
  const isOnlyAbsent = isAbsent(session, facts) && !isGamePaused(session, facts)
  const pausedAt = isOnlyAbsent ? undefined : session.pausedAt
  let sinceMs = seenMs
  if (pausedAt !== undefined) {
    // A hidden page stays connected, so its pass says nothing. But without a report, the owner may be back.
    sinceMs = facts.isPaused(session.room) === true ? pausedAt : Math.max(pausedAt, seenMs)
  }
  return Math.min(
    isContended ? Math.min(seenMs, sinceMs) + AWAY_MS.contended : Infinity,
    Math.max(sinceMs, resumedAt) + (pausedAt === undefined ? AWAY_MS.alone : pauseLimitMs(session, facts)),
  )
}

/** Whether a tester's page is in the room, or keeps coming back, and gets no video. */
export function triesInVain(session: Session, facts: Facts): boolean {
  return isAbsent(session, facts) && facts.nowMs - facts.passSeenMs(session.pass) < RETRY_GAP_MS
}

/** Notes since when a tester's page tries to get its first video, and returns whether that is too long. */
export function followFirstVideo(session: Session, facts: Facts): boolean {
  const { test, readyAt, pausedAt } = session
  if (test === undefined || facts.hasVideo(session.pass) === undefined) return false
  if (readyAt === undefined || pausedAt !== readyAt || !triesInVain(session, facts)) delete test.waitingSince
  else if (facts.isPassConnected(session.pass)) test.waitingSince ??= facts.nowMs
  return facts.nowMs - (test.waitingSince ?? Infinity) >= UNREACHABLE_MS
}

/** When the session ends unless it gets input; Infinity while it is paused, and for an installer. */
export function untouchedAtMs(session: Session, facts: Facts): number {
  const { room, readyAt, pausedAt, resumedAt } = session
  const { lastInputMs, nowMs } = facts
  const touchedMs = Math.max(resumedAt ?? readyAt ?? nowMs, lastInputMs(room) ?? nowMs)
  return pausedAt === undefined && !isInstaller(session, facts) ? touchedMs + NO_INPUT_MS : Infinity
}

/** Notes since when somebody waits for the place of a session with visitors. */
export function followWanted(state: State, session: Session, facts: Facts): void {
  if (session.visitors.length > 0 && isWanted(state, session, facts)) session.wantedAt ??= facts.nowMs
  else delete session.wantedAt
}

/** Whether somebody waits for what this session holds. Each press passes through the queue, so its length says little. */
export function isWanted(state: State, session: Session, facts: Facts): boolean {
  const { queue, sessions } = state.play
  if (session.startedAt === undefined) return true
  if (session.usesHostHome && queue.some(({ game }) => facts.games.get(game)?.home.of === 'host')) return true
  if (isInTheWay(sessions, session, facts)) return true
  if (sessions.some((other) => yieldsTo(session, other) && waitsForGpu(other, facts))) return true
  const waiting = queue.filter((other) => yieldsTo(session, other))
  if (session.test !== undefined && waiting.some(({ test }) => test?.link === session.test?.link)) return true
  return waiting.length > 0 && sessions.length + waiting.length > maxSessions(state, facts)
}

/** A phone shows no game, so it counts only while the owner has a page open, as when choosing the next game. */
function visitorsSeenMs({ person, visitors }: Session, facts: Facts): number {
  const times = visitors
    .filter(({ role }) => role === 'player')
    .map(({ id, phone }) => Math.min(facts.passSeenMs(id), phone === undefined ? Infinity : facts.pageSeenMs(person)))
  return Math.max(0, ...times)
}
