// SPDX-License-Identifier: Apache-2.0
// Whether the encoder keeps up. Frames that it has no time for are left out before they reach it, so that the picture stays
// young; only fewer of them are seen, and nothing else would tell why. Pure.

import type { StreamStats } from '@nestri/protocol'
import type { VideoSettings } from '../pipeline/settings.ts'

/** A start, or a moment of load, is not worth a word. */
const SLOW_SECONDS = 5
/** Share of the wanted frames from which on nobody would notice. */
const ENOUGH = 0.8

type Pace = Pick<StreamStats, 'framesPerSecond' | 'encodeMsP50' | 'resting'>

/**
 * Counts the seconds in a row in which it was too slow.
 * @param before the count so far
 * @returns the new count, and in the fifth second what to tell
 */
export function countSlowSeconds(
  before: number,
  { framesPerSecond, encodeMsP50, resting }: Pace,
  { framerateFps, widthPx, heightPx }: Pick<VideoSettings, 'framerateFps' | 'widthPx' | 'heightPx'>,
): { seconds: number; warning?: string } {
  if (resting === true) return { seconds: 0 }
  // A second without a frame proves nothing: the encoder may need more than a second for each.
  if (framesPerSecond === 0) return { seconds: before }
  const isSlow = framesPerSecond < ENOUGH * framerateFps && encodeMsP50 > (ENOUGH * 1_000) / framerateFps
  const seconds = isSlow ? before + 1 : 0
  if (seconds !== SLOW_SECONDS) return { seconds }
  const made = `makes ${Math.round(framesPerSecond)} of ${framerateFps} frames a second at ${widthPx}x${heightPx}`
  return { seconds, warning: `${made}: a smaller resolution, a lower framerate or another encoder would be smoother` }
}
