// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HEADER_EXTENSIONS } from '@nestri/protocol'
import { readOffer } from './offer.ts'

test("TURN credentials are put into webrtcbin's URLs, and an unknown codec is named", () => {
  const iceServers = [{ urls: ['stun:a:3478', 'turn:b:3478?transport=tcp'], username: '17:me', credential: 'x/y=' }]
  const offer = (codec: string): ReturnType<typeof readOffer> =>
    readOffer({
      sdp: `m=video 9 RTP 96\r\na=rtpmap:96 ${codec}/90000\r\nm=audio 9 RTP 0\r\na=inactive\r\n`,
      iceServers,
      echoStreamId: null,
    })
  assert.deepEqual(offer('VP9').iceServers, ['stun://a:3478', 'turn://17%3Ame:x%2Fy%3D@b:3478?transport=tcp'])
  assert.equal(offer('VP9').hasSound, false)
  assert.throws(() => offer('H266'), /the room sends H266/)
})

test("the picture's streams and header extensions are read from its own section", () => {
  const sdp = [
    ...['m=audio 9 RTP 100', 'a=ssrc:1 cname:a', `a=extmap:2 ${HEADER_EXTENSIONS.absCaptureTime.uri}`],
    ...['m=video 9 RTP 96 97', 'a=rtpmap:96 H264/90000', `a=extmap:5 ${HEADER_EXTENSIONS.transportWideCc.uri}`],
    ...['a=ssrc-group:FID 4000000000 8', 'a=ssrc:4000000000 cname:a', 'a=ssrc:8 cname:a'],
  ].join('\r\n')
  assert.partialDeepStrictEqual(readOffer({ sdp, iceServers: [], echoStreamId: null }), {
    videoSsrc: 4_000_000_000,
    resentSsrc: 8,
    transportSeqId: 5,
    captureTimeId: -1,
  })
})
