// SPDX-License-Identifier: Apache-2.0
// How a room's video is to be shown, and which other sizes it can have (ADR 38).

import * as v from 'valibot'

const side = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(16_384))
export const videoSize = v.object({ widthPixels: side, heightPixels: side })
export type VideoSize = v.InferOutput<typeof videoSize>

export const videoLayout = v.object({
  /** `pixelArt` and `shape` apply to frames of exactly this size. In all others, the runner has applied them. */
  desktop: videoSize,
  /** The frame is enlarged without smoothing. */
  pixelArt: v.boolean(),
  /** The frame is stretched to this ratio of width and height. Missing if its pixels are square. */
  shape: v.exactOptional(videoSize),
  /** A size that a player asks for gets at most as many pixels. */
  maxSize: videoSize,
})
export type VideoLayout = v.InferOutput<typeof videoLayout>

/** Reads `1920x1080` or `4:3`; undefined for any other text. */
export function parseSize(text = ''): VideoSize | undefined {
  const [, widthPixels, heightPixels] = /^(\d+)[x:](\d+)$/.exec(text)?.map(Number) ?? []
  return widthPixels && heightPixels ? { widthPixels, heightPixels } : undefined
}

/** Such as `1920x1080`. */
export function formatSize({ widthPixels, heightPixels }: VideoSize): string {
  return `${widthPixels}x${heightPixels}`
}
