// SPDX-License-Identifier: Apache-2.0
// How old the frame on the screen is, compared with a clean line. Pure.

export interface ShownFrame {
  atMs: number
  /** How much later it was shown than a frame on the clean line. */
  lateMs: number
}

export interface Staleness {
  /** Share of the time in which the frame on the screen is more than STALE_MS late, in percent. */
  stalePercent: number
  oldestMs: number
  /** From the beginning until the frame on the screen was LATE_MS late for the last time. */
  freshAfterMs: number
}

export const STALE_MS = 100
const LATE_MS = 300

/** `frames` begins with the one that is on the screen at `fromMs`. A frame grows older until the next one comes. */
export function stalenessOf(frames: readonly ShownFrame[], fromMs: number, toMs: number): Staleness {
  let [staleMs, oldestMs, freshAfterMs] = [0, 0, 0]
  for (const [i, { atMs, lateMs }] of frames.entries()) {
    const untilMs = Math.min(toMs, frames[i + 1]?.atMs ?? toMs)
    const staleFromMs = Math.max(fromMs, atMs, atMs + STALE_MS - lateMs)
    staleMs += Math.max(0, untilMs - staleFromMs)
    if (untilMs > atMs) oldestMs = Math.max(oldestMs, lateMs + untilMs - atMs)
    if (untilMs > atMs && lateMs + untilMs - atMs >= LATE_MS) freshAfterMs = untilMs - fromMs
  }
  return { stalePercent: (100 * staleMs) / (toMs - fromMs), oldestMs, freshAfterMs }
}
