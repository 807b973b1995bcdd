// SPDX-License-Identifier: Apache-2.0
// Measures the display's refresh period, which no browser API reports. The measurement repeats because a window can
// move to another display.

const SAMPLES = 60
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
      this.#periodMs = refreshPeriodMs(times)
    })
  }
}

/**
 * The period of a screen from the times of animation frames. Browsers round those times, and a busy page skips some.
 * So this is the mean of the gaps that last about one refresh.
 */
export function refreshPeriodMs(times: readonly number[]): number | undefined {
  const gaps = times.slice(1).map((time, i) => time - (times[i] ?? time))
  const usual = gaps.toSorted((a, b) => a - b)[Math.floor(gaps.length / 2)] ?? 0
  const single = gaps.filter((gap) => Math.round(gap / usual) === 1)
  return single.length === 0 ? undefined : single.reduce((sum, gap) => sum + gap) / single.length
}
