// SPDX-License-Identifier: Apache-2.0
// A real runner's video in every codec, as a viewer gets it on its WebSocket, decoded by GStreamer.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { after, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { spawnChild, waitFor } from '@nestri/runtime'
import { baseEnv, inviteClaims, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'

const RUNNER = fileURLToPath(new URL('../../streamer/src/runner/main.ts', import.meta.url))
const DECODERS = {
  h264: 'h264parse ! avdec_h264 output-corrupt=false',
  h265: 'h265parse ! avdec_h265 output-corrupt=false',
  vp8: 'ivfparse ! vp8dec',
  av1: 'ivfparse ! av1parse ! av1dec',
}
const [WIDTH, HEIGHT, FRAMES] = [640, 360, 12]
const HAS_AV1 = !/ 1\.2[0-3]\./.test(execFileSync('gst-launch-1.0', ['--version'], { encoding: 'utf8' }))
const relay = await startRelay()
after(async () => await relay[Symbol.asyncDispose]())

function asIvf(fourcc: string, frames: Uint8Array[]): Buffer {
  const header = Buffer.alloc(32)
  header.write(`DKIF\0\0\x20\0${fourcc}`)
  for (const [index, value] of [WIDTH + (HEIGHT << 16), 10, 1, frames.length].entries()) {
    header.writeUInt32LE(value, 12 + 4 * index)
  }
  const sized = frames.flatMap((frame, index) => [Buffer.from(Uint32Array.of(frame.length, index, 0).buffer), frame])
  return Buffer.concat([header, ...sized])
}

for (const [codec, decoder] of Object.entries(DECODERS)) {
  const skip = codec === 'av1' && !HAS_AV1 && 'rooms need GStreamer 1.24 for AV1'
  test(`every frame of ${codec} decodes to a new picture, and says when it was captured`, { skip }, async (t) => {
    const lines: string[] = []
    const runner = spawnChild({
      name: 'runner',
      command: process.execPath,
      args: ['--conditions=source', RUNNER],
      env: {
        ...baseEnv(),
        RELAY_URL: relay.url.replace('http', 'ws'),
        NESTRI_ROOM: codec,
        NESTRI_TOKEN: await relay.keys.sign(runnerClaims(codec, { epoch: 0 })),
        NESTRI_CAPTURE: 'test',
        AUDIO_CAPTURE_METHOD: 'none',
        VIDEO_ENCODER_TYPE: 'software',
        VIDEO_CODEC: codec,
        RESOLUTION: `${WIDTH}x${HEIGHT}`,
        FRAMERATE: '10',
      },
      onStderr: (line) => lines.push(line),
    })
    t.after(async () => await runner.stop({ graceMs: 5_000 }))
    const token = await relay.keys.sign(inviteClaims(codec, 'spectator'))
    const startedAtMs = Date.now()
    using viewer = new TestViewer({ url: relay.url, room: codec, token, onSocket: true })
    const isOver = () => viewer.frames.length >= FRAMES || runner.status !== undefined
    await waitFor(isOver, { what: 'frames', deadlineMs: 40_000 })
    assert.equal(runner.status, undefined, lines.join('\n'))
    const frames = viewer.frames.slice(0, FRAMES)
    assert.ok(frames.every((frame) => frame.decoder.startsWith(codec)))
    assert.ok(frames.some(({ capturedAtMs }) => capturedAtMs > startedAtMs && capturedAtMs < Date.now()))
    assert.ok(frames.some(({ isKey }) => !isKey))

    const data = frames.map((frame) => frame.data)
    const input = codec.startsWith('h') ? Buffer.concat(data) : asIvf(codec === 'vp8' ? 'VP80' : 'AV01', data)
    const pipeline = `-q fdsrc ! ${decoder} ! videoconvert ! video/x-raw,format=GRAY8 ! fdsink sync=false`
    const pixels = execFileSync('gst-launch-1.0', pipeline.split(' '), { input, maxBuffer: 2 ** 24 })
    assert.equal(pixels.length, FRAMES * WIDTH * HEIGHT)
    const pictures = frames.map((_, index) =>
      pixels.toString('latin1', index * WIDTH * HEIGHT, (index + 1) * WIDTH * HEIGHT),
    )
    assert.equal(new Set(pictures).size, FRAMES)
  })
}
