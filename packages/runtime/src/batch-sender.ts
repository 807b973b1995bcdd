// SPDX-License-Identifier: Apache-2.0
// Sends changed items to one receiver: in batches, one batch at a time, with retries. It queues only keys, so a retry
// sends the item's current value.

import { backoffMs, pause } from './base/clock.ts'

export interface BatchSenderOptions {
  /** Sends the items with these keys. A rejection queues them again. */
  send: (keys: readonly string[], signal: AbortSignal) => Promise<void>
  maxKeys: number
  /** `attempt` is 0 for the first failure in a row. */
  onError: (error: unknown, attempt: number) => void
}

/** Short, because a new item also waits for the next retry. */
const BACKOFF = { baseMs: 200, maxMs: 2_000 }

export class BatchSender implements Disposable {
  readonly #options: BatchSenderOptions
  readonly #pending = new Set<string>()
  readonly #closing = new AbortController()
  #isSending = false

  constructor(options: BatchSenderOptions) {
    this.#options = options
  }

  /** Queues keys. A key that is already queued is sent once. */
  add(keys: Iterable<string>): void {
    for (const key of keys) this.#pending.add(key)
    if (!this.#isSending) void this.#sendAll()
  }

  [Symbol.dispose](): void {
    this.#closing.abort(new Error('the sender is closed'))
  }

  async #sendAll(): Promise<void> {
    const { send, maxKeys, onError } = this.#options
    const { signal } = this.#closing
    this.#isSending = true
    // Keys that are added in the same tick share a batch.
    await Promise.resolve()
    for (let attempt = 0; this.#pending.size > 0 && !signal.aborted;) {
      const keys = [...this.#pending].slice(0, maxKeys)
      for (const key of keys) this.#pending.delete(key)
      try {
        await send(keys, signal)
        attempt = 0
      } catch (error) {
        for (const key of keys) this.#pending.add(key)
        if (!signal.aborted) onError(error, attempt)
        await pause(backoffMs(attempt++, BACKOFF), signal)
      }
    }
    this.#isSending = false
  }
}
