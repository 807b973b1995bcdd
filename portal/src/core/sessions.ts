// SPDX-License-Identifier: Apache-2.0
// Asking for a session and ending it. decide.ts moves it along in between.

import { NestriError } from '@nestri/protocol'
import type { CommandBody } from '@nestri/protocol/library'
import type { Person, Play, Session, State } from './documents.ts'
import { MINUTE_MS, newPassId, refusal } from './facts.ts'
import type { End, Facts } from './facts.ts'
import { problemFor } from './games.ts'
import { count, countedUntilMs, leftTodayMs } from './minutes.ts'
import { findPerson, maySee } from './people.ts'

const MAX_ENDED = 100
const MAX_DETAIL_CHARS = 400

/** Running or in the queue. */
export function sessionOf({ sessions, queue }: Play, handle: string): Session | undefined {
  return sessions.find(({ person }) => person === handle) ?? queue.find(({ person }) => person === handle)
}

export function maxSessions({ accounts }: State, { capacity }: Facts): number {
  return Math.min(capacity.most, accounts.limits.sessions || capacity.usual)
}

export function play(
  state: State,
  person: Person,
  { game: id, replace, video, fresh, surround, hasGateway }: CommandBody<'play'> & { hasGateway?: boolean },
  facts: Facts,
): void {
  const game = facts.games.get(id)
  if (game === undefined || !maySee(state.accounts, person, game)) throw new NestriError('ERR_NO_GAME')
  const before = sessionOf(state.play, person.handle)
  if (before?.game === id) return
  const problem = problemFor(person, game)
  if (problem !== undefined) throw refusal(problem)
  if (leftTodayMs(state.accounts.limits, person, before, facts.nowMs) <= 0) throw new NestriError('ERR_NO_MINUTES')
  if (before !== undefined && replace !== true) throw new NestriError('ERR_HAS_SESSION', { title: before.title })
  if (before !== undefined) endSession(state, before, { reason: 'left' }, facts)
  dismiss(state.play, person.handle)
  state.play.queue.push({
    person: person.handle,
    game: id,
    room: `portal-${facts.random(6).toString('hex')}`,
    home: '',
    seconds: 0,
    ...(video && { video }),
    ...(fresh === true && { fresh }),
    ...(surround === true && { surround }),
    ...(hasGateway === true && { hasGateway }),
    title: game.title,
    usesHostHome: false,
    pass: newPassId(facts),
    askedAt: facts.nowMs,
    hasRoom: false,
    isOpen: false,
    visitors: [],
  })
}

export function endSession({ accounts, play }: State, session: Session, end: End, facts: Facts): void {
  const { person, game, title, room, usesHostHome, readyAt } = session
  const owner = findPerson(accounts, person)
  if (owner !== undefined && readyAt !== undefined) {
    // A room that ended while the portal was down may have ended long ago.
    const hasEnded = (facts.rooms.get(room)?.step ?? 'ended') === 'ended'
    const deadlineMs = end.reason === 'time' ? readyAt + session.seconds * 1_000 : 0
    const latestMs = hasEnded ? Math.max(deadlineMs, countedUntilMs(owner, readyAt) + 2 * MINUTE_MS) : Infinity
    count(accounts.limits, owner, session, Math.min(facts.nowMs, latestMs))
  }
  if (session.startedAt !== undefined) play.closing.push({ person, room, usesHostHome })
  play.sessions = play.sessions.filter((other) => other.room !== room)
  play.queue = play.queue.filter((other) => other.room !== room)
  const detail = end.detail === undefined ? {} : { detail: end.detail.slice(0, MAX_DETAIL_CHARS) }
  if (end.reason !== 'left')
    play.ended = [...play.ended, { person, title, reason: end.reason, ...detail }].slice(-MAX_ENDED)
  facts.report({ ...end, type: 'end', person, game, title })
}

export function dismiss({ ended }: Play, handle: string): void {
  const at = ended.findIndex(({ person }) => person === handle)
  if (at >= 0) ended.splice(at, 1)
}
