// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { acceptsSurround, offeredSurround, withSurround } from './surround.ts'

const VIDEO = 'm=video 9 RTP 101\r\na=rtpmap:101 VP8/90000\r\na=ssrc:1 cname:a\r\n'
const AUDIO = 'm=audio 9 RTP 100\r\na=rtpmap:100 opus/48000/2\r\na=ssrc:2 cname:a\r\na=ssrc:2 msid:b c\r\n'

test('the 5.1 stream is read from the audio section, and ignored if its numbers are invalid', () => {
  const offered = (value: string): unknown => offeredSurround(`${VIDEO}${AUDIO}a=x-nestri-surround:${value}\r\n`)
  assert.deepEqual(offered('111 4294967295'), { payloadType: 111, ssrc: 4_294_967_295 })
  for (const value of ['', '111', '128 3', '111 0', '111 4294967296', '111 3 4', '-1 3']) {
    assert.equal(offered(value), undefined, value)
  }
  assert.equal(offeredSurround(`${VIDEO}a=x-nestri-surround:111 3\r\n${AUDIO}`), undefined)
})

test('choosing 5.1 changes only the codec and source of the audio section', () => {
  const chosen = withSurround(AUDIO + VIDEO, { payloadType: 111, ssrc: 3 })
  const audio = [
    'm=audio 9 RTP 111 100',
    'a=rtpmap:111 multiopus/48000/6',
    'a=fmtp:111 channel_mapping=0,4,1,2,3,5;num_streams=4;coupled_streams=2',
    'a=rtpmap:100 opus/48000/2',
    'a=ssrc:3 cname:a',
    'a=ssrc:3 msid:b c',
  ]
  assert.equal(chosen, `${audio.join('\r\n')}\r\n${VIDEO}`)
  assert.equal(acceptsSurround(chosen), true)
  assert.equal(acceptsSurround(AUDIO + VIDEO), false)
})
