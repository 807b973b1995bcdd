// SPDX-License-Identifier: Apache-2.0
// Speaks WHIP and WHEP request by request, and offers with libdatachannel, which OBS Studio publishes with.

import { VIDEO_CODECS } from '@nestri/protocol'
import { buildRtp, vp8Payload } from '@nestri/testing'
import { Audio, PeerConnection, Video } from 'node-datachannel'
import type { Track } from 'node-datachannel'
import { sendPacket } from './publisher.ts'

export interface Asked {
  method?: string
  token?: string
  type?: string
  ifMatch?: string
  origin?: string
  body?: string
}

/** Status, code of a refusal and headers of the answer to one request. Redirects are not followed. */
export async function ask(
  url: string,
  { method = 'POST', token, type, ifMatch, origin, body }: Asked,
): Promise<Answered> {
  const headers: Record<string, string> = {
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    ...(type === undefined ? {} : { 'content-type': type }),
    ...(ifMatch === undefined ? {} : { 'if-match': ifMatch }),
    ...(origin === undefined ? {} : { origin }),
  }
  const response = await fetch(url, { method, headers, redirect: 'manual', ...(body === undefined ? {} : { body }) })
  const text = await response.text()
  const isRefusal = response.headers.get('content-type')?.startsWith('application/json') === true
  const code = isRefusal ? (JSON.parse(text) as { code: string }).code : ''
  return { status: response.status, code, text, headers: response.headers }
}

export interface Answered {
  status: number
  code: string
  text: string
  headers: Headers
}

export interface Offered {
  sdp: string
  /** Of the picture. */
  track: Track
  sound: Track
}

/** An offer as OBS makes it: VP8 and Opus, to send (WHIP) or to receive (WHEP). */
export async function makeOffer(peer: PeerConnection, direction: 'SendOnly' | 'RecvOnly'): Promise<Offered> {
  const video = new Video('0', direction)
  video.addVP8Codec(VIDEO_CODECS.vp8.payloadType)
  const audio = new Audio('1', direction)
  audio.addOpusCodec(111)
  if (direction === 'SendOnly') {
    video.addSSRC(1, 'obs', 'obs', 'video')
    audio.addSSRC(2, 'obs', 'obs', 'audio')
  }
  const track = peer.addTrack(video)
  const sound = peer.addTrack(audio)
  const offer = new Promise<string>((resolve) => peer.onLocalDescription((sdp) => resolve(sdp)))
  peer.setLocalDescription('offer')
  return { sdp: await offer, track, sound }
}

/** Sends a made-up picture on the track of an offer, at 30 frames a second. */
export function sendVideo(track: Track): Disposable {
  let frame = 0
  const timer = setInterval(() => {
    if (!track.isOpen()) return
    const header = { payloadType: VIDEO_CODECS.vp8.payloadType, sequence: frame, timestamp: frame * 3_000, ssrc: 1 }
    const payload = vp8Payload({ first: true, key: frame % 30 === 0, bytes: 500 })
    sendPacket(track, buildRtp({ ...header, marker: true, extensions: [], payload }))
    frame++
  }, 33)
  return { [Symbol.dispose]: () => clearInterval(timer) }
}

export function newPeer(): PeerConnection {
  return new PeerConnection('http', { iceServers: [], disableAutoNegotiation: true })
}
