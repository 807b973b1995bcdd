// SPDX-License-Identifier: Apache-2.0
// Gets uploads past a registry that limits their time, as GHCR does: after one is cut, each has the whole uplink.

import { messageOf } from '@nestri/runtime'
import { PassingError } from './refusals.ts'

/** Two uploads that are cut after times within this ratio have met a limit, and not a bad network. */
const SAME_TIME_RATIO = 0.85
/** An earlier cut is rather that of a server which restarts. */
const MIN_LIMIT_MS = 1_000

export class Uploads {
  readonly #nowMs: () => number
  readonly #running = new Set<Promise<unknown>>()
  /** By the blob's name: after how long its last upload was cut that had the uplink to itself. */
  readonly #cutAfterMs = new Map<string, number>()
  #isSerial = false
  #started = 0

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs
  }

  /**
   * Runs one attempt to upload a blob, when it is its turn.
   * @throws a `PassingError` if the attempt does, unless the blob cannot fit into the registry's time
   */
  async run<T>(name: string, attempt: () => Promise<T>): Promise<T> {
    while (this.#isSerial && this.#running.size > 0) await Promise.allSettled(this.#running)
    const [wasFirst, number, startMs] = [this.#running.size === 0, ++this.#started, this.#nowMs()]
    const running = attempt()
    this.#running.add(running)
    try {
      return await running
    } catch (error) {
      if (!(error instanceof PassingError) || !error.isCut || error.waitMs > 0) throw error
      const [tookMs, beforeMs = 0] = [this.#nowMs() - startMs, this.#cutAfterMs.get(name)]
      if (tookMs < MIN_LIMIT_MS) throw error
      this.#isSerial = true
      const seconds = `${Math.round(tookMs / 1_000)} s`
      if (wasFirst && number === this.#started) {
        if (Math.min(tookMs, beforeMs) >= SAME_TIME_RATIO * Math.max(tookMs, beforeMs))
          throw new Error(
            `its upload was cut twice after ${seconds}, so the registry seems to limit that time (${messageOf(error)}). ` +
              'Push over a faster connection or to another registry, or split the file',
            { cause: error },
          )
        this.#cutAfterMs.set(name, tookMs)
      }
      throw new PassingError(`its upload was cut after ${seconds}: ${error.message}`, { cause: error })
    } finally {
      this.#running.delete(running)
    }
  }
}
