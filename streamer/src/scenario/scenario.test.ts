// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { aRequest } from '../../test/support/requests.ts'
import type { LoopbackResult } from '../addon/loopback.ts'
import { failureOf, formatEncoderTest } from './report.ts'
import type { StepReport } from './run-scenario.ts'
import { problemsOf, scenarioSteps } from './steps.ts'

const { video } = aRequest()
const GOOD: LoopbackResult = {
  widthPx: 1280,
  heightPx: 720,
  psnrDb: 45,
  bitrateKbps: 1400,
  keyFrames: 1,
  wrongTimestamps: 0,
  referenceFrames: 1,
  colorimetry: 'bt709',
  encodeMsP50: 2,
  encodeMsP99: 12.34,
}

function problems(title: string, change: Partial<LoopbackResult>, previous?: LoopbackResult): string {
  const step = scenarioSteps(video).find((one) => one.title === title) ?? assert.fail(title)
  return problemsOf(step, 'h264', { ...GOOD, ...change }, previous).join('; ')
}

test('each kind of wrong result is named', () => {
  assert.equal(problems('start', {}), '')
  assert.equal(problems('smaller video', {}), 'the video is 1280x720, not 640x360')
  assert.match(problems('start', { psnrDb: 19 }), /differs from the source/)
  assert.match(problems('start', { keyFrames: 2 }), /2 key frames/)
  assert.match(problems('start', { wrongTimestamps: 3 }), /lost their timestamps/)
  assert.match(problems('start', { colorimetry: '' }), /not described/)
  assert.match(problems('key frame on request', { keyFrames: 0 }), /no key frame/)
  assert.equal(problems('lower bitrate', { bitrateKbps: 5000 }), 'it spends 5000 of 1500 kbit/s')
  assert.equal(problems('still screen', { bitrateKbps: 5990 }), 'it spends 5990 of 6000 kbit/s')
})

test('the bitrate must rise only if the lower one limited the encoder', () => {
  assert.equal(problems('higher bitrate', {}, GOOD), 'it stays at 1400 kbit/s')
  assert.equal(problems('higher bitrate', { bitrateKbps: 700 }, { ...GOOD, bitrateKbps: 700 }), '')
})

test('the report has a line for each step, and fails without any encoder', () => {
  const passed: StepReport = { title: 'start', outcome: 'pass', problems: [], result: { ...GOOD, referenceFrames: 3 } }
  const failed: StepReport = { title: 'resize', outcome: 'fail', problems: ['no frame'] }
  const reportOf = (...steps: StepReport[]) => ({
    machine: [],
    video,
    encoders: [{ codec: 'h264', gstreamer: '', encoder: 'vah264enc', steps } as const],
  })
  const text = formatEncoderTest(reportOf(passed, failed))
  assert.match(text, /pass +start +encode p50 +2\.0 ms, p99 12\.3 ms\n +FAIL +resize\n +no frame\n.*3 reference frames/)
  assert.equal(failureOf(reportOf(passed)), undefined)
  assert.match(failureOf(reportOf(passed, failed)) ?? '', /^1 of 2 steps failed/)
  assert.match(failureOf(reportOf()) ?? '', /^No hardware encoder/)
})
