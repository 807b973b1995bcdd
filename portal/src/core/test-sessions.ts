// SPDX-License-Identifier: Apache-2.0
// What the visitor of a link for testers can do: see its game, play it, and get a pass for their own session.

import { NestriError } from '@nestri/protocol'
import type { CommandBody, EndReason, TestEnd, TestLinkView, TestView } from '@nestri/protocol/library'
import type { Session, State, TestLink } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { Facts } from './facts.ts'
import { maxSessions, newSession } from './sessions.ts'
import { openLinkOf, testerHandle, testLinkViews, testObstacle } from './test-links.ts'
import { sessionView } from './views.ts'

/** Of all links together. Each is an entry in the document of sessions, and a page that asks every 2 s. */
export const MAX_WAITING_TESTERS = 100
export const QUEUE_IS_FULL = 'too many people are waiting for this game. Try again in a few minutes'
/** Less is not worth starting the game. */
const MIN_SESSION_MS = 10_000

/** What pages of 0.4.0 can word. */
const NEAREST_REASONS: Readonly<Record<TestEnd, EndReason>> = {
  left: 'left',
  quit: 'quit',
  crashed: 'failed',
  'not-started': 'failed',
  time: 'time',
  expired: 'time',
  revoked: 'removed',
  host: 'host',
  closed: 'host',
  unavailable: 'removed',
  idle: 'idle',
  untouched: 'untouched',
  unreachable: 'failed',
  interrupted: 'failed',
}

export interface Visit {
  link: TestLink
  handle: string
  /** Running or in the queue. */
  session: Session | undefined
}

/** @throws {NestriError} ERR_TEST_LINK */
export function visitOf({ accounts, play }: State, body: CommandBody<'read-test'>, nowMs: number): Visit {
  const link = openLinkOf(accounts, body.secret, nowMs)
  const handle = testerHandle(link, body.tester)
  const session = [...play.sessions, ...play.queue].find(({ person, test }) => person === handle && test !== undefined)
  return { link, handle, session }
}

/**
 * Whether the queue refuses a link's next visitor. One may always wait, so that a busy link cannot block the others.
 * @param arriving testers whose Play is being stored
 */
export function isQueueFull({ play }: State, link: TestLink, arriving = 0): boolean {
  const waiting = play.queue.filter(({ test }) => test !== undefined)
  const hasWaiting = arriving >= MAX_WAITING_TESTERS || waiting.some(({ test }) => test?.link === link.id)
  return hasWaiting && waiting.length + arriving >= MAX_WAITING_TESTERS
}

/** Why a visitor without a session cannot have one now. It names nothing of the host's. */
function refusalOf(state: State, { link, handle }: Visit, facts: Facts): string | undefined {
  const { closed } = state.accounts
  const tester = link.testers[handle]
  if (tester === undefined && link.visitors >= link.limits.visitors)
    return 'this link has reached its number of visitors'
  if (link.limits.minutes * MINUTE_MS - (tester?.ms ?? 0) < MIN_SESSION_MS) return 'your minutes are used up'
  if (closed !== undefined) return `this game is closed for now: ${closed.message}`
  if (testObstacle(state.accounts, link.game, facts) !== undefined) return 'this game is not available at the moment'
  return isQueueFull(state, link) ? QUEUE_IS_FULL : undefined
}

/** @throws {NestriError} ERR_TEST_REFUSED */
export function assertMayPlay(state: State, visit: Visit, facts: Facts): void {
  const detail = visit.session === undefined ? refusalOf(state, visit, facts) : undefined
  if (detail !== undefined) throw new NestriError('ERR_TEST_REFUSED', { detail })
}

/**
 * Counts a new visitor. Store this before `queueTester`: the two change different documents, and a crash between them must
 * not leave a session that was never counted.
 * @throws {NestriError} ERR_TEST_LINK or ERR_TEST_REFUSED
 */
export function countTester(state: State, body: CommandBody<'play-test'>, facts: Facts): void {
  const visit = visitOf(state, body, facts.nowMs)
  assertMayPlay(state, visit, facts)
  const tester = (visit.link.testers[visit.handle] ??= { number: ++visit.link.visitors, ms: 0 })
  // On one machine, a restart forgets the session without ending it. Any other end replaces this.
  tester.how = 'interrupted'
}

/**
 * Queues the session of a counted visitor, unless they have one.
 * @throws {NestriError} ERR_TEST_LINK or ERR_TEST_REFUSED
 */
export function queueTester(state: State, body: CommandBody<'play-test'>, facts: Facts): void {
  const visit = visitOf(state, body, facts.nowMs)
  assertMayPlay(state, visit, facts)
  const { link, handle, session } = visit
  const [tester, game] = [link.testers[handle], facts.games.get(link.game)]
  if (session !== undefined || tester === undefined || game === undefined) return
  state.play.queue.push({
    ...newSession(handle, game, { ...body, game: game.id }, facts),
    isTester: true,
    test: { link: link.id, number: tester.number, earlierMs: tester.ms },
  })
}

/** Those of one game, or all. */
export function linkViews(state: State, facts: Facts, game?: string): TestLinkView[] {
  const views = testLinkViews(state.accounts, facts, maxSessions(state, facts))
  return views.filter((view) => view.game === (game ?? view.game))
}

/** @param record of the visitor's last session that left the queue, while they can rate it */
export function testView(
  state: State,
  visit: Visit,
  facts: Facts,
  record: { session: string; isRated: boolean } | undefined,
): TestView {
  const { link, handle, session } = visit
  const {
    title = link.title,
    description = '',
    needsKeyboard = false,
    collects = [],
  } = facts.games.get(link.game) ?? {}
  const { ms = 0, how } = link.testers[handle] ?? {}
  const last = how && { last: { end: how, isRated: false, ...record }, ended: NEAREST_REASONS[how] }
  const refusal = session === undefined ? refusalOf(state, visit, facts) : undefined
  return {
    title,
    description,
    needsKeyboard,
    minutesLeft: Math.ceil(Math.min(link.limits.minutes * MINUTE_MS - ms, link.until - facts.nowMs) / MINUTE_MS),
    expiresUnixMs: link.until,
    collects,
    ...(session === undefined ? last : { session: sessionView(state, session, facts) }),
    ...(refusal !== undefined && { refusal }),
    nowUnixMs: facts.nowMs,
  }
}
