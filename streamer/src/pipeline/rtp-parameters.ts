// SPDX-License-Identifier: Apache-2.0
// The SDP format parameters of a stream: its profile, and the lowest level that covers its size, rate and bitrate. Pure.

import { VIDEO_CODECS } from '@nestri/protocol'
import type { Candidate } from './choose.ts'
import type { VideoInfo } from './encoder-record.ts'

type Level = readonly [id: number, pixels: number, pixelsPerSecond: number, kbps: number]

const MACROBLOCK_PIXELS = 256
/** H.264, table A-1. Smaller streams say 4.2 too, and browsers cannot read levels above 5.2. */
const H264_LEVELS: readonly Level[] = [
  [42, 8_704 * MACROBLOCK_PIXELS, 522_240 * MACROBLOCK_PIXELS, 50_000],
  [50, 22_080 * MACROBLOCK_PIXELS, 589_824 * MACROBLOCK_PIXELS, 135_000],
  [51, 36_864 * MACROBLOCK_PIXELS, 983_040 * MACROBLOCK_PIXELS, 240_000],
  [52, Infinity, Infinity, Infinity],
]
/** H.265, tables A.8 and A.9, Main tier. The id is 30 times the level. */
const H265_LEVELS: readonly Level[] = [
  [123, 2_228_224, 133_693_440, 20_000],
  [150, 8_912_896, 267_386_880, 25_000],
  [153, 8_912_896, 534_773_760, 40_000],
  [156, 8_912_896, 1_069_547_520, 60_000],
  [183, 35_651_584, 2_139_095_040, 120_000],
  [186, Infinity, Infinity, Infinity],
]

export function rtpParametersOf({ record, variant }: Candidate, video: VideoInfo): Record<string, string | number> {
  const { parameters } = VIDEO_CODECS[record.codec]
  if (record.codec === 'h265') {
    return { ...parameters, 'profile-id': variant === '10-bit' ? 2 : 1, 'level-id': levelOf(H265_LEVELS, video) }
  }
  if (record.codec !== 'h264') return parameters
  const level = levelOf(H264_LEVELS, video).toString(16)
  return { ...parameters, 'profile-level-id': `${variant === 'high' ? '6400' : '42e0'}${level}` }
}

function levelOf(levels: readonly Level[], { widthPx, heightPx, framerateFps, maxBitrateKbps }: VideoInfo): number {
  const pixels = Math.ceil(widthPx / 16) * Math.ceil(heightPx / 16) * MACROBLOCK_PIXELS
  const fits = ([, size, rate, kbps]: Level): boolean =>
    pixels <= size && pixels * framerateFps <= rate && maxBitrateKbps <= kbps
  return levels.find(fits)?.[0] ?? 0
}
