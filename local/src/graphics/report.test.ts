// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NESTRI_ROOM_DEFAULT_SPEC as SPEC } from '@nestri/protocol'
import type { EncoderInfo } from '@nestri/protocol'
import { GraphicsReport } from './report.ts'

const ON_GPU: EncoderInfo = {
  name: 'vah264enc',
  codec: 'h264',
  type: 'hardware',
  memory: 'system',
  renderer: 'AMD Radeon RX 7600 (radeonsi, LLVM 19)',
  fallbackReason: '',
  rejected: [],
}
const FAILED: EncoderInfo = { ...ON_GPU, name: 'x264enc', type: 'software', fallbackReason: 'vah264enc failed: ' }
const ON_CPU: EncoderInfo = { ...FAILED, renderer: 'software', rendererReason: 'labwc is missing.' }
const TAKEOVER = 'encoder: vah264enc failed; x264enc takes over on the CPU'

test('the terminal says why an API misses the card', () => {
  const frame = { bits: 64, onGpu: false, detail: 'the CPU draws: a device is missing' } as const
  const info = {
    ...ON_GPU,
    drawing: [{ ...frame, api: 'Vulkan' }],
    eglDrawing: [{ ...frame, api: 'EGL' }],
  } satisfies EncoderInfo
  const report = new GraphicsReport(SPEC, { withoutGpu: false, expectsGpu: true })
  assert.deepEqual(report.update(info), ['Vulkan and EGL: the CPU draws: a device is missing.'])
})

test('a card that fails at the start is reported once, with the reasons', () => {
  const report = new GraphicsReport(SPEC, { withoutGpu: false, expectsGpu: true })
  assert.deepEqual(
    [ON_CPU, null, ON_CPU].flatMap((info) => report.update(info)),
    ['renderer: labwc is missing.', TAKEOVER],
  )
  assert.equal(report.view?.cpuReason, 'Drawing: labwc is missing. Encoding: vah264enc failed.')
})

test('a card that fails during play and comes back gets a line each time, even if it was not expected', () => {
  const report = new GraphicsReport(SPEC, { withoutGpu: false, expectsGpu: false })
  assert.deepEqual(
    [ON_GPU, FAILED, ON_GPU].flatMap((info) => report.update(info)),
    [TAKEOVER, 'now encoded by vah264enc (hardware), drawn by AMD Radeon RX 7600, H.264 from copied frames'],
  )
  assert.equal(report.view?.cpuReason, undefined)
})

test('the terminal says when frames come directly from the game, and when that has ended', () => {
  const report = new GraphicsReport(SPEC, { withoutGpu: false, expectsGpu: true })
  const direct = { ...ON_GPU, directFrames: true } as const
  assert.deepEqual(
    [ON_GPU, direct, direct, ON_GPU].flatMap((info) => report.update(info)).map((line) => line.split(', ').at(-1)),
    ['H.264 with frames directly from the game', 'H.264 from copied frames'],
  )
})

test('a room that cannot expect a GPU prints no problem, and its status says why', () => {
  const none = { ...SPEC, gpu: { ...SPEC.gpu, mode: 'none' } } as const
  for (const [spec, withoutGpu, expectsGpu, reason] of [
    [SPEC, false, false, 'No GPU was found on this machine.'],
    [none, true, true, 'Nestri was started with --without-gpu.'],
    [none, false, true, 'The room has gpu.mode: none.'],
  ] as const) {
    const report = new GraphicsReport(spec, { withoutGpu, expectsGpu })
    assert.deepEqual([report.update(ON_CPU), report.view?.cpuReason], [[], reason])
  }
})
