// SPDX-License-Identifier: Apache-2.0
// The streamer follows a relay's choice of format, with real encoders on a test driver.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openTestGpu } from '@nestri/gpu-drivers'
import type { FormatChoice } from '@nestri/protocol'
import { openFakeRelay } from './support/fake-relay.ts'
import { startStreamer } from './support/streamer.ts'

const SMALL = { VIDEO_ENCODER_TYPE: 'hardware', RESOLUTION: '320x240', FRAMERATE: '10', VIDEO_CODEC: 'h265' }

const listed = (formats: readonly FormatChoice[] = []) => formats.map(({ format, type }) => `${format} ${type}`)

test('it changes its format without an interruption, and stays as it is if the card refuses', async () => {
  using gpu = await openTestGpu(['nvidia'])
  await using relay = await openFakeRelay()
  await using _streamer = startStreamer(relay.url, { ...gpu.env, ...SMALL })
  assert.deepEqual(listed((await relay.next('encoder')).formats), ['h265 hardware', 'h264 hardware', 'vp8 software'])
  assert.match((await relay.next('offer')).sdp, /H265/)

  relay.send({ type: 'format', format: 'vp8' })
  const { name, fallbackReason } = (await relay.next('encoder', 1, 1)).encoder
  assert.match(`${name}: ${fallbackReason}`, /^vp8enc: a player's device needs vp8/)
  assert.match((await relay.next('offer', 1, 1)).sdp, /VP8/)

  gpu.set({ fault: 'error' })
  relay.send({ type: 'format', format: 'h264' })
  const refused = await relay.next('encoder', 1, 2)
  assert.equal(refused.encoder.name, 'vp8enc')
  assert.deepEqual(listed(refused.formats), ['h265 hardware', 'h264 software', 'vp8 software'])
  assert.ok(relay.received.every(({ message }) => message.type !== 'interrupted'))
})
