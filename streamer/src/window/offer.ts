// SPDX-License-Identifier: Apache-2.0
// What the native code has to know of a relay's offer. Pure.

import { HEADER_EXTENSIONS, type IceServer } from '@nestri/protocol'
import { CommandError } from '../child/contract.ts'
import type { NativeOffer } from './addon.ts'
import { type Codec, CODECS } from './codecs.ts'
import type { Offer } from './contract.ts'

/** @throws {CommandError} ERR_DECODER where its codec is not known */
export function readOffer({ sdp, iceServers, echoStreamId }: Offer): NativeOffer & { codec: Codec; hasSound: boolean } {
  const section = (kind: string): string =>
    sdp.split(/^(?=m=)/m).find((text) => text.startsWith(`m=${kind} `) && !/^(m=\w+ 0 |a=inactive)/m.test(text)) ?? ''
  const video = section('video')
  const name = /^a=rtpmap:\d+ (\w+)/m.exec(video)?.[1]?.toUpperCase() ?? 'no picture'
  if (!Object.hasOwn(CODECS, name))
    throw new CommandError('ERR_DECODER', `the room sends ${name}, which this version cannot show`)
  const codec = name as Codec
  const extension = [...video.matchAll(/^a=extmap:(\d+) (\S+)/gm)].find(
    (line) => line[2] === HEADER_EXTENSIONS.absCaptureTime.uri,
  )
  return {
    sdp,
    codec,
    depayloader: CODECS[codec].depayloader,
    iceServers: iceServers.flatMap(urlsOf),
    videoSsrc: Number(/^a=ssrc:(\d+)/m.exec(video)?.[1] ?? 0),
    captureTimeId: Number(extension?.[1] ?? -1),
    echoStreamId: echoStreamId ?? -1,
    hasInput: section('application') !== '',
    hasSound: section('audio') !== '',
  }
}

/** webrtcbin wants `turn://user:password@host`, not RFC 7065. */
function urlsOf({ urls, username = '', credential = '' }: IceServer): string[] {
  const user = `${encodeURIComponent(username)}:${encodeURIComponent(credential)}@`
  return urls.map((url) => url.replace(':', `://${url.startsWith('turn') ? user : ''}`))
}
