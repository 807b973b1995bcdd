// SPDX-License-Identifier: Apache-2.0
// Decides when a library looks for games. One that nobody uses only checks its folder's own entry, so disks can sleep.

import { access, constants, stat } from 'node:fs/promises'
import { fileProblem, messageOf } from '@nestri/runtime'
import type { Conditions } from '../../conditions.ts'

/** Games need the CPU. A scan is followed by a pause of this many times its length. */
const REST_FACTOR = 100
/**
 * The CPU time is the whole launcher's, so a scan beside a session's start looks far too long. The pause therefore at most
 * doubles from one scan to the next, beginning with this.
 */
const FIRST_REST_MS = 10_000

export interface FolderWatchOptions {
  folder: string
  conditions: Conditions
  isInUse: () => boolean
  scan: () => Promise<void>
}

export interface FolderState {
  /** Changes when the folder appears, goes, or is mounted over. */
  identity: string
  changedAtMs?: number
  problem?: string
}

/** Never rejects, and never creates the folder. */
export async function folderState(folder: string): Promise<FolderState> {
  try {
    await access(`${folder}/`, constants.R_OK | constants.X_OK)
    const { dev, ino, ctimeMs } = await stat(folder)
    return { identity: `${dev} ${ino}`, changedAtMs: ctimeMs }
  } catch (error) {
    return { identity: '', problem: fileProblem(error) ?? messageOf(error) }
  }
}

export class FolderWatch {
  readonly #options: FolderWatchOptions
  #scanned: FolderState
  #restMs = 0
  #restedAtMs = 0

  /** @param scanned the folder's state before the first scan */
  constructor(options: FolderWatchOptions, scanned: FolderState) {
    this.#options = options
    this.#scanned = scanned
  }

  /** Scans if that is needed, and reports the condition `games`. */
  async check(): Promise<void> {
    const { folder, conditions, isInUse, scan } = this.#options
    const state = await folderState(folder)
    const isWanted = isInUse() || state.changedAtMs !== this.#scanned.changedAtMs
    if (state.identity !== this.#scanned.identity || (isWanted && performance.now() >= this.#restedAtMs)) {
      const before = process.cpuUsage()
      await scan()
      const { user, system } = process.cpuUsage(before)
      this.#restMs = Math.min(((user + system) / 1_000) * REST_FACTOR, Math.max(FIRST_REST_MS, 2 * this.#restMs))
      this.#restedAtMs = performance.now() + this.#restMs
      this.#scanned = state
    }
    conditions.set(
      'games',
      state.problem === undefined
        ? { ok: true, message: `the games folder ${folder} can be read` }
        : { ok: false, message: `waiting for the games folder: ${state.problem}` },
    )
  }
}
