// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { hasDataChannels, refusedVideoCodec, withStereo } from './sdp.ts'

const OFFER =
  'v=0\r\nm=video 7 UDP/TLS/RTP/SAVPF 96\r\na=rtpmap:96 H264/90000\r\nm=application 7 UDP/DTLS/SCTP webrtc-datachannel\r\n'

test('an answer with port 0 for video means that the codec was turned down', () => {
  assert.equal(refusedVideoCodec(OFFER, 'v=0\r\nm=video 0 UDP/TLS/RTP/SAVPF 0\r\n'), 'H264')
  assert.equal(refusedVideoCodec(OFFER, 'v=0\r\nm=video 9 UDP/TLS/RTP/SAVPF 96\r\n'), undefined)
  assert.equal(refusedVideoCodec(OFFER, 'v=0\r\nm=audio 9 UDP/TLS/RTP/SAVPF 111\r\n'), undefined)
})

test('a section that an earlier producer left behind does not count as turned down', () => {
  const answer = 'v=0\r\nm=video 0 UDP/TLS/RTP/SAVPF 96\r\nm=video 9 UDP/TLS/RTP/SAVPF 96\r\n'
  assert.equal(refusedVideoCodec(OFFER, answer), undefined)
})

test('data channels are opened only where the offer carries them', () => {
  assert.equal(hasDataChannels(OFFER), true)
  assert.equal(hasDataChannels('m=application 0 UDP/DTLS/SCTP webrtc-datachannel'), false)
  assert.equal(hasDataChannels('m=video 9 X 96'), false)
})

test('stereo is asked for once, for Opus only', () => {
  const answer =
    'm=audio 9 X 111\r\na=rtpmap:111 opus/48000/2\r\na=fmtp:111 minptime=10;useinbandfec=1\r\na=fmtp:96 x=1\r\n'
  const stereo = withStereo(answer)
  assert.match(stereo, /a=fmtp:111 stereo=1;minptime=10;useinbandfec=1\r\n/)
  assert.match(stereo, /a=fmtp:96 x=1\r\n/)
  assert.equal(withStereo(stereo), stereo)
})
