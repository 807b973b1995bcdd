// SPDX-License-Identifier: Apache-2.0
// Remembers when somebody was last here. It is not stored: after a restart, everybody counts as seen just then.

import { MINUTE_MS } from '../core/facts.ts'

/** Longer than any decision looks back. */
const REMEMBER_MS = 10 * MINUTE_MS

export class Presence {
  readonly #now: () => number
  readonly #startedMs: number
  readonly #leftMs = new Map<string, number>()
  #here: ReadonlySet<string> = new Set()

  constructor(now: () => number) {
    this.#now = now
    this.#startedMs = now()
  }

  /** Replaces who is here, and returns whether that is a change. */
  set(ids: Iterable<string>): boolean {
    const before = this.#here
    this.#here = new Set(ids)
    const gone = [...before].filter((id) => !this.#here.has(id))
    this.#note(gone)
    return gone.length > 0 || before.size !== this.#here.size
  }

  /** Notes somebody who asks from time to time, and has no lasting connection. */
  touch(id: string): void {
    this.#note([id])
  }

  isHere(id: string): boolean {
    return this.#here.has(id)
  }

  /** Infinity while they are here. */
  seenMs(id: string): number {
    return this.#here.has(id) ? Infinity : (this.#leftMs.get(id) ?? this.#startedMs)
  }

  #note(ids: readonly string[]): void {
    const nowMs = this.#now()
    for (const [id, atMs] of this.#leftMs) if (nowMs - atMs > REMEMBER_MS) this.#leftMs.delete(id)
    for (const id of ids) this.#leftMs.set(id, nowMs)
  }
}
