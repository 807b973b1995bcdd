// SPDX-License-Identifier: Apache-2.0
// Decides which sessions end and which queued ones start, and counts playing time. It runs after every change and once
// a second. It reads only the stored documents and the current facts, so it resumes correctly after a crash.
// The portal creates no rooms itself. It stores a *wish* for each session, and the operator or the launcher starts a
// room for each wish.

import type { Game } from '../backend.ts'
import type { Accounts, Person, Session, State } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { End, Facts } from './facts.ts'
import { editOf } from './games.ts'
import { followPlayers } from './group.ts'
import { abandonedAtMs, followFirstVideo, followWanted, isInstaller, triesInVain, untouchedAtMs } from './idle.ts'
import { count, countedUntilMs, leftMs } from './minutes.ts'
import { closeParties, noteOwnerAway } from './party.ts'
import { followPause, isAbsent, pauseLimitMs } from './pauses.ts'
import { homeOf, maySee, notePlayed } from './people.ts'
import { followPlayingAlong } from './playing-along.ts'
import { applyVideoRules } from './session-video.ts'
import { endSession, maxSessions, requeueTesters, startUnattended, waitsForGpu } from './sessions.ts'
import { closeTestLinks, countTest, isOpen, linkOf, ownerOf, runningTestObstacle } from './test-links.ts'
import { followGpu } from './usage.ts'
import { dropStaleVisitors } from './visitors.ts'

/** A session fails if its room has not appeared this long after its start. */
const ROOM_CREATION_TIMEOUT_MS = 2 * MINUTE_MS

/**
 * Updates `state` in place: ends the sessions that must end, updates the rest, and fills free places from the queue.
 */
export function decide(state: State, facts: Facts): void {
  const { accounts, play } = state
  const people = new Map(accounts.people.map((person) => [person.handle, person]))
  followPlayingAlong(state, facts)
  closeParties(accounts, facts)
  // Handle queued sessions first. Idle sessions end sooner while somebody waits, so a queued session that ends now must
  // be gone before the running ones are checked.
  for (const session of [...play.queue, ...play.sessions]) {
    const owner = session.test === undefined ? people.get(session.person) : ownerOf(accounts, session)
    if (owner !== undefined) followPause(accounts.limits, owner, session, facts)
    const end = owner === undefined ? { reason: 'removed' as const } : reasonToEnd(state, owner, session, facts)
    if (end !== undefined) endSession(state, session, end, facts)
    else if (owner !== undefined) updateSession(state, owner, session, facts)
  }
  // An ended session keeps its place while its room exists, or while its stored wish could still create the room.
  const closing = play.closing.filter(({ room }) => facts.rooms.has(room) || facts.isWishStored(room))
  if (closing.length < play.closing.length) play.closing = closing
  closeTestLinks(state, facts)
  startUnattended(state, facts)
  startQueued(state, facts)
}

/** Returns why the session must end now, or undefined if it continues. */
function reasonToEnd({ accounts, play }: State, owner: Person, session: Session, facts: Facts): End | undefined {
  const { nowMs } = facts
  if (!mayPlay(accounts, owner, session, facts)) return { reason: 'removed' }
  const link = linkOf(accounts, session)
  if (link !== undefined && !isOpen(link, nowMs)) return { reason: 'time' }
  // A room may stop while the change that ends its session is still being stored. Do not end the session for that: if
  // the change switches to another game, it needs this session's group of players.
  const roomReason = facts.isWithdrawing(session.room) ? undefined : reasonFromRoom(session, facts)
  if (roomReason !== undefined) return roomReason
  const { closed } = accounts
  // Maintenance ends a session at once if its game is not ready yet, because there is nothing to save.
  if (closed !== undefined && (session.readyAt === undefined || nowMs >= closed.endsAt))
    return { reason: 'host', detail: `Maintenance: ${closed.message}`, isMaintenance: true }
  if (leftMs(accounts.limits, owner, session, nowMs) <= 0 && !isInstaller(session, facts)) return { reason: 'time' }
  if (nowMs >= untouchedAtMs(session, facts)) return { reason: 'untouched' }
  if (!followFirstVideo(session, facts) && nowMs < abandonedAtMs({ accounts, play }, session, facts)) return undefined
  return { reason: 'idle', ...(triesInVain(session, facts) && { isUnreachable: true }) }
}

function mayPlay(accounts: Accounts, owner: Person, session: Session, facts: Facts): boolean {
  const game = facts.games.get(session.game)
  // A started session continues if its game is missing from the list, as while the game's file is being edited.
  if (game === undefined && session.startedAt !== undefined) return true
  if (session.test === undefined) return maySee(accounts, owner, game)
  return runningTestObstacle(accounts, session.game, facts) === undefined
}

