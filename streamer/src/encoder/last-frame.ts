// SPDX-License-Identifier: Apache-2.0
// Keeps the newest frame of a room's video in a file. It is decoded from the encoder's output, so it is what a player
// would see, whether it came from a desktop or directly from the game, in system memory or on a GPU.

import type { NativeAddon, NativeEncoder } from '../addon/addon.ts'
import { describeDecoder } from './decoders.ts'

/** Larger frames are scaled down, so that two of them fit the pod's folder in memory. */
export const LAST_FRAME_MAX = { widthPx: 1920, heightPx: 1080 } as const

/**
 * The encoder with a branch that replaces `file` twice a second with a binary PPM; unchanged without a file.
 * @throws {CommandError} ERR_PLUGIN if no decoder is installed
 */
export function withLastFrame(
  encoder: NativeEncoder,
  file: string | undefined,
  addon: Pick<NativeAddon, 'inspectElement'>,
): NativeEncoder {
  if (file === undefined) return encoder
  const decoder = describeDecoder(encoder.codec, addon)
  const { widthPx, heightPx } = LAST_FRAME_MAX
  const branch = [
    'queue name=branch',
    // The encoder names its own caps, which may be those of slices.
    decoder.slice(decoder.indexOf(' ! ') + ' ! '.length),
    'videorate drop-only=true max-rate=2',
    'videoscale',
    'videoconvert',
    `video/x-raw,format=RGB,width=[1,${widthPx}],height=[1,${heightPx}],pixel-aspect-ratio=1/1`,
    'pnmenc',
    // It renames each frame into place, so a reader never gets half of one. Its location is a format for printf.
    `multifilesink location=${JSON.stringify(file.replaceAll('%', '%%'))} sync=false async=false`,
  ].join(' ! ')
  // The branch has its own bin, because the addon sets the video's size on any filter beside the encoder that names one.
  return { ...encoder, launch: `${encoder.launch} ! tee name=split ! branch. bin.( ${branch} ) split. ! identity` }
}
