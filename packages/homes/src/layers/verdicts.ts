// SPDX-License-Identifier: Apache-2.0
// Decides which files of a layer are only copies of the host's, and which of those stay all the same. Pure.

import { dirname } from 'node:path'
import { stampOf } from '../files/examine.ts'
import { isLog } from '../files/rules.ts'
import type { FilePair } from './file-pairs.ts'
import type { Originals } from './originals.ts'

/** Backups keep whole seconds. */
const SAME_TIME_MS = 1_000
const EXECUTABLE = 0o111
const OWNER = 0o700
/** How much of each kind counts as saved, although it may equal the host's files. */
const ALLOWANCE_BYTES = { besideSaves: 8 * 2 ** 20, withOwnMode: 2 * 2 ** 20, unchecked: 4 * 2 ** 20 }
const MIN_COST_BYTES = 32 * 1024

export interface Judged extends FilePair {
  /** `outdated` equals an earlier version. `unchecked` has the host's size and time, but has not been compared. */
  state: 'equal' | 'outdated' | 'unchecked' | 'changed'
  /** The permissions that the game has added for itself. */
  addedMode: number
}

export interface Verdicts {
  /** These are no saves, and the host's files can take their place. */
  copies: Judged[]
  /** Those of the copies that have to come back with their mode. */
  renewed: Judged[]
  /** Probably copies, and too large to be treated as saves until that is known. */
  unchecked: Judged[]
}

/** Overlayfs keeps the time. Data with another time was written by the game, and is a save even if the host has the same. */
export function seemsCopied({ own, host }: FilePair): boolean {
  return (
    own.size === host.size && (Math.abs(own.mtimeMs - host.mtimeMs) < SAME_TIME_MS || (own.mode & EXECUTABLE) !== 0)
  )
}

/** What the record says about a pair as it is now. */
function judge(pair: FilePair, originals: Originals): Judged {
  const versions = originals.get(pair.key)?.versions ?? []
  const stamp = stampOf(pair.own)
  const original = versions.find(({ equal }) => equal === stamp)
  const addedMode = pair.own.mode & ~pair.host.mode & ~(original?.mode ?? 0) & OWNER
  if (original !== undefined && original.stamp !== stampOf(pair.host)) return { ...pair, addedMode, state: 'outdated' }
  const isChanged = !seemsCopied(pair) || versions.some(({ different }) => different === stamp)
  return { ...pair, addedMode, state: isChanged ? 'changed' : original === undefined ? 'unchecked' : 'equal' }
}

/** Whatever is in none of the lists is a save. */
export function verdictsOf(pairs: readonly FilePair[], originals: Originals): Verdicts {
  const all = pairs.map((pair) => judge(pair, originals))
  const withSaves = new Set(all.flatMap(({ key, state }) => (state === 'changed' && !isLog(key) ? dirname(key) : [])))
  const candidates = all.filter(({ state, isPinned }) => state !== 'changed' && !isPinned)
  // Unchanged data may belong to a changed file beside it, and then fits no other version.
  const besideSaves = within(
    ALLOWANCE_BYTES.besideSaves,
    candidates.filter(({ key, own }) => (own.mode & EXECUTABLE) === 0 && withSaves.has(dirname(key))),
  )
  const others = candidates.filter((one) => !besideSaves.has(one))
  // A script may run chmod only once. As saves, these files also keep their mode on another machine.
  const withOwnMode = within(
    ALLOWANCE_BYTES.withOwnMode,
    others.filter(({ addedMode }) => addedMode !== 0),
  )
  const leaving = others.filter((one) => one.state === 'outdated' || !withOwnMode.has(one))
  const copies = leaving.filter(({ state }) => state !== 'unchecked')
  const unchecked = leaving.filter(({ state }) => state === 'unchecked')
  const small = within(ALLOWANCE_BYTES.unchecked, unchecked)
  return {
    copies,
    renewed: copies.filter((one) => withOwnMode.has(one)),
    unchecked: unchecked.filter((one) => !small.has(one)),
  }
}

/** Scripts, settings and saves are small and have few neighbours. Assets are large or come in thousands. */
function within(allowanceBytes: number, files: readonly Judged[]): Set<Judged> {
  const costOf = ({ own }: Judged): number => Math.max(own.size, MIN_COST_BYTES)
  const ranked = [...Map.groupBy(files, ({ key }) => dirname(key)).values()]
    .flatMap((siblings) => siblings.map((file) => ({ file, rank: costOf(file) * siblings.length })))
    .sort((a, b) => a.rank - b.rank)
  const chosen = new Set<Judged>()
  let left = allowanceBytes
  for (const { file } of ranked) {
    if (costOf(file) > left) continue
    left -= costOf(file)
    chosen.add(file)
  }
  return chosen
}
