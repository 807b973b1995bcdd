// SPDX-License-Identifier: Apache-2.0
// The accounts that a restore puts in place, on one machine and on a cluster: the backup's, without whatever has been
// taken from anybody since. Pure.

import { isDeepStrictEqual } from 'node:util'
import { deviceId } from '../core/devices.ts'
import { accountsDocument, EMPTY, parseDocument } from '../core/documents.ts'
import type { Accounts, Person } from '../core/documents.ts'
import { findPerson } from '../core/people.ts'
import { boundedLosses, grant, grantsIn, lossKey } from './losses.ts'
import { stricterLimits, stricterOwnLimits, stricterSharing } from './stricter-settings.ts'

const UNKNOWN_REMOVALS =
  'Nothing here says what happened in that library after the backup. If you removed anybody or revoked a link, do so again.'

export interface RestoredAccounts {
  /** The document to store, if there is one. */
  text: string | undefined
  /** Whether the present accounts and the backup may be of one library. */
  isSameLibrary: boolean
  /** Sentences for the host about what differs from the backup. */
  lines: string[]
}

/**
 * @param backupText a backup without accounts still gets the record of losses, on which a later restore relies
 * @param presentText the accounts that are replaced. Missing or damaged ones leave the backup's as they are
 * @throws {NestriError} ERR_PORTAL_DOCUMENT if the backup's accounts are damaged
 */
export function restoredAccounts(
  backupText: string | undefined,
  presentText: string | undefined,
  nowMs: number,
): RestoredAccounts {
  const backup =
    backupText === undefined ? EMPTY.accounts : parseDocument(accountsDocument, backupText, "the backup's accounts")
  const present = readable(presentText)
  if (present === undefined || isUnused(present))
    return { text: backupText, isSameLibrary: false, lines: [UNKNOWN_REMOVALS] }
  const restore = new Restore(backup, present)
  const accounts = restore.accounts(nowMs)
  const isSameLibrary = !restore.isRecorded || knowsSecretOf(present, backup) || knowsSecretOf(backup, present)
  const lines = [...differences(backup, present, accounts), ...(isSameLibrary ? [] : [UNKNOWN_REMOVALS])]
  return { text: JSON.stringify(accounts), isSameLibrary, lines }
}

function readable(text: string | undefined): Accounts | undefined {
  try {
    return parseDocument(accountsDocument, text ?? '', 'the accounts')
  } catch {
    // Damaged accounts are a reason to restore.
    return undefined
  }
}

/** As after a first start, which only invites the host. */
function isUnused({ people, retired, shared, losses }: Accounts): boolean {
  const hasHistory = retired.length + Object.keys(shared).length + (losses?.keys.length ?? 0) > 0
  return !hasHistory && people.length <= 1 && people.every(({ devices }) => devices.length === 0)
}

function knowsSecretOf(one: Accounts, other: Accounts): boolean {
  const known = new Set([...[...grantsIn(one)].map(lossKey), ...(one.losses?.keys ?? [])])
  return [...grantsIn(other)].some((granted) => granted.startsWith('secret ') && known.has(lossKey(granted)))
}

class Restore {
  /** Whether the present record reaches back to the backup. If not, whatever is missing now counts as taken away. */
  readonly isRecorded: boolean
  readonly #backup: Accounts
  readonly #present: Accounts
  readonly #losses: Set<string>
  readonly #held: Set<string>
  /** The people and devices that were removed, and former hosts, as `creators` names them. */
  readonly #goneCreators: Set<string>

