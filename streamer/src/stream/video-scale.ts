// SPDX-License-Identifier: Apache-2.0
// Chooses a smaller video while the bitrate is too low for the full size, unless the scene is so calm that the encoder
// does not need its bitrate. Each change costs a key frame. Pure.

import type { Resolution } from '@nestri/protocol'

export interface VideoScale {
  /** An index into STEPS. */
  step: number
  /** Since when the bitrate has asked for a step in this direction. */
  wish: { direction: 1 | -1; sinceMs: number } | undefined
  /** Since when the video has its full size only because the scene was calm. */
  calmSinceMs: number | undefined
  /** How often in a row such a calm was brief. Each time doubles the wait for the next one. */
  briefCalms: number
}

export interface ScaleInput {
  size: Resolution
  framerateFps: number
  bitrateKbps: number
  startKbps: number
  /** What the encoder made in the last second; undefined if frames were skipped for a full line. */
  spentKbps: number | undefined
  nowMs: number
}

export const FULL_SIZE: VideoScale = { step: 0, wish: undefined, calmSinceMs: undefined, briefCalms: 0 }

/** Of each side. */
const STEPS = [1, 3 / 4, 1 / 2, 3 / 8, 1 / 4]
/** Text in games is unreadable below this. */
const MIN_SIDE_PX = 360
/** If the CPU is short, a small video is still better than none. */
const MIN_CHEAP_SIDE_PX = 240
/** Above half the size, scaling costs about what the encoder saves. */
const FIRST_CHEAPER_STEP = STEPS.indexOf(1 / 2)
/** 3.1 Mbit/s for 1080p60 and 1.4 for 720p60. Below it, moving H.264 turns into blocks. */
const MIN_BITS_PER_PIXEL = 0.025
/** A room that was given a low bitrate keeps its size on a good line, also with the player's choice "smoother". */
const START_SHARE = 0.6
/** Wider than the swing of the bitrate on a full line. */
const UP_MARGIN = 1.4
const DOWN_AFTER_MS = 2_000
const UP_AFTER_MS = 4_000
/** In motion, encoders spend more than half of their bitrate. */
const CALM_BELOW_SHARE = 0.4
/** Bits grow faster than a side of the video, but slower than its area. */
const BITS_BY_SIDE_EXPONENT = 1.5
const CALM_UP_AFTER_MS = 2_000
/** After a key frame, an encoder spends its whole bitrate on refining a still screen. Dense text takes this much. */
const REFINING_BITS_PER_PIXEL = 8
const MAX_REFINING_MS = 20_000
/** Refining stays within the bitrate. An encoder that spends more cannot cope with motion at this size. */
const OVERSPENT_SHARE = 1.3
const BRIEF_CALM_MS = 40_000
const MAX_CALM_UP_AFTER_MS = 32_000

/** The scale for an encoder that starts at this bitrate. */
export function startScale(input: ScaleInput): VideoScale {
  return { ...FULL_SIZE, step: stepFor(input, 1) }
}

/** The scale after one more second. */
export function nextScale(before: VideoScale, input: ScaleInput): VideoScale {
  const { nowMs } = input
  const scale = stepFor(input, UP_MARGIN) === 0 ? { ...before, calmSinceMs: undefined, briefCalms: 0 } : before
  const { step, afterMs } = wishOf(scale, input)
  const restsOnCalm = step === 0 && stepFor(input, 1) > 0
  const calmSinceMs = restsOnCalm ? (scale.calmSinceMs ?? nowMs) : undefined
  if (step === scale.step) return { ...scale, wish: undefined, calmSinceMs }
  const direction = step > scale.step ? 1 : -1
  const sinceMs = scale.wish?.direction === direction ? scale.wish.sinceMs : nowMs
  if (nowMs - sinceMs < afterMs) return { ...scale, wish: { direction, sinceMs } }
  if (scale.calmSinceMs === undefined) return { ...scale, step, wish: undefined, calmSinceMs }
  const briefCalms = nowMs - scale.calmSinceMs < BRIEF_CALM_MS ? scale.briefCalms + 1 : 0
  return { step, wish: undefined, calmSinceMs, briefCalms }
}

/** The step that this second asks for, and for how long it has to be asked for. */
function wishOf({ step, calmSinceMs, briefCalms }: VideoScale, input: ScaleInput): { step: number; afterMs: number } {
  const { size, bitrateKbps, spentKbps = Infinity } = input
  const atFullSizeKbps = spentKbps / (STEPS[step] ?? 1) ** BITS_BY_SIDE_EXPONENT
  if (atFullSizeKbps < bitrateKbps * CALM_BELOW_SHARE)
    return { step: 0, afterMs: Math.min(MAX_CALM_UP_AFTER_MS, CALM_UP_AFTER_MS * 2 ** briefCalms) }
  const lower = stepFor(input, 1)
  if (lower <= step) return { step: Math.min(step, stepFor(input, UP_MARGIN)), afterMs: UP_AFTER_MS }
  const mayBeRefining = calmSinceMs !== undefined && spentKbps < bitrateKbps * OVERSPENT_SHARE
  const refiningMs = Math.min(MAX_REFINING_MS, (size.widthPx * size.heightPx * REFINING_BITS_PER_PIXEL) / bitrateKbps)
  return { step: lower, afterMs: DOWN_AFTER_MS + (mayBeRefining ? refiningMs : 0) }
}

/** The next step that saves CPU, or undefined if there is none. */
export function cheaperStep(size: Resolution, step: number): number | undefined {
  const next = Math.max(step + 1, FIRST_CHEAPER_STEP)
  return Math.min(size.widthPx, size.heightPx) * (STEPS[next] ?? 0) >= MIN_CHEAP_SIDE_PX ? next : undefined
}

export function scaledSize(size: Resolution, { step }: Pick<VideoScale, 'step'>): Resolution {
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
