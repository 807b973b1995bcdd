// SPDX-License-Identifier: Apache-2.0
// What the window tells the relay about its decoders. Pure.

import type { DecoderName, Decoders } from '@nestri/protocol'
import type { Codec } from './codecs.ts'
import { decodersFor } from './decoders.ts'

const NAMES: readonly (readonly [Codec, readonly DecoderName[]])[] = [
  ['AV1', ['av1']],
  ['H265', ['h265', 'h265-main10']],
  ['H264', ['h264-high', 'h264']],
  ['VP8', ['vp8']],
]

/**
 * GStreamer registers a GPU's decoder only if the driver offers it, so none has to be started for this.
 * @param isUsable whether an element exists and has not failed
 */
export function listDecoders(preference: string, isUsable: (element: string) => boolean): Decoders {
  const usable = NAMES.map(([codec, names]) => ({
    names,
    decoders: decodersFor(codec, preference).filter(({ element }) => isUsable(element)),
  }))
  return {
    formats: usable.flatMap(({ names, decoders }) => (decoders.length > 0 ? names : [])),
    hardware: usable.flatMap(({ names, decoders }) =>
      decoders.some(({ family }) => family !== 'software') ? names : [],
    ),
  }
}
