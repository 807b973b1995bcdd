// SPDX-License-Identifier: Apache-2.0
// Media from the test source through a real encoder and webrtcbin into a real relay.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { SIGNALING_VERSION, type StreamStats, type VideoCodec } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { collectStats, connect } from './support/connected-encoder.ts'
import { startEncoder } from './support/encoder.ts'
import { openRealRelay } from './support/real-relay.ts'
import { aRequest } from './support/requests.ts'
import { startStreamer } from './support/streamer.ts'

test('a relay that is killed and started again gets the picture back from the same encoder process', async () => {
  await using relay = await openRealRelay()
  await using streamer = startStreamer(relay.url)
  await streamer.state('streaming')
  await relay.crashAndRestart()
  await streamer.state('streaming', 1)
  assert.equal(streamer.encoderPids().length, 1)
})

test('an encoder process that is killed is replaced and streams again', async () => {
  await using relay = await openRealRelay()
  await using streamer = startStreamer(relay.url)
  await streamer.state('streaming')
  streamer.killEncoder('SIGKILL')
  await streamer.state('streaming', 1)
  assert.equal(streamer.encoderPids().length, 2)
})

test('an encoder that is too slow for its picture says so, and what helps', async (t) => {
  await using relay = await openRealRelay()
  const demanding = { RESOLUTION: '3840x2160', FRAMERATE: '120', VIDEO_LATENCY_CONTROL: 'highest-quality' }
  await using streamer = startStreamer(relay.url, demanding)
  await streamer.state('streaming')
  // Without a viewer, the encoder rests before it has been slow for long enough.
  const viewer = new WebSocket(`${relay.url}/signal`)
  t.after(() => viewer.close())
  await once(viewer, 'open')
  viewer.send(JSON.stringify({ type: 'hello', version: SIGNALING_VERSION, room: 'demo' }))
  const isReported = (): boolean =>
    streamer.lines.some((line) => /x264enc: makes \d+ of 120 frames .* smaller/.test(line))
  await waitFor(isReported, { what: 'the warning', deadlineMs: 40_000 })
})

test('a relay that is exposed under places that lead nowhere from here is reached the short way', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-exposure-'))
  try {
    const file = join(folder, 'relay-0.json')
    const addresses = ['192.0.2.1', '2001:db8::1', 'relay.example.invalid']
    await writeFile(file, JSON.stringify({ addresses, ports: {} }))
    await using relay = await openRealRelay({ NESTRI_EXPOSURE_FILE: file })
    await using streamer = startStreamer(relay.url)
    await streamer.state('streaming')
  } finally {
    await rm(folder, { recursive: true })
  }
})

function statsText(stats: readonly StreamStats[]): string {
  return stats.map(({ bitrateKbps, framesPerSecond }) => `${bitrateKbps} kbit/s at ${framesPerSecond}/s`).join(', ')
}

function mean(stats: readonly StreamStats[]): number {
  return stats.reduce((sum, { bitrateKbps }) => sum + bitrateKbps, 0) / stats.length
}

const ENCODERS: readonly [element: string, codec: VideoCodec][] = [
  ['nestrix264enc', 'h264'],
  ['x264enc', 'h264'],
  ['openh264enc', 'h264'],
  ['vp8enc', 'vp8'],
]

for (const [element, codec] of ENCODERS) {
  test(`${element} follows a bitrate from 6 to 2 Mbit/s without a key frame`, async () => {
    await using relay = await openRealRelay()
    await using encoder = startEncoder()
    await encoder.process.hello()
    const { encoder: info } = await encoder.process.start(
      aRequest({ preference: { element, codec, fallback: 'deny' } }),
    )
    assert.equal(info.name, element)
    const link = await connect(encoder, relay.url)
    try {
      await collectStats(encoder, 2)
      const high = await collectStats(encoder, 3)
      await encoder.process.request({ type: 'bitrate', bitrateKbps: 2000 })
      await collectStats(encoder, 1)
      const low = await collectStats(encoder, 3)
      // A wrong unit makes the rate immovable: the picture is hard enough for twice the lower rate.
      assert.ok(mean(high) > 3000, `${statsText(high)} of 6000`)
      assert.ok(mean(high) < 6000 * 1.5, `${statsText(high)} of 6000`)
      assert.ok(mean(low) < 2000 * 1.2, `${statsText(low)} of 2000 after ${statsText(high)}`)
      assert.ok(mean(low) > 2000 * 0.5, `${statsText(low)} of 2000`)
      const keyFrames = low.at(-1)?.keyFrames
      assert.equal(keyFrames?.unasked, 0)
      assert.equal(keyFrames.start, 1)
    } finally {
      link.close()
    }
  })
}
