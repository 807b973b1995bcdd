// SPDX-License-Identifier: Apache-2.0
// Says what one name in a home is to a copy, without reading its content.

import { accessSync, constants, readlinkSync } from 'node:fs'
import type { Stats } from 'node:fs'
import { dirname, relative } from 'node:path'
import type { Folder } from './folder.ts'
import { isInThinPrefix, ruleFor } from './rules.ts'
import { isAllowed, isSavedPath } from './snapshot.ts'
import type { Entry, Omitted } from './snapshot.ts'

const OWNER_SHIFT = 6

/**
 * Returns undefined if the name is gone, or is one of ours.
 * @param homePaths by which games know the home
 */
export function examine(
  folder: Folder,
  name: string,
  path: string,
  homePaths: readonly string[],
): Entry | Omitted | undefined {
  const rule = ruleFor(path)
  if (rule !== undefined) return rule === 'ours' ? undefined : { path, reason: rule }
  const stats = folder.stat(name)
  if (stats === undefined) return undefined
  const isFolder = stats.isDirectory()
  if (!isSavedPath(path)) return { path, reason: 'limit', isFolder, stamp: isFolder ? '' : stampOf(stats) }
  const target = stats.isSymbolicLink() ? readlinkSync(folder.place(name), 'latin1') : undefined
  if (isRunnersLink(path, target)) return undefined
  const entry = target === undefined ? entryOf(path, stats) : linkOf(path, target, homePaths)
  if (entry === undefined || !isAllowed(entry))
    return { path, reason: 'special', ...(entry?.type === 'link' && { leadsTo: entry.target }) }
  return isReadable(folder, name, stats) ? entry : { path, reason: 'unreadable', isFolder, stamp: stampOf(stats) }
}

/** A killed runner leaves its links to the template and the game in a thin prefix. The next one makes its own. */
function isRunnersLink(path: string, target = ''): boolean {
  return target.startsWith('/') && isInThinPrefix(path)
}

/** The mode of our own files says it, which saves a system call for nearly every file. */
function isReadable(folder: Folder, name: string, stats: Stats): boolean {
  if (!stats.isFile() && !stats.isDirectory()) return true
  const needed = stats.isFile() ? constants.R_OK : constants.R_OK | constants.X_OK
  if (stats.uid === process.getuid?.() && ((stats.mode >> OWNER_SHIFT) & needed) === needed) return true
  try {
    accessSync(folder.place(name), needed)
    return true
  } catch {
    return false
  }
}

/** An absolute link within the home is copied as a relative one, which works wherever the home goes. */
function linkOf(path: string, target: string, homePaths: readonly string[]): Entry {
  const home = homePaths.find((one) => `${target}/`.startsWith(`${one}/`))
  if (home === undefined || target.split('/').includes('..')) return { type: 'link', path, target }
  return { type: 'link', path, target: relative(`/${dirname(path)}`, `/home${target.slice(home.length)}`) || '.' }
}

function entryOf(path: string, stats: Stats): Entry | undefined {
  if (stats.isDirectory()) return { type: 'folder', path, isOpaque: false }
  if (stats.isCharacterDevice() && stats.rdev === 0) return { type: 'whiteout', path }
  if (!stats.isFile()) return undefined
  const mtimeMs = Math.min(Number.MAX_SAFE_INTEGER, Math.max(0, Math.round(stats.mtimeMs)))
  return { type: 'file', path, bytes: stats.size, mode: stats.mode, mtimeMs, hash: '', stamp: stampOf(stats) }
}

/** Changes whenever the file does. */
export function stampOf({ ino, ctimeMs, size }: Stats): string {
  return `${ino} ${ctimeMs} ${size}`
}
