// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { readLaunchRequest } from './launch-request.ts'

const read = (changes: Record<string, string>) =>
  readLaunchRequest(new URLSearchParams({ corever: '1', rikey: 'AB'.repeat(16), rikeyid: '-2', ...changes }))

test('a launch has the key, the channels and the mode', () => {
  assert.deepEqual(read({ mode: '1920x1080x120', surroundAudioInfo: String(0x3f_0006) }), {
    key: 'ab'.repeat(16),
    keyId: 0xffff_fffe,
    channels: 6,
    video: { widthPixels: 1920, heightPixels: 1080, hasBars: true, framerate: 120, maxKbps: 200_000 },
  })
})

test("a missing or zero part of the mode is the game's own", () => {
  assert.deepEqual(read({}).video, { maxKbps: 200_000 })
  assert.deepEqual(read({ mode: '640x480x0' }).video, {
    widthPixels: 640,
    heightPixels: 480,
    hasBars: true,
    maxKbps: 200_000,
  })
})

test('old apps, 7.1 and invalid keys are refused with their cause', () => {
  assert.throws(() => read({ corever: '' }), /too old/)
  assert.throws(() => read({ surroundAudioInfo: '8' }), /stereo or 5\.1/)
  assert.throws(() => read({ rikey: 'AB' }), /invalid rikey\./)
  assert.throws(() => read({ rikeyid: '1e3' }), /invalid rikeyid/)
})
