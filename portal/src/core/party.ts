// SPDX-License-Identifier: Apache-2.0
// How people get into an owner's group: members by invitation, and guests by the owner's party link. The link only lets
// a guest ask. visitors.ts decides how long they stay.

import { NestriError } from '@nestri/protocol'
import { MAX_GUEST_NAME_CHARS, PARTY_DAYS } from '@nestri/protocol/library'
import type { CommandBody, CommandResult, Named } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import { deviceId } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Accounts, Person, Play, Session, State } from './documents.ts'
import { DAY_MS, newPassId, newSecret, refusal } from './facts.ts'
import type { Facts } from './facts.ts'
import { maySee } from './people.ts'
import { hasMinutes } from './playing-along.ts'
import { sessionOf } from './sessions.ts'
import { addVisitor, everybodyOf, guestOf, isOwnerHere, keepVisitors, noteDepartures, openParty } from './visitors.ts'

/** Leaves the owner a list that they can read, whoever has the link. */
const MAX_ASKING_GUESTS = 8

/** The members who may play the session's game, by name. */
export function friendsFor(accounts: Accounts, session: Session, { games }: Facts): Named[] {
  return accounts.people
    .filter((person) => person.handle !== session.person && maySee(accounts, person, games.get(session.game)))
    .map(({ handle, name }) => ({ handle, name }))
    .sort((a, b) => a.name.localeCompare(b.name))
}

/** Lets a member play along, also one whom the owner has removed. */
export function inviteFriend(state: State, session: Session, handle: string, facts: Facts): void {
  const isFriend = friendsFor(state.accounts, session, facts).some((one) => one.handle === handle)
  const person = state.accounts.people.find((one) => one.handle === handle)
  if (!isFriend || person === undefined) throw refusal('this person does not have this game in their library')
  if (!hasMinutes(state, person, facts.nowMs)) throw refusal(`${person.name} has no minutes left today`)
  const known = session.visitors.find((one) => one.person === handle)
  if (known?.role === 'player') return
  const visitor = known ?? addVisitor(session, { id: newPassId(facts), person: handle, role: 'player' })
  Object.assign(visitor, { role: 'player', isInvited: true })
  delete visitor.request
  delete visitor.isRemoved
}

/** Replaces the caller's link. */
export function newPartyLink(
  { person, device }: Caller,
  { days = PARTY_DAYS.usual }: CommandBody<'party-link'>,
  facts: Facts,
): CommandResult<'party-link'> {
  const [id, secret, until] = [newPassId(facts), newSecret(facts), facts.nowMs + days * DAY_MS]
  person.party = { id, hash: hashOf(secret), device: deviceId(device), until }
  return { id, secret, expiresUnixMs: until }
}

/** Forgets links that have ended, so that neither a clock that is set back nor a device that signs in again revives one. */
export function closeParties({ people }: Accounts, { nowMs, isClockSettled }: Facts): void {
  for (const person of people) {
    const isFinal = isClockSettled || nowMs < (person.party?.until ?? 0)
    if (person.party !== undefined && isFinal && !openParty(person, nowMs)) delete person.party
  }
}

/** Notes the reason for the guests whom `dropStaleVisitors` is about to drop because the owner is away. */
export function noteOwnerAway(play: Play, session: Session, facts: Facts): void {
  const guests = everybodyOf(session).filter(({ guest }) => guest !== undefined)
  if (guests.length > 0 && !isOwnerHere(session, facts)) noteDepartures(play, session, guests, 'idle')
}

/**
 * A link's owner and id, and their session unless they are away.
 * @throws {NestriError} ERR_PARTY_LINK
 */
export function partyOf(
  { accounts, play }: State,
  secret: string,
  facts: Facts,
): { owner: Person; link: string; session: Session | undefined } {
  const hash = hashOf(secret)
  const owner = accounts.people.find(({ party }) => party?.hash === hash)
  const party = openParty(owner, facts.nowMs)
  if (owner === undefined || party === undefined) throw new NestriError('ERR_PARTY_LINK')
  const session = sessionOf(play, owner.handle)
  return { owner, link: party.id, session: session && isOwnerHere(session, facts) ? session : undefined }
}

/**
 * Adds a guest who waits for the owner's answer, and returns their secret.
 * @throws {NestriError} ERR_PARTY_LINK, ERR_LIBRARY_STATE or ERR_LIBRARY_FULL
 */
export function joinParty(state: State, { secret, name }: CommandBody<'join-party'>, facts: Facts): string {
  const { link, session } = partyOf(state, secret, facts)
  if (session === undefined) throw refusal('nobody plays at the moment')
  if (session.visitors.filter(({ guest, request }) => guest && request).length >= MAX_ASKING_GUESTS)
    throw refusal('too many guests are waiting for an answer. Try again in a moment')
  const own = newSecret(facts)
  const guest = { hash: hashOf(own), link, name: unusedName(session, name) }
  addVisitor(session, { id: newPassId(facts), role: 'spectator', request: 'asked', guest })
  return own
}

/** Numbers a name that another guest has, so that the owner can tell whom they admit or remove. */
function unusedName(session: Session, name: string): string {
  const taken = new Set(everybodyOf(session).map(({ guest }) => guest?.name))
  const stem = name.slice(0, MAX_GUEST_NAME_CHARS - ' 99'.length).toWellFormed()
  let unused = name
  for (let number = 2; taken.has(unused); number++) unused = `${stem} ${number}`
  return unused
}

/** @throws {NestriError} ERR_GUEST_LINK */
export function leaveParty(state: State, secret: string): void {
  const { session, visitor } = guestOf(state, secret)
  keepVisitors(session, (one) => one !== visitor)
}
