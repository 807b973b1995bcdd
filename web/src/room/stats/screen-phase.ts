// SPDX-License-Identifier: Apache-2.0
// Estimates the phase between frame arrival and display refresh. A frame that arrives just after a refresh waits a
// whole period, and of two frames in one period only one is shown, so frames should arrive shortly before a refresh.
// Pure.

/** Frames that a judgement is made of: about a second. */
const FRAMES = 60
/** What was asked for takes so long to be seen here. */
const SETTLE_MS = 400
/** Below this, waits are spread over the whole refresh: the room's pace is not the screen's, and nothing can be gained. */
const MIN_CONCENTRATION = 0.5
/** Least time between a picture and its refresh, at the mean. */
const MIN_WAIT_MS = 1.5
/**
 * The same in spreads. With more every picture is older, with less more of them miss their refresh: by the sweep in ADR 10
 * the mean age is lowest here, and nearly all are shown.
 */
const WAIT_SPREADS = 1.5

/** Collects the waits of frames and says how much later they should come. */
export class ScreenPhase {
  readonly #waitsMs: number[] = []
  #quietUntilMs = 0

  /** A frame was ready at `readyMs` and shown by the refresh of `shownMs`. Returns `wantedLaterMs` about once a second. */
  add(
    { readyMs, shownMs }: { readyMs: number; shownMs: number },
    refreshMs: number,
  ): { laterMs: number | undefined } | undefined {
    if (shownMs < this.#quietUntilMs) return undefined
    this.#waitsMs.push(shownMs - readyMs)
    if (this.#waitsMs.length < FRAMES) return undefined
    const laterMs = wantedLaterMs(this.#waitsMs.splice(0), refreshMs)
    this.#quietUntilMs = shownMs + SETTLE_MS
    return { laterMs }
  }

  /** Another stream, or another screen. */
  restart(): void {
    this.#waitsMs.length = 0
  }
}

/**
 * How much later frames should come that waited so long for a refresh each `refreshMs`; negative = earlier, undefined =
 * they have no phase. Waits are angles of a circle: a frame that just misses a refresh belongs beside one that just makes
 * it (Mardia and Jupp, Directional Statistics, 2.3).
 */
export function wantedLaterMs(waitsMs: readonly number[], refreshMs: number): number | undefined {
  const mean = (part: (angle: number) => number): number =>
    waitsMs.reduce((sum, waitMs) => sum + part((2 * Math.PI * waitMs) / refreshMs), 0) / waitsMs.length
  const [x, y] = [mean(Math.cos), mean(Math.sin)]
  const concentration = Math.min(1, Math.hypot(x, y))
  if (!(concentration > MIN_CONCENTRATION)) return undefined
  const turn = refreshMs / (2 * Math.PI)
  const spreadMs = turn * Math.sqrt(-2 * Math.log(concentration))
  const wantedMs = Math.min(refreshMs / 2, Math.max(MIN_WAIT_MS, WAIT_SPREADS * spreadMs))
  const laterMs = turn * Math.atan2(y, x) - wantedMs
  return laterMs - refreshMs * Math.round(laterMs / refreshMs)
}
