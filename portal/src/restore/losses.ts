// SPDX-License-Identifier: Apache-2.0
// Records what was taken from people, so that a restore does not give it back. It compares the accounts before and after
// each change, so no command can forget it. Pure.

import { groupKey } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Accounts, Device, Person } from '../core/documents.ts'

/** 33 kB, which fit into a Secret beside the largest document. A full record drops its older half. */
const MAX_LOSSES = 3_000
/** 48 bits. A collision would only withhold one more grant. */
const KEY_CHARS = 8

type Losses = NonNullable<Accounts['losses']>

/** A *grant* is anything that gives access, named so that it is the same in every backup. */
export const grant = {
  account: (handle: string): string => `account ${handle}`,
  role: (handle: string, role: 'player' | 'host'): string => `role ${handle} ${role}`,
  group: (handle: string, group: string): string => `group ${handle} ${groupKey(group)}`,
  // A Moonlight app has the same token in each pairing.
  device: ({ hash, id = '' }: Device): string => `secret ${hash}${id}`,
  link: ({ hash }: { hash: string }): string => `secret ${hash}`,
  game: (id: string): string => `game ${id}`,
}

/** How the record names a grant. */
export function lossKey(granted: string): string {
  return hashOf(granted).slice(0, KEY_CHARS)
}

/** @param other leaves out the parts that these accounts have too, which keeps a small change fast */
export function grantsIn({ people, shared, testLinks, testTokens = [] }: Accounts, other?: Accounts): Set<string> {
  const same = new Set(other?.people)
  return new Set([
    ...people.filter((person) => !same.has(person)).flatMap(grantsOf),
    ...(shared === other?.shared ? [] : Object.keys(shared).map(grant.game)),
    ...(testLinks ?? []).filter(({ ended }) => ended === undefined).map(grant.link),
    ...testTokens.map(grant.link),
  ])
}

function grantsOf({ handle, role, groups, providerGroups = [], devices, invite, party }: Person): string[] {
  return [
    grant.account(handle),
    ...(role === 'waiting' ? [] : [grant.role(handle, 'player')]),
    ...(role === 'host' ? [grant.role(handle, 'host')] : []),
    ...[...groups, ...providerGroups].map((group) => grant.group(handle, group)),
    ...devices.map(grant.device),
    ...[invite, party].flatMap((link) => (link === undefined ? [] : grant.link(link))),
  ]
}

/** Adds a change's losses to its result, and removes what it gives again. Returns `after` itself if no grant has changed. */
export function withLosses(before: Accounts, after: Accounts, nowMs: number): Accounts {
  if (after === before) return after
  const [had, has] = [grantsIn(before, after), grantsIn(after, before)]
  const [lost, gained] = [[...had.difference(has)].map(lossKey), new Set([...has.difference(had)].map(lossKey))]
  if (lost.length + gained.size === 0) return after
  // Earlier releases kept no record.
  const { sinceMs, keys } = after.losses ?? { sinceMs: before.people.length === 0 ? 0 : nowMs, keys: [] }
  const losses = { sinceMs, keys: [...keys.filter((key) => !gained.has(key)), ...lost] }
  return { ...after, losses: boundedLosses(losses, nowMs) }
}

export function boundedLosses({ sinceMs, keys }: Losses, nowMs: number): Losses {
  // The new start must differ from the old one, even if the clock was set back.
  if (keys.length > MAX_LOSSES) return { sinceMs: Math.max(nowMs, sinceMs + 1), keys: keys.slice(-MAX_LOSSES / 2) }
  return { sinceMs, keys }
}
