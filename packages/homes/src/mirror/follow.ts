// SPDX-License-Identifier: Apache-2.0
// Lets saves follow a game to another path: after the host has moved it, or from one machine to a cluster.

import fs from 'node:fs'
import { basename } from 'node:path'
import { isWithin } from '@nestri/runtime'
import type { Folder } from '../files/folder.ts'
import { isMirrorPath, openMirrored, readDeleted, readRecord, writeDeleted, writeRecord } from './records.ts'

/** Has a line for each of the game's folders at its last start, as in a layer of one machine. */
export const FOLDERS_FILE = 'folders'

/**
 * Moves the saves into `folder`, unless that has some of the same names: then both stay where they are. A wider or narrower
 * folder finds them without a move. An interrupted move continues at the next call.
 */
export async function followGame(store: Folder, folder: string): Promise<void> {
  const earlier = readRecord(store, FOLDERS_FILE).split('\n').filter(isMirrorPath)
  const isRelated = earlier.some((one) => isWithin(folder, one) || isWithin(one, folder))
  const from = earlier.find((one) => basename(one) === basename(folder)) ?? earlier[0]
  if (!isRelated && from !== undefined) await move(store, from, folder)
  await writeRecord(store, FOLDERS_FILE, folder)
}

/** Name by name, because the target is mounted. */
async function move(store: Folder, from: string, to: string): Promise<void> {
  using source = openMirrored(store, from)
  using target = openMirrored(store, to)
  if (source === undefined || target === undefined) return
  const names = source.list(Infinity)
  if (names.some((name) => target.stat(name) !== undefined)) return
  source.allowWriting()
  for (const name of names) {
    // A folder gets another parent only if it is writable.
    using moved = source.stat(name)?.isDirectory() ? source.open(name) : undefined
    moved?.allowWriting()
    fs.renameSync(source.place(name), target.place(name))
  }
  const deleted = readDeleted(store).map((path) => (path.startsWith(`${from}/`) ? to + path.slice(from.length) : path))
  await writeDeleted(store, deleted)
}
