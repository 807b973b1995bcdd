// SPDX-License-Identifier: Apache-2.0
// Stores what one game saves beside its files, for one home. `files` mirrors the host's paths, so saves are still found
// when the game gets a wider or a narrower folder. The home's lock keeps games out while these functions run.

import { existsSync, lstatSync, realpathSync, statSync } from 'node:fs'
import type { PathLike } from 'node:fs'
import { chmod, readdir, rename } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { NestriError } from '@nestri/protocol'
import { isWithin, makeFolder } from '@nestri/runtime'
import { find } from './find.ts'
import { findMoves } from './layer-moves.ts'
import type { GameLocation, Move } from './layer-moves.ts'
import { PARKING, readLayerRecord, writeLayerRecord } from './layer-record.ts'
import { tracePath } from './paths.ts'
import { removeGameFolder } from './remove-folder.ts'

export interface Layer {
  /** The real path of the game's store. The other two are relative to it. */
  store: string
  files: string
  /** Overlayfs needs an empty folder beside them. */
  work: string
}

/**
 * Returns a layer for each folder. If the game has moved since the last start, its saves follow.
 * @param folders real paths, in an order that does not depend on their names
 * @param program the real path of the game's program, if it lies in one of them
 * @throws {NestriError} ERR_SHARED_FOLDER
 */
export async function openLayers(
  folder: string,
  folders: readonly string[],
  program?: string,
): Promise<Map<string, Layer>> {
  if (folders.length === 0) return new Map()
  await makeFolder(folder, { mode: 0o700 })
  const store = realpathSync(folder)
  await followGame(store, { folders, program })
  const layers = new Map<string, Layer>()
  for (const [at, real] of folders.entries()) {
    const work = `work/${at}`
    for (const path of [mirrorOf(store, real), join(store, work)]) await makeFolder(path, { mode: 0o700 })
    layers.set(real, { store, files: join('files', real), work })
  }
  return layers
}

/**
 * Removes what the mounts have left in a store: a folder without permissions, at which backups would fail, and the empty
 * mount point of a lone program, which would hide that program once it gets its whole folder.
 */
export async function tidyLayers(store: string, lonePrograms: readonly string[]): Promise<void> {
  await removeGameFolder(join(store, 'work'))
  for (const program of lonePrograms) await find([mirrorOf(store, program), '-maxdepth', '0', '-empty', '-delete'])
}

async function followGame(store: string, now: GameLocation): Promise<void> {
  const before = await readLayerRecord(store)
  if (before.parkedFor !== undefined) await unpark(store, before.parkedFor)
  const after = { ...now, guessedFrom: isDeepStrictEqual(before.folders, now.folders) ? before.guessedFrom : undefined }
  for (const move of await findMoves(before, now, async (folder) => await savedIn(store, folder))) {
    if (!(await canMove(store, move))) continue
    if (move.isGuess) after.guessedFrom = move.from
    // After a crash at any step, the record says where the parked files belong.
    await writeLayerRecord(store, { ...before, parkedFor: move.from })
    await moveEntry(mirrorOf(store, move.from), mirrorOf(store, PARKING))
    await writeLayerRecord(store, { ...after, parkedFor: move.to })
    await unpark(store, move.to)
  }
  await writeLayerRecord(store, after)
}

/** False if the new place has saves of the same names: both then stay where they are. */
async function canMove(store: string, { from, to }: Move): Promise<boolean> {
  const source = mirrorOf(store, from)
  if (!existsSync(source) || !statSync(source).isDirectory() || existsSync(mirrorOf(store, PARKING))) return false
  const names = new Set(await readdir(source))
  const staying = isWithin(from, to) ? [] : (await savedIn(store, to)).filter((path) => !isWithin(from, join(to, path)))
  // Only a wider folder can have other files of the same installation.
  return isWithin(to, from) ? !staying.some((path) => names.has(path.split('/')[0] ?? '')) : staying.length === 0
}

async function unpark(store: string, folder: string): Promise<void> {
  const [parked, target] = [mirrorOf(store, PARKING), mirrorOf(store, folder)]
  if (!existsSync(parked)) return
  await makeFolder(target, { mode: 0o700 })
  await find([target, '-mindepth', '1', '-type', 'd', '-empty', '-delete'])
  for (const name of await readdir(parked, 'buffer')) {
    const below = (parent: string): Buffer => Buffer.concat([Buffer.from(`${parent}/`), name])
    if (!lstatSync(below(target), { throwIfNoEntry: false })) await moveEntry(below(parked), below(target))
  }
  await find([parked, '-maxdepth', '0', '-empty', '-delete'])
}

/** A folder gets another parent only if it is writable. */
async function moveEntry(from: PathLike, to: PathLike): Promise<void> {
  const stats = lstatSync(from)
  if (stats.isDirectory()) await chmod(from, stats.mode | 0o700)
  await rename(from, to)
}

async function savedIn(store: string, folder: string): Promise<string[]> {
  return await find([mirrorOf(store, folder), '!', '-type', 'd', '-printf', String.raw`%P\0`])
}

function mirrorOf(store: string, folder: string): string {
  const { real, link } = tracePath(join(store, 'files', folder), [store])
  if (link !== undefined)
    throw new NestriError('ERR_SHARED_FOLDER', { folder, reason: `the game has made ${link} a link` })
  return real
}
