// SPDX-License-Identifier: Apache-2.0
// Recently refused runners, so that the operator can report why a room does not start. The list is limited in size and
// age, because any client that reaches the port can cause a refusal.

import type { NestriError, RunnerRefusal } from '@nestri/protocol'

const MAX_REFUSALS = 64
const KEPT_MS = 600_000

export class Refusals {
  readonly #byRoom = new Map<string, RunnerRefusal>()

  /** A runner that wanted `room` was refused. */
  add(room: string, epoch: number, { code, message }: NestriError, nowUnixMs: number): void {
    const count = (this.#byRoom.get(room)?.count ?? 0) + 1
    this.#byRoom.delete(room)
    this.#byRoom.set(room, { room, epoch, code, message: message.slice(0, 500), atUnixMs: nowUnixMs, count })
    const [oldest] = this.#byRoom.keys()
    if (this.#byRoom.size > MAX_REFUSALS && oldest !== undefined) this.#byRoom.delete(oldest)
  }

  /** A runner was admitted to `room`. */
  clear(room: string): void {
    this.#byRoom.delete(room)
  }

  /** What is not too old, the oldest first. */
  list(nowUnixMs: number): RunnerRefusal[] {
    for (const [room, { atUnixMs }] of this.#byRoom) {
      if (nowUnixMs - atUnixMs > KEPT_MS) this.#byRoom.delete(room)
    }
    return [...this.#byRoom.values()]
  }
}
