// SPDX-License-Identifier: Apache-2.0
// The formats between which a running room can move. A format is a codec, and for H.264 also its profile.

import * as v from 'valibot'
import type { VideoCodec } from './codecs.ts'

/** `h264` is Constrained Baseline. */
export const VIDEO_FORMATS = ['av1', 'h265', 'h264-high', 'h264', 'vp8'] as const
export const videoFormat = v.picklist(VIDEO_FORMATS)
export type VideoFormat = v.InferOutput<typeof videoFormat>

/** The formats that are better than `h264`, best first. */
export const UPGRADE_FORMATS: readonly VideoFormat[] = ['av1', 'h265', 'h264-high']

/** A format that a runner can encode. A runner lists them best first, and may list an upgrade again as a fallback. */
export const formatChoice = v.object({
  format: videoFormat,
  /** The kind of encoder that it would take. */
  type: v.picklist(['hardware', 'software']),
  /** It is better than the room's own format, and only for players who decode it in hardware. */
  isUpgrade: v.exactOptional(v.boolean()),
  /** An upgrade for which any decoder will do: the room would have had it, but for the device that started it. */
  isPreferred: v.exactOptional(v.boolean()),
})
export type FormatChoice = v.InferOutput<typeof formatChoice>
export const formatChoices = v.pipe(v.array(formatChoice), v.maxLength(2 * VIDEO_FORMATS.length))

/** The values of `video.codec` and `video.h264Profile` that give a format. */
export function codecOfFormat(format: VideoFormat): { codec: VideoCodec; h264Profile: 'baseline' | 'high' } {
  return format === 'h264-high' ? { codec: 'h264', h264Profile: 'high' } : { codec: format, h264Profile: 'baseline' }
}

/** The inverse of `codecOfFormat`. */
export function formatOfCodec(codec: VideoCodec, h264Profile: 'baseline' | 'high' = 'baseline'): VideoFormat {
  return codec === 'h264' && h264Profile === 'high' ? 'h264-high' : codec
}
