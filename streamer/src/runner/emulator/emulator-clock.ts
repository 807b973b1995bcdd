// SPDX-License-Identifier: Apache-2.0
// Tells the room's emulator the rate and phase of the first player's screen (native/preload/states/screen_clock.h).

export class EmulatorClock {
  #ask: ((request: string) => Promise<string>) | undefined
  #isAsking = false

  get canFollow(): boolean {
    return this.#ask !== undefined
  }

  /** Takes an emulator that may follow a screen, until `ended` aborts. `ask` sends a line to its library. */
  setEmulator(ask: (request: string) => Promise<string>, ended: AbortSignal): void {
    if (ended.aborted) return
    this.#ask = ask
    ended.addEventListener('abort', () => void (this.#ask = undefined), { once: true })
  }

  /** A report is dropped while the last one has no answer, so that they do not queue up for a paused game. */
  follow({ refreshNs, laterUs }: { refreshNs: number; laterUs: number }): void {
    if (this.#ask === undefined || this.#isAsking) return
    this.#isAsking = true
    void this.#ask(`screen ${refreshNs} ${1_000 * laterUs}`).then(() => (this.#isAsking = false))
  }
}
