// SPDX-License-Identifier: Apache-2.0
// Finds where the data folder and its parts really are. The host may have moved any of them with a link or a mount.

import { existsSync, readdirSync, statSync } from 'node:fs'
import type { Dirent } from 'node:fs'
import { dirname, join } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { readMounts, viewsOf } from './mount-table.ts'
import type { Mount } from './mount-table.ts'
import { followLinks, realOrSame } from './paths.ts'

/** The folders whose links are the host's, because neither a game nor an archive can write there. */
const SEARCHED =
  /^(?!programs$|restoring$|\.nestri-)([^/]+|(layers|library|internet|before-restore-[^/]+)\/[^./][^/]*)$/
/** The parts that games write. */
export const SAVES: readonly string[] = ['homes', 'layers', 'library/scratch']
const RESTORE_PREFIX = '.nestri-restore'
/** A link that a restore or a deletion has moved there still leads to somebody's files. */
const SET_ASIDE = /^(homes|layers|copies)\/\.nestri-restore-old-[^/]+$/
const OPEN_TO_OTHERS = 0o055

/** Real paths, with every other path at which a mount shows them. */
export interface DataPlaces {
  /** No game may see these. */
  secret: string[]
  /** Those that games write, or have written. */
  saves: string[]
  /** The folders with the links that lead to secret places. */
  linkFolders: string[]
  /** The host's own folders among the homes, if `homes` is a whole disk that also has games. */
  besideHomes: string[]
}

/** @param others further secret paths */
export function readDataPlaces(dataFolder: string, others: readonly string[] = []): DataPlaces {
  const mounts = readMounts()
  const views = (paths: readonly string[]): string[] => [...new Set(paths)].flatMap((path) => viewsOf(path, mounts))
  const linkFolders: string[] = []
  const realOf = (part: string): string =>
    followLinks(join(dataFolder, part), (link) => {
      linkFolders.push(dirname(link))
      return true
    })
  const parts = ['', ...SAVES, ...movedParts(dataFolder, '', mounts)]
  const reals = parts.map(realOf)
  const restores = [...new Set(reals.map((real) => dirname(real)))].flatMap((folder) =>
    restoreFolders(folder).map((name) => join(folder, name)),
  )
  return {
    secret: views([...reals, ...restores, ...others.map(realOrSame)]),
    saves: views([...parts.filter((part) => SAVES.some((folder) => isWithin(folder, part))).map(realOf), ...restores]),
    linkFolders: views(linkFolders),
    besideHomes: views(foreignFolders(dataFolder, realOf('homes'))),
  }
}

/** The names of what a restore has staged or set aside in a folder: beside a linked part, or inside a mounted one. */
export function restoreFolders(folder: string): string[] {
  return list(folder).flatMap((entry) =>
    entry.isDirectory() && entry.name.startsWith(RESTORE_PREFIX) ? entry.name : [],
  )
}

/** The links and mount points below `parent`, relative to the data folder. */
function movedParts(dataFolder: string, parent: string, mounts: readonly Mount[]): string[] {
  const folder = realOrSame(join(dataFolder, parent))
  const points = new Set(mounts.map(({ point }) => point))
  return list(folder).flatMap((entry) => {
    const part = join(parent, entry.name)
    if (SET_ASIDE.test(parent) && !existsSync(join(dataFolder, part))) return []
    const isMoved = part !== 'programs' && (entry.isSymbolicLink() || points.has(join(folder, entry.name)))
    const below =
      !entry.isFile() && (SEARCHED.test(part) || SET_ASIDE.test(part)) ? movedParts(dataFolder, part, mounts) : []
    return isMoved ? [part, ...below] : below
  })
}

/** A home is made with mode 0700, and has a lock file before a game can change that. */
function foreignFolders(dataFolder: string, homes: string): string[] {
  const isHome = (name: string): boolean =>
    [`homes/${name}.lock`, `layers/${name}`, `copies/${name}`].some((part) => existsSync(join(dataFolder, part))) ||
    ((statSync(join(homes, name), { throwIfNoEntry: false })?.mode ?? 0) & OPEN_TO_OTHERS) === 0
  return list(homes)
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.') && !isHome(entry.name))
    .map(({ name }) => join(homes, name))
}

function list(folder: string): Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES', 'ELOOP'].includes((error as NodeJS.ErrnoException).code ?? '')) return []
    throw error
  }
}
