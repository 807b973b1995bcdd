// SPDX-License-Identifier: Apache-2.0
// The addon's loopback: a room's encoder between the test pattern and a decoder.

import { count, name } from '@nestri/native'
import * as v from 'valibot'
import { frameSize } from './options.ts'

export const loopbackStep = v.object({
  capture: frameSize,
  stream: frameSize,
  bitrateKbps: count,
  frames: v.pipe(count, v.minValue(1)),
  requestsKeyFrame: v.boolean(),
  /** Repeats the last frame. */
  isStill: v.boolean(),
})
export type LoopbackStep = v.InferOutput<typeof loopbackStep>

/** A new decoder starts at the last key frame. Size and PSNR are those of its last frame. */
export const loopbackResult = v.object({
  ...frameSize.entries,
  /** Against the source, over the means of 8x8 blocks. */
  psnrDb: v.number(),
  /** In the second half of the step. */
  bitrateKbps: v.number(),
  keyFrames: count,
  /** Frames that lost their capture time in the encoder. */
  wrongTimestamps: count,
  /** From the SPS of H.264; otherwise 0. */
  referenceFrames: count,
  /** What the stream's headers say, by GStreamer's name; empty if they say nothing. */
  colorimetry: name,
  encodeMsP50: v.number(),
  encodeMsP99: v.number(),
})
export type LoopbackResult = v.InferOutput<typeof loopbackResult>

/** Both methods block, so they are only for a process without a session. */
export interface NativeLoopback {
  /** @throws {Error} with the words of the element that failed */
  run: (step: LoopbackStep) => LoopbackResult
  close: () => void
}
