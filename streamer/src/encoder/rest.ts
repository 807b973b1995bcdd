// SPDX-License-Identifier: Apache-2.0
// Stops capture and encoding while nobody watches. A connection first has to carry frames, because a relay calls a
// room live only after it has received some.

/** An encoder that fails soon after its start is replaced before the first viewer comes. */
export const TRIAL_SECONDS = 3

export class Rest {
  readonly #setCapturing: (isCapturing: boolean) => void
  #isWatched = true
  #isResting = false
  #flowedSeconds = 0

  constructor(setCapturing: (isCapturing: boolean) => void) {
    this.#setCapturing = setCapturing
  }

  get isResting(): boolean {
    return this.#isResting
  }

  setWatched(isWatched: boolean): void {
    this.#isWatched = isWatched
    if (isWatched) this.wake()
  }

  /** The relay was sent a second of frames, and their stats. */
  onFlowing(): void {
    this.#flowedSeconds++
    this.#set(!this.#isWatched && this.#flowedSeconds >= TRIAL_SECONDS)
  }

  /** Captures at least until frames have flowed for `TRIAL_SECONDS`. */
  wake(): void {
    this.#flowedSeconds = 0
    this.#set(false)
  }

  #set(isResting: boolean): void {
    if (isResting === this.#isResting) return
    this.#isResting = isResting
    this.#setCapturing(!isResting)
  }
}
