// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NESTRI_ROOM_API_VERSION, NESTRI_ROOM_DEFAULT_SPEC as DEFAULTS, toStreamerEnv } from '@nestri/protocol'
import type { Environment, NestriRoomSpec } from '@nestri/protocol'
import { ordinaryEnv } from '../plan/session-environment.ts'
import { readCard, withGraphics } from './choice.ts'

function launched(part: Partial<NestriRoomSpec>, env: Environment, withoutGpu = false) {
  const given = {
    apiVersion: NESTRI_ROOM_API_VERSION,
    kind: 'NestriRoom',
    metadata: { name: 'a' },
    spec: { ...DEFAULTS, ...part },
  } as const
  const { room, notes } = withGraphics(given, { withoutGpu }, env)
  return { env: toStreamerEnv(room.spec), notes }
}

test('GPU_* and AMD_DEBUG reach the runner, and mode auto as a value that it knows', () => {
  for (const env of [{ GPU_VENDOR: 'nvidia', GPU_NAME: 'RTX', GPU_INDEX: '1' }, { GPU_CARD_PATH: '/dev/dri/card1' }])
    assert.partialDeepStrictEqual(launched({ gpu: { ...DEFAULTS.gpu, mode: 'auto' } }, env).env, {
      ...env,
      NESTRI_GPU_MODE: 'exclusive',
    })
  assert.deepEqual(ordinaryEnv({ AMD_DEBUG: 'lowlatencyenc', AMD_KEY: 'a' }), { AMD_DEBUG: 'lowlatencyenc' })
})

test("a room's own card wins, with a note", () => {
  const { env, notes } = launched({ gpu: { ...DEFAULTS.gpu, vendor: 'amd' } }, { GPU_VENDOR: 'nvidia' })
  assert.equal(env['GPU_VENDOR'], 'amd')
  assert.match(notes.join(), /^GPU_VENDOR: not used, because the room has its own choice/)
})

test('wrong and contradicting variables are named', () => {
  assert.throws(() => readCard({ GPU_VENDOR: 'nvidea' }), /GPU_VENDOR=nvidea is not valid/)
  assert.throws(() => readCard({ GPU_INDEX: '0', GPU_CARD_PATH: '/dev/dri/card1' }), /GPU_CARD_PATH=.*beside it/)
})

test('--without-gpu also overrides a room that insists on a hardware encoder', () => {
  const video = { ...DEFAULTS.video, encoder: { type: 'hardware', name: 'nvh264enc', fallback: 'deny' } } as const
  const { env } = launched({ video, pipeline: { zeroCopy: true, softwareRender: false } }, {}, true)
  assert.partialDeepStrictEqual(env, { NESTRI_GPU_MODE: 'none', VIDEO_ENCODER_TYPE: 'software', ZERO_COPY: 'false' })
  assert.ok(!env['VIDEO_ENCODER'])
})