/** Returns a reason to end the session if its room has ended, was deleted, or was never created. */
function reasonFromRoom({ room, hasRoom, startedAt = Infinity }: Session, { rooms, nowMs }: Facts): End | undefined {
  const status = rooms.get(room)
  if (status !== undefined) return status.step === 'ended' ? status : undefined
  if (hasRoom) return { reason: 'host' }
  if (nowMs - startedAt < ROOM_CREATION_TIMEOUT_MS) return undefined
  return {
    reason: 'failed',
    detail: 'No room was created.',
    hint: 'Check that the operator runs, and read the events of the NestriRelay.',
  }
}

/** Updates a session that continues: its readiness, playing time, time limit and visitors. */
function updateSession(state: State, owner: Person, session: Session, facts: Facts): void {
  const { limits } = state.accounts
  const { nowMs } = facts
  const status = facts.rooms.get(session.room)
  if (status !== undefined) session.hasRoom = true
  followGpu(session, status)
  if (status?.step === 'ready' && session.readyAt === undefined) {
    session.readyAt = nowMs
    if (isAbsent(session, facts)) session.pausedAt = nowMs
    if (!isInstaller(session, facts)) notePlayed(owner, session.game)
  }
  const { readyAt = nowMs, pausedAt } = session
  // Count playing time only at each full minute, so that all sessions share one write.
  if (pausedAt === undefined && countedUntilMs(owner, readyAt) < nowMs - (nowMs % MINUTE_MS))
    count(limits, owner, session, nowMs)
  const resumesAtMs = pausedAt === undefined ? nowMs : pausedAt + pauseLimitMs(session, facts)
  const maxLengthMs = resumesAtMs - readyAt + leftMs(limits, owner, session, nowMs)
  // `seconds` is the session's time limit. During a pause it assumes the longest allowed pause, and never falls.
  // Otherwise it would change, and be stored, every second.
  const minSeconds = pausedAt === undefined ? 0 : session.seconds
  const isLimited = Number.isFinite(maxLengthMs) && !isInstaller(session, facts)
  session.seconds = isLimited ? Math.max(minSeconds, Math.ceil(maxLengthMs / 1_000)) : 0
  if (session.startedAt !== undefined) countTest(state.accounts, session, facts)
  noteOwnerAway(state.play, session, facts)
  dropStaleVisitors(state.accounts, session, facts)
  followPlayers(session, facts)
  followWanted(state, session, facts)
}

/** Starts queued sessions in order, as long as there are free places. */
function startQueued(state: State, facts: Facts): void {
  const { accounts, play } = state
  const takenPlaces = new Set([...[...play.sessions, ...play.closing].map(({ room }) => room), ...facts.rooms.keys()])
  let freePlaces = maxSessions(state, facts) - takenPlaces.size
  const isMemberWaiting = play.sessions.some((one) => one.test === undefined && waitsForGpu(one, facts))
  const lacksPlace = freePlaces <= 0 && play.queue.some(({ test }) => test === undefined)
  if (isMemberWaiting || lacksPlace) requeueTesters(state, facts)
  for (const session of play.queue.filter(({ test }) => test === undefined || !isMemberWaiting)) {
    const game = facts.games.get(session.game)
    if (freePlaces <= 0) return
    const owner = ownerOf(accounts, session)
    if (game === undefined || owner === undefined || testerMustWait(state, session, game)) continue
    const usesHostHome = game.home.of === 'host'
    // Skip a session whose person or home is still in another room, and let later sessions start. The skipped session
    // loses nothing: it stays ahead in the queue, and the other room frees a place when it ends.
    const isBlocked = [...play.sessions, ...play.closing].some(
      (other) => other.person === session.person || (other.usesHostHome && usesHostHome),
    )
    if (isBlocked) continue
    freePlaces--
    play.queue = play.queue.filter(({ room }) => room !== session.room)
    applyVideoRules(session, accounts.video, game.source !== undefined)
    applyGameSettings(state, session)
    play.sessions.push({
      ...session,
      home: session.test === undefined ? homeOf(owner, game, accounts.homeOwners) : '',
      ...(accounts.graphics && { graphics: { ...accounts.graphics } }),
      ...(accounts.savesLimits && { savesLimits: { ...accounts.savesLimits } }),
      usesHostHome,
      startedAt: facts.nowMs,
    })
    facts.report({ type: 'start', person: session.person, game: game.id, waitedMs: facts.nowMs - session.askedAt })
  }
}

/** A tester waits while their link has all the rooms that it may have at once, or while the network is being checked. */
function testerMustWait({ accounts, play }: State, session: Session, game: Pick<Game, 'newTestProblem'>): boolean {
  const link = linkOf(accounts, session)
  if (link === undefined) return false
  if (game.newTestProblem !== undefined) return true
  return [...play.sessions, ...play.closing].filter(({ test }) => test?.link === link.id).length >= link.limits.sessions
}

/** Copies the host's settings for the game into the session. */
function applyGameSettings({ accounts }: State, session: Session): void {
  const { seats, gamepadPreset } = editOf(accounts, session.game)
  if (seats !== undefined) session.seats = seats
  if (gamepadPreset !== undefined) session.gamepadPreset = gamepadPreset
}
