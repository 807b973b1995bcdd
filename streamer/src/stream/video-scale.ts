// SPDX-License-Identifier: Apache-2.0
// Chooses a smaller video while the bitrate is too low for the full size. Each change costs a key frame. Pure.

import type { Resolution } from '@nestri/protocol'

export interface VideoScale {
  /** An index into STEPS. */
  step: number
  /** Since when the bitrate has asked for a step in this direction. */
  wish: { direction: 1 | -1; sinceMs: number } | undefined
}

export interface ScaleInput {
  size: Resolution
  framerateFps: number
  bitrateKbps: number
  startKbps: number
  nowMs: number
}

export const FULL_SIZE: VideoScale = { step: 0, wish: undefined }

/** Of each side. */
const STEPS = [1, 3 / 4, 1 / 2, 3 / 8, 1 / 4]
/** Text in games is unreadable below this. */
const MIN_SIDE_PX = 360
/** 3.1 Mbit/s for 1080p60 and 1.4 for 720p60. Below it, moving H.264 turns into blocks. */
const MIN_BITS_PER_PIXEL = 0.025
/** A room that was given a low bitrate keeps its size on a good line, also with the player's choice "smoother". */
const START_SHARE = 0.6
/** Wider than the swing of the bitrate on a full line. */
const UP_MARGIN = 1.4
const DOWN_AFTER_MS = 2_000
const UP_AFTER_MS = 4_000

export function nextScale(scale: VideoScale, input: ScaleInput): VideoScale {
  const lower = stepFor(input, 1)
  const higher = stepFor(input, UP_MARGIN)
  if (lower <= scale.step && higher >= scale.step) return { step: scale.step, wish: undefined }
  const direction = lower > scale.step ? 1 : -1
  const sinceMs = scale.wish?.direction === direction ? scale.wish.sinceMs : input.nowMs
  const isDue = input.nowMs - sinceMs >= (direction === 1 ? DOWN_AFTER_MS : UP_AFTER_MS)
  return isDue
    ? { step: direction === 1 ? lower : higher, wish: undefined }
    : { ...scale, wish: { direction, sinceMs } }
}

export function scaledSize(size: Resolution, { step }: VideoScale): Resolution {
  const scaled = (side: number): number => 2 * Math.round((side * (STEPS[step] ?? 1)) / 2)
  return step === 0 ? size : { widthPx: scaled(size.widthPx), heightPx: scaled(size.heightPx) }
}

/** The largest size for which the bitrate is enough, or else the smallest. */
function stepFor({ size, framerateFps, bitrateKbps, startKbps }: ScaleInput, margin: number): number {
  const fullKbps = Math.min(
    (size.widthPx * size.heightPx * framerateFps * MIN_BITS_PER_PIXEL) / 1_000,
    startKbps * START_SHARE,
  )
  const usable = STEPS.filter((share) => share === 1 || Math.min(size.widthPx, size.heightPx) * share >= MIN_SIDE_PX)
  const step = usable.findIndex((share) => bitrateKbps >= fullKbps * share ** 2 * margin)
  return step < 0 ? usable.length - 1 : step
}
