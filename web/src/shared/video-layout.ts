// SPDX-License-Identifier: Apache-2.0
// Shows a video element in the shape and with the sharpness that its room asks for.

import type { VideoLayout } from '@nestri/protocol'

const SHAPE = '--shape'

/** To be called when the layout or the size of the frames has changed. */
export function applyLayout(video: HTMLVideoElement, layout: VideoLayout | undefined): void {
  const applies = layout?.desktop.widthPixels === video.videoWidth && layout.desktop.heightPixels === video.videoHeight
  const shape = applies ? layout.shape : undefined
  video.classList.toggle('pixel-art', applies && layout.pixelArt)
  video.classList.toggle('stretched', shape !== undefined)
  video.style.setProperty(SHAPE, shape === undefined ? '' : String(shape.widthPixels / shape.heightPixels))
}

/** The size of a frame in square pixels. Stretching never makes a side shorter. */
export function shownSize({ videoWidth, videoHeight, style }: HTMLVideoElement): { width: number; height: number } {
  const shape = Number(style.getPropertyValue(SHAPE))
  if (shape === 0) return { width: videoWidth, height: videoHeight }
  return {
    width: Math.max(videoWidth, Math.round(videoHeight * shape)),
    height: Math.max(videoHeight, Math.round(videoWidth / shape)),
  }
}

/** Where the frames lie in the window, without the element's bars. */
export function pictureBox(video: HTMLVideoElement): { left: number; top: number; width: number; height: number } {
  const box = video.getBoundingClientRect()
  const shown = shownSize(video)
  const scale = Math.min(box.width / shown.width, box.height / shown.height)
  const [width, height] = [shown.width * scale, shown.height * scale]
  return { left: box.left + (box.width - width) / 2, top: box.top + (box.height - height) / 2, width, height }
}
