// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { fromStreamerEnv, holdsForMs, stillHolds, TOO_BUSY, VERDICT_REVISION } from '@nestri/protocol'
import type { DrawingTrial, GpuVerdict, StreamSettings } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import type { DrawingGpu } from '../gpu/choose-gpu.ts'
import { deadlinesFor } from './deadlines.ts'
import { findVerdict, type VerdictOptions } from './verdict.ts'
import { verdictKey } from './verdict-key.ts'

const HOUR_MS = 3_600_000
const GPU: DrawingGpu = {
  vendor: 'amd',
  name: '',
  driver: 'amdgpu',
  renderNode: '/dev/dri/renderD128',
  card: '',
  address: '0000:03:00.0',
  renderer: 'AMD Radeon RX 9070',
  indexOfMaker: 0,
  hasOthers: false,
}

function optionsOf(change: Partial<StreamSettings> = {}): VerdictOptions {
  const { settings } = fromStreamerEnv({ RELAY_URL: 'ws://none', NESTRI_ROOM: 'none', NESTRI_AUTH: 'open' })
  return {
    settings: { ...settings, videoEncoderType: 'hardware', capture: 'auto', videoRateControl: 'cbr', ...change },
    gpu: GPU,
    env: {},
    known: [],
    log: createLogger('test', 'silent'),
    signal: AbortSignal.abort(),
    onTrial: () => assert.fail('a trial began'),
  }
}

function verdictWith(key: string, ...problems: string[]): GpuVerdict {
  const trials = problems.map((problem) => ({
    format: 'h264' as const,
    zeroCopy: false,
    encoder: '',
    problem,
    frameMs: 0,
  }))
  return { key, card: '', atUnixMs: 100 * HOUR_MS, revision: VERDICT_REVISION, trials }
}

test('a room that can have no hardware encoder gets no verdict and no trial', async () => {
  for (const change of [{ gpuMode: 'none' }, { videoEncoderType: 'software' }, { videoEncoder: 'x264enc' }] as const)
    assert.equal(await findVerdict(optionsOf(change)), undefined)
})

test('the known verdict with the right key is returned itself', async () => {
  const own = verdictWith(verdictKey(optionsOf()), '')
  assert.equal(await findVerdict({ ...optionsOf(), known: [verdictWith('another', ''), own] }), own)
})

test('a verdict that an older operator has stripped of its exclusions does not count', async () => {
  const stripped = { ...verdictWith(verdictKey(optionsOf()), ''), revision: undefined } as unknown as GpuVerdict
  await assert.rejects(findVerdict({ ...optionsOf(), known: [stripped] }), /a trial began/)
})

test('a pass holds for good, and a failure or a card without encoders for a day', () => {
  assert.ok(stillHolds(verdictWith('', '', ''), 10_000 * HOUR_MS))
  for (const failed of [verdictWith('', '', 'the video is black'), verdictWith('')]) {
    const holds = [123, 125, 50].map((hours) => stillHolds(failed, hours * HOUR_MS))
    assert.deepEqual(holds, [true, false, false], 'also if the clock was set back')
  }
})

