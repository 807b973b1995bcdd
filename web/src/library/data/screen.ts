// SPDX-License-Identifier: Apache-2.0
// This device's screen, which a session with a hardware encoder follows. Browsers do not name the refresh rate, so it is
// measured in the background, and Play never waits for it.

import type { PlayerScreen } from '@nestri/protocol/library'

const COMMON_RATES_HZ = [30, 50, 60, 75, 90, 100, 120, 144, 165, 180, 200, 240]
const MEASURED_FRAMES = 32
/** Some browsers round times to a millisecond, which is too coarse for a single frame at 144 Hz. */
const SPAN_FRAMES = 8

let refreshRateHz: number | undefined
let isMeasuring = false

/** Measures now, and again when the window may have moved to another screen. */
export function watchRefreshRate(): void {
  for (const type of ['resize', 'focus']) addEventListener(type, measure)
  measure()
}

/** Undefined if the browser hides its screen. */
export function playerScreen(): PlayerScreen | undefined {
  return screenOf(screen, devicePixelRatio, refreshRateHz)
}

/** Games are wider than high, also for a phone that is still upright. Pure. */
export function screenOf(
  { width, height }: { width: number; height: number },
  pixelRatio: number,
  framerate: number | undefined,
): PlayerScreen | undefined {
  const widthPixels = Math.round(Math.max(width, height) * pixelRatio)
  const heightPixels = Math.round(Math.min(width, height) * pixelRatio)
  return heightPixels >= 1 ? { widthPixels, heightPixels, ...(framerate !== undefined && { framerate }) } : undefined
}

/** The common rate nearest to the fastest run of frames, because a busy page misses some. Pure. */
export function refreshRateOf(frameTimesMs: readonly number[]): number {
  const spansMs = frameTimesMs.slice(SPAN_FRAMES).map((timeMs, i) => timeMs - (frameTimesMs[i] ?? 0))
  const rateHz = (1_000 * SPAN_FRAMES) / Math.min(...spansMs)
  return COMMON_RATES_HZ.reduce((best, one) => (one < rateHz || one - rateHz < rateHz - best ? one : best))
}

function measure(): void {
  if (isMeasuring) return
  isMeasuring = true
  const timesMs: number[] = []
  const onFrame = (timeMs: number): void => {
    if (timesMs.push(timeMs) < MEASURED_FRAMES) return void requestAnimationFrame(onFrame)
    refreshRateHz = refreshRateOf(timesMs)
    isMeasuring = false
  }
  requestAnimationFrame(onFrame)
}
