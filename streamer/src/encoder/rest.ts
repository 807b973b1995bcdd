// SPDX-License-Identifier: Apache-2.0
// Stops capture and encoding while nobody watches. A connection first has to carry frames, because a relay calls a
// room live only after it has received some.

export class Rest {
  readonly #setCapturing: (isCapturing: boolean) => void
  #isWatched = true
  #isResting = false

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
    this.#set(!this.#isWatched)
  }

  /** Captures at least until the next `onFlowing`. */
  wake(): void {
    this.#set(false)
  }

  #set(isResting: boolean): void {
    if (isResting === this.#isResting) return
    this.#isResting = isResting
    this.#setCapturing(!isResting)
  }
}
