// SPDX-License-Identifier: Apache-2.0
// Accounts of people for whom an OIDC provider or a proxy vouches.

import { NestriError } from '@nestri/protocol'
import type { PortalSettings } from '@nestri/protocol'
import { MAX_GROUPS } from '@nestri/protocol/library'
import type { PersonRole } from '@nestri/protocol/library'
import { addDevice } from './devices.ts'
import type { Accounts, Person } from './documents.ts'
import { DAY_MS } from './facts.ts'
import type { Facts } from './facts.ts'
import { addPerson, findPerson, providerHandle } from './people.ts'

const VOUCHED_MS = 7 * DAY_MS
/** Anybody may have an account at a public provider. They must not use up the places for people. */
const MAX_WAITING = 50

export interface Identity {
  by: 'oidc' | 'proxy'
  issuer: string
  subject: string
  name: string
  groups: string[]
}

type Rules = Pick<PortalSettings, 'playerGroups' | 'hostGroups'>

/** Returns the device's token. Undefined = the groups do not admit the person, whose devices are then signed out. */
export function signInVouched(
  accounts: Accounts,
  { identity, device, rules }: { identity: Identity; device: string; rules: Rules },
  facts: Facts,
): string | undefined {
  const handle = providerHandle(identity.issuer, identity.subject)
  const known = findPerson(accounts, handle)
  const granted = roleOf(identity.groups, rules, known)
  if (granted === undefined) {
    if (known !== undefined) known.devices = []
    return undefined
  }
  // A host's removal outweighs the groups.
  const role = accounts.retired.includes(handle) ? 'waiting' : granted
  const waiting = accounts.people.filter((other) => other.role === 'waiting').length
  if (known === undefined && role === 'waiting' && waiting >= MAX_WAITING)
    throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_WAITING} people who wait for the host` })
  const person = known ?? addPerson(accounts, { handle, name: identity.name, role, groups: [] })
  person.role = role
  person.providerGroups = usefulGroups(identity.groups, accounts, facts)
  const until = facts.nowMs + VOUCHED_MS
  for (const other of person.devices) if (other.by === 'code' && other.until !== undefined) other.until = until
  return addDevice(person, { name: device, by: identity.by, until }, facts)
}

function roleOf(
  groups: string[],
  { playerGroups, hostGroups }: Rules,
  known: Person | undefined,
): PersonRole | undefined {
  if (hostGroups.some((group) => groups.includes(group))) return 'host'
  const before = known?.role === 'host' && hostGroups.length > 0 ? 'player' : known?.role
  if (playerGroups.length === 0) return before ?? 'waiting'
  if (!playerGroups.some((group) => group === '*' || groups.includes(group))) return undefined
  return before === 'host' ? 'host' : 'player'
}

/** A company's directory may name hundreds. Those that games ask for come first. */
function usefulGroups(groups: string[], { shared }: Accounts, { games }: Facts): string[] {
  const asked = [...games.values()].flatMap((game) => shared[game.id] ?? game.groups)
  const used = new Set(asked.map((group) => group.toLowerCase()))
  const rank = (group: string): number => (used.has(group.toLowerCase()) ? 0 : 1)
  return groups
    .filter((group) => group.length <= 63)
    .sort((a, b) => rank(a) - rank(b))
    .slice(0, MAX_GROUPS)
}
