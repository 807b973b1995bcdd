// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { EncoderInfo, GpuVerdict, PathTrial, VideoFormat } from '@nestri/protocol'
import { makeConfig } from './config.ts'
import { Formats } from './formats.ts'
import { hardwareModeEnv, inSoftwareMode } from './hardware-mode.ts'

const BASE = { RELAY_URL: 'ws://relay', NESTRI_ROOM: 'demo', NESTRI_AUTH: 'open' }
const MATCH = { VIDEO_MATCH_DEVICE: 'true' }

const settingsOf = (env: Record<string, string> = {}) => makeConfig({ ...BASE, ...env }, 2).settings

function trial(format: VideoFormat, change: Partial<PathTrial> = {}): PathTrial {
  return { format, zeroCopy: false, encoder: `va${format.slice(0, 4)}enc`, problem: '', frameMs: 1, ...change }
}

const verdictOf = (...trials: PathTrial[]): GpuVerdict => ({ key: 'k', card: 'card', atUnixMs: 1, trials })
const CARD = verdictOf(trial('av1', { problem: 'black' }), trial('h265'), trial('h264-high'), trial('h264'))

function open(env: Record<string, string>, verdict?: GpuVerdict, hasGpu = verdict !== undefined): Formats {
  return new Formats(settingsOf(env), { verdict, hasGpu })
}

const listed = (formats: Formats): string =>
  formats
    .list()
    .map(({ format, type, isUpgrade }) => `${isUpgrade ? '+' : ''}${format}${type === 'software' ? ' (CPU)' : ''}`)
    .join(', ')

const started = (codec: EncoderInfo['codec'], type: EncoderInfo['type']): EncoderInfo => ({
  name: 'enc',
  codec,
  type,
  memory: 'system',
  fallbackReason: '',
  rejected: [],
})

test('matchDevice offers the formats that passed their trial as upgrades', () => {
  assert.equal(listed(open(MATCH, CARD)), '+h265, +h264-high, h264, h265, h264-high, vp8 (CPU)')
})

test('a room that chose its codec, or lacks matchDevice, has no upgrades', () => {
  assert.equal(listed(open({ ...MATCH, VIDEO_CODEC: 'h265' }, CARD)), 'h265, h264, h264-high, vp8 (CPU)')
  assert.equal(listed(open({}, undefined, true)), 'h264, vp8 (CPU)')
  assert.equal(listed(open({ VIDEO_CODEC: 'av1' })), 'av1 (CPU), h264 (CPU), vp8 (CPU)')
})

test('a required encoder is never given up', () => {
  assert.equal(listed(open({ ...MATCH, VIDEO_ENCODER: 'vah264enc' }, CARD)), 'h264')
  for (const required of [{ NESTRI_ENCODER_FALLBACK: 'deny' }, { ZERO_COPY: 'true' }]) {
    const formats = open({ ...required, VIDEO_CODEC: 'h265' }, undefined, true)
    assert.equal(listed(formats), 'h265, h264')
    formats.onFailed('h264')
    assert.equal(listed(formats), 'h265')
  }
})

test('a room that starts in VP8 for its first device can return to the card', () => {
  const formats = open({ ...MATCH, VIDEO_CODEC: 'vp8', VIDEO_PREFERRED_FORMAT: 'h264' }, CARD)
  formats.onStarted('vp8', started('vp8', 'software'))
  assert.equal(listed(formats), '+h265, +h264-high, +h264, vp8 (CPU), h264, h265, h264-high')
  assert.equal(formats.list()[2]?.isPreferred, true)
})

test('a format that was listed for hardware never starts in software', () => {
  const formats = open(MATCH, CARD)
  assert.equal(formats.preferenceFor('h264').fallback, 'deny')
  assert.deepEqual(formats.preferenceFor('h265'), {
    codec: 'h265',
    h264Profile: 'baseline',
    bitDepth: 8,
    type: 'hardware',
    fallback: 'deny',
    element: 'vah265enc',
  })
})

test('a format whose hardware encoder has failed is not tried on the card again', () => {
  const formats = open(MATCH, CARD)
  formats.onFailed('h264')
  assert.deepEqual(formats.preferenceFor('h264'), { type: 'software', fallback: 'deny' })
})

test('starts correct the list', () => {
  const formats = open(MATCH, CARD)
  formats.onFailed('h265')
  formats.onFailed('h264-high')
  formats.onFailed('vp8')
  formats.onStarted('h264', started('h264', 'software'))
  assert.equal(listed(formats), 'h264 (CPU)')
  const high = open({ VIDEO_H264_PROFILE: 'high' }, undefined, true)
  high.onStarted('h264-high', started('h264', 'software'))
  assert.equal(listed(high), 'h264 (CPU), vp8 (CPU)')
})

test('a trial of zero copy counts only with autoZeroCopy, and not for 10 bits', () => {
  const verdict = verdictOf(trial('h265'), trial('h265', { zeroCopy: true }))
  const env = { VIDEO_CODEC: 'h265', AUTO_ZERO_COPY: 'true' }
  assert.equal(open(env, verdict).zeroCopyTrial('h265')?.problem, '')
  assert.equal(open({ ...env, VIDEO_BIT_DEPTH: '10' }, verdict).zeroCopyTrial('h265'), undefined)
  assert.equal(open({ ...MATCH, VIDEO_CODEC: 'h265' }, verdict).zeroCopyTrial('h265'), undefined)
})

test('the hardware mode needs a passed trial, and the CPU gets no more than the own mode', () => {
  const env = { VIDEO_HARDWARE_MODE: '3440x1440@120:30000-40000' }
  const own = settingsOf(env)
  assert.equal(hardwareModeEnv(own, undefined), undefined)
  assert.equal(hardwareModeEnv(own, verdictOf(trial('h264', { problem: 'black' }), trial('h265'))), undefined)
  const large = settingsOf({ ...env, ...hardwareModeEnv(own, CARD) })
  const modeOf = ({ resolution, framerateFps, videoMaxBitrateKbps }: typeof own) =>
    `${resolution.widthPx}x${resolution.heightPx}@${framerateFps} ${videoMaxBitrateKbps}`
  assert.equal(modeOf(large), '3440x1440@120 40000')
  assert.equal(modeOf(inSoftwareMode(large, own)), '1484x622@60 8000')
  assert.equal(hardwareModeEnv(settingsOf({ ...env, VIDEO_PIXEL_ART: 'true' }), CARD)?.['RESOLUTION'], undefined)
})
