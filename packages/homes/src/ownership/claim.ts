// SPDX-License-Identifier: Apache-2.0
// Finds a game's saves in a home before its session, also those that it has made under another id (ADR 61). The caller
// holds the home's lock. Each step can be interrupted, and continues at the next start.

import fs from 'node:fs'
import { basename } from 'node:path'
import { isSameGame, isSameName } from '@nestri/protocol/library'
import type { GameIdentity } from '@nestri/protocol/library'
import { logFailure } from '@nestri/runtime'
import { HERE, OWNER_ALL } from '../files/folder.ts'
import type { Folder } from '../files/folder.ts'
import { attempt } from '../files/problems.ts'
import { OWNER_FILE } from '../files/rules.ts'
import { Tree } from '../files/tree.ts'
import type { HomePlaces } from '../files/tree.ts'
import {
  fromBytes,
  layersPath,
  listLayers,
  listPrefixes,
  PREFIXES,
  readLayer,
  toBytes,
  writeOwner,
} from './save-folders.ts'
import type { Owner, SaveFolder } from './save-folders.ts'

/** A library makes such ids for the games that it finds. Any other layer belongs to a game file or a room. */
const FOUND_ID = /-[\da-f]{12}$/
const MAX_NUMBERED_NAME_CHARS = 60
const DRAFT = '.copy.part'

type Origin = Pick<Owner, 'former' | 'sinceUnixMs' | 'isMoving'>

interface SavingGame {
  /** The id of a library's game. */
  game: string
  /** Only a PC game of a folder has one. */
  identity?: GameIdentity | undefined
}

/**
 * Records a PC game's content in its layer or mirror. A game that has no saves yet takes those of the only matching game
 * that has gone. Call this before the session's copy, so that going back to that copy keeps them.
 */
export async function claimLayer(
  places: HomePlaces,
  { game, identity }: SavingGame,
  signal: AbortSignal,
): Promise<void> {
  if (identity === undefined) return
  const tree = new Tree(places, signal)
  const { owner: last, name } = readLayer(tree, game)
  const isNew = last === undefined && name === ''
  const origin = isNew ? newOrigin(await formerGame(tree, game, identity)) : recordedOrigin(game, last)
  const { former, sinceUnixMs, isMoving } = origin
  const owner = { ...ownerOf(game, identity), former, sinceUnixMs }
  const record = async (one: Owner): Promise<void> => {
    using files = makePath(tree, `${layersPath(tree)}/${game}/files`)
    await writeOwner(files, one)
  }
  if (!isMoving || former === undefined || [game, ...identity.others].includes(former))
    return await logFailure(record(owner), "the game's content was not recorded with its saves")
  await record({ ...owner, isMoving: true })
  await tree.flush()
  using layers = tree.open(layersPath(tree))
  if (layers.stat(former)?.isDirectory()) moveInto(layers, layers, { from: former, to: game })
  await tree.flush()
  await record(owner)
}

/**
 * Returns the name of a Windows game's prefix. Undefined if it is the one that is named after the game's folder. A prefix
 * is never renamed, because the home's copies know it by its path. Call this after `claimLayer` and the session's copy.
 */
export async function claimPrefix(
  places: HomePlaces,
  claim: SavingGame,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { game, identity } = claim
  const tree = new Tree(places, signal)
  const all = listPrefixes(tree)
  const own = all.find(({ owner, games }) => owner !== undefined && games.includes(game))
  if (identity === undefined) return own && fromBytes(basename(own.path))
  const found = own ?? earlierPrefix(tree, all, game, identity)
  using parent = makePath(tree, PREFIXES)
  const isShared = found?.games.some((one) => one !== game && identity.others.includes(one)) === true
  const name = found === undefined || isShared ? freeName(parent, identity.name) : basename(found.path)
  if (found !== undefined && !isShared) {
    using prefix = parent.open(name)
    const written = writeOwner(prefix, { ...ownerOf(game, identity), sinceUnixMs: own?.owner?.sinceUnixMs })
    // A full disk must not keep a player from the saves that are already theirs.
    await (own === undefined ? written : logFailure(written, "the game's content was not recorded with its saves"))
    return fromBytes(name)
  }
  await parent.remove(DRAFT)
  // Release 0.3.0 gave games in folders of the same name one prefix. Each gets a copy, and the last one keeps it.
  if (found !== undefined) await copyToDraft(parent, fromBytes(basename(found.path)))
  using draft = parent.make(DRAFT)
  await writeOwner(draft, { ...ownerOf(game, identity), sinceUnixMs: found && Date.now() })
  if (found !== undefined) await draft.flush()
  fs.renameSync(parent.place(DRAFT), parent.place(name))
  return fromBytes(name)
}

/**
 * Whether a copy is older than the moment at which a game got its present saves from another folder. Going back for that game
 * alone would then remove them without bringing that folder back.
 */
export function predatesMove(tree: Tree, game: string, copyUnixMs: number): boolean {
  const folders = [readLayer(tree, game), ...listPrefixes(tree).filter(({ games }) => games.includes(game))]
  return folders.some(({ owner }) => (owner?.sinceUnixMs ?? 0) > copyUnixMs)
}

