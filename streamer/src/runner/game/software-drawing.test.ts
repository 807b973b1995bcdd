// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { withSoftwareDrawing } from './software-drawing.ts'

const PADS = { LD_PRELOAD: '/run/$LIB/pads.so' }
const RATES = { refreshRateHz: 0, framerateFps: 40 }

test("keeps the room's own variables and libraries", () => {
  assert.deepEqual(withSoftwareDrawing({ SDL_FRAMEBUFFER_ACCELERATION: '1', LD_PRELOAD: 'hud.so' }, PADS, RATES), {
    SDL_FRAMEBUFFER_ACCELERATION: '1',
    LD_PRELOAD: 'hud.so:/run/$LIB/libnestri-drawing.so',
    NESTRI_VSYNC_HZ: '60',
  })
})

test("on Wayland, takes labwc's rate and leaves SDL's window surfaces alone", () => {
  const game = { WAYLAND_DISPLAY: 'wayland-0' }
  assert.deepEqual(withSoftwareDrawing(game, {}, RATES), { ...game, NESTRI_VSYNC_HZ: '80' })
})
