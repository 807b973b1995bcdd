// SPDX-License-Identifier: Apache-2.0
// Reads the query of `/launch` and `/resume`. Pure.

import { HIGHEST_VIDEO } from '@nestri/protocol/library'
import type { VideoRequest } from '@nestri/protocol/library'
import { hexParameter } from '../pairing/handshake.ts'
import { Refusal, STATUS } from '../refusal.ts'

const KEY_BYTES = 16
export const SURROUND_CHANNELS = 6

export interface LaunchRequest {
  /** In hex. */
  key: string
  keyId: number
  channels: number
  video: VideoRequest
}

/** @throws {Refusal} */
export function readLaunchRequest(query: URLSearchParams): LaunchRequest {
  if (!(Number(query.get('corever')) >= 1))
    throw new Refusal('This app is too old to encrypt its streams. Update it.', STATUS.invalid)
  const keyId = query.get('rikeyid') ?? ''
  if (!/^-?\d{1,10}$/.test(keyId)) throw new Refusal('The app sent an invalid rikeyid.', STATUS.invalid)
  const channels = Number(query.get('surroundAudioInfo') ?? 2) & 0xffff
  if (channels !== 2 && channels !== SURROUND_CHANNELS)
    throw new Refusal("The library sends stereo or 5.1. Choose one of them in the app's settings.", STATUS.invalid)
  // Zero leaves the choice to the host.
  const [, width, height, framerate] =
    /^(\d{1,5})x(\d{1,5})x(\d{1,6})$/.exec(query.get('mode') ?? '')?.map(Number) ?? []
  return {
    key: hexParameter(query, 'rikey', KEY_BYTES).toString('hex'),
    keyId: Number(keyId) >>> 0,
    channels,
    video: {
      ...(width && height ? { widthPixels: width, heightPixels: height, hasBars: true } : {}),
      ...(framerate ? { framerate } : {}),
      // The app names its bitrate only after the launch. So the room gets the host's limit, and the stream caps it.
      maxKbps: HIGHEST_VIDEO.maxKbps,
    },
  }
}
