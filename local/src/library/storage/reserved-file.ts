// SPDX-License-Identifier: Apache-2.0
// A JSON file that can be replaced atomically on a full disk. Two reserve files hold the space for that. They are
// overwritten in place, because a program that is filling the disk would take any space that we free.

import { randomBytes } from 'node:crypto'
import { link, readFile, rename, rm, stat, writeFile } from 'node:fs/promises'
import type { DocumentStore } from '@nestri/portal'
import { replaceFile } from '@nestri/runtime'
import { isDiskFull } from './disk-space.ts'

/** The portal's documents are no larger. */
const RESERVE_BYTES = 1024 * 1024

/** A store without a reserve. */
export function plainFile(file: string): DocumentStore {
  return {
    name: file,
    read: async () => (await readFile(file, 'utf8').catch(unlessMissing))?.trimEnd(),
    write: async (text) => await replaceFile(file, text),
  }
}

/** A store whose writes succeed on a full disk, provided that one write has found 2 MiB free before. */
export function reservedFile(file: string): DocumentStore {
  const reserves = [`${file}.reserve-1`, `${file}.reserve-2`] as const
  return {
    ...plainFile(file),
    write: async (text) => {
      try {
        await replaceFile(file, text)
      } catch (error) {
        if (!isDiskFull(error)) throw error
        return await writeFromReserve(file, text, reserves)
      }
      // The text is stored, and the next write tries again.
      await Promise.allSettled(reserves.map(refill))
    },
  }
}

async function writeFromReserve(file: string, text: string, [first, second]: readonly [string, string]): Promise<void> {
  try {
    await swap(file, text, (await usableBytes(first)) >= (await usableBytes(second)) ? first : second)
  } catch {
    // Btrfs and ZFS need new space to overwrite a file, and exFAT has no hard links.
    for (const reserve of [first, second]) await rm(reserve, { force: true })
    await replaceFile(file, text)
  }
}

/** The reserve becomes the file, and the old file a reserve. After two swaps, both of them have the full size. */
async function swap(file: string, text: string, reserve: string): Promise<void> {
  const padded = Buffer.alloc(await usableBytes(reserve), ' ')
  if (padded.write(text) < Buffer.byteLength(text)) throw new Error(`${reserve} is too small`)
  await writeFile(reserve, padded, { flag: 'r+', flush: true })
  const previous = `${file}.swap`
  await rm(previous, { force: true })
  await link(file, previous)
  await rename(reserve, file)
  await rename(previous, reserve)
}

async function refill(reserve: string): Promise<void> {
  if ((await usableBytes(reserve)) >= RESERVE_BYTES) return
  await rm(reserve, { force: true })
  // A compressing file system would reserve nothing for zeros.
  await writeFile(reserve, randomBytes(RESERVE_BYTES), { mode: 0o600 })
}

/** A file with a second name may be part of a backup, and must not be overwritten. */
async function usableBytes(reserve: string): Promise<number> {
  const stats = await stat(reserve).catch(unlessMissing)
  return stats?.nlink === 1 ? stats.size : 0
}

/** For `catch`: a missing file gives undefined, and other errors pass. */
export function unlessMissing(error: unknown): undefined {
  if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error
}