  constructor(backup: Accounts, present: Accounts) {
    this.#backup = backup
    this.#present = present
    this.#losses = new Set(present.losses?.keys)
    this.#held = grantsIn(present)
    this.isRecorded = (present.losses?.sinceMs ?? Infinity) <= (backup.losses?.sinceMs ?? 0)
    this.#goneCreators = new Set(
      backup.people.flatMap((person) => [
        ...(this.#isRemoved(person) || this.#roleOf(person) !== person.role ? [`@${person.handle}`] : []),
        ...person.devices.filter((device) => this.#isLost(grant.device(device))).map(deviceId),
      ]),
    )
  }

  accounts(nowMs: number): Accounts {
    const [backup, present] = [this.#backup, this.#present]
    const removed = backup.people.filter((person) => this.#isRemoved(person))
    const people = backup.people.filter((person) => !removed.includes(person)).map((person) => this.#person(person))
    // After a handover, the backup's hosts may all be gone.
    const hosts = people.some(isHost) ? [] : present.people.filter(isHost)
    // A removed person's home comes back, so nobody else may get their handle. An unused provider's account has none.
    const handles = removed.filter(({ providerGroups }) => providerGroups === undefined).map(({ handle }) => handle)
    const testLinks = backup.testLinks?.map((link) => {
      const now = present.testLinks?.find(({ id }) => id === link.id) ?? link
      const ended = link.ended ?? now.ended ?? (this.#isRevoked(grant.link(link), link) ? 'revoked' : undefined)
      return { ...now, ...(ended && { ended }) }
    })
    const testTokens = backup.testTokens?.filter((token) => !this.#isRevoked(grant.link(token), token))
    const accounts: Accounts = {
      ...backup,
      ...stricterLimits(backup, present),
      ...stricterSharing(backup, present, (id) => this.#isLost(grant.game(id))),
      people: [...people.filter(({ handle }) => !hosts.some((host) => host.handle === handle)), ...hosts],
      retired: [...new Set([...backup.retired, ...present.retired, ...handles])],
      ...(testLinks && { testLinks }),
      ...(testTokens && { testTokens }),
    }
    const kept = new Set([...grantsIn(accounts)].map(lossKey))
    const withheld = [...grantsIn(backup)].map(lossKey)
    const keys = [...new Set([...(backup.losses?.keys ?? []), ...this.#losses, ...withheld]).difference(kept)]
    const sinceMs = Math.max(backup.losses?.sinceMs ?? nowMs, present.losses?.sinceMs ?? nowMs)
    return { ...accounts, losses: boundedLosses({ sinceMs, keys }, nowMs) }
  }

  #isLost(granted: string): boolean {
    return this.#losses.has(lossKey(granted)) || (!this.isRecorded && !this.#held.has(granted))
  }

  /** What an earlier restore has left out could not go with its creator, so it does now. */
  #isRevoked(granted: string, { creators = [] }: { creators?: string[] }): boolean {
    return this.#isLost(granted) || (!this.#held.has(granted) && creators.some((one) => this.#goneCreators.has(one)))
  }

  /** Without a record, somebody who is only missing comes back, but signed out. */
  #isRemoved({ handle }: Person): boolean {
    const account = grant.account(handle)
    return !this.#held.has(account) && (this.#losses.has(lossKey(account)) || this.#present.retired.includes(handle))
  }

  #roleOf({ handle, role }: Person): Person['role'] {
    const asPlayer = grant.role(handle, 'player')
    const isHere = this.#held.has(grant.account(handle))
    if (isHere ? this.#isLost(asPlayer) : this.#losses.has(lossKey(asPlayer))) return 'waiting'
    return role === 'host' && this.#isLost(grant.role(handle, 'host')) ? 'player' : role
  }

  #person(person: Person): Person {
    const { invite, party, providerGroups, ...rest } = person
    const now = findPerson(this.#present, person.handle)
    const isKept = (group: string): boolean => !this.#isLost(grant.group(person.handle, group))
    const [pin, played] = [now?.pin ?? person.pin, now?.played ?? person.played]
    return {
      ...rest,
      role: this.#roleOf(person),
      groups: person.groups.filter(isKept),
      limits: stricterOwnLimits([this.#backup, person], [this.#present, now]),
      // The present device knows whether it is locked, and whether its creator was removed.
      devices: person.devices
        .filter((device) => !this.#isRevoked(grant.device(device), device))
        .map((device) => now?.devices.find((one) => grant.device(one) === grant.device(device)) ?? device),
      ...(providerGroups && { providerGroups: providerGroups.filter(isKept) }),
      ...(invite && !this.#isRevoked(grant.link(invite), invite) && { invite }),
      ...(party && !this.#isLost(grant.link(party)) && { party }),
      ...(pin && { pin }),
      ...(played && { played }),
    }
  }
}

function isHost({ role }: Person): boolean {
  return role === 'host'
}

function differences(backup: Accounts, present: Accounts, restored: Accounts): string[] {
  const those = (differs: (then: Person, now: Person | undefined) => boolean): string[] =>
    backup.people.filter((then) => differs(then, findPerson(restored, then.handle))).map(({ name }) => name)
  const games = Object.keys(backup.shared).filter((id) => !isDeepStrictEqual(backup.shared[id], restored.shared[id]))
  const lists = {
    'Removed after this backup, and still removed': those((_, now) => now === undefined),
    'Not in this backup, so they need a new invite': present.people
      .filter(({ handle }) => findPerson(restored, handle) === undefined)
      .map(({ name }) => name),
    'Signed out, so they need a new link': those((then, now) => then.devices.length > 0 && now?.devices.length === 0),
    'With fewer groups or a lower role than in the backup': those(
      (then, now) => now !== undefined && (now.role !== then.role || now.groups.length < then.groups.length),
    ),
    'Games that stay hidden, or keep stricter groups': games.length === 0 ? [] : [String(games.length)],
  }
  return Object.entries(lists).flatMap(([text, names]) => (names.length === 0 ? [] : `${text}: ${names.join(', ')}.`))
}
