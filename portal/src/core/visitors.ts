// SPDX-License-Identifier: Apache-2.0
// Who besides its owner may be in a session: friends, hosts, phones, a party's guests and the holders of guest links.

import { NestriError, viewerName } from '@nestri/protocol'
import type { Role } from '@nestri/protocol'
import { type Departure, GUEST_SUFFIX } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Game } from '../backend.ts'
import { deviceId, isHost, isValid } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Accounts, Device, Person, Play, Session, State, Visitor } from './documents.ts'
import { MINUTE_MS, newPassId, newSecret, refusal } from './facts.ts'
import type { Facts } from './facts.ts'
import { isSandboxed } from './games.ts'
import { findPerson, maySee } from './people.ts'

const MAX_VISITORS = 32
/** Pages ask within seconds why they are out, so only the latest reasons are needed. */
const MAX_DEPARTURES = 100
/** A party's guests leave when its owner has been away for this long. A reload or a restart takes less. */
const OWNER_AWAY_MS = 2 * MINUTE_MS
/** How long after leaving the game an open library counts as its owner's presence. A TV may show it all night. */
const CHOOSING_MS = 10 * MINUTE_MS
/** What the rules of a game see in a party's guest. */
const STRANGER = { role: 'player' as const, groups: [] }

/** The running session of `owner`, if the caller may know of it. Nobody visits a tester. */
export function visibleSession({ accounts, play }: State, { person }: Caller, owner: string, facts: Facts): Session {
  const session = play.sessions.find((one) => one.person === owner && one.test === undefined)
  if (session !== undefined && (owner === person.handle || maySee(accounts, person, facts.games.get(session.game))))
    return session
  throw new NestriError('ERR_NO_SESSION')
}

export function findVisitor({ visitors }: Session, { person }: Caller): Visitor | undefined {
  return visitors.find((visitor) => visitor.person === person.handle)
}

/** What a friend may do in a session that they can see. */
export function accessOf(session: Session, caller: Caller): Role | undefined {
  const visitor = findVisitor(session, caller)
  if (visitor?.role === 'player') return 'player'
  return isHost(caller) || (session.isOpen && visitor?.isRemoved !== true) ? 'spectator' : undefined
}

/** Admits a friend or host. */
export function join(session: Session, caller: Caller, facts: Facts): Visitor {
  if (accessOf(session, caller) === undefined) throw new NestriError('ERR_NO_SESSION')
  const visitor = friendOf(session, caller, facts)
  // Only a host gets here after a removal, and the owner has to see them.
  delete visitor.isRemoved
  delete visitor.isInvited
  return visitor
}

export function ask(session: Session, caller: Caller, facts: Facts): void {
  if (session.person === caller.person.handle) throw refusal('this is your own session')
  const visitor = friendOf(session, caller, facts)
  if (visitor.isRemoved === true) throw refusal('you were removed from this session')
  if (visitor.role !== 'player') visitor.request = 'asked'
}

/** Returns who had asked. */
export function answer(play: Play, session: Session, id: string, yes: boolean): string {
  const visitor = everybodyOf(session).find((one) => one.id === id && isAsking(one))
  if (visitor === undefined) throw refusal('this request is no longer open')
  if (yes) {
    visitor.role = 'player'
    delete visitor.request
  } else if (visitor.guest === undefined) visitor.request = 'declined'
  else {
    noteDepartures(play, session, [visitor], 'declined')
    keepVisitors(session, (one) => one.id !== id)
  }
  return visitor.person ?? `${visitor.guest?.name}${GUEST_SUFFIX}`
}

/** Returns whom it has removed. A new id makes their passes and resume tokens worthless. */
export function removeVisitor(play: Play, session: Session, id: string, facts: Facts): string {
  const removed = everybodyOf(session).filter((one) => one.id === id)
  const { person, phone, guest } = removed[0] ?? {}
  noteDepartures(play, session, removed, 'dismissed')
  keepVisitors(session, (one) => one.id !== id)
  if (person !== undefined) session.visitors.push({ id: newPassId(facts), person, role: 'spectator', isRemoved: true })
  return person ?? (guest && guest.name + GUEST_SUFFIX) ?? (phone === undefined ? 'guest link' : 'phone')
}

