// SPDX-License-Identifier: Apache-2.0
// Measures the display's refresh period, which no browser API reports. The measurement repeats because a window can
// move to another display.

const SAMPLES = 30
const EVERY_MS = 30_000

export class RefreshRate {
  #atMs = Number.NEGATIVE_INFINITY
  #periodMs: number | undefined

  /** Time between two refreshes; undefined until it is measured. */
  get periodMs(): number | undefined {
    const nowMs = performance.now()
    if (nowMs - this.#atMs > EVERY_MS) {
      this.#atMs = nowMs
      this.#measure([])
    }
    return this.#periodMs
  }

  #measure(times: number[]): void {
    requestAnimationFrame((atMs) => {
      times.push(atMs)
      if (times.length <= SAMPLES) {
        this.#measure(times)
        return
      }
      const periods = times.slice(1).map((time, i) => time - (times[i] ?? time))
      this.#periodMs = periods.toSorted((a, b) => a - b)[SAMPLES / 2]
    })
  }
}
