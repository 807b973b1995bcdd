// SPDX-License-Identifier: Apache-2.0
// Links for testers: making and ending them, and counting what their visitors use (ADR 64).

import { hash } from 'node:crypto'
import { NestriError } from '@nestri/protocol'
import type { CommandBody, CommandResult, TestEnd, TestLinkView } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Accounts, Person, Session, State, TestLink } from './documents.ts'
import { MINUTE_MS, newPassId, newSecret, refusal } from './facts.ts'
import type { End, Facts } from './facts.ts'
import { isSandboxed } from './games.ts'
import { audienceOf, findPerson } from './people.ts'

/** These bound the size of the accounts. Ended links stay for their statistics until new ones need their place. */
const MAX_LINKS = 50
const MAX_VISITORS_OF_OPEN_LINKS = 2_000
const MAX_BUILDS = 20
const MAX_BUILD_CHARS = 80

export function isOpen({ ended, until }: TestLink, nowMs: number): boolean {
  return ended === undefined && nowMs < until
}

/** Why testers cannot start this game now, as a clause for the host. Undefined if they can. */
export function testObstacle(accounts: Accounts, id: string, facts: Facts): string | undefined {
  return runningTestObstacle(accounts, id, facts) ?? facts.games.get(id)?.newTestProblem
}

/** Those obstacles that also end a session which has started. */
export function runningTestObstacle(accounts: Accounts, id: string, { games }: Facts): string | undefined {
  const game = games.get(id)
  if (game === undefined || game.onlyFor !== undefined) return 'the library has no such game'
  if (audienceOf(accounts, game) === null) return 'it is hidden from all players'
  return game.testProblem ?? (isSandboxed(game) ? game.problem : 'it does not run in a sandbox')
}

/**
 * @param creators as in creators.ts; undefined for a link from the terminal
 * @throws {NestriError} ERR_LIBRARY_STATE or ERR_LIBRARY_FULL
 */
export function addTestLink(
  accounts: Accounts,
  { game, name, validMinutes, ...limits }: CommandBody<'add-test-link'>,
  facts: Facts,
  creators?: string[],
): CommandResult<'add-test-link'> {
  const obstacle = testObstacle(accounts, game, facts)
  if (obstacle !== undefined) throw refusal(`testers cannot play ${game}: ${obstacle}`)
  const links = (accounts.testLinks ??= [])
  const open = links.filter((link) => isOpen(link, facts.nowMs))
  const same = open.find((link) => link.game === game && link.name === name)
  if (same?.secret !== undefined) return { id: same.id, secret: same.secret, expiresUnixMs: same.until, isNew: false }
  if (open.length >= MAX_LINKS) throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_LINKS} links for testers` })
  if (open.reduce((sum, link) => sum + link.limits.visitors, limits.visitors) > MAX_VISITORS_OF_OPEN_LINKS)
    throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_VISITORS_OF_OPEN_LINKS} visitors for all open links` })
  if (links.length >= MAX_LINKS) {
    const oldestEnded = links.findIndex((link) => !open.includes(link))
    links.splice(oldestEnded, 1)
  }
  const [id, secret, until] = [newPassId(facts), newSecret(facts), facts.nowMs + validMinutes * MINUTE_MS]
  links.push({
    id,
    hash: hashOf(secret),
    ...(name !== undefined && { name, secret }),
    game,
    title: facts.games.get(game)?.title ?? game,
    ...(creators && { creators }),
    until,
    limits,
    visitors: 0,
    testers: {},
    builds: [],
  })
  return { id, secret, expiresUnixMs: until, isNew: true }
}

/** `decide` then ends the link's sessions. Returns its game. */
export function revokeTestLink({ testLinks = [] }: Accounts, id: string): string {
  const link = testLinks.find((one) => one.id === id)
  if (link === undefined) throw refusal('there is no such link for testers')
  link.ended ??= 'revoked'
  return link.game
}

/** @throws {NestriError} ERR_TEST_LINK */
export function unrevokedLinkOf({ testLinks = [] }: Accounts, secret: string): TestLink {
  const wanted = hashOf(secret)
  const link = testLinks.find((one) => one.hash === wanted)
  if (link === undefined || link.ended === 'revoked') throw new NestriError('ERR_TEST_LINK')
  return link
}

/** @throws {NestriError} ERR_TEST_LINK */
export function openLinkOf(accounts: Accounts, secret: string, nowMs: number): TestLink {
  const link = unrevokedLinkOf(accounts, secret)
  if (!isOpen(link, nowMs)) throw new NestriError('ERR_TEST_LINK')
  return link
}

export function linkOf({ testLinks = [] }: Accounts, { test }: Pick<Session, 'test'>): TestLink | undefined {
  return test && testLinks.find(({ id }) => id === test.link)
}

/** Stands for a visitor in sessions, rooms and logs, and does not reveal the text that their browser keeps. */
export function testerHandle({ id }: TestLink, tester: string): string {
  return `tester-${hash('sha256', `${id} ${tester}`).slice(0, 16)}`
}

