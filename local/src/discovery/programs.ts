// SPDX-License-Identifier: Apache-2.0
// Finds the files that may start a downloaded game. It only reads, and follows no links below its folders.

import { readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { readProgram } from '@nestri/collections'
import type { ProgramList } from '@nestri/protocol/library'

const DEPTH = 4
/** Folders and files together, so that a large disk answers within seconds. */
const MAX_READS = 5_000
const MAX_LISTED = 500
/** Downloads have often lost their mode, so only name and content tell. The last pattern is for `game-1.2-linux`. */
const PROGRAM_NAME = /^[^.]+$|\.(exe|appimage|sh|x86(_64)?|x64|amd64|arm64|aarch64|elf|bin\.?\w+)$|\d\.\d[^.]*$/i
const NO_GAME = /\.so(\.|$)|^unins|crash.?(handler|report|pad)|redist|^dx(web)?setup|^chrome.sandbox$/i

/** Which files a search lists. */
export interface Wanted {
  hasName: (name: string) => boolean
  /** It may reject if the file cannot be read. */
  hasContent: (path: string) => Promise<boolean>
}

const PROGRAMS: Wanted = {
  hasName: (name) => PROGRAM_NAME.test(name),
  hasContent: async (path) => {
    const facts = await readProgram(path)
    return facts !== undefined && facts.installer === undefined
  },
}

/**
 * Lists the outermost files first. Files and folders that cannot be read are left out.
 * @param isSkipped whether a folder is left out
 */
export async function findPrograms(
  folders: string[],
  isSkipped: (folder: string) => boolean,
  wanted: Wanted = PROGRAMS,
): Promise<ProgramList> {
  const paths: string[] = []
  // Iteration also visits what is added meanwhile. A file has no depth.
  const depths = new Map<string, number | undefined>(folders.map((folder) => [folder, 0]))
  let reads = 0
  for (const [path, depth] of depths) {
    if (++reads > MAX_READS || paths.length >= MAX_LISTED) return { folders, paths, isComplete: false }
    if (depth !== undefined) {
      const children = isSkipped(path) ? [] : await childrenOf(path, depth, wanted)
      for (const child of children) depths.set(...child)
    } else if (await wanted.hasContent(path).catch(() => false)) paths.push(path)
  }
  return { folders, paths, isComplete: true }
}

async function childrenOf(folder: string, depth: number, wanted: Wanted): Promise<[string, number | undefined][]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => [])
  return entries
    .filter(({ name }) => !name.startsWith('.') && (wanted !== PROGRAMS || !NO_GAME.test(name)))
    .filter((entry) => (entry.isDirectory() ? depth < DEPTH : entry.isFile() && wanted.hasName(entry.name)))
    .map((entry) => [join(folder, entry.name), entry.isDirectory() ? depth + 1 : undefined])
}
