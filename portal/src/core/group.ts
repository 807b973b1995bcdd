// SPDX-License-Identifier: Apache-2.0
// A session's group: its owner, its phones, and the friends and guests who play along. It keeps its order from game to game.

import type { Accounts, Session, Visitor } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { Facts } from './facts.ts'
import { dropStaleVisitors, everybodyOf, isAsking } from './visitors.ts'

/** Somebody who is away for this long has probably gone home, and must not hold a low number in the next game. */
const GONE_MS = 5 * MINUTE_MS
/** How long those without a seat in a new game let the others go first. */
const HEAD_START_MS = 30_000
const LAST = Number.MAX_SAFE_INTEGER

/**
 * Notes the numbers that the relay has given. A number outlasts its seat until somebody else gets it. The owner's
 * outlasts that too, because a waiting phone stands in while the owner chooses the next game.
 */
export function followPlayers(session: Session, facts: Facts): void {
  const playerOf = (member: Session | Visitor): number | undefined => facts.playerOf(session.room, passOf(member))
  const unseated = playersOf(session).filter((member) => playerOf(member) === undefined)
  for (const member of [session, ...session.visitors]) {
    const player = playerOf(member)
    if (player === undefined) continue
    const replaced = unseated.filter((other) => other.player === player)
    if (replaced.some((other) => mayBeChoosing(other, facts))) continue
    member.player = player
    for (const other of replaced) delete other.player
  }
}

/** Takes the group along, and numbers those who may play the next game from 0 in their order. */
export function carryGroup(accounts: Accounts, before: Session, next: Session, facts: Facts): void {
  next.visitors = everybodyOf(before)
    .filter(({ role, hash }) => role === 'player' && hash === undefined)
    .map((visitor) => ({ ...visitor, hasFollowed: true }))
  dropStaleVisitors(accounts, next, facts)
  if (before.screen !== undefined) next.screen = { ...before.screen }
  if (!isScreenOnly(next)) next.player = isScreenOnly(before) ? -1 : (before.player ?? -1)
  const rank = (member: Session | Visitor): number => {
    if ('id' in member && isGone(member, facts)) return LAST
    return member.player ?? LAST - (facts.isPassConnected(passOf(member)) ? 2 : 1)
  }
  const ordered = playersOf(next).sort((a, b) => rank(a) - rank(b))
  for (const [player, member] of ordered.entries()) member.player = player
  const common = next.codecs?.filter((codec) => next.visitors.every(({ codecs }) => codecs?.includes(codec) !== false))
  if (common !== undefined && common.length > 0) next.codecs = common
}

/** Takes the open requests along, also if the group stays behind. They give no access, so the owner can answer later. */
export function carryRequests(accounts: Accounts, before: Session, next: Session, facts: Facts): void {
  for (const { player: _, ...visitor } of everybodyOf(before).filter(isAsking))
    next.visitors.push({ ...visitor, hasFollowed: true })
  dropStaleVisitors(accounts, next, facts)
}

/** The number that a pass asks for, if the game has that many players. */
export function wantedPlayer(session: Session, { player }: Session | Visitor, facts: Facts): number | undefined {
  return player !== undefined && player < (facts.games.get(session.game)?.seats ?? 0) ? player : undefined
}

/** Whether a visitor should not connect yet: the game is starting, or they would take the seat of somebody ahead. */
export function mustWait(session: Session, visitor: Visitor, facts: Facts): boolean {
  const { room, readyAt } = session
  const isSeated = (member: Session | Visitor): boolean => facts.playerOf(room, passOf(member)) !== undefined
  const hasNumber = (member: Session | Visitor): boolean => wantedPlayer(session, member, facts) !== undefined
  // A guest may also be let in before the first game is ready.
  if (readyAt === undefined) return visitor.hasFollowed === true || visitor.guest !== undefined
  if (visitor.hasFollowed !== true) return false
  if (facts.isPassConnected(visitor.id) || hasNumber(visitor)) return false
  return facts.nowMs - readyAt < HEAD_START_MS && !playersOf(session).filter(hasNumber).every(isSeated)
}

function isGone({ id }: Visitor, facts: Facts): boolean {
  return facts.nowMs - facts.passSeenMs(id) >= GONE_MS
}

/** Whether a member without a seat is one of the owner's devices, and may be in the library. */
function mayBeChoosing(member: Session | Visitor, facts: Facts): boolean {
  if (!('id' in member)) return true
  return member.phone?.isOwn === true && !facts.isPassConnected(member.id) && !isGone(member, facts)
}

function isScreenOnly({ screen, visitors }: Session): boolean {
  return screen?.isOnly === true && visitors.some(({ phone }) => phone !== undefined)
}

/** The session stands for its owner. */
function playersOf(session: Session): (Session | Visitor)[] {
  return [...(isScreenOnly(session) ? [] : [session]), ...session.visitors]
}

function passOf(member: Session | Visitor): string {
  return 'id' in member ? member.id : member.pass
}
