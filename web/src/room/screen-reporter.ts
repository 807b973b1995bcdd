// SPDX-License-Identifier: Apache-2.0
// Reports the size of the video area to a room that follows its player (`display.followPlayer`). The report is repeated
// every second, so a new runner or a change of seats needs no handshake.

import type { InputSender } from './input/input-sender.ts'

/** Must be well below the time for which the room waits until a size has settled. */
const CHECK_MS = 200
const REPEAT_MS = 1_000

export class ScreenReporter {
  readonly #page: HTMLElement
  readonly #stage: HTMLElement
  readonly #sender: InputSender
  #timer: ReturnType<typeof setInterval> | undefined
  #last = { size: '', atMs: 0 }

  constructor(page: HTMLElement, stage: HTMLElement, sender: InputSender) {
    this.#page = page
    this.#stage = stage
    this.#sender = sender
  }

  /** Whether the room follows its player. The layout for phones then gives the video all free space. */
  setWanted(wanted: boolean): void {
    this.#page.dataset['follows'] = String(wanted)
    if (wanted) {
      this.#timer ??= setInterval(() => this.#report(), CHECK_MS)
    } else {
      clearInterval(this.#timer)
      this.#timer = undefined
    }
  }

  #report(): void {
    const { width, height } = this.#stage.getBoundingClientRect()
    const [widthPx, heightPx] = [Math.round(width * devicePixelRatio), Math.round(height * devicePixelRatio)]
    const now = { size: `${widthPx}x${heightPx}`, atMs: performance.now() }
    if (now.size === this.#last.size && now.atMs - this.#last.atMs < REPEAT_MS) return
    if (this.#sender.screen(widthPx, heightPx)) this.#last = now
  }
}
