// SPDX-License-Identifier: Apache-2.0
// Asking for a session and ending it. decide.ts moves it along in between.

import { NestriError } from '@nestri/protocol'
import type { CommandBody, PlayerScreen } from '@nestri/protocol/library'
import type { Game } from '../backend.ts'
import type { Person, Play, Session, State } from './documents.ts'
import { MINUTE_MS, newPassId, refusal } from './facts.ts'
import type { End, Facts } from './facts.ts'
import { isForHosts, problemFor } from './games.ts'
import { carryGroup, carryRequests } from './group.ts'
import { count, countedUntilMs, leftTodayMs } from './minutes.ts'
import { findPerson, maySee } from './people.ts'
import { countedTestUntilMs, countTest, testEndOf } from './test-links.ts'
import { testProgress, usageOf } from './usage.ts'
import { everybodyOf, noteDepartures } from './visitors.ts'

const MAX_ENDED = 100
const MAX_DETAIL_CHARS = 400

export type PlayRequest = Omit<CommandBody<'play'>, 'screen'> & {
  screen?: PlayerScreen | undefined
  hasGateway?: boolean
}

/** Running or in the queue. */
export function sessionOf({ sessions, queue }: Play, handle: string): Session | undefined {
  return sessions.find(({ person }) => person === handle) ?? queue.find(({ person }) => person === handle)
}

export function maxSessions({ accounts }: State, { capacity }: Facts): number {
  return Math.min(capacity.most, accounts.limits.sessions || capacity.usual)
}

/** Whether `play` asks for the session that the person already has. */
export function isRepeated(session: Session | undefined, { game, restart }: PlayRequest): boolean {
  return session?.game === game && session.room !== restart
}

export function play(state: State, person: Person, request: PlayRequest, facts: Facts): void {
  const { game: id, replace, restart, keepGroup } = request
  const game = facts.games.get(id)
  if (game === undefined || !maySee(state.accounts, person, game)) throw new NestriError('ERR_NO_GAME')
  const before = sessionOf(state.play, person.handle)
  if (isRepeated(before, request)) return
  const { closed } = state.accounts
  if (closed !== undefined) throw new NestriError('ERR_LIBRARY_CLOSED', { message: closed.message })
  const problem = problemFor(person, game)
  if (problem !== undefined) throw refusal(problem)
  const hasMinutes = leftTodayMs(state.accounts.limits, person, before, facts.nowMs) > 0
  if (!hasMinutes && game.onlyFor === undefined) throw new NestriError('ERR_NO_MINUTES')
  if (before !== undefined && replace !== true && restart !== before.room)
    throw new NestriError('ERR_HAS_SESSION', { title: before.title })
  const session = newSession(person.handle, game, request, facts)
  if (before !== undefined) {
    if (keepGroup === true) carryGroup(state.accounts, before, session, facts)
    carryRequests(state.accounts, before, session, facts)
    endSession(state, before, { reason: 'left' }, facts, session)
  }
  dismiss(state.play, person.handle)
  queueBeforeTesters(state.play, [session])
}

function queueBeforeTesters({ queue }: Play, sessions: readonly Session[]): void {
  queue.splice(queue.findLastIndex(({ test }) => test === undefined) + 1, 0, ...sessions)
}

/** Whether a session's room is in a cluster's queue for a GPU. */
export function waitsForGpu({ room }: Session, { rooms }: Facts): boolean {
  return 'position' in (rooms.get(room) ?? {})
}

/** Takes the testers who wait for a GPU back into the portal's queue, because the scheduler serves the oldest pod first. */
export function requeueTesters({ play }: State, facts: Facts): void {
  const waiting = play.sessions.filter((one) => one.test && one.readyAt === undefined && waitsForGpu(one, facts))
  if (waiting.length === 0) return
  play.sessions = play.sessions.filter((one) => !waiting.includes(one))
  for (const session of waiting) {
    const { person, room, usesHostHome, test } = session
    play.closing.push({ person, room, usesHostHome, ...(test && { test: { ...test } }) })
    Object.assign(session, { room: newRoomName(facts), hasRoom: false })
    delete session.startedAt
  }
  queueBeforeTesters(play, waiting)
}

function newRoomName({ random }: Facts): string {
  return `portal-${random(6).toString('hex')}`
}

