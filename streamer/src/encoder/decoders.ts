// SPDX-License-Identifier: Apache-2.0
// The pipelines with which trials and the doctor decode what an encoder has made.

import { CommandError } from '@nestri/native'
import type { VideoCodec } from '@nestri/protocol'
import type { NativeAddon } from '../addon/addon.ts'
import { AV1_CAPS } from '../pipeline/software-encoders.ts'

/** The side of the square RGB frames that `withDecodedCopy` writes. */
export const DECODED_SIDE_PX = 16

/** VP8 has BT.601, and its frames are compared with those of the desktop. */
const FROM_BT601 = ' ! capssetter caps=video/x-raw,colorimetry=bt601 ! videoconvert ! video/x-raw,colorimetry=bt709'

/** Only software decoders: a card's own could hide the mistakes of its encoder. */
const DECODERS: Readonly<Record<VideoCodec, { parser: string; elements: readonly string[]; debianPackage: string }>> = {
  h264: {
    parser: 'video/x-h264,stream-format=byte-stream,alignment=au ! h264parse',
    elements: ['avdec_h264', 'openh264dec'],
    debianPackage: 'gstreamer1.0-libav',
  },
  h265: {
    parser: 'video/x-h265,stream-format=byte-stream,alignment=au ! h265parse',
    elements: ['avdec_h265', 'libde265dec'],
    debianPackage: 'gstreamer1.0-libav',
  },
  av1: {
    parser: `${AV1_CAPS} ! av1parse`,
    elements: ['dav1ddec', 'av1dec'],
    debianPackage: 'gstreamer1.0-plugins-bad',
  },
  vp8: { parser: 'video/x-vp8 ! identity', elements: ['vp8dec'], debianPackage: 'gstreamer1.0-plugins-good' },
}

/** From encoded to raw frames. @throws {CommandError} ERR_PLUGIN if no decoder is installed */
export function describeDecoder(codec: VideoCodec, addon: Pick<NativeAddon, 'inspectElement'>): string {
  const { parser, elements, debianPackage } = DECODERS[codec]
  // The registry also lists the elements of a plugin that no longer loads.
  const decoder = elements.find((element) => addon.inspectElement(element) !== null)
  if (decoder !== undefined) return `${parser} name=parser ! ${decoder}${codec === 'vp8' ? FROM_BT601 : ''}`
  throw new CommandError(
    'ERR_PLUGIN',
    `the test needs GStreamer's decoder ${elements.join(' or ')}; install the package ${debianPackage}`,
  )
}

/** An encoder's launch text with a branch that decodes its video, and appends each frame to `file` as a thumbnail. */
export function withDecodedCopy(launch: string, decoder: string, file: string): string {
  const branch = [
    'queue name=branch',
    // The encoder names its own caps, which may be those of slices.
    decoder.slice(decoder.indexOf(' ! ') + ' ! '.length),
    'videoscale method=nearest-neighbour add-borders=false',
    'videoconvert',
    `video/x-raw,format=RGB,width=${DECODED_SIDE_PX},height=${DECODED_SIDE_PX}`,
    `filesink location=${JSON.stringify(file)} buffer-mode=unbuffered sync=false async=false`,
  ].join(' ! ')
  // The branch has its own bin, because the addon sets the video's size on any filter beside the encoder that names one.
  // The last queue drops frames, because the session holds them back until a relay is connected.
  return `${launch} ! tee name=split ! branch. bin.( ${branch} ) split. ! queue leaky=downstream max-size-buffers=1`
}
