// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NESTRI_GAME_DEFAULT_SPEC, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { sessionSpec } from './session.ts'

const {
  gpu,
  video: { codec: _, ...video },
} = NESTRI_ROOM_DEFAULT_SPEC
const graphics = { vendor: 'nvidia', name: '4070', codec: 'av1' } as const

test("a session takes the library's card and codec, unless its game chooses", () => {
  for (const [room, expected] of [
    [{}, 'nvidia,4070,av1'],
    [{ gpu: { ...gpu, mode: 'auto' }, video }, 'nvidia,4070,av1'],
    [{ video: { ...video, codec: 'h264' } }, 'nvidia,4070,h264'],
    [{ video: { ...video, h264Profile: 'high' } }, 'nvidia,4070,h264'],
    [{ video: { ...video, encoder: { ...video.encoder, name: 'vah264enc' } } }, 'auto,,h264'],
    [{ gpu: { ...gpu, vendor: 'amd' } }, 'amd,,av1'],
    [{ gpu: { ...gpu, index: 0 } }, 'auto,,av1'],
    [{ gpu: { ...gpu, cardPath: '/dev/dri/card1' } }, 'auto,,av1'],
    [{ gpu: { ...gpu, resourceName: 'amd.com/gpu' } }, 'auto,,av1'],
    [{ gpu: { ...gpu, mode: 'none' } }, 'auto,,av1'],
  ] as const) {
    const game = { ...NESTRI_GAME_DEFAULT_SPEC, title: 'Kart', room }
    const spec = sessionSpec(game, { home: '', seconds: 0, graphics, video: { framerate: 30 } })
    assert.equal([spec.gpu.vendor, spec.gpu.name, spec.video.codec].join(), expected)
    assert.equal(sessionSpec(game).video.codec, 'h264')
  }
})
