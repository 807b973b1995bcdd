// SPDX-License-Identifier: Apache-2.0
// The layout that a runner announces, and the size that it gives a player who needs an exact one. Pure.

import { parseSize } from '@nestri/protocol'
import type { Resolution, StreamSettings, VideoLayout, VideoSize } from '@nestri/protocol'
import { appVideoSize } from '@nestri/protocol/library'

export function layoutOf({ resolution, pixelArt, aspectRatio, videoMaxSize }: StreamSettings): VideoLayout {
  const desktop = { widthPixels: resolution.widthPx, heightPixels: resolution.heightPx }
  const shape = parseSize(aspectRatio)
  return { desktop, pixelArt, ...(shape && { shape }), maxSize: parseSize(videoMaxSize) ?? desktop }
}

/** `wanted`, within the room's limit. */
export function allowedSize(wanted: VideoSize, settings: StreamSettings): Resolution {
  const { widthPixels, heightPixels } = appVideoSize(wanted, layoutOf(settings).maxSize)
  return { widthPx: widthPixels, heightPx: heightPixels }
}
