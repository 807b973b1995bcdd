// SPDX-License-Identifier: Apache-2.0
// Recognizes a game's content under another path, so that its restriction can follow it.

import { hash } from 'node:crypto'
import { constants, lstat, open, readdir, stat } from 'node:fs/promises'
import { isList, isPatch } from './discs.ts'
import type { Rom } from './rom.ts'

/** Of a file's beginning and of its middle. A cartridge has its header in the first, and discs differ in the second. */
const BLOCK_BYTES = 4_096
/** Browsing a share leaves these behind. */
export const OF_FILE_MANAGERS: RegExp = /^(\.DS_Store|\._.*|Thumbs\.db|desktop\.ini|@eaDir)$/

/** What a game mounts, as short hashes. */
export interface Content {
  /** One for each ROM, disc image and track. Lists are left out, because a rename changes their text. */
  samples: string[]
  /** Changes when a file enters or leaves the folder that it mounts whole. */
  folderDigest?: string | undefined
  /** Of a PC game's folder. It stays when the folder is moved within its file system. */
  inode?: string | undefined
  /** Of a PC game: the first stands for its folder and the others for some files, whatever they hold. No copy has them. */
  inodes?: string[] | undefined
}

/** The real paths of a game's ROM, discs and tracks, without patches. */
export function mediaOf({ real, parts = [] }: Rom): string[] {
  return [...new Set([real, ...parts.map((part) => part.real).filter((file) => !isPatch(file))])]
}

/** A hash that is short enough to store for every ROM. */
export function shortHash(data: string | Buffer): string {
  return hash('sha256', data, 'base64url').slice(0, 8)
}

type Cache = Map<string, { stamp: string; sample: string }>

/** For one scan. It reads only the files that have changed since the scan of `last`. */
export class Sampler {
  readonly #files: Cache = new Map()
  readonly #earlier: Cache | undefined
  readonly #folders = new Map<string, string>()

  constructor(last?: Sampler) {
    this.#earlier = last && last.#files
  }

  /** A file that has gone since the scan has no sample. */
  async contentOf(rom: Rom): Promise<Content> {
    const media = mediaOf(rom).filter((file) => !isList(file))
    const samples = await Promise.all(media.map(async (file) => await this.sampleOf(file)))
    return {
      samples: samples.filter((sample) => sample !== undefined),
      folderDigest: rom.folder === undefined ? undefined : await this.#digest(rom.folder),
    }
  }

  /** Undefined if the file has gone. */
  async sampleOf(file: string): Promise<string | undefined> {
    const stats = await stat(file).catch(() => undefined)
    if (stats === undefined) return undefined
    const stamp = [stats.ino, stats.size, stats.mtimeMs, stats.ctimeMs].join()
    const known = this.#files.get(file) ?? this.#earlier?.get(file)
    // No game can read an unreadable file either, so its path stands for it until the permission changes.
    const sample = known?.stamp === stamp ? known.sample : await readSample(file, stats.size).catch(() => undefined)
    if (sample !== undefined) this.#files.set(file, { stamp, sample })
    return sample ?? shortHash(file)
  }

  async #digest(folder: string): Promise<string> {
    const digest = this.#folders.get(folder) ?? shortHash((await describeFolder(folder)).sort().join('\n'))
    this.#folders.set(folder, digest)
    return digest
  }
}

async function readSample(file: string, size: number): Promise<string> {
  await using handle = await open(file, constants.O_RDONLY | constants.O_NONBLOCK)
  const blocks = Buffer.alloc(2 * BLOCK_BYTES)
  await handle.read(blocks, 0, BLOCK_BYTES, 0)
  await handle.read(blocks, BLOCK_BYTES, BLOCK_BYTES, Math.floor(size / 2))
  return shortHash(Buffer.concat([Buffer.from(`${size}\n`), blocks]))
}

/** Follows no link, as a mount does not. A folder that cannot be read shows a game nothing. */
async function describeFolder(folder: string): Promise<string[]> {
  const lines: string[][] = []
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
    if (OF_FILE_MANAGERS.test(entry.name)) continue
    const path = `${folder}/${entry.name}`
    if (entry.isDirectory()) lines.push(await describeFolder(path))
    // The change time shows a file that was moved over another.
    else lines.push([`${path} ${(await lstat(path).catch(() => undefined))?.ctimeMs}`])
  }
  return lines.flat()
}
