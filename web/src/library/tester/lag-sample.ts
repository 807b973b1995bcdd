// SPDX-License-Identifier: Apache-2.0
// Turns a second of the page's statistics into what the host's record keeps of it. Pure.

import { type LagSample, SLOW_CAUSES } from '@nestri/protocol/library'
import type { ViewerSample } from '../../room/stats/stats.ts'

export type Second = Pick<ViewerSample, 'atMs' | 'hidden' | 'fps' | 'rttMs' | 'lossPercent' | 'lag'>

/** The page measures every second, and a busy one is late. */
const FRESH_MS = 3_000

/** @param nowMs as `performance.now()` */
export function hasVideo(second: Second | undefined, nowMs: number): second is Second {
  return second !== undefined && nowMs - second.atMs < FRESH_MS && (second.fps ?? 0) > 0
}

/** Undefined unless the tester sees video. The values stay in the ranges of `lagSample`, or the portal would refuse the poll. */
export function lagSampleOf(second: Second | undefined, nowMs: number): LagSample | undefined {
  if (!hasVideo(second, nowMs) || second.hidden || second.rttMs === undefined) return undefined
  const upTo = (max: number, value = 0): number => Math.min(max, Math.max(0, Math.round(value * 10) / 10 || 0))
  const cause = SLOW_CAUSES.find((one) => one === second.lag.cause)
  return {
    roundTripMs: upTo(60_000, second.rttMs),
    lossPercent: upTo(100, second.lossPercent),
    fps: upTo(1_000, second.fps),
    ...(cause && { cause }),
  }
}
