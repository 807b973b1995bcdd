// SPDX-License-Identifier: Apache-2.0
// Decides which scheduled backups stay: the newest ones, and each that has a copy of a home for which no later backup
// has an equally good one. Pure.

import { shownPath } from '@nestri/homes/backup'
import type { Checked } from '@nestri/homes/backup'
import * as v from 'valibot'
import { partOf } from '../backup/format.ts'

export const copySchema = v.object({
  /** The folder in the backup, such as `homes/ada`. */
  part: v.string(),
  /** The number of the first backup after the home was last emptied or replaced. Copies with another one have other saves. */
  since: v.number(),
  /** The name of its PersistentVolume. */
  volume: v.optional(v.string()),
  isInUse: v.boolean(),
  /** How many files and folders are missing from the copy. */
  unread: v.number(),
  /** Of `HomeFiles`. Only the newest copy of a home needs it. */
  sample: v.array(v.number()),
})
/** What one backup has of one home or saves volume. */
export type HomeCopy = v.InferOutput<typeof copySchema>

export interface Backup {
  /** Grows with each backup. The clock does not order them, because it may be set back. */
  number: number
  copies: HomeCopy[]
}

/** A checked backup, with the name of each part's PersistentVolume. */
export type Written = Checked & { volumes?: ReadonlyMap<string, string | undefined> }

/** Describes a new backup, which follows the `earlier` ones, and names the parts that were emptied since. */
export function nextBackup(
  earlier: readonly Backup[],
  { files, inventory, volumes }: Written,
): Backup & { emptied: string[] } {
  const oldestFirst = earlier.toSorted((a, b) => a.number - b.number)
  const number = (oldestFirst.at(-1)?.number ?? 0) + 1
  const newest = new Map(oldestFirst.flatMap(({ copies }) => copies.map((copy) => [copy.part, copy] as const)))
  const inUse = new Set(inventory.inUse.map(partOf))
  const parts = [...inventory.parts.keys()]
  const emptied = parts.filter((part) => files.isEmptiedSince(part, newest.get(part)?.sample ?? []))
  // On a new volume, one session may recreate most paths of a small home, but not its saves.
  const isNew = (part: string): boolean => emptied.includes(part) || newest.get(part)?.volume !== volumes?.get(part)
  const copies = parts.map((part) => ({
    part,
    since: isNew(part) ? number : (newest.get(part)?.since ?? number),
    volume: volumes?.get(part),
    isInUse: inUse.has(part),
    unread: (inventory.unreadFiles.get(part) ?? 0) + Number(inventory.tooDeep.has(part)),
    sample: files.sampleOf(part),
  }))
  return { number, copies, emptied }
}

/**
 * The backups that are older than the newest `keep`, oldest first. Each has the parts for which it must stay; one without
 * any may be removed.
 */
export function olderBackups<T extends Backup>(
  backups: readonly T[],
  keep: number,
): { backup: T; neededFor: string[] }[] {
  const later = new Map<string, HomeCopy[]>()
  const judged = backups
    .toSorted((a, b) => b.number - a.number)
    .map((backup) => {
      const needed = backup.copies.filter((copy) => !later.get(copy.part)?.some((other) => replaces(other, copy)))
      for (const copy of needed) later.set(copy.part, [...(later.get(copy.part) ?? []), copy])
      return { backup, neededFor: needed.map(({ part }) => shownPath(part)) }
    })
  return judged.slice(keep).reverse()
}

/** A home that is always in use, or always has an unreadable file, must not keep every backup. */
function replaces(later: HomeCopy, earlier: HomeCopy): boolean {
  return later.since === earlier.since && later.unread <= earlier.unread && (earlier.isInUse || !later.isInUse)
}
