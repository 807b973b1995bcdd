// SPDX-License-Identifier: Apache-2.0
// Accounts of people for whom an OIDC provider or a proxy vouches.

import { NestriError } from '@nestri/protocol'
import type { PortalSettings } from '@nestri/protocol'
import { groupKey, groupKeysIn, MAX_GROUPS } from '@nestri/protocol/library'
import type { PersonRole } from '@nestri/protocol/library'
import { revoke } from './creators.ts'
import { addDevice, VOUCHED_MS } from './devices.ts'
import type { Accounts, Person } from './documents.ts'
import type { Facts } from './facts.ts'
import { addPerson, findPerson, providerHandle, setRole } from './people.ts'

/** Anybody may have an account at a public provider. They must not use up the places for people. */
const MAX_WAITING = 50

export interface Identity {
  by: 'oidc' | 'proxy'
  issuer: string
  subject: string
  name: string
  /** What the host can recognise them by, because anybody can choose any name. */
  login?: string
  groups: string[]
  /** The provider has left the groups out, as Entra does above 200. */
  areGroupsWithheld?: boolean
  /** The client may have written the groups itself. */
  areGroupsUntrusted?: boolean
}

type Rules = Pick<PortalSettings, 'playerGroups' | 'hostGroups'>

/** Returns true if the groups do not admit the person. They are then signed out, with all that they have created. */
export function turnAway(accounts: Accounts, identity: Identity, rules: Rules): boolean {
  const person = findPerson(accounts, providerHandle(identity.issuer, identity.subject))
  if (roleOf(identity, rules, person) !== undefined) return false
  if (person !== undefined && !identity.areGroupsWithheld) {
    revoke(accounts, { person })
    delete person.invite
  }
  return true
}

/** Returns the device's token. Undefined = the groups do not admit the person. */
export function signInVouched(
  accounts: Accounts,
  { identity, device, rules }: { identity: Identity; device: string; rules: Rules },
  facts: Facts,
): string | undefined {
  const handle = providerHandle(identity.issuer, identity.subject)
  const known = findPerson(accounts, handle)
  const granted = roleOf(identity, rules, known)
  if (granted === undefined) return undefined
  // A host's removal outweighs the groups.
  const role = accounts.retired.includes(handle) ? 'waiting' : granted
  const waiting = accounts.people.filter((other) => other.role === 'waiting').length
  if (known === undefined && role === 'waiting' && waiting >= MAX_WAITING)
    throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_WAITING} people who wait for the host` })
  const person = known ?? addPerson(accounts, { handle, name: identity.name, role, groups: [] })
  setRole(accounts, person, role)
  delete person.unusedSince
  if (identity.login) person.login = identity.login
  person.providerGroups = usefulGroups(identity.groups, accounts, facts)
  const until = facts.nowMs + VOUCHED_MS
  for (const other of person.devices)
    if (['code', 'invite'].includes(other.by) && other.until !== undefined) other.until = until
  // A shared browser may still be signed in at the provider.
  const lock = person.pin && { lock: { wrongPins: 0 } }
  return addDevice(person, { name: device, by: identity.by, until, ...lock }, facts)
}

function roleOf(
  { groups, areGroupsUntrusted }: Identity,
  { playerGroups, hostGroups }: Rules,
  known: Person | undefined,
): PersonRole | undefined {
  const isIn = (group: string): boolean => groups.some((own) => groupKey(own) === groupKey(group))
  const claimsHost = hostGroups.some(isIn)
  if (claimsHost && (!areGroupsUntrusted || known?.role === 'host')) return 'host'
  const before = known?.role === 'host' && hostGroups.length > 0 ? 'player' : known?.role
  if (playerGroups.length === 0) return before ?? 'waiting'
  if (!playerGroups.some((group) => group === '*' || isIn(group))) return claimsHost ? 'waiting' : undefined
  return before === 'host' ? 'host' : 'player'
}

/** A company's directory may name hundreds. Those that games ask for come first. */
function usefulGroups(groups: string[], { shared }: Accounts, { games }: Facts): string[] {
  const asked = [...games.values()].flatMap((game) => [...(shared[game.id] ?? []), ...game.groups])
  const used = new Set(asked.flatMap(groupKeysIn))
  const rank = (group: string): number => (used.has(groupKey(group)) ? 0 : 1)
  return groups
    .filter((group) => group.length <= 63)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, MAX_GROUPS)
}
