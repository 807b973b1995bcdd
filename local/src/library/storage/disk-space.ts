// SPDX-License-Identifier: Apache-2.0
// Tells the host that the disk of the saved games is filling up, or is full.

import type { StatsFs } from 'node:fs'
import { statfs } from 'node:fs/promises'
import { constants } from 'node:os'
import { FULL_BYTES } from '@nestri/homes'
import type { DiskWarning } from '@nestri/portal'
import { ExitError, messageOf, pause } from '@nestri/runtime'

const MIB = 1024 * 1024
/** Space is low below the smaller of these, so that a small disk is not always reported. */
const LOW = { bytes: 4_096 * MIB, share: 0.1 }
/** A warning lasts until this many times as much is free, so that it does not come and go. */
const RECOVERED_FACTOR = 1.25
const CHECK_MS = 2_000

/** Whether a write has failed for lack of space or quota. */
export function isDiskFull(error: unknown): boolean {
  const { errno = 0 } = (error ?? {}) as NodeJS.ErrnoException
  return [constants.errno.ENOSPC, constants.errno.EDQUOT].includes(-errno)
}

/** The warning for a folder on a disk with these stats, or undefined if it has enough space. */
export function spaceWarning(
  folder: string,
  { bavail, blocks, bsize }: Pick<StatsFs, 'bavail' | 'blocks' | 'bsize'>,
  wasLow: boolean,
): DiskWarning | undefined {
  const lowBytes = Math.min(LOW.bytes, blocks * bsize * LOW.share)
  if (bavail * bsize >= lowBytes * (wasLow ? RECOVERED_FACTOR : 1)) return undefined
  const freeMiB = Math.floor((bavail * bsize) / MIB)
  return {
    message: `The disk of ${folder} ${freeMiB === 0 ? 'is full' : `has only ${freeMiB} MiB free`}.`,
    hint: 'Free some space there. Games cannot save on a full disk.',
    isFull: bavail * bsize < FULL_BYTES,
  }
}

/** Checks the folders' disks until the signal aborts. The result gives the latest warning, and never waits for a disk. */
export function watchSpace(folders: readonly string[], signal: AbortSignal): () => DiskWarning | undefined {
  let warning: DiskWarning | undefined
  const run = async (): Promise<void> => {
    for (; !signal.aborted; await pause(CHECK_MS, signal)) warning = await firstWarning(folders, warning !== undefined)
  }
  void run()
  return () => warning
}

/** @throws if a game that starts now could destroy its saves in one of the folders */
export async function requireSpace(folders: readonly string[]): Promise<void> {
  for (const folder of folders) {
    if ((await firstWarning([folder], false))?.isFull)
      throw new Error("the host's disk is full, so saving could destroy your saved games")
  }
}

/** Returns an error that names the disk if a lack of space has caused `error`, and otherwise `error` itself. */
export async function explainFullDisk(error: unknown, folders: readonly string[]): Promise<unknown> {
  // Other programs, such as openssl, report it only in words.
  if (!isDiskFull(error) && !/no space left/i.test(messageOf(error))) return error
  const { message = `The disk of ${folders.join(' or ')} is full.` } = (await firstWarning(folders, false)) ?? {}
  return new ExitError(1, `${message} Free some space there, and start again. (${messageOf(error)})`)
}

async function firstWarning(folders: readonly string[], wasLow: boolean): Promise<DiskWarning | undefined> {
  for (const folder of folders) {
    // The folder of the homes is made by the first session.
    const stats = await statfs(folder).catch(() => undefined)
    const warning = stats && spaceWarning(folder, stats, wasLow)
    if (warning !== undefined) return warning
  }
  return undefined
}
