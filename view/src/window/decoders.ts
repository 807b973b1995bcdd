// SPDX-License-Identifier: Apache-2.0
// The known decoders in order of preference, and the test of whether one works.

import { messageOf } from '@nestri/runtime'
import type { WindowAddon } from './addon.ts'
import { type Codec, CODECS } from './codecs.ts'

export const FAMILIES = ['nvidia', 'va', 'v4l2', 'software'] as const
type Family = (typeof FAMILIES)[number]

export interface Decoder {
  element: string
  codec: Codec
  family: Family
  /** gst-launch text from whole frames to pictures. */
  launch: string
}

/** Threads that take a frame each would hold back as many. */
const SOFTWARE: Readonly<Record<Codec, readonly string[]>> = {
  H264: ['avdec_h264 thread-type=slice', 'openh264dec'],
  H265: ['avdec_h265 thread-type=slice', 'libde265dec'],
  AV1: ['dav1ddec max-frame-delay=1', 'av1dec'],
  VP8: ['vp8dec', 'avdec_vp8 thread-type=slice'],
  VP9: ['vp9dec', 'avdec_vp9 thread-type=slice'],
}

/** GStreamer would guess BT.709 above 576 rows. capssetter hides from the decoder that we need system memory. */
const VP8_COLOURS = ' ! video/x-raw ! capssetter caps=video/x-raw,colorimetry=bt601'

const WHY_ABSENT: Readonly<Record<Family, string>> = {
  nvidia: 'no NVIDIA card with its driver offers it',
  va: 'no Intel or AMD GPU with its VA driver offers it',
  v4l2: 'no device in /dev/video* offers it',
  software: 'its GStreamer plugin is not installed',
}

/** Best first. `wish` is `auto`, a family or an element; `arch` as Node names it. */
export function decodersFor(codec: Codec, preference = 'auto', arch: string = process.arch): Decoder[] {
  const name = codec.toLowerCase()
  const elements = {
    nvidia: [`nv${name}dec`],
    va: [`va${name}dec`],
    v4l2: [`v4l2sl${name}dec`, `v4l2${name}dec`],
    software: SOFTWARE[codec],
  }
  const order: readonly Family[] = arch.startsWith('arm') ? ['v4l2', 'nvidia', 'va', 'software'] : FAMILIES
  return order
    .flatMap((family) =>
      elements[family].map((text) => ({
        element: text.replace(/ .*/, ''),
        codec,
        family,
        // FFmpeg reads the headers itself.
        launch: `${CODECS[codec][text.startsWith('avdec_') ? 'unparsed' : 'parsed']} ! ${text}${codec === 'VP8' ? VP8_COLOURS : ''}`,
      })),
    )
    .filter(({ element, family }) => ['auto', element, family].includes(preference))
}

export const DECODERS: readonly Decoder[] = (Object.keys(CODECS) as Codec[]).flatMap((codec) => decodersFor(codec))

/** Why it is of no use; empty after it has decoded a picture. */
export async function tryDecoder(addon: WindowAddon, { element, codec, family, launch }: Decoder): Promise<string> {
  if (!addon.hasElement(element)) return WHY_ABSENT[family]
  return await addon.tryDecoder(launch, Buffer.from(CODECS[codec].sample, 'base64')).then(() => '', messageOf)
}