export function addGuestLink(session: Session, role: Role, device: Device, facts: Facts): string {
  const secret = newSecret(facts)
  addVisitor(session, { id: newPassId(facts), hash: hashOf(secret), role, device: deviceId(device) })
  return secret
}

/** Also finds a guest who has no access to the session's game. `outsideOf` tells. */
export function guestOf({ play }: State, secret: string): { session: Session; visitor: Visitor } {
  const hash = hashOf(secret)
  for (const session of [...play.sessions, ...play.queue]) {
    const visitor = everybodyOf(session).find((one) => (one.phone ?? one.guest ?? one).hash === hash)
    if (visitor !== undefined) return { session, visitor }
  }
  throw new NestriError('ERR_GUEST_LINK')
}

/** The one name of a guest or phone, in the room and in the library. */
export function guestName(accounts: Accounts, session: Session, { id, phone, guest }: Visitor): string {
  if (guest !== undefined) return guest.name + GUEST_SUFFIX
  return (phone?.isOwn ? findPerson(accounts, session.person)?.name : undefined) ?? viewerName(id)
}

export function setOpen(accounts: Accounts, session: Session, isOpen: boolean, facts: Facts): void {
  session.isOpen = isOpen
  // Relays refuse the old ids for good, and the session may be opened again.
  for (const visitor of session.visitors) if (!isAdmitted(accounts, session, visitor)) visitor.id = newPassId(facts)
}

/** Those with access to the game, those who ask for it, and those who wait for the next one. */
export function everybodyOf({ visitors, excluded = [] }: Session): Visitor[] {
  return [...visitors, ...excluded]
}

/** Whether the visitor waits for the owner's answer. */
export function isAsking({ request }: Visitor): boolean {
  return request === 'asked'
}

/** Why a guest or phone may know nothing of the session's game. Undefined if they may. */
export function outsideOf(session: Session, visitor: Visitor, facts: Facts): 'asking' | 'excluded' | undefined {
  if (visitor.guest !== undefined && visitor.request !== undefined) return 'asking'
  // Without the game's rules, a guest who is not in yet stays out.
  const isUnknown = visitor.guest !== undefined && !facts.games.has(session.game) && !facts.isPassConnected(visitor.id)
  return isUnknown || !session.visitors.some(({ id }) => id === visitor.id) ? 'excluded' : undefined
}

/** A person's party link, unless it has expired or its device is gone. */
export function openParty(person: Person | undefined, nowMs: number): Person['party'] {
  const { party, devices = [], role } = person ?? {}
  const hasDevice = devices.some((device) => deviceId(device) === party?.device && isValid(device, nowMs))
  return party !== undefined && hasDevice && role !== 'waiting' && nowMs < party.until ? party : undefined
}

/** Whether the owner is in the game, waits for it to start, or has just left it to choose the next one. */
export function isOwnerHere({ person, pass, readyAt }: Session, facts: Facts): boolean {
  const playedMs = facts.passSeenMs(pass)
  const isChoosing = readyAt === undefined || facts.nowMs - Math.max(readyAt, playedMs) < CHOOSING_MS
  return facts.nowMs - (isChoosing ? Math.max(facts.pageSeenMs(person), playedMs) : playedMs) < OWNER_AWAY_MS
}

/**
 * Drops friends who were removed from the library or have lost the right to watch, the guest links, phones and code of
 * devices that are gone, and the guests of a party that has ended. Of the group and of those who ask to join it, those whom
 * the game's rules keep out move to `excluded`. Others who have lost the right to the game are dropped.
 */
export function dropStaleVisitors(accounts: Accounts, session: Session, facts: Facts): void {
  const owner = findPerson(accounts, session.person)
  const hasDevice = (id: string): boolean => owner?.devices.some((device) => deviceId(device) === id) === true
  if (session.phoneCode !== undefined && !hasDevice(session.phoneCode.device)) delete session.phoneCode
  keepVisitors(session, (visitor) => {
    const { guest, device, person, isRemoved, request } = visitor
    if (guest !== undefined) return guest.link === openParty(owner, facts.nowMs)?.id && isOwnerHere(session, facts)
    if (device !== undefined) return hasDevice(device)
    if (person === undefined || isRemoved === true) return true
    const { role = 'waiting' } = findPerson(accounts, person) ?? {}
    return role !== 'waiting' && (request !== undefined || isAdmitted(accounts, session, visitor))
  })
  const keptOut = session.visitors.filter((visitor) => isKeptOut(accounts, visitor, facts.games.get(session.game)))
  if (keptOut.length === 0) return
  keepVisitors(session, (visitor) => !keptOut.includes(visitor))
  session.excluded = [...(session.excluded ?? []), ...keptOut.filter((one) => one.role === 'player' || isAsking(one))]
}

