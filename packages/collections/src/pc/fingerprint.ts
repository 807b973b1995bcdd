// SPDX-License-Identifier: Apache-2.0
// Recognizes a PC game under another name, and tells a patch from another game in its place. It reads only the first
// levels of the folder.

import type { Stats } from 'node:fs'
import { lstat } from 'node:fs/promises'
import { posix } from 'node:path'
import type { Stamps } from '../roms/disk.ts'
import { OF_FILE_MANAGERS, shortHash } from '../roms/samples.ts'
import type { Content, Sampler } from '../roms/samples.ts'
import { GameFolder } from './game-folder.ts'

const MAX_FOLDERS = 48
const MAX_SIZES_PER_FOLDER = 16
const MAX_SIZES = 192
const SAMPLED_FILES = 3
const RECORDED_INODES = 6
/** Hosts add these to a game that stays the same. */
const OF_HOST = /^(cover\.\w+|folder\.\w+|nestri-game\.json)$/i
/** Programs, libraries, texts, fonts and runtimes, which games of one engine or store have in common. */
const OF_MANY_GAMES =
  /(^|\/)[^./]+$|\.(exe|dll|so[\d.]*|x86(_64)?|sh|pdb|msi|cab|txt|md|html?|rtf|pdf|ini|cfg|conf|json|xml|ico|[ot]tf)$|(^|\/)(icudtl\.dat|(resources|(chrome|nw)_\w+)\.pak|\w*snapshot\w*\.bin)$|(^|\/)(locales|support|engine|jre|mono\w*|dosbox|scummvm|[^/]*redist[^/]*)\//i

/**
 * The first sample stands for the sizes of many files and the content of the largest. The others are its largest data
 * files, which also show a copy that is unfinished or patched. `folderDigest` stands for the folder's inode and names.
 * @param root absolute, and without links
 */
export async function fingerprint(root: string, sampler: Sampler): Promise<{ content: Content; stamps: Stamps }> {
  const folder = new GameFolder(root)
  const [folders, names, sized] = [[''], [] as string[], [] as string[]]
  for (const path of folders) {
    const entries = await folder.list(path)
    const within = (all: string[]): string[] =>
      all.filter((name) => !OF_FILE_MANAGERS.test(name) && !OF_HOST.test(name)).map((name) => posix.join(path, name))
    const [files, subfolders] = [within(entries.files), within(entries.folders)]
    folders.push(...subfolders.slice(0, MAX_FOLDERS - folders.length))
    // Which names a cut list has depends on the file system, so a copy would have others.
    if (entries.isComplete) sized.push(...files.slice(0, MAX_SIZES_PER_FOLDER))
    names.push(...files, ...subfolders)
  }
  const statOf = async (path: string) => await lstat(posix.join(root, path)).catch(() => undefined)
  const [own, ...stats] = await Promise.all(['', ...sized.slice(0, MAX_SIZES)].map(statOf))
  const sizes = stats.map((one, at) => ({ path: sized[at] ?? '', bytes: one?.size ?? 0 }))
  const largest = sizes.filter(({ bytes }) => bytes > 0).sort((a, b) => b.bytes - a.bytes)
  const samplesOf = async (files: readonly { path: string }[]): Promise<string[]> => {
    const paths = await Promise.all(files.slice(0, SAMPLED_FILES).map(async ({ path }) => await folder.use(path)))
    const samples = await Promise.all(paths.map(async (path) => await sampler.sampleOf(path)))
    return samples.filter((sample) => sample !== undefined)
  }
  const whole = shortHash(largest.length === 0 ? root : JSON.stringify([sizes, await samplesOf(largest)]))
  const inode = shortHash(String(own?.ino))
  const folderDigest = shortHash(JSON.stringify([inode, names]))
  const content = {
    samples: [...new Set([whole, ...(await samplesOf(largest.filter(({ path }) => !OF_MANY_GAMES.test(path))))])],
    folderDigest,
    inode,
    // The lowest hashes are a random choice that stays the same while other files come and go.
    inodes: [
      inodeMark(own),
      ...(own?.birthtimeMs ? stats.map(inodeMark).sort().slice(0, RECORDED_INODES) : [folderDigest]),
    ],
  }
  return { content, stamps: folder.stamps }
}

/** File systems give a deleted file's number to the next new one, so the time of creation belongs to it. */
function inodeMark(stats: Stats | undefined): string {
  return shortHash(`${stats?.ino} ${stats?.birthtimeMs}`)
}
