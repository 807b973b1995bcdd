// SPDX-License-Identifier: Apache-2.0
// Decides what a copy or download leaves out for its limits. The largest saves pay for them. Pure.

import type { SavesLimits } from '@nestri/protocol/library'
import { LOOSE_FILES } from '../files/parts.ts'
import { filesOf, gapsOf, totalBytes } from '../files/snapshot.ts'
import type { Entry, FileEntry, Omitted, Snapshot } from '../files/snapshot.ts'
import { gameSaves } from './game-saves.ts'
import type { GameSave } from './game-saves.ts'

/** The change itself needs the rest. */
const STAYING_SHARE = 0.1

/** Whether these files are within the limits of size. */
export function fitsSize(entries: readonly Entry[], limits: SavesLimits): boolean {
  return totalBytes(entries) <= limits.bytes && filesOf(entries).every(({ bytes }) => bytes <= limits.fileBytes)
}

/**
 * What a copy holds. Of a save that is too large, it holds the small files that still fit, and the stamps of the others.
 * That save can go back for as long as those stay unchanged, as a game's downloaded maps do.
 * @param required entries that stay, whatever the limits
 */
export function forCopy(found: Snapshot, limits: SavesLimits, required: ReadonlySet<Entry> = new Set()): Snapshot {
  if (found.entries.length <= limits.files && fitsSize(found.entries, limits)) return found
  const crowded = overCount(found, limits).filter(({ present }) => !present.entries.some((one) => required.has(one)))
  const costOf = ({ bytes }: FileEntry): number => (bytes > limits.fileBytes ? Infinity : bytes)
  return withinBudget(withoutSaves(found, crowded), limits.bytes, costOf, required)
}

/**
 * What the copy before a change holds: all that may be replaced, whatever the limits. Of the saves that stay, it holds the
 * whole ones, if they take little of the disk's spare space.
 */
export function forUndo(
  found: Snapshot,
  limits: SavesLimits,
  movable: ReadonlySet<Entry>,
  spareBytes: number,
): Snapshot {
  const copy = forCopy(found, limits, movable)
  const halves = new Set(incompleteSaves(copy).flatMap(({ present }) => present.entries))
  const costOf = (file: FileEntry): number => (movable.has(file) ? 0 : halves.has(file) ? Infinity : file.bytes)
  return withinBudget(copy, Math.min(limits.bytes, spareBytes * STAYING_SHARE), costOf, movable)
}

/** What a download holds: only whole saves, because people also unpack it by hand. */
export function forDownload(found: Snapshot, limits: SavesLimits): Snapshot {
  const copy = forCopy(found, limits)
  return withoutSaves(copy, incompleteSaves(copy))
}

/** The saves of which a snapshot lacks something. */
export function incompleteSaves(snapshot: Snapshot): GameSave[] {
  return gapsOf(snapshot).length === 0 ? [] : gameSaves(snapshot).filter(({ present }) => present.gaps.length > 0)
}

/** Spends a budget on whole saves, smallest first, and the rest on the smallest files of the others. */
export function withinBudget(
  snapshot: Snapshot,
  budget: number,
  costOf: (file: FileEntry) => number,
  required: ReadonlySet<Entry> = new Set(),
): Snapshot {
  const saves = gameSaves(snapshot).map(({ present }) => filesOf(present.entries))
  const whole = spend(budget, saves, (files) => files.reduce((sum, file) => sum + costOf(file), 0))
  const dropped = spend(whole.left, whole.unpaid.flat(), costOf).unpaid.filter((file) => !required.has(file))
  return replaced(
    snapshot,
    dropped,
    dropped.map(({ path, stamp }) => ({ path, reason: 'limit', stamp, isFolder: false })),
  )
}

function overCount(found: Snapshot, { files }: SavesLimits): GameSave[] {
  if (found.entries.length <= files) return []
  const saves = gameSaves(found)
  const countOf = ({ present }: GameSave): number => present.entries.length
  const sharedFolders = saves.reduce((left, save) => left - countOf(save), found.entries.length)
  return spend(files - sharedFolders, saves, countOf).unpaid
}

function spend<T>(budget: number, items: readonly T[], costOf: (item: T) => number): { left: number; unpaid: T[] } {
  let left = Math.max(0, budget)
  const unpaid: T[] = []
  for (const { item, cost } of items.map((one) => ({ item: one, cost: costOf(one) })).sort((a, b) => a.cost - b.cost)) {
    if (cost <= left) left -= cost
    else unpaid.push(item)
  }
  return { left, unpaid }
}

function withoutSaves(snapshot: Snapshot, saves: readonly GameSave[]): Snapshot {
  const known = new Set(snapshot.leftOut.map(({ path }) => path))
  const gaps = saves.flatMap(({ parts, present }) => {
    const reason = present.gaps[0]?.reason ?? 'limit'
    return parts.map((path) => ({ path, reason, isFolder: !path.endsWith(LOOSE_FILES) }))
  })
  return replaced(
    snapshot,
    saves.flatMap(({ present }) => present.entries),
    gaps.filter(({ path }) => !known.has(path)),
  )
}

function replaced(
  { entries, leftOut, joined }: Snapshot,
  dropped: readonly Entry[],
  gaps: readonly Omitted[],
): Snapshot {
  const gone = new Set(dropped)
  return { entries: entries.filter((entry) => !gone.has(entry)), leftOut: [...leftOut, ...gaps], joined }
}
