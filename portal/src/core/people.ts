// SPDX-License-Identifier: Apache-2.0
// People: their handles, roles and invites, which games they see, and which they have played.

import { createHash } from 'node:crypto'
import { NestriError } from '@nestri/protocol'
import { admits, ANY_GAME, commonAudience, groupKey, UNKNOWN_GAME } from '@nestri/protocol/library'
import type { Audience, CommandBody, CommandResult } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Game } from '../backend.ts'
import { revoke, revokeAtDemotion, revokeAtPromotion } from './creators.ts'
import { addDevice, VOUCHED_MS } from './devices.ts'
import type { Accounts, Person } from './documents.ts'
import { DAY_MS, newSecret, refusal } from './facts.ts'
import type { Facts } from './facts.ts'

const INVITE_MS = 7 * DAY_MS
const MAX_RECENT_GAMES = 6
/** Those of a provider's people, and of testers. */
const RESERVED_HANDLE = /^(id-[a-f\d]{20}|tester-[a-f\d]{16})$/

export function findPerson({ people }: Accounts, handle: string | undefined): Person | undefined {
  return people.find((person) => person.handle === handle)
}

export function personOf(accounts: Accounts, handle: string): Person {
  const person = findPerson(accounts, handle)
  if (person === undefined) throw refusal(`there is no person ${handle}`)
  return person
}

/** Homes are named after this. Changing the rule would give people empty homes. */
export function providerHandle(issuer: string, subject: string): string {
  return `id-${hexOf(`${issuer}\n${subject}`, 20)}`
}

/** The same warning holds for this rule. */
export function homeOf(
  { handle }: Pick<Person, 'handle'>,
  { home }: Pick<Game, 'home'>,
  owners: Accounts['homeOwners'] = [],
): string {
  if (home.of !== 'person') return ''
  const given = owners.find((one) => one.person === handle && splitHome(one.home).name === home.name)
  if (given !== undefined) return given.home
  // If the host has given the usual home away, the next name is no longer than a handle can be.
  for (let base = handle; ; base = `${handle.slice(0, 15).replace(/-$/, '')}-${hexOf(base, 8)}`) {
    const name = home.name === undefined ? base : `${base}--${home.name}`
    if (!owners.some((one) => one.home === name)) return name
  }
}

/** The handle that a home is named after, and the name of a second home. */
export function splitHome(home: string): { handle: string; name: string | undefined } {
  const [, handle = home, name] = /^(.*?)--(.*)$/.exec(home) ?? []
  return { handle, name }
}

type Member = Pick<Person, 'role' | 'groups' | 'providerGroups'> & { handle?: string }

export function groupsOf({ groups, providerGroups = [] }: Member): string[] {
  return [...groups, ...providerGroups].map(groupKey)
}

/** Who sees a game beside hosts. A found game's parts count even before their sharing has moved to it. */
export function audienceOf({ shared }: Pick<Accounts, 'shared'>, game: Game): Audience {
  if (game.source === undefined) return game.groups
  if (game.isHeldBack === true || !Object.hasOwn(shared, game.id)) return null
  const ids = [game.id, ...(game.formerIds ?? [])]
  return ids.reduce<Audience>((common, id) => commonAudience(common, shared[id] ?? []), game.groups)
}

export function maySee(
  accounts: Pick<Accounts, 'shared'>,
  person: Member | undefined,
  game: Game | undefined,
): boolean {
  if (person === undefined || game === undefined || person.role === 'waiting') return false
  if (game.onlyFor !== undefined) return person.role === 'host' && person.handle === game.onlyFor
  if (person.role === 'host') return game.source === undefined || Object.hasOwn(accounts.shared, game.id)
  return admits(audienceOf(accounts, game), groupsOf(person))
}

export function addPerson(accounts: Accounts, given: Pick<Person, 'handle' | 'name' | 'role' | 'groups'>): Person {
  const person = { ...given, limits: {}, devices: [], recent: [] }
  accounts.people.push(person)
  return person
}

/** Only a handle that the host has given can be that of one of the existing `homes`. */
export function addPlayer(accounts: Accounts, body: CommandBody<'invite'>, homes: readonly string[] = []): Person {
  const { name, groups = [] } = body
  return addPerson(accounts, { handle: newHandle(accounts, body, homes), name, role: 'player', groups })
}

/** The given handle if nobody has had it, or else one from the name that has none of the `homes`. */
export function newHandle(
  accounts: Accounts,
  { name, handle }: CommandBody<'read-handle'>,
  homes: readonly string[] = [],
): string {
  if (handle !== undefined && accounts.retired.includes(handle))
    throw refusal(
      `the handle ${handle} is taken by a removed person. Invite without it, and then choose Reassign under Host → Saved games`,
    )
  if (handle !== undefined && isTaken(accounts, handle))
    throw refusal(`the handle ${handle} is taken, and names the saved games of somebody else`)
  return handle ?? freeHandle(accounts, name, homes)
}

