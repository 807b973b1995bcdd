// SPDX-License-Identifier: Apache-2.0
// Stores the present saves durably. They count as a copy once the history names them.

import { createHash } from 'node:crypto'
import type { SavesCopy } from '@nestri/protocol/library'
import { isLog } from '../files/rules.ts'
import { scan } from '../files/scan.ts'
import { filesOf, idOf, totalBytes } from '../files/snapshot.ts'
import type { FileEntry, Snapshot } from '../files/snapshot.ts'
import type { Tree } from '../files/tree.ts'
import { findHostCopies } from '../layers/unsettled.ts'
import { forCopy, withinBudget } from '../saves/budget.ts'
import { joinedBySession } from '../saves/joined.ts'
import { changedUnits, withSession } from '../saves/owners.ts'
import type { Owners } from '../saves/owners.ts'
import { summarize } from '../saves/summary.ts'
import { onDisk, spareBytes } from '../space.ts'
import { loadHistory, loadSnapshot } from './copies.ts'
import type { Outcome } from './history.ts'
import type { Store } from './store.ts'

/** What an entry takes in a copy's list, besides its path. */
const LIST_ENTRY_BYTES = 220
/** `chmod -R` copies thousands of the host's files into a layer. A list names only the largest. */
const MAX_NAMED_HOST_COPIES = 10

export interface SessionCopy {
  copy: SavesCopy
  /** What has happened to the files of the copy before. */
  outcome: Outcome
  /** Whether the largest changes were left out for lack of space. */
  isShortOfSpace: boolean
  owners: Owners | undefined
}

export interface Survey {
  found: Snapshot
  /** The last copy. */
  earlier: Snapshot | undefined
  /** Where each game saves, after the last session has left the home as `after`. */
  ownersAfter: (after: Snapshot) => Owners | undefined
}

/** Scans the home, and adds what its sessions have shown about its saves. */
export async function survey(tree: Tree, store: Store | undefined): Promise<Survey> {
  const {
    copies: [last],
    room,
    owners,
  } = loadHistory(store)
  const earlier = store && last && loadSnapshot(store, last.id)
  const found = await scanSaves(tree)
  const isAfterOneSession = last?.before === 'session' && last.affects.length === 1 && room !== undefined
  const learnt = earlier && isAfterOneSession ? joinedBySession(earlier, found) : []
  return {
    found: { ...found, joined: [...new Set([...(earlier?.joined ?? []), ...learnt])] },
    earlier,
    ownersAfter: (after) =>
      earlier && isAfterOneSession ? withSession(owners, last, changedUnits(earlier, after)) : owners,
  }
}

async function scanSaves(tree: Tree): Promise<Snapshot> {
  const copies = await findHostCopies(tree.places, tree.signal)
  const { entries, leftOut } = await scan(
    tree,
    copies.map(({ path }) => path),
  )
  const named = copies.filter(({ reason }, at) => reason !== 'installed' || at < MAX_NAMED_HOST_COPIES)
  return { entries, leftOut: [...leftOut, ...named] }
}

/** Reads only the files that have changed since the last copy. */
export async function captureForSession(tree: Tree, store: Store, game: string): Promise<SessionCopy> {
  const { found, earlier, ownersAfter } = await survey(tree, store)
  const whole = forCopy(found, tree.limits)
  const known = filesOf(earlier?.entries ?? [])
  reuseHashes(whole, known, store)
  const snapshot = withinSpace(whole, tree, store)
  const changed = filesOf(snapshot.entries).filter(({ hash }) => hash === '')
  await addFiles(changed, tree, store)
  const copy = copyOf(snapshot, 'session', game)
  if (
    changed.length > 0 ||
    copy.id !== loadHistory(store).copies[0]?.id ||
    outlineOf(snapshot) !== outlineOf(earlier)
  ) {
    store.requireSpace(listBytes(snapshot))
    store.save(`${copy.id}.json`, snapshot)
  }
  return {
    copy,
    outcome: outcomeOf(known, snapshot),
    isShortOfSpace: snapshot !== whole,
    owners: ownersAfter(snapshot),
  }
}

