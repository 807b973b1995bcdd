// SPDX-License-Identifier: Apache-2.0
// Who besides its owner may be in a session: friends, hosts, phones and the holders of guest links.

import { NestriError } from '@nestri/protocol'
import type { Role } from '@nestri/protocol'
import { viewerName } from '@nestri/protocol/viewer'
import { hashOf } from '@nestri/runtime'
import { deviceId, isHost } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Accounts, Device, Session, State, Visitor } from './documents.ts'
import { newPassId, newSecret, refusal } from './facts.ts'
import type { Facts } from './facts.ts'
import { isSandboxed } from './games.ts'
import { findPerson, maySee } from './people.ts'

const MAX_VISITORS = 32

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
  return visitor
}

export function ask(session: Session, caller: Caller, facts: Facts): void {
  if (session.person === caller.person.handle) throw refusal('this is your own session')
  const visitor = friendOf(session, caller, facts)
  if (visitor.isRemoved === true) throw refusal('you were removed from this session')
  if (visitor.role !== 'player') visitor.request = 'asked'
}

/** Returns who had asked. */
export function answer(session: Session, id: string, yes: boolean): string {
  const visitor = session.visitors.find((one) => one.id === id && one.request === 'asked')
  if (visitor?.person === undefined) throw refusal('this request is no longer open')
  if (yes) {
    visitor.role = 'player'
    delete visitor.request
  } else visitor.request = 'declined'
  return visitor.person
}

/** Returns whom it has removed. A new id makes their passes and resume tokens worthless. */
export function removeVisitor(session: Session, id: string, facts: Facts): string {
  const { person, phone } = session.visitors.find((one) => one.id === id) ?? {}
  keepVisitors(session, (one) => one.id !== id)
  if (person !== undefined) session.visitors.push({ id: newPassId(facts), person, role: 'spectator', isRemoved: true })
  return person ?? (phone === undefined ? 'guest link' : 'phone')
}

export function addGuestLink(session: Session, role: Role, device: Device, facts: Facts): string {
  const secret = newSecret(facts)
  addVisitor(session, { id: newPassId(facts), hash: hashOf(secret), role, device: deviceId(device) })
  return secret
}

export function guestOf({ play }: State, secret: string): { session: Session; visitor: Visitor } {
  const hash = hashOf(secret)
  for (const session of [...play.sessions, ...play.queue]) {
    const visitor = session.visitors.find((one) => (one.phone ?? one).hash === hash)
    if (visitor !== undefined) return { session, visitor }
  }
  throw new NestriError('ERR_GUEST_LINK')
}

/** The one name of a guest link or phone, in the room and in the library. */
export function guestName(accounts: Accounts, session: Session, { id, phone }: Visitor): string {
  return (phone?.isOwn ? findPerson(accounts, session.person)?.name : undefined) ?? viewerName(id)
}

export function setOpen(accounts: Accounts, session: Session, isOpen: boolean, facts: Facts): void {
  session.isOpen = isOpen
  // Relays refuse the old ids for good, and the session may be opened again.
  for (const visitor of session.visitors) if (!isAdmitted(accounts, session, visitor)) visitor.id = newPassId(facts)
}

/**
 * Drops friends who were removed from the library, or have lost the right to the game or to watch as a host, and the guest
 * links, phones and code of devices that are gone. Guests who have followed go if the game is not, or no longer, sandboxed.
 */
export function dropStaleVisitors(accounts: Accounts, session: Session, { games }: Facts): void {
  const game = games.get(session.game)
  const hasDevice = (id: string): boolean =>
    findPerson(accounts, session.person)?.devices.some((device) => deviceId(device) === id) === true
  if (session.phoneCode !== undefined && !hasDevice(session.phoneCode.device)) delete session.phoneCode
  keepVisitors(session, (visitor) => {
    if (visitor.hasFollowed && visitor.phone?.isOwn === false && game !== undefined && !isSandboxed(game)) return false
    if (visitor.device !== undefined) return hasDevice(visitor.device)
    if (visitor.person === undefined || visitor.isRemoved === true) return true
    const person = findPerson(accounts, visitor.person)
    const hasRight = game === undefined ? person !== undefined : maySee(accounts, person, game)
    return hasRight && (visitor.request !== undefined || isAdmitted(accounts, session, visitor))
  })
}

/** Removes all others. The code goes with any phone, which could otherwise return by it. */
export function keepVisitors(session: Session, isKept: (visitor: Visitor) => boolean): void {
  const dropped = session.visitors.filter((visitor) => !isKept(visitor))
  if (dropped.some(({ phone }) => phone !== undefined)) delete session.phoneCode
  if (dropped.length > 0) session.visitors = session.visitors.filter((visitor) => !dropped.includes(visitor))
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

function isAdmitted(accounts: Accounts, { isOpen }: Session, { person, role, isRemoved }: Visitor): boolean {
  if (isRemoved === true) return false
  return isOpen || role === 'player' || person === undefined || findPerson(accounts, person)?.role === 'host'
}

function friendOf(session: Session, caller: Caller, facts: Facts): Visitor {
  const visitor = { id: newPassId(facts), person: caller.person.handle, role: 'spectator' as const }
  return findVisitor(session, caller) ?? addVisitor(session, visitor, isHost(caller))
}

/** @throws {NestriError} ERR_LIBRARY_FULL */
export function addVisitor({ visitors }: Session, visitor: Visitor, isForced = false): Visitor {
  if (!isForced && visitors.filter(({ isRemoved }) => isRemoved !== true).length >= MAX_VISITORS)
    throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_VISITORS} visitors and guest links in one session` })
  visitors.push(visitor)
  return visitor
}