/** A session for the queue. It checks no rights. */
export function newSession(person: string, game: Game, request: PlayRequest, facts: Facts): Session {
  return {
    person,
    game: game.id,
    room: newRoomName(facts),
    home: '',
    seconds: 0,
    ...wishesOf(request),
    title: game.title,
    usesHostHome: false,
    pass: newPassId(facts),
    askedAt: facts.nowMs,
    hasRoom: false,
    isOpen: false,
    visitors: [],
  }
}

/** Queues an installer that needs nobody, as soon as its host has no other session. */
export function startUnattended(state: State, facts: Facts): void {
  const game = facts.unattendedInstaller
  if (game === undefined || state.play.startedInstaller === game.id || state.accounts.closed !== undefined) return
  const host = findPerson(state.accounts, game.onlyFor ?? '')
  if (host === undefined || !maySee(state.accounts, host, game)) return
  const session = sessionOf(state.play, host.handle)
  if (session !== undefined && session.game !== game.id) return
  play(state, host, { game: game.id }, facts)
  state.play.startedInstaller = game.id
}

function wishesOf(request: PlayRequest): Partial<Session> {
  const { video, screen, fresh, surround, hasGateway, codecs, keyboardLayout } = request
  return {
    ...(video && { video }),
    ...(screen && { playerScreen: screen }),
    ...(fresh === true && { fresh }),
    ...(surround === true && { surround }),
    ...(hasGateway === true && { hasGateway }),
    ...(codecs && { codecs }),
    ...(keyboardLayout && { keyboardLayout }),
  }
}

/** @param next the owner's session that replaces it */
export function endSession({ accounts, play }: State, session: Session, end: End, facts: Facts, next?: Session): void {
  const { person, game, title, room, usesHostHome, readyAt, test } = session
  const owner = findPerson(accounts, person)
  let endMs = facts.nowMs
  if (readyAt !== undefined) {
    // A room that ended while the portal was down may have ended long ago.
    const hasEnded = (facts.rooms.get(room)?.step ?? 'ended') === 'ended'
    const deadlineMs = end.reason === 'time' ? readyAt + session.seconds * 1_000 : 0
    const countedMs = owner === undefined ? countedTestUntilMs(accounts, session) : countedUntilMs(owner, readyAt)
    if (hasEnded) endMs = Math.min(endMs, Math.max(deadlineMs, countedMs + 2 * MINUTE_MS))
    if (owner !== undefined) count(accounts.limits, owner, session, endMs)
  }
  const how = testEndOf(accounts, session, end, facts)
  const progress = testProgress(accounts, session, { ...facts, nowMs: endMs })
  countTest(accounts, session, { ...facts, nowMs: endMs }, how)
  if (session.startedAt !== undefined) play.closing.push({ person, room, usesHostHome, ...(test && { test }) })
  play.sessions = play.sessions.filter((other) => other.room !== room)
  play.queue = play.queue.filter((other) => other.room !== room)
  noteVisitorsOut(play, session, end, next)
  const detail = detailFor(owner, end)
  if (end.reason !== 'left' && test === undefined)
    play.ended = [...play.ended, { person, title, reason: end.reason, ...detail }].slice(-MAX_ENDED)
  const ofTest = progress && { test: { ...progress, end: how } }
  facts.report({ ...end, type: 'end', person, game, usage: usageOf(session, endMs, ofTest?.test), ...ofTest })
}

function noteVisitorsOut(play: Play, session: Session, { reason }: End, next: Session | undefined): void {
  const following = next === undefined ? [] : everybodyOf(next).map(({ id }) => id)
  const leaving = everybodyOf(session).filter(({ id }) => !following.includes(id))
  const isOtherGame = next !== undefined && next.game !== session.game
  noteDepartures(play, session, leaving, isOtherGame ? 'left-behind' : reason)
}

function detailFor(owner: Person | undefined, { detail, isMaintenance }: End): { detail?: string } {
  if (detail === undefined || (owner?.role !== 'host' && !isMaintenance && isForHosts(detail))) return {}
  return { detail: detail.slice(0, MAX_DETAIL_CHARS) }
}

export function dismiss({ ended }: Play, handle: string): void {
  const at = ended.findIndex(({ person }) => person === handle)
  if (at >= 0) ended.splice(at, 1)
}