/** Fills in the hashes of the present files, and writes nothing. */
export async function hashFiles(tree: Tree, { entries }: Snapshot): Promise<void> {
  for (const file of filesOf(entries)) {
    const digest = createHash('sha256')
    for await (const chunk of tree.read(file)) digest.update(chunk)
    file.hash = digest.digest('hex')
  }
}

/** Stores hashed saves that are about to be replaced. It trusts nothing in the store. */
export async function captureForUndo(
  tree: Tree,
  store: Store,
  snapshot: Snapshot,
  before: SavesCopy['before'],
): Promise<SavesCopy> {
  const missing: FileEntry[] = []
  for (const file of filesOf(snapshot.entries)) if (!(await store.has(file))) missing.push(file)
  store.requireSpace(missing.reduce((sum, { bytes }) => sum + onDisk(bytes), listBytes(snapshot)))
  await addFiles(missing, tree, store)
  const copy = copyOf(snapshot, before, '')
  store.save(`${copy.id}.json`, snapshot)
  return copy
}

async function addFiles(files: readonly FileEntry[], tree: Tree, store: Store): Promise<void> {
  for (const file of files) file.hash = (await store.add(tree.read(file))).hash
  if (files.length > 0) await store.folder.flush()
}

function copyOf(snapshot: Snapshot, before: SavesCopy['before'], game: string): SavesCopy {
  return { before, game, ...summarize(snapshot), id: idOf(snapshot), atUnixMs: Date.now(), affects: [] }
}

function reuseHashes(snapshot: Snapshot, earlier: readonly FileEntry[], store: Store): void {
  const known = new Map(earlier.map((file) => [file.path, file]))
  const stored = new Set(store.names())
  for (const file of filesOf(snapshot.entries)) {
    const before = known.get(file.path)
    if (before?.stamp === file.stamp && stored.has(before.hash)) file.hash = before.hash
  }
}

/** A large save that the disk cannot take does not cost the others their copy. Throws ENOSPC if no change fits. */
function withinSpace(snapshot: Snapshot, tree: Tree, store: Store): Snapshot {
  const costOf = ({ hash, bytes }: FileEntry): number => (hash === '' ? onDisk(bytes) : 0)
  const needs = ({ entries }: Snapshot): number => filesOf(entries).reduce((sum, file) => sum + costOf(file), 0)
  const spare = Math.max(0, spareBytes(store.folder.place('.'), tree.places.freeDisk) - listBytes(snapshot))
  if (needs(snapshot) <= spare) return snapshot
  // Half, so that there is still room to go back.
  const smaller = withinBudget(snapshot, spare / 2, costOf)
  if (needs(smaller) === 0) store.requireSpace(Infinity)
  return smaller
}

function listBytes({ entries, leftOut }: Snapshot): number {
  return [...entries, ...leftOut].reduce((sum, { path }) => sum + path.length + LIST_ENTRY_BYTES, 0)
}

/** What a copy's id does not cover. */
function outlineOf(snapshot: Snapshot | undefined): string {
  return JSON.stringify([
    snapshot?.entries.filter(({ type }) => type === 'folder'),
    snapshot?.leftOut,
    snapshot?.joined,
  ])
}

function outcomeOf(earlier: readonly FileEntry[], { entries }: Snapshot): Outcome {
  const hashes = new Map(filesOf(entries).map(({ path, hash }) => [path, hash]))
  const lost = earlier.filter(({ path, hash }) => hashes.get(path) !== hash)
  for (const { path } of earlier) hashes.delete(path)
  const changed = [...lost.map(({ path }) => path), ...hashes.keys()]
  return { replacedBytes: totalBytes(lost), hasSaved: !changed.every(isLog) }
}
