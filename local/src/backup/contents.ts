// SPDX-License-Identifier: Apache-2.0
// Which parts of the data folder a backup holds: all but what can be made again, so that new kinds of data are never missed.

import { readdir, stat } from 'node:fs/promises'
import { basename, join } from 'node:path'

export const STAGING_FOLDER = 'restoring'
/** Exists while a restore moves the data. */
export const UNFINISHED_FILE = 'unfinished-restore'
export const ASIDE_PREFIX = 'before-restore-'
/** Starts the names of both on other disks. */
export const WORK_PREFIX = '.nestri-restore'

/** Patterns for tar and du, in which `/./` ends a part. A star matches within one name. */
export const EXCLUDED: readonly string[] = [
  // Overlayfs keeps a folder without permissions there while the game runs.
  'layers/*/./*/work',
  `*/*/./${WORK_PREFIX}*`,
  '*/*/./lost+found',
  ...['.cache', '.nv', '.var/app/*/cache'].map((path) => `homes/*/./${path}`),
]
/** A star also matches slashes. Unlike copies, a backup keeps folders like `Cache` and `Temp`, in which a game may save. */
export const EXCLUDED_AT_ANY_DEPTH: readonly string[] = [
  ...['Code Cache', 'GPUCache', 'ShaderCache', 'shadercache', 'htmlcache'].map((name) => `homes/*/./*/${name}`),
  'homes/*/./*.dxvk-cache',
  'homes/*/./*vkd3d-proton.cache',
]

const LEFT_OUT = [
  'programs',
  'control',
  'gpu-verdicts.json',
  'view-tokens',
  'trusted-relays',
  'library/scratch',
  'library/result-files',
  'sandbox/cache',
  'sandbox/wine',
]
/** Locks, reserves, half-written files, and other backups. */
const LEFT_OUT_FILE = /([/.]lock|\.reserve-\d|\.swap|\.part|\.tar\.gz|\.tgz)$/

export interface Part {
  /** Relative to the data folder. */
  path: string
  isFolder: boolean
}

/** False for the entries that a file system or a restore keeps at the top of a disk. */
export function isData(name: string): boolean {
  return name !== 'lost+found' && !name.startsWith(WORK_PREFIX)
}

/** Whether backups and restores pass over this path of the data folder. */
export function isLeftOut(path: string): boolean {
  const isOfRestore = [STAGING_FOLDER, UNFINISHED_FILE].includes(path) || path.startsWith(ASIDE_PREFIX)
  return LEFT_OUT.includes(path) || !isData(basename(path)) || isOfRestore
}

/** The parts as tar and du read them. The dot makes both follow a part that is a link. */
export function namesOf(parts: readonly Part[]): string[] {
  return parts.map(({ path, isFolder }) => `${path}${isFolder ? '/.' : ''}\0`)
}

/**
 * The files at the top of a data folder, and the entries of its folders, such as `homes/ada`. No game can write at these
 * two levels, so links there are the host's, and are followed.
 * @throws if one of them leads nowhere, as to a disk that is not mounted
 */
export async function partsOf(dataFolder: string, parent = ''): Promise<Part[]> {
  const parts: Part[] = []
  for (const entry of await readdir(join(dataFolder, parent), { withFileTypes: true })) {
    const path = join(parent, entry.name)
    if (isLeftOut(path)) continue
    const isFolder = (entry.isSymbolicLink() ? await stat(join(dataFolder, path)) : entry).isDirectory()
    if (isFolder && parent === '') parts.push(...(await partsOf(dataFolder, path)))
    else if (isFolder || !LEFT_OUT_FILE.test(path)) parts.push({ path, isFolder })
  }
  return parts
}
