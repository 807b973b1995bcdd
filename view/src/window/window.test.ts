// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { HEADER_EXTENSIONS } from '@nestri/protocol'
import { decodersFor } from './decoders.ts'
import { Watchdog, type Stage, STAGES } from './watchdog.ts'
import { readOffer } from './offer.ts'

/** What is done within half a minute in which nothing passes `stalled` or what follows it. */
function actionsOf(stalled: Stage): string {
  const watchdog = new Watchdog()
  const done: string[] = []
  for (let nowMs = 0; nowMs < 30_000; nowMs += 250) {
    const age = (stage: Stage): number => (STAGES.indexOf(stage) < STAGES.indexOf(stalled) ? 0 : nowMs)
    const due = watchdog.check(
      { network: age('network'), frames: age('frames'), decoder: age('decoder'), window: nowMs },
      nowMs,
    )
    if (typeof due === 'object' && due.stage === stalled) done.push(`${nowMs / 1_000} ${due.action}`)
  }
  return done.join(', ')
}

test('a decoder that stands still gets each cure once, and is not blamed for the network', () => {
  assert.equal(actionsOf('decoder'), '2.5 key-frame, 5 latency, 8 flush, 12 decoder, 16 connection, 20 give-up')
  assert.equal(actionsOf('network'), '2.5 key-frame, 5 connection, 8 latency, 12 connection, 16 key-frame, 20 give-up')
})

test('the time in which a room sent nothing is no stall', () => {
  const watchdog = new Watchdog()
  const ages = { network: 60_000, frames: 60_000, decoder: 60_000, window: 60_000 }
  watchdog.check(ages, 0)
  watchdog.rest()
  assert.equal(watchdog.check(ages, 60_000), undefined)
})

test('errors climb the same ladder at once, and old ones are forgiven', () => {
  const watchdog = new Watchdog()
  assert.deepEqual(
    [0, 1, 2, 3, 60_000].map((ms) => watchdog.onError('decoder', ms)),
    ['flush', 'decoder', 'connection', 'give-up', 'flush'],
  )
  assert.equal(watchdog.onError('network', 60_001), 'connection')
})

test('stateless V4L2 comes first on ARM, and a named family has no other behind it', () => {
  const names = (preference: string, arch: string): string =>
    decodersFor('H264', preference, arch)
      .map(({ element }) => element)
      .join(' ')
  assert.match(names('auto', 'arm64'), /^v4l2slh264dec v4l2h264dec /)
  assert.match(names('auto', 'x64'), /^nvh264dec vah264dec .* avdec_h264 openh264dec$/)
  assert.equal(names('va', 'x64'), 'vah264dec')
})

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
