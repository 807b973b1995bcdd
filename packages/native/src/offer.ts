// SPDX-License-Identifier: Apache-2.0
// Extracts what the addon needs from a relay's SDP offer. Pure.

import { HEADER_EXTENSIONS, type IceServer, offeredSurround, withSurround } from '@nestri/protocol'
import { CommandError } from './contract.ts'

export const RECEIVED_CODECS = ['H264', 'H265', 'AV1', 'VP8', 'VP9'] as const

interface Offer {
  sdp: string
  iceServers: readonly IceServer[]
  echoStreamId: number | null
}

export interface NativeOffer {
  sdp: string
  codec: (typeof RECEIVED_CODECS)[number]
  iceServers: string[]
  videoSsrc: number
  /** Of packets that are sent again; 0 = there is none. */
  resentSsrc: number
  hasInput: boolean
  /** Whether the sound is 5.1. */
  isSurround: boolean
  /** -1 = there is none. */
  echoStreamId: number
  captureTimeId: number
  transportSeqId: number
}

/**
 * @param hasSurround whether the speakers can play 5.1; asked only if the room offers it
 * @throws {CommandError} ERR_DECODER where its codec is not known
 */
export function readOffer(
  { sdp, iceServers, echoStreamId }: Offer,
  hasSurround: () => boolean = () => false,
): NativeOffer & { hasSound: boolean } {
  const section = (kind: string): string =>
    sdp.split(/^(?=m=)/m).find((text) => text.startsWith(`m=${kind} `) && !/^(m=\w+ 0 |a=inactive)/m.test(text)) ?? ''
  const video = section('video')
  const name = /^a=rtpmap:\d+ (\w+)/m.exec(video)?.[1]?.toUpperCase() ?? 'no video'
  const codec = RECEIVED_CODECS.find((known) => known === name)
  if (codec === undefined)
    throw new CommandError('ERR_DECODER', `the room sends ${name}, which this version cannot show`)
  const extensions = [...video.matchAll(/^a=extmap:(\d+) (\S+)/gm)]
  const idOf = ({ uri }: { uri: string }): number => Number(extensions.find((line) => line[2] === uri)?.[1] ?? -1)
  const surround = offeredSurround(sdp)
  const isSurround = surround !== undefined && hasSurround()
  return {
    sdp: isSurround ? withSurround(sdp, surround) : sdp,
    isSurround,
    codec,
    iceServers: iceServers.flatMap(urlsOf),
    videoSsrc: Number(/^a=ssrc:(\d+)/m.exec(video)?.[1] ?? 0),
    resentSsrc: Number(/^a=ssrc-group:FID \d+ (\d+)/m.exec(video)?.[1] ?? 0),
    captureTimeId: idOf(HEADER_EXTENSIONS.absCaptureTime),
    transportSeqId: idOf(HEADER_EXTENSIONS.transportWideCc),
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
