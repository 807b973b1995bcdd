// SPDX-License-Identifier: Apache-2.0
// The doctor's encoder test on GStreamer's real NVENC and VA-API elements, over the test drivers. The streams have the
// headers of x264 and x265, so settings are checked by what the elements ask of the drivers.

import assert from 'node:assert/strict'
import { after, afterEach, describe, test } from 'node:test'
import { type DriverCall, openTestGpu, type TestGpu } from '@nestri/gpu-drivers'
import { waitFor } from '@nestri/runtime'
import { runScenario, type ScenarioReport } from '../src/scenario/run-scenario.ts'
import { makeConfig } from '../src/stream/config.ts'
import { withEditedLaunch } from './support/encoder.ts'
import { aRequest } from './support/requests.ts'
import { streamerEnvironment } from './support/streamer.ts'

const VIDEO = { widthPx: 384, heightPx: 216, framerateFps: 15, bitrateKbps: 600, maxBitrateKbps: 2400 }
const ON_AMD = { mode: 'exclusive', vendor: 'amd', index: -1, cardPath: '' } as const

async function run({ env }: Pick<TestGpu, 'env'>, { video, preference }: Parameters<typeof aRequest>[0] = {}) {
  const request = aRequest({
    video: { ...VIDEO, ...video },
    preference: { type: 'hardware', fallback: 'deny', ...preference },
  })
  return await runScenario(request, makeConfig({ ...streamerEnvironment('ws://none'), ...env }, 2).encoderEnv)
}

const unpassed = ({ steps }: ScenarioReport) =>
  steps
    .filter(({ outcome }) => outcome !== 'pass')
    .map(({ outcome, title, problems }) => [`${outcome} ${title}`, ...problems].join(': '))
const resultOf = ({ steps }: ScenarioReport, title: string) =>
  steps.find((step) => step.title === title)?.result ?? assert.fail(title)
const distinct = <Call extends DriverCall>(calls: Call[], field: keyof Call) => [
  ...new Set(calls.map((call) => call[field])),
]

function passes(report: ScenarioReport, encoder: string) {
  assert.deepEqual([report.encoder, ...unpassed(report)], [encoder])
}

/** One for all tests of a suite, because GStreamer scans its plugins for each. */
async function sharedGpu(...cards: Parameters<typeof openTestGpu>[0]) {
  const gpu = await openTestGpu(cards)
  afterEach(() => gpu.reset())
  after(() => gpu[Symbol.dispose]())
  return gpu
}

function reportsFaults(gpu: TestGpu) {
  test('a driver that fails in the middle fails that step, and the rest is skipped', async () => {
    const running = run(gpu, { video: { widthPx: 1920, heightPx: 1080, bitrateKbps: 8000 } })
    await waitFor(() => gpu.calls('open').length > 1, {
      what: 'the session after the probe',
      deadlineMs: 30_000,
      everyMs: 10,
    })
    gpu.set({ fault: 'error' })
    assert.match((await running).steps.map(({ outcome }) => outcome).join(' '), /^(pass )*fail( skip)+$/)
  })
}

describe('NVENC', async () => {
  const gpu = await sharedGpu('nvidia')

  test('passes every step, changes its bitrate without a key frame, and has a small buffer', async () => {
    const report = await run(gpu)
    passes(report, 'nvautogpuh264enc (CUDAMemory)')
    assert.deepEqual(
      ['lower bitrate', 'higher bitrate'].map((title) => resultOf(report, title).keyFrames),
      [0, 0],
    )
    const settings = gpu.calls('configure')
    assert.deepEqual(distinct(settings, 'bFrames'), [0])
    for (const opened of settings.filter(({ session }, index) => session !== settings[index - 1]?.session)) {
      const frames = (opened.bufferKbit / opened.bitrateKbps) * VIDEO.framerateFps
      assert.ok(frames > 1.4 && frames < 1.6, JSON.stringify(opened))
    }
  })

  test('passes with H.265', async () => {
    passes(await run(gpu, { preference: { codec: 'h265' } }), 'nvautogpuh265enc (CUDAMemory)')
  })

  test('passes without cudaupload, with the High profile', async () => {
    const excluded = [{ name: 'nvautogpuh264enc (CUDAMemory)', reason: 'test' }]
    passes(await run(gpu, { preference: { excluded, h264Profile: 'high' } }), 'nvautogpuh264enc (system)')
  })

  test('without a free session, only the second rendition fails', async () => {
    gpu.set({ sessions: 1 })
    assert.match(unpassed(await run(gpu)).join('\n'), /^fail second rendition: .*\nskip second rendition grows$/)
  })

  reportsFaults(gpu)
})

describe('VA-API on AMD', async () => {
  const gpu = await sharedGpu('amd')

  test("passes every step with padded frames, scales on the GPU, and gets Mesa's settings", async () => {
    const report = await run(gpu, { preference: { gpu: ON_AMD } })
    passes(report, 'vah264enc (VAMemory)')
    const settings = gpu.calls('configure')
    assert.deepEqual(
      (['qualityLevel', 'referenceFrames', 'bFrames'] as const).map((field) => distinct(settings, field)),
      [[2], [1], [0]],
    )
    assert.deepEqual(distinct(gpu.calls('open'), 'lowLatency'), [1])
    assert.deepEqual(distinct(gpu.calls('scale'), 'widthPx'), [192, 384])
    assert.ok(
      gpu.calls('frame').every(({ bytes }) => bytes > 1000),
      'the driver pads every frame',
    )
    assert.ok(resultOf(report, 'still screen').bitrateKbps < 30)
  })

  test('passes with H.265', async () => {
    passes(await run(gpu, { preference: { codec: 'h265' } }), 'vah265enc (VAMemory)')
  })

  test('passes without vapostproc, and keeps one reference frame at the highest quality', async () => {
    const preference = { gpu: ON_AMD, excluded: [{ name: 'vah264enc (VAMemory)', reason: 'test' }] }
    passes(await run(gpu, { video: { latency: 'highest-quality' }, preference }), 'vah264enc (system)')
    const settings = gpu.calls('configure')
    assert.deepEqual([distinct(settings, 'qualityLevel'), distinct(settings, 'referenceFrames')], [[4], [1]])
  })

  test('the test finds a picture that stays cropped after a resize', async () => {
    const withoutFix = withEditedLaunch('drop-allocation=true', 'drop-allocation=false')
    const problems = unpassed(await run({ env: { ...gpu.env, ...withoutFix } })).join('\n')
    assert.match(problems, /fail whole desktop again: the decoded picture differs from the source/)
  })

  reportsFaults(gpu)
})

describe('VA-API on Intel', () => {
  test('the low-power encoder passes every step', async () => {
    using gpu = await openTestGpu(['intel'])
    passes(await run(gpu), 'vah264lpenc (VAMemory)')
    assert.deepEqual(distinct(gpu.calls('configure'), 'qualityLevel'), [6])
  })

  test('without rate control, the report names the HuC firmware', async () => {
    using gpu = await openTestGpu(['intel'], { lacksRateControl: true })
    assert.match(unpassed(await run(gpu)).join('\n'), /^fail start: .*HuC firmware/)
  })
})

for (const element of ['nestrix264enc', 'x264enc', 'openh264enc']) {
  test(`${element} uses one reference frame, as Moonlight apps need`, async () => {
    for (const latency of ['lowest-latency', 'highest-quality'] as const) {
      const report = await run({ env: {} }, { video: { latency, framerateFps: 5 }, preference: { element } })
      assert.equal(resultOf(report, 'start').referenceFrames, 1, latency)
    }
  })
}
