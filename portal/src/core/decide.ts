// SPDX-License-Identifier: Apache-2.0
// Moves sessions along: ends what must end, counts minutes, and starts what has a place. It runs after every change and
// once a second, and depends only on the documents and the facts, so it continues after any crash.

import type { Person, Session, State } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { End, Facts } from './facts.ts'
import { editOf } from './games.ts'
import { followPlayers } from './group.ts'
import { abandonedAtMs, followWanted, isInstaller, untouchedAtMs } from './idle.ts'
import { count, countedUntilMs, leftMs } from './minutes.ts'
import { followPause, pauseLimitMs } from './pauses.ts'
import { findPerson, homeOf, maySee } from './people.ts'
import { followPlayingAlong } from './playing-along.ts'
import { applyVideoRules } from './session-video.ts'
import { endSession, maxSessions, startUnattended } from './sessions.ts'
import { followGpu } from './usage.ts'
import { dropStaleVisitors } from './visitors.ts'

const NO_ROOM_MS = 2 * MINUTE_MS
const MAX_RECENT = 6

export function decide(state: State, facts: Facts): void {
  const { accounts, play } = state
  const people = new Map(accounts.people.map((person) => [person.handle, person]))
  followPlayingAlong(state, facts)
  // The queue comes first: somebody who has left it shortens no session.
  for (const session of [...play.queue, ...play.sessions]) {
    const owner = people.get(session.person)
    if (owner !== undefined) followPause(accounts.limits, owner, session, facts)
    const end = owner === undefined ? { reason: 'removed' as const } : endOf(state, owner, session, facts)
    if (end !== undefined) endSession(state, session, end, facts)
    else if (owner !== undefined) follow(state, owner, session, facts)
  }
  const closing = play.closing.filter(({ room }) => facts.rooms.has(room) || facts.isWishStored(room))
  if (closing.length < play.closing.length) play.closing = closing
  startUnattended(state, facts)
  startQueued(state, facts)
}

function endOf({ accounts, play }: State, owner: Person, session: Session, facts: Facts): End | undefined {
  const { nowMs } = facts
  const game = facts.games.get(session.game)
  // A running game goes on while its file is being edited, or has gone.
  const needsGame = game !== undefined || session.startedAt === undefined
  if (needsGame && !maySee(accounts, owner, game)) return { reason: 'removed' }
  // A change of game still needs this session's group.
  const ofRoom = facts.isWithdrawing(session.room) ? undefined : roomEnd(session, facts)
  if (ofRoom !== undefined) return ofRoom
  const { closed } = accounts
  // Those who wait for their game have nothing to save, and need no countdown.
  if (closed !== undefined && (session.readyAt === undefined || nowMs >= closed.endsAt))
    return { reason: 'host', detail: `Maintenance: ${closed.message}`, isMaintenance: true }
  if (leftMs(accounts.limits, owner, session, nowMs) <= 0 && !isInstaller(session, facts)) return { reason: 'time' }
  if (nowMs >= untouchedAtMs(session, facts)) return { reason: 'untouched' }
  return nowMs >= abandonedAtMs({ accounts, play }, session, facts) ? { reason: 'idle' } : undefined
}

function roomEnd({ room, hasRoom, startedAt = Infinity }: Session, { rooms, nowMs }: Facts): End | undefined {
  const status = rooms.get(room)
  if (status !== undefined) return status.step === 'ended' ? status : undefined
  if (hasRoom) return { reason: 'host' }
  if (nowMs - startedAt < NO_ROOM_MS) return undefined
  return {
    reason: 'failed',
    detail: 'No room was created.',
    hint: 'Check that the operator runs, and read the events of the NestriRelay.',
  }
}

function follow(state: State, owner: Person, session: Session, facts: Facts): void {
  const { limits } = state.accounts
  const { nowMs } = facts
  const status = facts.rooms.get(session.room)
  if (status !== undefined) session.hasRoom = true
  followGpu(session, status)
  if (status?.step === 'ready' && session.readyAt === undefined) {
    session.readyAt = nowMs
    if (!isInstaller(session, facts)) owner.recent = [...new Set([session.game, ...owner.recent])].slice(0, MAX_RECENT)
  }
  const { readyAt = nowMs, pausedAt } = session
  // All sessions are counted at the full minute, in one write.
  if (pausedAt === undefined && countedUntilMs(owner, readyAt) < nowMs - (nowMs % MINUTE_MS))
    count(limits, owner, session, nowMs)
  const playsOnMs = pausedAt === undefined ? nowMs : pausedAt + pauseLimitMs(session, facts)
  const lengthMs = playsOnMs - readyAt + leftMs(limits, owner, session, nowMs)
  // A pause counts as the longest one and never shortens the wish, which would otherwise be stored each second.
  const minSeconds = pausedAt === undefined ? 0 : session.seconds
  const isLimited = Number.isFinite(lengthMs) && !isInstaller(session, facts)
  session.seconds = isLimited ? Math.max(minSeconds, Math.ceil(lengthMs / 1_000)) : 0
  dropStaleVisitors(state.accounts, session, facts)
  followPlayers(session, facts)
  followWanted(state, session, facts)
}

function startQueued(state: State, facts: Facts): void {
  const { accounts, play } = state
  const taken = new Set([...[...play.sessions, ...play.closing].map(({ room }) => room), ...facts.rooms.keys()])
  let free = maxSessions(state, facts) - taken.size
  for (const session of [...play.queue]) {
    const game = facts.games.get(session.game)
    const owner = findPerson(accounts, session.person)
    if (free <= 0) return
    if (game === undefined || owner === undefined) continue
    const usesHostHome = game.home.of === 'host'
    // Others may pass. The room in the way frees a place when it goes, and this session is still first then.
    const isBlocked = [...play.sessions, ...play.closing].some(
      (other) => other.person === session.person || (other.usesHostHome && usesHostHome),
    )
    if (isBlocked) continue
    free--
    play.queue = play.queue.filter(({ room }) => room !== session.room)
    applyVideoRules(session, accounts.video, game.source !== undefined)
    applyEdit(state, session)
    play.sessions.push({
      ...session,
      home: homeOf(owner, game, accounts.homeOwners),
      ...(accounts.graphics && { graphics: { ...accounts.graphics } }),
      ...(accounts.savesLimits && { savesLimits: { ...accounts.savesLimits } }),
      usesHostHome,
      startedAt: facts.nowMs,
    })
    facts.report({ type: 'start', person: session.person, game: game.id, waitedMs: facts.nowMs - session.askedAt })
  }
}

function applyEdit({ accounts }: State, session: Session): void {
  const { seats, gamepadPreset } = editOf(accounts, session.game)
  if (seats !== undefined) session.seats = seats
  if (gamepadPreset !== undefined) session.gamepadPreset = gamepadPreset
}
