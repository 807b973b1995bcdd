// SPDX-License-Identifier: Apache-2.0
// Finds the saves and accounts that an earlier backup has and a new one lacks, as when a disk is not mounted. Pure.

import { crc32 } from 'node:zlib'
import type { Account } from './accounts.ts'
import { partName } from './counts.ts'
import { shownPath } from './members.ts'
import type { Member } from './members.ts'

/** The accounts are guarded as one more part. Backups on a cluster store this name. */
export const ACCOUNTS_PART = 'accounts'
/** Locks, records and copies at the top of a volume. The library also writes them into an empty one. */
const OUR_OWN = '/.nestri-'
/** A fingerprint has 32 bits for the path and 21 for time and length, so that it is exact as a number. */
const VERSIONS = 2 ** 21
/** If one file in twenty is unchanged, a sample misses all of those twice in a million times. */
const SAMPLE_FILES = 256

/** A fingerprint of each file in the homes of one backup, and of each sign-in. It takes 8 bytes for a file. */
export class HomeFiles {
  readonly #byPart = new Map<string, number[]>()

  add({ path, type, mtime, lengthBytes }: Member): void {
    const part = partName(path)
    if (part === '' || part.startsWith('copies/')) return
    if (path === part && type === 'Directory') this.#byPart.set(part, [])
    if (type === 'Directory' || path.startsWith(OUR_OWN, part.length)) return
    this.#byPart.get(part)?.push(fingerprintOf(path, `${mtime} ${lengthBytes}`))
  }

  addAccounts(accounts: readonly Account[]): void {
    const fingerprints = accounts.flatMap(({ handle, signIns }) =>
      (signIns.length > 0 ? signIns : ['']).map((signIn) => fingerprintOf(handle, signIn)),
    )
    if (accounts.length > 0) this.#byPart.set(ACCOUNTS_PART, fingerprints)
  }

  get hasAccounts(): boolean {
    return this.#byPart.has(ACCOUNTS_PART)
  }

  /** Fingerprints of some of a part's files, chosen by the hash of their paths. They are small enough to be stored. */
  sampleOf(part: string): number[] {
    return (this.#byPart.get(part) ?? []).toSorted((a, b) => a - b).slice(0, SAMPLE_FILES)
  }

  /** Whether a part has been emptied since an earlier backup gave this sample of it. */
  isEmptiedSince(part: string, sample: readonly number[]): boolean {
    return isEmptied(part, sample, this.#byPart.get(part) ?? [])
  }

  /** The parts of this backup that `later` lacks, and those that it has without their files. */
  lostIn(later: HomeFiles): { gone: string[]; emptied: string[] } {
    const lost = { gone: [] as string[], emptied: [] as string[] }
    for (const [part, files] of this.#byPart) {
      const now = later.#byPart.get(part)
      if (now === undefined && !part.startsWith('layers/')) lost.gone.push(shownPath(part))
      else if (isEmptied(part, files, now ?? [])) lost.emptied.push(shownPath(part))
    }
    return lost
  }
}

function fingerprintOf(path: string, version: string): number {
  return crc32(path) * VERSIONS + (crc32(version) % VERSIONS)
}

/**
 * A game that starts in an emptied home writes new files, some under the old names. So a home counts as emptied if none
 * of its files is as it was, and at least half are missing. Playing and uninstalling leave some file untouched.
 * A library that starts without its accounts has a new `host`, so those count as emptied if no sign-in is as it was, and
 * anybody is missing.
 */
function isEmptied(part: string, before: readonly number[], now: readonly number[]): boolean {
  const unchanged = new Set(now)
  if (before.length === 0 || before.some((file) => unchanged.has(file))) return false
  const pathOf = (file: number): number => Math.floor(file / VERSIONS)
  const paths = new Set(now.map(pathOf))
  const missing = before.filter((file) => !paths.has(pathOf(file))).length
  return missing >= (part === ACCOUNTS_PART ? 1 : before.length / 2)
}
