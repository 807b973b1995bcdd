// SPDX-License-Identifier: Apache-2.0
// The session descriptions of RTSP: what the gateway offers, and what the app announces in return. Pure.

import type { StreamFormat } from '../media/media.ts'
import { Refusal } from '../refusal.ts'

/** Control, video and audio. */
const ALL_ENCRYPTED = 7
/** Apps ask for 992 to about 1,400. */
const PACKET_BYTES = { min: 256, max: 2_048 }

/** Apps search the description for `offer`, and answer with `format`. `modeBit` is for `/serverinfo`. */
export const CODECS = {
  H264: { name: 'H.264', format: 0, modeBit: 0x1, offer: [] },
  H265: { name: 'H.265', format: 1, modeBit: 0x100, offer: ['sprop-parameter-sets=AAAAAU'] },
  AV1: { name: 'AV1', format: 2, modeBit: 0x1_0000, offer: ['a=rtpmap:98 AV1/90000'] },
} as const

/**
 * Channels, Opus streams, coupled streams, and the channel of each speaker: front left and right, centre, rear left and
 * right, and subwoofer. `surround` is SURROUND_OPUS. `stereo` is a silent stream and then the room's.
 */
const LAYOUTS = { surround: '642014235', stereo: '622230000' }

export type Codec = keyof typeof CODECS

/** What the room sends. */
export interface Source {
  codec: Codec
  /** What the room can change to if the app prefers it. */
  others?: readonly Codec[]
  isSurround: boolean
  /** As the app has asked at its launch. */
  channels: number
}

export interface Announcement extends StreamFormat {
  codec: Codec
  framerate: number
  /** The user's setting, which includes parity and sound. */
  bitrateKbps: number
}

export function describe({ codec, others = [], isSurround }: Source): string {
  return [
    'a=x-ss-general.featureFlags:0',
    `a=x-ss-general.encryptionSupported:${ALL_ENCRYPTED}`,
    `a=x-ss-general.encryptionRequested:${ALL_ENCRYPTED}`,
    ...[...new Set([codec, ...others])].flatMap((one) => CODECS[one].offer),
    // Only apps with 5.1 read this.
    `a=fmtp:97 surround-params=${isSurround ? LAYOUTS.surround : LAYOUTS.stereo}`,
    '',
  ].join('\r\n')
}

export function wrongCodec(sent: Codec): string {
  return `This game is sent as ${CODECS[sent].name}. Choose that codec in the app's settings, or play in a browser.`
}

/** @throws {Refusal} if the app wants what cannot be sent */
export function readAnnouncement(text: string, source: Source): Announcement {
  const values = new Map([...text.matchAll(/^a=([^:\r\n]+):(.*)/gm)].map(([, name, value]) => [name, Number(value)]))
  const integer = (name: string, min: number, max: number): number => {
    const value = values.get(name) ?? Number.NaN
    if (Number.isInteger(value) && value >= min && value <= max) return value
    throw new Refusal(`The app's setting ${name} must be from ${min} to ${max}.`)
  }
  const format = values.get('x-nv-vqos[0].bitStreamFormat')
  const codec = [source.codec, ...(source.others ?? [])].find((one) => CODECS[one].format === format)
  if (values.get('x-ss-general.encryptionEnabled') !== ALL_ENCRYPTED)
    throw new Refusal('The app does not encrypt all its streams. Update it.')
  if (codec === undefined) throw new Refusal(wrongCodec(source.codec))
  if (values.get('x-nv-audio.surround.numChannels') !== source.channels)
    throw new Refusal('The app changed its audio channels during the launch.')
  const audioPacketMs = values.get('x-nv-aqos.packetDuration')
  if (audioPacketMs !== 5 && audioPacketMs !== 10) throw new Refusal('The app must take audio packets of 5 or 10 ms.')
  return {
    codec,
    audioPacketMs,
    ...(source.channels > 2 && !source.isSurround && { addsSilentStream: true }),
    packetBytes: integer('x-nv-video[0].packetSize', PACKET_BYTES.min, PACKET_BYTES.max),
    widthPixels: integer('x-nv-video[0].clientViewportWd', 1, 16_384),
    heightPixels: integer('x-nv-video[0].clientViewportHt', 1, 16_384),
    framerate: integer('x-nv-video[0].maxFPS', 1, 1_000_000),
    bitrateKbps: integer('x-ml-video.configuredBitrateKbps', 1, 10_000_000),
  }
}
