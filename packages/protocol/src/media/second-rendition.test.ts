// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { offeredSecondRendition } from './second-rendition.ts'

const offer = (kind: string, ssrc: string) => `v=0\r\nm=${kind} 9 RTP 96\r\na=x-nestri-second-rendition:${ssrc}\r\n`

test('only a valid SSRC in the video section offers a second rendition', () => {
  assert.equal(offeredSecondRendition(offer('video', '4294967295')), 4_294_967_295)
  for (const sdp of [
    '',
    offer('audio', '7'),
    ...['0', '4294967296', '-1', '7 8'].map((ssrc) => offer('video', ssrc)),
  ]) {
    assert.equal(offeredSecondRendition(sdp), undefined, sdp)
  }
})
