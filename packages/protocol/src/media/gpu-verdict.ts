// SPDX-License-Identifier: Apache-2.0
// What a card's hardware encoders did in their trial. Launcher and operator remember it, out of every game's reach.

import * as v from 'valibot'
import { counter, measure, shortText, text } from '../messages/message.ts'
import { VIDEO_FORMATS, videoFormat } from './video-formats.ts'

/** One format, by one path from the desktop to the encoder. */
const pathTrial = v.object({
  format: videoFormat,
  zeroCopy: v.boolean(),
  /** GStreamer element, such as `vah264enc`. */
  encoder: shortText,
  /** Why it failed; empty if it passed. */
  problem: text,
  /** Median time from the capture of a frame until it is encoded; 0 if it failed. */
  frameMs: measure,
})
export type PathTrial = v.InferOutput<typeof pathTrial>

export const gpuVerdict = v.object({
  /** A digest of card, driver, their versions and ours. A verdict holds only for its key. */
  key: shortText,
  /** For people: the card as its driver names it. */
  card: text,
  atUnixMs: counter,
  /** A format or path that the card does not have is left out. */
  trials: v.pipe(v.array(pathTrial), v.maxLength(2 * VIDEO_FORMATS.length)),
})
export type GpuVerdict = v.InferOutput<typeof gpuVerdict>
