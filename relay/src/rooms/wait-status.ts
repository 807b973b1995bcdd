// SPDX-License-Identifier: Apache-2.0
// Why a room has no runner, as reported by the operator (`outlook` on the wire), and any pending request to wake it. A
// relay has no cluster rights: it shows the request in the room list, and the operator answers with a new status.

import type { RoomInfo, RoomWaitStatus, ViewerWaitStatus } from '@nestri/protocol'

/** A wish that no operator has heard is forgotten after so long, in ms. */
const WAKE_TIMEOUT_MS = 60_000

export class WaitStatus implements Disposable {
  readonly #onChange: () => void
  readonly #wakeTimeoutMs: number
  #status: RoomWaitStatus | undefined
  #wakeRequest: 'open' | 'unheard' | undefined
  #timer: NodeJS.Timeout | undefined

  /** @param onChange called when viewers and operators have something new to read */
  constructor(onChange: () => void, wakeTimeoutMs: number = WAKE_TIMEOUT_MS) {
    this.#onChange = onChange
    this.#wakeTimeoutMs = wakeTimeoutMs
  }

  /** For operators. */
  get forOperator(): Required<Pick<RoomInfo, 'outlook' | 'wake'>> {
    return { outlook: this.#status ?? null, wake: this.#wakeRequest === 'open' }
  }

  /** For viewers. */
  get forViewers(): { outlook?: ViewerWaitStatus } {
    if (this.#status === undefined) return {}
    const { generation: _, ...outlook } = this.#status
    return { outlook: { ...outlook, ...(this.#wakeRequest !== undefined && { wish: this.#wakeRequest }) } }
  }

  /** An operator tells what the room waits for: where that is no player any more, it has heard the wish. */
  update(outlook: RoomWaitStatus): void {
    if (JSON.stringify(outlook) === JSON.stringify(this.#status)) return
    if (outlook.state !== 'asleep') this.#cancelWake()
    this.#status = outlook
    this.#onChange()
  }

  /** A player wants the room to be woken. Of several wishes there is one, and none where nobody would hear it. */
  requestWake(): void {
    if (this.#status?.state !== 'asleep' || this.#wakeRequest === 'open') return
    this.#wakeRequest = 'open'
    this.#timer = setTimeout(() => {
      this.#wakeRequest = 'unheard'
      this.#onChange()
    }, this.#wakeTimeoutMs)
    this.#onChange()
  }

  /** A runner is there, or the room is over: there is nothing to wait for. */
  clear(): void {
    this.#cancelWake()
    this.#status = undefined
  }

  [Symbol.dispose](): void {
    this.#cancelWake()
  }

  #cancelWake(): void {
    clearTimeout(this.#timer)
    this.#wakeRequest = undefined
  }
}