test("the key changes with card, drivers and the encoder's settings, and not with the game's", (t) => {
  const root = mkdtempSync(join(tmpdir(), 'nestri-key-'))
  t.after(() => rmSync(root, { recursive: true }))
  const write = (path: string, text: string): void => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, path), text, { mode: 0o755 })
  }
  const options = { ...optionsOf(), env: { PATH: join(root, 'bin') } }
  write('etc/ld.so.cache', '\0/usr/lib64/libc.so.6\0')
  const keyOf = (change: Partial<StreamSettings> = {}, gpu = GPU): string =>
    verdictKey({ ...options, gpu, settings: { ...options.settings, ...change } }, root)
  const keys = [keyOf()]
  write('usr/lib64/libunrelated.so', '')
  assert.equal(keyOf({ videoCodec: 'vp8', framerateFps: 30, videoBitrateKbps: 500, room: 'other' }), keys[0])

  for (const [path, text] of [
    ['usr/lib64/dri/radeonsi_drv_video.so', '25.0'],
    ['usr/lib64/dri/radeonsi_drv_video.so', '25.0.1'],
    ['usr/lib64/libgstreamer-1.0.so.0', ''],
    ['usr/lib64/gstreamer-1.0/libgstlibav.so', ''],
    ['usr/lib64/gbm/nvidia-drm_gbm.so', ''],
    ['usr/lib64/libvulkan_radeon.so', ''],
    ['sys/module/nvidia/version', '580.0'],
    ['dev/nvidia-modeset', ''],
    ['bin/labwc', ''],
    ['bin/Xwayland', ''],
  ] as const) {
    write(path, text)
    keys.push(keyOf())
  }
  keys.push(
    keyOf({}, { ...GPU, renderer: 'AMD Radeon RX 7600' }),
    keyOf({ videoEncoder: 'vah264enc' }),
    keyOf({ videoRateControl: 'cqp' }),
  )
  assert.equal(new Set(keys).size, keys.length)
  assert.notEqual(keyOf({ softwareRender: true }), keyOf())
})

test('a slow machine gets longer deadlines, which still fit into the start of a pod', () => {
  assert.deepEqual([500, 5_000, 60_000].map(deadlinesFor), [
    { frameMs: 6_000, totalMs: 60_000 },
    { frameMs: 20_000, totalMs: 150_000 },
    { frameMs: 30_000, totalMs: 240_000 },
  ])
})

test('a card whose desktops have all failed is tried again after minutes', () => {
  const drawing = { desktop: 'Xvfb', renderer: 'software', problem: 'out of memory', frames: [] }
  assert.deepEqual(
    [100.1, 100.2].map((hours) => stillHolds({ ...verdictWith('', ''), drawing }, hours * HOUR_MS)),
    [true, false],
  )
})

const OFFLOAD = { desktop: 'Xvfb with offload', offload: 'GLX offload', renderer: 'L4', problem: '', frames: [] }

test('a verdict that an older operator has stripped of its trial of direct frames does not count', async () => {
  const known = (drawing: DrawingTrial) => [{ ...verdictWith(verdictKey(optionsOf()), ''), drawing }]
  await assert.rejects(findVerdict({ ...optionsOf(), known: known(OFFLOAD) }), /a trial began/)
  assert.ok(await findVerdict({ ...optionsOf(), known: known({ ...OFFLOAD, direct: [] }) }))
})

test('failed direct frames are tried again after a day, and at once if the machine was too busy', async () => {
  const holdsAfter = async (problem: string) => {
    const run = async (): Promise<DrawingTrial> => ({ ...OFFLOAD, direct: [{ api: 'OpenGL', problem }] })
    const desktops = { names: [OFFLOAD.desktop], run }
    const verdict = await findVerdict({ ...optionsOf({ videoEncoderType: 'software' }), desktops, onTrial: () => {} })
    return holdsForMs({ ...(verdict ?? assert.fail()), withoutEncoder: 'it has none' })
  }
  const problems = ['', 'the video is wrong', TOO_BUSY]
  assert.deepEqual(await Promise.all(problems.map(holdsAfter)), [Infinity, 24 * HOUR_MS, 0])
})

test('an inconclusive verdict is not remembered, and one that excludes a path holds for a day', () => {
  const passed = verdictWith('', '')
  assert.equal(stillHolds({ ...passed, isInconclusive: true }, passed.atUnixMs), false)
  const trials = passed.trials.map((trial) => ({ ...trial, excluded: { names: ['a'], problem: 'black' } }))
  assert.deepEqual(
    [123, 125].map((hours) => stillHolds({ ...passed, trials }, hours * HOUR_MS)),
    [true, false],
  )
})