function newOrigin(former: string | undefined): Origin {
  return former === undefined ? {} : { former, sinceUnixMs: Date.now(), isMoving: true }
}

function recordedOrigin(game: string, last: Owner | undefined): Origin {
  // An upload renames a layer to the game of the same title.
  return last === undefined || last.game === game ? { ...last } : { former: last.game }
}

function ownerOf(game: string, { name, samples, earlier }: GameIdentity): Owner {
  return { game, name, samples, earlier }
}

/** The id of the only game that has gone and whose saves match. With two, the player chooses under Saved games. */
async function formerGame(tree: Tree, game: string, identity: GameIdentity): Promise<string | undefined> {
  const { others, hasTwin, firstName } = identity
  const prefixes = listPrefixes(tree)
  if (prefixes.some(({ games }) => games.includes(game))) return undefined
  const layers = listLayers(tree)
  const heir = heirOf(layers, game, identity)
  if (heir !== undefined) return await copyLayer(tree, heir, copyName(game))
  const isFree = (one: string): boolean => one !== game && !others.includes(one)
  const byContent = [...layers, ...prefixes].filter(
    ({ owner }) => owner && isSameGame(owner, identity) && (hasTwin !== true || isSameName(owner.name, identity.name)),
  )
  const byName = layers.filter(({ owner, name, path }) => !owner && isSameName(firstName, name) && FOUND_ID.test(path))
  const [ids = []] = [byContent, byName]
    .map((folders) => [...new Set(folders.flatMap(({ games }) => games).filter(isFree))])
    .filter((some) => some.length > 0)
  return ids.length === 1 ? ids[0] : undefined
}

/** A copy of the game that has taken its saves while it was away, as on a disk that was unplugged. Both then keep them. */
function heirOf(layers: readonly SaveFolder[], game: string, { others }: GameIdentity): string | undefined {
  return layers.find(({ owner, games: [id = ''] }) => owner?.former === game && others.includes(id))?.games[0]
}

/** No game has such an id. */
function copyName(game: string): string {
  return `${game}.0`
}

async function copyLayer(tree: Tree, from: string, to: string): Promise<string> {
  using layers = tree.open(layersPath(tree))
  for (const name of [DRAFT, to]) await layers.remove(name)
  using source = layers.open(from)
  // The overlay leaves a folder there that not even its owner can read.
  await source.remove('work')
  await copyToDraft(layers, from)
  fs.renameSync(layers.place(DRAFT), layers.place(to))
  return to
}

/** A copy that fails, as on a full disk, does not keep its space. */
async function copyToDraft(parent: Folder, name: string): Promise<void> {
  try {
    await parent.run('cp', ['-a', HERE + name, HERE + DRAFT])
  } catch (error) {
    await parent.remove(DRAFT)
    throw error
  }
}

/** The prefix in which a game has saved before, under its own id, under an earlier one, or under its folder's name. */
function earlierPrefix(
  tree: Tree,
  all: readonly SaveFolder[],
  game: string,
  identity: GameIdentity,
): SaveFolder | undefined {
  const { name, firstName, others } = identity
  const { former = '' } = readLayer(tree, game).owner ?? {}
  const heir = former === copyName(game) ? heirOf(listLayers(tree), game, identity) : undefined
  const hasOwnName = (one: SaveFolder): boolean => [name, firstName].includes(one.name)
  for (const id of [game, heir ?? (others.includes(former) ? '' : former)]) {
    const used = all.filter(({ games }) => games.includes(id))
    if (used.length > 0) return used.find(hasOwnName) ?? used[0]
  }
  return all.find((one) => !one.owner && one.name === firstName && !one.games.some((id) => others.includes(id)))
}

function freeName(parent: Folder, wanted: string): string {
  let name = toBytes(wanted)
  for (let number = 2; parent.stat(name) !== undefined; number++)
    name = toBytes(`${Array.from(wanted).slice(0, MAX_NUMBERED_NAME_CHARS).join('')} (${number})`)
  return name
}

function makePath(tree: Tree, path: string): Folder {
  const [root = '', ...names] = path.split('/')
  if (root === 'layers') fs.mkdirSync(tree.places.layers ?? '', { recursive: true, mode: OWNER_ALL })
  return names.reduce((folder, name) => {
    using parent = folder
    return parent.make(name)
  }, tree.open(root))
}

/** Merges folders instead of replacing them, because a pod has already mounted one inside the target. It replaces no file. */
function moveInto(source: Folder, target: Folder, { from, to }: { from: string; to: string }): void {
  using moved = attempt(() => source.open(from))
  moved?.allowWriting()
  if (target.stat(to) === undefined) return fs.renameSync(source.place(from), target.place(to))
  if (from === OWNER_FILE) return fs.rmSync(source.place(from), { force: true })
  using existing = attempt(() => target.open(to))
  if (moved === undefined || existing === undefined) return
  existing.allowWriting()
  for (const name of moved.list(Infinity)) moveInto(moved, existing, { from: name, to: name })
  if (moved.list(1).length === 0) fs.rmdirSync(source.place(from))
}
