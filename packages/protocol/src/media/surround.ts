// SPDX-License-Identifier: Apache-2.0
// How 5.1 sound is negotiated. It is a second stream beside the stereo one, named by an SDP attribute of the audio
// section. Whoever does not know the attribute ignores it and has stereo.

import { OPUS } from './codecs.ts'

/**
 * Multistream Opus (RFC 7845 §5.1.1.2) as Chromium and GStreamer name it. The mapping gives the channels in Vorbis
 * order: front left, centre, front right, rear left, rear right, LFE.
 */
export const SURROUND_OPUS = {
  mimeType: 'audio/multiopus',
  clockRate: OPUS.clockRate,
  channels: 6,
  parameters: { channel_mapping: '0,4,1,2,3,5', num_streams: 4, coupled_streams: 2 },
} as const

/** `a=x-nestri-surround:<payload type> <ssrc>` */
export const SURROUND_ATTRIBUTE = 'x-nestri-surround'

export interface SurroundStream {
  payloadType: number
  ssrc: number
}

const ATTRIBUTE_LINE = new RegExp(`^a=${SURROUND_ATTRIBUTE}:(\\d{1,3}) (\\d{1,10})\\r?$`, 'm')

/** The 5.1 stream that an offer names; undefined if there is none or its numbers are out of range. */
export function offeredSurround(offer: string): SurroundStream | undefined {
  const match = ATTRIBUTE_LINE.exec(audioSection(offer))
  if (match === null) return undefined
  const [payloadType, ssrc] = [Number(match[1]), Number(match[2])]
  return payloadType <= 127 && ssrc > 0 && ssrc <= 0xffff_ffff ? { payloadType, ssrc } : undefined
}

/**
 * Makes `stream` the first codec of the audio section, and the source of its `a=ssrc` lines. A viewer that wants 5.1
 * applies this to the relay's offer. Stereo Opus stays listed, because Chromium would reject the section without it.
 */
export function withSurround(sdp: string, stream: SurroundStream, channelMapping?: string): string {
  const { payloadType, ssrc } = stream
  const { clockRate, channels, parameters } = SURROUND_OPUS
  const format = Object.entries({ ...parameters, channel_mapping: channelMapping ?? parameters.channel_mapping })
  const codec = [
    `a=rtpmap:${payloadType} multiopus/${clockRate}/${channels}`,
    `a=fmtp:${payloadType} ${format.map((pair) => pair.join('=')).join(';')}`,
  ]
  const section = audioSection(sdp)
  if (/^a=rtcp-fb:\d+ nack\r?$/m.test(section)) codec.push(`a=rtcp-fb:${payloadType} nack`)
  const changed = section
    .replace(/^m=audio \S+ \S+/, `$& ${payloadType}`)
    .replace(/^(?=a=rtpmap:)/m, `${codec.join('\r\n')}\r\n`)
    .replaceAll(/^a=ssrc:\d+/gm, `a=ssrc:${ssrc}`)
  return sdp.replace(section, () => changed)
}

/** Whether an answer chooses the 5.1 stream, by listing its codec. */
export function acceptsSurround(answer: string): boolean {
  return /^a=rtpmap:\d+ multiopus\//im.test(audioSection(answer))
}

function audioSection(sdp: string): string {
  return sdp.split(/^(?=m=)/m).find((section) => section.startsWith('m=audio ')) ?? ''
}
