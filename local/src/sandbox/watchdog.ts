// SPDX-License-Identifier: Apache-2.0
// Polls a running sandbox for the limits that the kernel does not enforce for an ordinary user.

import { existsSync, statfsSync, statSync } from 'node:fs'
import { statfs } from 'node:fs/promises'
import { freemem, totalmem } from 'node:os'
import { NestriError } from '@nestri/protocol'
import { pause } from '@nestri/runtime'
import { sizeText } from './limits.ts'
import type { Limits } from './limits.ts'
import { desktopSocket } from './network.ts'
import { findSandboxProc, memoryBytes, writtenBytes } from './usage.ts'

const POLL_MS = 500
/** A game may write this much to a disk that is nearly full, so that its saves never end it. */
const SAVE_BYTES = 64 * 2 ** 20
/** On a smaller rest, it may write this share of what was free at its start. */
const SAVE_SHARE = 0.5
/** Smaller amounts are not worth a walk through its files. */
const MIN_SAVE_BYTES = 2 ** 20
/** With less of the machine's memory available, there is no time left to save. */
const CRITICAL_MEMORY_SHARE = 0.05

export interface Breach {
  /** ERR_SANDBOX_LIMIT, for the player and the host. */
  error: NestriError
  /** Whether the machine cannot wait for the game to save. */
  isUrgent: boolean
}

export interface Watched {
  limits: Limits
  /** The host's folders that the game can write. */
  folders: readonly string[]
  /** Whether the game could connect to a desktop that starts on this machine. */
  reachesDesktop: boolean
}

type Check = (proc: string) => Promise<Breach | undefined>

/** Reports a breach at every poll for as long as it lasts, until the signal aborts. Call it before the game starts. */
export async function watchSandbox(
  { limits, folders, reachesDesktop }: Watched,
  { mark, signal, onBreach }: { mark: string; signal: AbortSignal; onBreach: (breach: Breach) => void },
): Promise<void> {
  const disks = [...Map.groupBy(folders, (folder) => statSync(folder).dev).values()]
  const checks = [
    ...(reachesDesktop ? [checkDesktop] : []),
    memoryCheck(limits.memoryBytes),
    ...disks.map((onDisk) => diskCheck(onDisk, limits)),
  ]
  let proc: string | undefined
  // Each check has its own loop, so that a game with millions of files does not delay the others.
  const repeat = async (check: Check): Promise<void> => {
    for (await pause(POLL_MS, signal); !signal.aborted; await pause(POLL_MS, signal)) {
      if (proc === undefined || !existsSync(proc)) proc = await findSandboxProc(mark)
      const breach = proc === undefined ? undefined : await check(proc)
      if (breach !== undefined) onBreach(breach)
    }
  }
  await Promise.all(checks.map(repeat))
}

async function checkDesktop(): Promise<Breach | undefined> {
  if (desktopSocket() === undefined) return undefined
  const reason = "a desktop has started on the host's machine, and this kernel cannot hide it from the network host"
  return breachOf(reason, 'Start the game again; it then gets a network of its own', false)
}

function memoryCheck(limitBytes: number): Check {
  return async (proc) => {
    if (limitBytes === Infinity || (await memoryBytes(proc, limitBytes)) <= limitBytes) return undefined
    return breachOf(
      `it used more than ${sizeText(limitBytes)} of memory`,
      'Raise the limit with --limit memory=SIZE or spec.resources.limits.memory',
      freemem() < totalmem() * CRITICAL_MEMORY_SHARE,
    )
  }
}

/** Ends only a game that writes much itself. Others play on when something else fills the disk. */
function diskCheck(folders: readonly string[], limits: Limits): Check {
  const [folder = ''] = folders
  const sinceUnixMs = Date.now()
  const { blocks, bavail, bsize } = statfsSync(folder)
  const limitBytes = limits.freeDiskBytes(blocks * bsize)
  const allowedBytes = Math.max(MIN_SAVE_BYTES, Math.min(SAVE_BYTES, bavail * bsize * SAVE_SHARE))
  let measureBelowBytes = Math.min(limitBytes, bavail * bsize - allowedBytes)
  let writtenAtBreach: number | undefined
  return async (proc) => {
    // The host may have removed or unmounted the folder.
    const freeBytes = ((await statfs(folder).catch(() => undefined))?.bavail ?? Infinity) * bsize
    if (freeBytes >= measureBelowBytes) return undefined
    measureBelowBytes = freeBytes - MIN_SAVE_BYTES
    const written = await writtenBytes(proc, folders, sinceUnixMs)
    if (written <= allowedBytes) return undefined
    writtenAtBreach ??= written
    return breachOf(
      `it was filling the disk, of which ${sizeText(limitBytes)} must stay free`,
      `Free some space in ${folder}, or change the limit with --limit free-disk=SIZE`,
      written - writtenAtBreach > Math.max(allowedBytes, limitBytes * SAVE_SHARE),
    )
  }
}

function breachOf(reason: string, remedy: string, isUrgent: boolean): Breach {
  return { error: new NestriError('ERR_SANDBOX_LIMIT', { reason, remedy }), isUrgent }
}
