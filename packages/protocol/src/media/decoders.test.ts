// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decoderOfCodec, decoderOfOffer } from './decoders.ts'

test("a browser's codecs count only in the profiles that a room sends", () => {
  const h264 = (profile: string, mode = 1): string => `packetization-mode=${mode};profile-level-id=${profile}`
  for (const [mimeType, fmtp, expected] of [
    ['video/H264', h264('42e01f'), 'h264'],
    ['video/H264', h264('42e01f', 0), undefined],
    ['video/H264', h264('64001f'), 'h264-high'],
    ['video/H264', h264('640c1f'), undefined],
    ['video/H264', h264('f4001f'), undefined],
    ['video/H265', undefined, 'h265'],
    ['video/H265', 'level-id=180;profile-id=2;tier-flag=0', 'h265-main10'],
    ['video/AV1', 'level-idx=5;profile=0;tier=0', 'av1'],
    ['video/AV1', 'level-idx=5;profile=1;tier=0', undefined],
    ['video/VP9', 'profile-id=0', undefined],
  ] as const)
    assert.equal(decoderOfCodec(mimeType, fmtp), expected, `${mimeType} ${fmtp}`)
})

test("an offer's decoder is that of its video's first codec", () => {
  const sdp = 'm=audio 9\r\na=rtpmap:100 opus/48000\r\nm=video 9\r\na=rtpmap:10 H265/90000\r\n'
  assert.equal(decoderOfOffer(`${sdp}a=fmtp:101 apt=10\r\na=fmtp:10 profile-id=2\r\n`), 'h265-main10')
})
