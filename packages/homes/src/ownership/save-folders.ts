// SPDX-License-Identifier: Apache-2.0
// Lists the folders in which a home keeps the saves of single games: prefixes, and layers or mirrors. Each records the
// game that it belongs to (ADR 61). A game can write these records, as it can write the saves.

import { basename, dirname } from 'node:path'
import { gameContent } from '@nestri/protocol/library'
import * as v from 'valibot'
import type { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'
import { BESIDE_FOLDER, OWNER_FILE } from '../files/rules.ts'
import type { Tree } from '../files/tree.ts'
import { FOLDERS_FILE } from '../mirror/follow.ts'
import { readRecord, writeRecord } from '../mirror/records.ts'
import { PREFIX_USERS_FILE, WINDOWS_GAMES_FOLDER } from '../windows/names.ts'

export const PREFIXES: string = `home/${WINDOWS_GAMES_FOLDER}`
const MAX_FOLDERS = 20_000
const MAX_RECORD_BYTES = 64 * 1024

export interface Owner extends v.InferOutput<typeof gameContent> {
  /** The id of a library's game. */
  game: string
  /** The id under which these saves were made, if that was another one. */
  former?: string | undefined
  /** Some of the files are still in the former game's folder. */
  isMoving?: boolean | undefined
  /** When the game got these saves by a move, a copy or Attach. */
  sinceUnixMs?: number | undefined
}

/** An id names a folder, and an upload can bring any record. */
const gameId = v.pipe(v.string(), v.regex(/^\w[\w.-]*$/))
const ownerSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    ...gameContent.entries,
    game: gameId,
    former: v.optional(gameId),
    isMoving: v.optional(v.boolean()),
    sinceUnixMs: v.optional(v.number()),
  }),
)

export interface SaveFolder {
  /** As in a snapshot. */
  path: string
  /** Undefined if only release 0.3.0, a room, or a game without a known content has used it. */
  owner: Owner | undefined
  /** The ids of the games that load it, if they exist. */
  games: string[]
  /** The name of its game's folder. Empty for a layer in which no game has started. */
  name: string
}

/** The folder with a home's layers or mirrors, as in a snapshot. */
export function layersPath({ places }: Tree): string {
  return places.layers === undefined ? `home/${BESIDE_FOLDER}` : 'layers'
}

/** A layer or mirror belongs to the game after which it is named. */
export function readLayer(tree: Tree, game: string): SaveFolder {
  const path = `${layersPath(tree)}/${game}`
  const owner = readOwner(tree, `${path}/files`)
  const [folder = ''] = readText(tree, `${path}/${FOLDERS_FILE}`).split('\n')
  return { path, owner, games: [game], name: owner?.name ?? basename(folder) }
}

/** In a fixed order. */
export function listLayers(tree: Tree): SaveFolder[] {
  return foldersIn(tree, layersPath(tree)).map((game) => readLayer(tree, game))
}

/** In a fixed order. A game loads the first prefix that records it as its owner, and no other. */
export function listPrefixes(tree: Tree): SaveFolder[] {
  const all = foldersIn(tree, PREFIXES).map((name) => ({ name, owner: readOwner(tree, `${PREFIXES}/${name}`) }))
  const ownedBy = Map.groupBy(all, ({ owner }) => owner?.game)
  return all.map((prefix) => {
    const { name, owner } = prefix
    const path = `${PREFIXES}/${name}`
    if (owner !== undefined)
      return { path, owner, games: ownedBy.get(owner.game)?.[0] === prefix ? [owner.game] : [], name: owner.name }
    const users = readText(tree, `${path}/${PREFIX_USERS_FILE}`).match(/[\w.-]+/g) ?? []
    return { path, owner, games: users.filter((game) => !ownedBy.has(game)), name: fromBytes(name) }
  })
}

/** Writes the record into a prefix, or into `files` of a layer, unless that has it already. */
export async function writeOwner(folder: Folder, owner: Owner): Promise<void> {
  folder.allowWriting()
  await writeRecord(folder, OWNER_FILE, toBytes(JSON.stringify(owner)))
}

/** A name as `Folder` takes it. */
export function toBytes(text: string): string {
  return Buffer.from(text).toString('latin1')
}

/** The reverse of `toBytes`. */
export function fromBytes(name: string): string {
  return Buffer.from(name, 'latin1').toString()
}

function readOwner(tree: Tree, folder: string): Owner | undefined {
  const parsed = v.safeParse(ownerSchema, readText(tree, `${folder}/${OWNER_FILE}`))
  return parsed.success ? parsed.output : undefined
}

/** Empty unless it is a small file that can be read without following a link. */
function readText(tree: Tree, path: string): string {
  using folder = attempt(() => tree.open(dirname(path)))
  const name = basename(path)
  const read = (one: Folder): string => ((one.stat(name)?.size ?? 0) > MAX_RECORD_BYTES ? '' : readRecord(one, name))
  return fromBytes((folder && attempt(() => read(folder))) ?? '')
}

/** Leaves out drafts and staged files, and names that are not UTF-8. */
function foldersIn(tree: Tree, path: string): string[] {
  using parent = attempt(() => tree.open(path))
  const isListed = (name: string): boolean =>
    !/^\.nestri-|^\..*\.part$/.test(name) &&
    toBytes(fromBytes(name)) === name &&
    parent?.stat(name)?.isDirectory() === true
  return parent?.list(MAX_FOLDERS).filter(isListed).sort() ?? []
}
