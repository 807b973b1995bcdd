// SPDX-License-Identifier: Apache-2.0
// Keys of a queue that wait for their time, the soonest first. Most are wanted sooner by a change and then anew for later:
// what is void is thrown away once it is most of what is kept, so that memory follows the number of keys. Pure.

import { Heap } from './heap.ts'

/** A key and when it is due, by the queue's monotonic clock. */
export interface DelayedKey {
  key: string
  priority: number
  atMs: number
}

interface Entry extends DelayedKey {
  /** Order of arrival, for keys that are due at the same time. */
  ticket: number
}

/** Void entries that are kept at the most, beside as many as there are keys. */
const SPARE = 1_000

export class DelayedKeys {
  readonly #live = new Map<string, Entry>()
  #soonest: Heap<Entry> = emptyHeap()
  #ticket = 0

  /** Number of keys. */
  get size(): number {
    return this.#live.size
  }

  /** Number of entries in memory, void ones among them. */
  get kept(): number {
    return this.#soonest.size
  }

  /** Adds a key. Where it waits already the sooner time and the higher priority hold. */
  add(key: string, priority: number, atMs: number): void {
    const before = this.#live.get(key)
    if (before !== undefined && before.atMs <= atMs && before.priority >= priority) return
    this.#ticket += 1
    const entry: Entry = {
      key,
      priority: Math.max(priority, before?.priority ?? priority),
      ticket: this.#ticket,
      atMs: Math.min(atMs, before?.atMs ?? atMs),
    }
    this.#live.set(key, entry)
    this.#soonest.push(entry)
    if (this.#soonest.size > 2 * this.#live.size + SPARE) this.#dropStale()
  }

  /** Takes a key out before its time, if it is here. */
  remove(key: string): DelayedKey | undefined {
    const entry = this.#live.get(key)
    this.#live.delete(key)
    return entry
  }

  /** The key that is due first, if there is one. */
  first(): DelayedKey | undefined {
    for (let entry = this.#soonest.peek(); entry !== undefined; entry = this.#soonest.peek()) {
      if (this.#live.get(entry.key) === entry) return entry
      this.#soonest.pop()
    }
    return undefined
  }

  #dropStale(): void {
    this.#soonest = emptyHeap()
    for (const entry of this.#live.values()) this.#soonest.push(entry)
  }
}

function emptyHeap(): Heap<Entry> {
  return new Heap((a, b) => a.atMs < b.atMs || (a.atMs === b.atMs && a.ticket < b.ticket))
}
