// SPDX-License-Identifier: Apache-2.0
// What a viewer's device decodes, as it reports it to the relay. Pure.

import * as v from 'valibot'
import { VIDEO_FORMATS } from './video-formats.ts'

/** The formats, and H.265 with 10 bits, which needs a decoder of its own. AV1's main profile includes 10 bits. */
export const DECODER_NAMES = [...VIDEO_FORMATS, 'h265-main10'] as const
export type DecoderName = (typeof DECODER_NAMES)[number]

/** As people know them. */
export const DECODER_TITLES: Readonly<Record<DecoderName, string>> = {
  av1: 'AV1',
  h265: 'H.265',
  'h265-main10': 'H.265 with 10 bits',
  'h264-high': 'H.264 High',
  h264: 'H.264',
  vp8: 'VP8',
}

/** A DecoderName. Unknown ones are allowed, because the sender may be of a later release. */
export const decoderName = v.pipe(v.string(), v.maxLength(16))
export const decoderNames = v.pipe(v.array(decoderName), v.maxLength(16))

export const decoders = v.object({
  formats: decoderNames,
  /** Those of `formats` that it decodes in hardware. This counts only for upgrades. */
  hardware: decoderNames,
  /** It cannot follow a change of format once it has video. */
  isFixed: v.exactOptional(v.boolean()),
})
export type Decoders = v.InferOutput<typeof decoders>

/**
 * The decoder that an RTP codec needs, or undefined if no room is encoded that way.
 * @param fmtp the parameters of its `a=fmtp` line (RFC 6184, RFC 7798)
 */
export function decoderOfCodec(mimeType: string, fmtp = ''): DecoderName | undefined {
  const parameter = (name: string): string | undefined => new RegExp(`(?:^|[; ])${name}=(\\w+)`).exec(fmtp)?.[1]
  switch (mimeType.toLowerCase()) {
    case 'video/av1':
      return (parameter('profile') ?? '0') === '0' ? 'av1' : undefined
    case 'video/h265':
      return (['h265', 'h265-main10'] as const)[Number(parameter('profile-id') ?? 1) - 1]
    case 'video/h264': {
      const profile = parameter('profile-level-id') ?? '42'
      if (parameter('packetization-mode') === '0') return undefined
      if (profile.startsWith('6400')) return 'h264-high'
      return profile.startsWith('42') ? 'h264' : undefined
    }
    case 'video/vp8':
      return 'vp8'
    default:
      return undefined
  }
}

/** The decoder that the video of a relay's offer needs. */
export function decoderOfOffer(sdp: string): DecoderName | undefined {
  const video = sdp.split(/^(?=m=)/m).find((section) => section.startsWith('m=video')) ?? ''
  const [, payloadType, name] = /^a=rtpmap:(\d+) (\w+)/m.exec(video) ?? []
  return decoderOfCodec(`video/${name}`, new RegExp(`^a=fmtp:${payloadType} (.*)`, 'm').exec(video)?.[1])
}