/** Whether a person with this handle would get one of the homes, as their first or as a second one. */
export function hasHome(handle: string, homes: readonly string[]): boolean {
  return homes.some((home) => home === handle || home.startsWith(`${handle}--`))
}

/** The host who signs in by link. They are added if there is none. */
export function firstHost(accounts: Accounts): Person {
  const host = accounts.people.find(({ role, providerGroups }) => role === 'host' && providerGroups === undefined)
  return host ?? addPerson(accounts, { handle: freeHandle(accounts, 'Host'), name: 'Host', role: 'host', groups: [] })
}

export function invite(person: Person, facts: Facts, creators?: string[]): CommandResult<'invite'> {
  const secret = newSecret(facts)
  person.invite = { hash: hashOf(secret), until: facts.nowMs + INVITE_MS, ...(creators && { creators }) }
  return { handle: person.handle, secret, expiresUnixMs: person.invite.until }
}

export function invitedPerson({ people }: Accounts, secret: string, nowMs: number): Person {
  const hash = hashOf(secret)
  const person = people.find(({ invite }) => invite?.hash === hash && invite.until > nowMs)
  if (person === undefined) throw new NestriError('ERR_INVITE')
  return person
}

/** Spends the person's invite on a new device, and returns its token. */
export function acceptInvite(person: Person, deviceName: string, facts: Facts): string {
  const creators = person.invite?.creators
  delete person.invite
  const expiry = person.providerGroups && { until: facts.nowMs + VOUCHED_MS }
  return addDevice(person, { name: deviceName, by: 'invite', ...expiry, ...(creators && { creators }) }, facts)
}

/** Changes a role, and closes the ways by which a former host could be one again. */
export function setRole(accounts: Accounts, person: Person, role: Person['role']): void {
  if (person.role === 'host' && role !== 'host') revokeAtDemotion(accounts, person)
  if (person.role !== 'host' && role === 'host') revokeAtPromotion(person)
  person.role = role
}

export function editPerson(accounts: Accounts, { person: handle, ...changes }: CommandBody<'edit-person'>): void {
  const person = personOf(accounts, handle)
  setRole(accounts, person, changes.role ?? person.role)
  Object.assign(person, changes)
  if (changes.role !== undefined) accounts.retired = accounts.retired.filter((other) => other !== handle)
  assertHasHost(accounts)
}

/** Sets the name that a person has chosen. Only a host may look like one. */
export function rename({ people }: Accounts, person: Person, name: string): void {
  const { compare } = new Intl.Collator('en', { sensitivity: 'base', ignorePunctuation: true })
  const reserved = ['Host', ...people.filter(({ role }) => role === 'host').map((host) => host.name)]
  if (person.role !== 'host' && name !== person.name && reserved.some((other) => compare(name, other) === 0))
    throw refusal(`the name ${name} would be mistaken for a host's`)
  person.name = name
}

export function removePerson(accounts: Accounts, handle: string): void {
  const person = personOf(accounts, handle)
  revoke(accounts, { person })
  accounts.people = accounts.people.filter((other) => other !== person)
  if (!accounts.retired.includes(handle)) accounts.retired.push(handle)
  assertHasHost(accounts)
}

function assertHasHost({ people }: Accounts): void {
  if (!people.some(({ role }) => role === 'host')) throw refusal('the library needs at least one host')
}

function isTaken(accounts: Accounts, handle: string): boolean {
  return RESERVED_HANDLE.test(handle) || accounts.retired.includes(handle) || findPerson(accounts, handle) !== undefined
}

function freeHandle(accounts: Accounts, name: string, homes: readonly string[] = []): string {
  const words = name
    .normalize('NFKD')
    .replaceAll(/\p{M}/gu, '')
    .toLowerCase()
    .match(/[a-z\d]+/g)
  const base = words?.join('-').slice(0, 18).replace(/-$/, '') ?? `p${hexOf(name, 8)}`
  for (let number = 1; ; number++) {
    const handle = number === 1 ? base : `${base}-${number}`
    if (!isTaken(accounts, handle) && !hasHome(handle, homes)) return handle
  }
}

function hexOf(text: string, digits: number): string {
  return createHash('sha256').update(text).digest('hex').slice(0, digits)
}

/** Puts a game first among the person's recent ones, when its session is ready. */
export function notePlayed(person: Person, game: string): void {
  person.recent = [...new Set([game, ...person.recent])].slice(0, MAX_RECENT_GAMES)
  keepChanged(person, (id) => id !== game && person.savesChanged?.includes(id) === true)
}

/** Call it when something other than playing has changed or taken the saves of these games, by default of all. */
export function noteChangedSaves(person: Person | undefined, games: readonly string[] = [ANY_GAME]): void {
  if (person === undefined) return
  const isAll = games.includes(ANY_GAME) || games.includes(UNKNOWN_GAME)
  keepChanged(person, (id) => isAll || [...games, ...(person.savesChanged ?? [])].includes(id))
}

function keepChanged(person: Person, isChanged: (game: string) => boolean): void {
  const changed = person.recent.filter(isChanged)
  if (changed.length > 0) person.savesChanged = changed
  else delete person.savesChanged
}
