// SPDX-License-Identifier: Apache-2.0
// What a room without a runner waits for, as its operator tells it, and the wish of its players to wake it. A relay has no
// rights in a cluster: it keeps the wish, operators see it in the room list, and who hears it answers with another outlook.

import type { RoomFacts, RoomOutlook, ViewerOutlook } from '@nestri/protocol'

/** A wish that no operator has heard is forgotten after so long, in ms. */
const WISH_MS = 60_000

export class Outlook implements Disposable {
  readonly #onNews: () => void
  readonly #wishMs: number
  #told: RoomOutlook | undefined
  #wish: 'open' | 'unheard' | undefined
  #timer: NodeJS.Timeout | undefined

  /** @param onNews called when viewers and operators have something new to read */
  constructor(onNews: () => void, wishMs: number = WISH_MS) {
    this.#onNews = onNews
    this.#wishMs = wishMs
  }

  /** For operators. */
  get facts(): Required<Pick<RoomFacts, 'outlook' | 'wake'>> {
    return { outlook: this.#told ?? null, wake: this.#wish === 'open' }
  }

  /** For viewers. */
  get news(): { outlook?: ViewerOutlook } {
    if (this.#told === undefined) return {}
    const { generation: _, ...outlook } = this.#told
    return { outlook: { ...outlook, ...(this.#wish !== undefined && { wish: this.#wish }) } }
  }

  /** An operator tells what the room waits for: where that is no player any more, it has heard the wish. */
  tell(outlook: RoomOutlook): void {
    if (JSON.stringify(outlook) === JSON.stringify(this.#told)) return
    if (outlook.state !== 'asleep') this.#drop()
    this.#told = outlook
    this.#onNews()
  }

  /** A player wants the room to be woken. Of several wishes there is one, and none where nobody would hear it. */
  want(): void {
    if (this.#told?.state !== 'asleep' || this.#wish === 'open') return
    this.#wish = 'open'
    this.#timer = setTimeout(() => {
      this.#wish = 'unheard'
      this.#onNews()
    }, this.#wishMs)
    this.#onNews()
  }

  /** A runner is there, or the room is over: there is nothing to wait for. */
  clear(): void {
    this.#drop()
    this.#told = undefined
  }

  [Symbol.dispose](): void {
    this.#drop()
  }

  #drop(): void {
    clearTimeout(this.#timer)
    this.#wish = undefined
  }
}
