// SPDX-License-Identifier: Apache-2.0
// How often an address or a person may do something within a minute.

import { NestriError } from '@nestri/protocol'
import { MINUTE_MS } from '../core/facts.ts'

export const PER_MINUTE = {
  commands: 60,
  'logged refusals': 30,
  'wrong links': 10,
  'new codes': 10,
  'wrong codes': 5,
  'PIN attempts': 10,
  'pairing requests': 30,
  'pairing attempts': 10,
  starts: 6,
  'requests for saved games': 20,
  'requests to play along': 6,
  'sign-ins': 30,
  'guest joins': 60,
  'party requests': 20,
  ratings: 10,
  'requests of a token': 600,
}
export type RateName = keyof typeof PER_MINUTE
/** Beyond this, the oldest count is forgotten. */
const MAX_COUNTS = 50_000

export class Rates {
  readonly #now: () => number
  /** Oldest first. */
  readonly #counts = new Map<string, { untilMs: number; count: number }>()

  constructor(now: () => number) {
    this.#now = now
  }

  /** @throws {NestriError} ERR_TOO_OFTEN */
  take(what: RateName, who: string): void {
    this.#allowed(what, who).count++
  }

  /** Like `take`, but returns whether it was within the limit. */
  tryTake(what: RateName, who: string): boolean {
    return this.#entry(what, who).count++ < PER_MINUTE[what]
  }

  /**
   * Runs a lookup by a secret, and counts it only if it throws. Beyond the limit, only links are still looked up: they are
   * too long to guess, and behind a load balancer a friend shares a stranger's address.
   */
  guess<T>(what: RateName, who: string, lookUp: () => T): T {
    if (what !== 'wrong links') this.#allowed(what, who)
    try {
      return lookUp()
    } catch (error) {
      this.take(what, who)
      throw error
    }
  }

  #allowed(what: RateName, who: string): { count: number } {
    const entry = this.#entry(what, who)
    if (entry.count >= PER_MINUTE[what]) throw new NestriError('ERR_TOO_OFTEN', { what })
    return entry
  }

  #entry(what: RateName, who: string): { count: number } {
    const nowMs = this.#now()
    for (const [key, { untilMs }] of this.#counts) {
      // After the clock was set back, a count would otherwise last until it has caught up.
      if (untilMs > nowMs && untilMs <= nowMs + MINUTE_MS && this.#counts.size < MAX_COUNTS) break
      this.#counts.delete(key)
    }
    const entry = this.#counts.get(`${what} ${who}`) ?? { untilMs: nowMs + MINUTE_MS, count: 0 }
    this.#counts.set(`${what} ${who}`, entry)
    return entry
  }
}
