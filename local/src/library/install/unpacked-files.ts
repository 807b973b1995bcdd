// SPDX-License-Identifier: Apache-2.0
// Decides which part of an unpacked download is the game, and where in the game's folder a patch belongs.

import { posix } from 'node:path'
import { Folder, SETUP_FOLDER } from '@nestri/homes'
import type { PcGame } from '@nestri/collections'
import type { DownloadKind } from './download-kind.ts'
import { foldedName, makeFolders, MAX_FILES, mergeTree, nameOf, openBelow } from './merge-tree.ts'
import type { MergeOptions } from './merge-tree.ts'

const CLUTTER = /(^|\/)(__MACOSX|\.DS_Store|\[BOOT\])$/
const MAX_WRAPPERS = 4
/** With a word or a version number, so not a game's own `patches` or `update`. */
const PATCH_NAME = /(patch|update|fix).*\d|\d.*(patch|update|fix)|.[ _-](patch|update|(hot)?fix)$|\d\.\d/
const USER = 'users/steamuser'
/** innoextract names these folders after Inno Setup's constants. The values are their places on drive C:. */
const INNO_FOLDERS = {
  userdocs: `${USER}/Documents`,
  usersavedgames: `${USER}/Saved Games`,
  userappdata: `${USER}/AppData/Roaming`,
  localappdata: `${USER}/AppData/Local`,
  commondocs: 'users/Public/Documents',
  commonappdata: 'ProgramData',
  fonts: 'windows/Fonts',
}
/** GOG's newer Inno Setup files have the game at the top, and a few more files in app. Its installers copy __support/app. */
const INNO_SOURCES = [['__support', 'app'], ['app', '__support', 'app'], [], ['app']]

export interface UnpackedOptions extends Pick<MergeOptions, 'freeDisk' | 'signal'> {
  kind: DownloadKind
  /** The game that it patches. */
  game: PcGame | undefined
}

/**
 * Moves the game's files from `unpacked` to their places in `changes`, and returns their number.
 * @throws as `mergeTree`
 */
export async function takeUnpacked(unpacked: string, changes: string, options: UnpackedOptions): Promise<number> {
  const { kind, game } = options
  using root = Folder.at(unpacked)
  const isOneOfMany = kind !== 'gog' && kind !== 'inno'
  const sources = isOneOfMany ? wrappersOf(root) : kind === 'gog' ? [['data', 'noarch']] : INNO_SOURCES
  const place = game && patchPlace(root, isOneOfMany ? patchWrappers(root, sources, game) : sources.toReversed(), game)
  using top = Folder.at(changes)
  using target = makeFolders(top, place?.at ?? [])
  if (kind === 'inno') await takeWindowsFolders(root, top, options)
  let count = 0
  for (const path of isOneOfMany ? [place?.source ?? sources.at(-1) ?? []] : sources) {
    using source = openBelow(root, path)
    const isSkipped = (one: string): boolean =>
      CLUTTER.test(one) ||
      (kind === 'inno' && path.length === 0 && ['app', 'tmp', ...Object.keys(INNO_FOLDERS)].includes(one))
    if (source !== undefined) count += await mergeTree(source, target, { ...options, isSkipped, findsPrograms: true })
  }
  return count
}

async function takeWindowsFolders(root: Folder, changes: Folder, options: UnpackedOptions): Promise<void> {
  for (const [name, place] of Object.entries(INNO_FOLDERS)) {
    using source = openBelow(root, [name])
    if (source === undefined) continue
    using target = makeFolders(changes, [SETUP_FOLDER, 'drive_c', ...place.split('/')])
    await mergeTree(source, target, options)
  }
}

/** The top of an archive, and each folder that is alone in the one before. */
function wrappersOf(root: Folder): string[][] {
  const paths: string[][] = [[]]
  for (let path: string[] = []; path.length < MAX_WRAPPERS; paths.push(path)) {
    const [only = '', ...others] = namesIn(root, path)
    using inner = only === '' || only === SETUP_FOLDER ? undefined : openBelow(root, [...path, only])
    if (inner === undefined || others.length > 0) break
    path = [...path, only]
  }
  return paths
}

/** Leaves out a folder such as `DLC` or `Mods`, whose files would replace the game's own of the same names. */
function patchWrappers(root: Folder, sources: string[][], { folder, launch }: PcGame): string[][] {
  const [title = '', program] = [folder, launch?.program ?? ''].map((path) => foldedName(nameOf(posix.basename(path))))
  return sources.filter((source) => {
    const names = source.map(foldedName)
    if (names.length === 0 || namesIn(root, source).some((name) => foldedName(name) === program)) return true
    return names.every((name) => name === title || PATCH_NAME.test(name))
  })
}

/** The pair of folders that has the most names in common. Without any, the archive's top goes to the game's. */
function patchPlace(root: Folder, sources: string[][], game: PcGame): { source: string[]; at: string[] } {
  const names = game.launch === undefined ? [] : nameOf(posix.dirname(game.launch.program)).split('/')
  const folders = names[0] === '.' ? [[]] : [[], ...names.map((_, at) => names.slice(0, at + 1))]
  // An installer has put such a game below Program Files.
  const places = names[0] === SETUP_FOLDER ? folders.toReversed() : folders
  using own = Folder.at(game.folder)
  const pairs = sources.flatMap((source) =>
    places.map((at) => {
      const present = new Set(namesIn(own, at).map(foldedName))
      return { source, at, common: namesIn(root, source).filter((name) => present.has(foldedName(name))).length }
    }),
  )
  return pairs.reduce((best, pair) => (pair.common > best.common ? pair : best))
}

function namesIn(root: Folder, path: readonly string[]): string[] {
  using folder = openBelow(root, path)
  return folder?.list(MAX_FILES).filter((name) => !CLUTTER.test(name)) ?? []
}