/** A game that has left the catalog runs on, and keeps its visitors. */
function isKeptOut(accounts: Accounts, visitor: Visitor, game: Game | undefined): boolean {
  const { person, guest, phone, hasFollowed, isRemoved, request } = visitor
  if (game === undefined || isRemoved === true) return false
  if (person !== undefined) return !maySee(accounts, findPerson(accounts, person), game)
  if (guest !== undefined) return request === undefined && !(isSandboxed(game) && maySee(accounts, STRANGER, game))
  return hasFollowed === true && phone?.isOwn === false && !isSandboxed(game)
}

/** Removes all others. The code goes with any phone, which could otherwise return by it. */
export function keepVisitors(session: Session, isKept: (visitor: Visitor) => boolean): void {
  const dropped = everybodyOf(session).filter((visitor) => !isKept(visitor))
  if (dropped.length === 0) return
  if (dropped.some(({ phone }) => phone !== undefined)) delete session.phoneCode
  session.visitors = session.visitors.filter((visitor) => !dropped.includes(visitor))
  if (session.excluded !== undefined) session.excluded = session.excluded.filter((one) => !dropped.includes(one))
}

/** The ids that the passes of a session's viewers may have. A viewer with any other id is removed. */
export function admittedIds(accounts: Accounts, session: Session): Set<string> {
  const visitors = session.visitors.filter((visitor) => isAdmitted(accounts, session, visitor))
  return new Set(
    [{ id: session.pass, person: session.person }, ...visitors].flatMap(({ id, person }) => [
      id,
      ...(findPerson(accounts, person)?.devices ?? []).map((device) => devicePassId(id, device)),
    ]),
  )
}

/** Differs for each admission, so that a device whose person was removed once can be admitted again. */
export function devicePassId(admission: string, device: Device): string {
  return admission.slice(0, 4) + deviceId(device).slice(4)
}

function isAdmitted(accounts: Accounts, { isOpen }: Session, { person, role, isRemoved, guest }: Visitor): boolean {
  if (isRemoved === true) return false
  if (guest !== undefined) return role === 'player'
  return isOpen || role === 'player' || person === undefined || findPerson(accounts, person)?.role === 'host'
}

function friendOf(session: Session, caller: Caller, facts: Facts): Visitor {
  const visitor = { id: newPassId(facts), person: caller.person.handle, role: 'spectator' as const }
  return findVisitor(session, caller) ?? addVisitor(session, visitor, isHost(caller))
}

/** @throws {NestriError} ERR_LIBRARY_FULL */
export function addVisitor(session: Session, visitor: Visitor, isForced = false): Visitor {
  // A friend who has got the right to this game meanwhile must not be in the group twice.
  if (visitor.person !== undefined) keepVisitors(session, ({ person }) => person !== visitor.person)
  if (!isForced && everybodyOf(session).filter(({ isRemoved }) => isRemoved !== true).length >= MAX_VISITORS)
    throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_VISITORS} visitors and guest links in one session` })
  session.visitors.push(visitor)
  return visitor
}

/** Remembers why these visitors are out, so that their pages can say it. No code that grants access reads this. */
export function noteDepartures(play: Play, { room }: Session, visitors: readonly Visitor[], reason: Departure): void {
  const added = visitors.filter(({ isRemoved }) => isRemoved !== true).map((one) => ({ who: keyOf(one), room, reason }))
  if (added.length === 0) return
  const others = (play.departures ?? []).filter(({ who }) => !added.some((one) => one.who === who))
  play.departures = [...others, ...added].slice(-MAX_DEPARTURES)
}

/** @param who a member's handle, or the hash of a guest's secret */
export function departureOf({ departures }: Play, who: string): { sessionId: string; reason: Departure } | undefined {
  const found = departures?.find((one) => one.who === who)
  return found && { sessionId: found.room, reason: found.reason }
}

function keyOf(visitor: Visitor): string {
  return visitor.person ?? (visitor.phone ?? visitor.guest ?? visitor).hash ?? ''
}
