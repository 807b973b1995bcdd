// SPDX-License-Identifier: Apache-2.0
// Counts requests within the current second.

import { NestriError } from '@nestri/protocol'

export class RequestRates {
  readonly #counts = new Map<string, number>()
  #second = 0

  /**
   * Counts one request of `who`.
   * @throws {NestriError} ERR_RATE beyond `limit` in this second
   */
  take(who: string, limit: number, nowMs: number = performance.now()): void {
    const second = Math.floor(nowMs / 1_000)
    if (second !== this.#second) this.#counts.clear()
    this.#second = second
    const count = (this.#counts.get(who) ?? 0) + 1
    if (count > limit) throw new NestriError('ERR_RATE', { limit })
    this.#counts.set(who, count)
  }
}
