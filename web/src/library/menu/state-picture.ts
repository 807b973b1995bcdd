// SPDX-License-Identifier: Apache-2.0
// Takes a saved state's picture from the video, which works for every core, also for those that draw with a GPU.

import { MAX_STATE_PICTURE_CHARS } from '@nestri/protocol'

export const PNG_PREFIX = 'data:image/png;base64,'
/** A busy scene needs a smaller picture to fit into a message. */
const WIDTHS_PX = [256, 160, 112]

/** A PNG in base64. Undefined without video. */
export function statePicture(video: HTMLVideoElement | null): string | undefined {
  if (video === null || video.videoWidth === 0) return undefined
  for (const width of WIDTHS_PX) {
    const height = Math.round((width * video.videoHeight) / video.videoWidth)
    const canvas = Object.assign(document.createElement('canvas'), { width, height })
    canvas.getContext('2d')?.drawImage(video, 0, 0, width, height)
    const picture = canvas.toDataURL('image/png').slice(PNG_PREFIX.length)
    if (picture.length <= MAX_STATE_PICTURE_CHARS) return picture
  }
  return undefined
}
