// SPDX-License-Identifier: Apache-2.0
// Notifies a room's runner whether the room has viewers, so that it can skip frames while it has none.

import type { RoomRunner } from './peers.ts'

/** A page that is loaded anew is back within this time, and so are the viewers of a room that comes from another relay. */
const UNWATCHED_AFTER_MS = 3_000

export class IdleNotifier implements Disposable {
  readonly #isWatched: () => boolean
  #runner: RoomRunner | undefined
  #lastSent: boolean | undefined
  #timer: NodeJS.Timeout | undefined

  constructor(isWatched: () => boolean) {
    this.#isWatched = isWatched
  }

  /** This one publishes the room now, and takes it to be watched until it is told otherwise. */
  use(runner: RoomRunner): void {
    this.#runner = runner
    this.#lastSent = undefined
    this.check()
  }

  /** A viewer came or went. */
  check(): void {
    clearTimeout(this.#timer)
    if (this.#isWatched()) this.#notify()
    else this.#timer = setTimeout(() => this.#notify(), UNWATCHED_AFTER_MS)
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #notify(): void {
    const watched = this.#isWatched()
    if (this.#runner?.rests !== true || watched === this.#lastSent) return
    this.#lastSent = watched
    this.#runner.send({ type: 'watched', watched })
  }
}