/** A session's person. A tester gets one that is not stored, whose limit is what the link leaves for this session. */
export function ownerOf(accounts: Accounts, session: Session): Person | undefined {
  const { person: handle, test, askedAt, readyAt = askedAt, pausedMs = 0 } = session
  if (test === undefined) return findPerson(accounts, handle)
  const link = linkOf(accounts, session)
  if (link === undefined || link.ended === 'revoked') return undefined
  const allowedMs = Math.min(link.limits.minutes * MINUTE_MS - test.earlierMs, link.until - readyAt - pausedMs)
  // A limit of 0 would mean none.
  const limits = { minutesPerSession: Math.max(1, allowedMs) / MINUTE_MS, minutesPerDay: 0 }
  return { handle, name: testerName(test), role: 'player', groups: [], limits, devices: [], recent: [] }
}

export function testerName({ number }: { number: number }): string {
  return `Tester ${number}`
}

/** How a session's end reads for a tester. */
export function testEndOf(accounts: Accounts, session: Session, end: End, facts: Facts): TestEnd {
  const link = linkOf(accounts, session)
  switch (end.reason) {
    case 'idle':
      return end.isUnreachable ? 'unreachable' : 'idle'
    case 'time':
      return link !== undefined && isOpen(link, facts.nowMs) ? 'time' : 'expired'
    case 'host':
      return end.isMaintenance ? 'closed' : 'host'
    case 'removed':
      return link === undefined || link.ended === 'revoked' ? 'revoked' : 'unavailable'
    case 'failed':
      if (session.readyAt === undefined) return 'not-started'
      return (facts.rooms.get(session.room)?.crashes ?? 0) > 0 ? 'crashed' : 'interrupted'
    default:
      return end.reason
  }
}

/** The moment up to which the link has counted a tester's session. Infinity if it counts none. */
export function countedTestUntilMs(accounts: Accounts, session: Session): number {
  const { test, readyAt = Infinity, pausedMs = 0 } = session
  const ms = linkOf(accounts, session)?.testers[session.person]?.ms ?? Infinity
  return readyAt + pausedMs + ms - (test?.earlierMs ?? 0)
}

/**
 * Adds a tester's session to their minutes and to its build's statistics. Repeating it adds nothing twice. Before the end,
 * it counts only whole minutes, so that the accounts are not written every second.
 */
export function countTest(accounts: Accounts, session: Session, facts: Facts, end?: TestEnd): void {
  const { test, readyAt } = session
  const link = linkOf(accounts, session)
  const tester = link?.testers[session.person]
  if (test === undefined || link === undefined || tester === undefined) return
  if (end !== undefined) tester.how = end
  const { build: name = '', crashes = 0 } = facts.rooms.get(session.room) ?? {}
  if (readyAt === undefined && crashes === 0) return
  const isNew = test.counted === undefined
  const counted = (test.counted ??= { build: name.slice(0, MAX_BUILD_CHARS), crashes: 0 })
  const dueMs = Math.min(link.limits.minutes * MINUTE_MS, totalMs(session, facts.nowMs, end === undefined))
  const added = { ms: Math.max(0, dueMs - tester.ms), crashes: Math.max(0, crashes - counted.crashes) }
  if (!isNew && added.ms + added.crashes === 0) return
  const build = buildOf(link, counted.build)
  tester.ms += added.ms
  counted.crashes += added.crashes
  build.visits += Number(isNew)
  build.ms += added.ms
  build.crashes += added.crashes
}

/** A tester's playing time in this session and their earlier ones. */
function totalMs(session: Session, nowMs: number, inWholeMinutes: boolean): number {
  const { test, pausedAt = nowMs, readyAt = pausedAt, pausedMs = 0 } = session
  const ms = (test?.earlierMs ?? 0) + pausedAt - readyAt - pausedMs
  return inWholeMinutes ? ms - (ms % MINUTE_MS) : ms
}

function buildOf({ builds }: TestLink, name: string): TestLink['builds'][number] {
  const known = builds.find((build) => build.name === name)
  if (known !== undefined) return known
  const build = { name, visits: 0, ms: 0, crashes: 0 }
  if (builds.push(build) > MAX_BUILDS) builds.shift()
  return build
}

/** Marks links as expired, and forgets the visitors of ended ones. Call it after their sessions have ended. */
export function closeTestLinks({ accounts }: State, { nowMs, isClockSettled }: Facts): void {
  for (const link of accounts.testLinks ?? []) {
    if (isOpen(link, nowMs) || (link.ended === undefined && !isClockSettled)) continue
    link.ended ??= 'expired'
    delete link.secret
    if (Object.keys(link.testers).length > 0) link.testers = {}
  }
}

/**
 * The newest first.
 * @param maxSessions the library's own limit
 */
export function testLinkViews(accounts: Accounts, facts: Facts, maxSessions: number): TestLinkView[] {
  return (accounts.testLinks ?? []).toReversed().map((link) => {
    const { id, name = '', game, title, ended, until, limits, visitors, builds } = link
    const state = isOpen(link, facts.nowMs) ? 'open' : (ended ?? 'expired')
    const problem = state === 'open' ? testObstacle(accounts, game, facts) : undefined
    return {
      id,
      name,
      game,
      title: facts.games.get(game)?.title ?? title,
      state,
      expiresUnixMs: until,
      limits,
      sessionsAtOnce: Math.min(limits.sessions, maxSessions),
      visitors,
      ...(problem !== undefined && { problem }),
      builds: builds.toReversed().map(({ ms, ...build }) => ({ ...build, minutes: Math.round(ms / MINUTE_MS) })),
    }
  })
}
