// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import type { DirectApi } from '@nestri/protocol'
import { FrameLimiter } from './frame-limiter.ts'
import { COUNTS_BYTES, GameFrameRate } from './game-frame-rate.ts'

function envOf(game: Record<string, string>, settings = {}, isDrawnByCpu = false, directApis: DirectApi[] = []) {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'limiter-'))
  using limiter = FrameLimiter.open({ folder: folder.path, env: { LD_PRELOAD: '/run/$LIB/pads.so' } })
  assert.ok(limiter)
  return limiter.env(
    game,
    { refreshRateHz: 0, framerateFps: 40, maxGameFps: -1, ...settings },
    { isDrawnByCpu, directApis },
  )
}

test("keeps the room's own variables, libraries and data folders", () => {
  const env = envOf({ SDL_FRAMEBUFFER_ACCELERATION: '1', LD_PRELOAD: 'hud.so', XDG_DATA_DIRS: '/own' }, {}, true)
  assert.equal(env['SDL_FRAMEBUFFER_ACCELERATION'], '1')
  assert.equal(env['LD_PRELOAD'], 'hud.so:/run/$LIB/libnestri-drawing.so')
  assert.match(env['XDG_DATA_DIRS'] ?? '', /^\/own:\/.*\/share$/)
  assert.match(envOf({})['XDG_DATA_DIRS'] ?? '', /^\/usr\/local\/share:\/usr\/share:/)
})

test('vsync gives 60 Hz or a higher frame rate, and the limit without it can be changed or lifted', () => {
  const rates = (settings: object) => ['NESTRI_VSYNC_HZ', 'NESTRI_MAX_FPS'].map((name) => envOf({}, settings)[name])
  assert.deepEqual(rates({}), ['60', '125'])
  assert.deepEqual(rates({ framerateFps: 144 }), ['144', '144'])
  assert.deepEqual(rates({ refreshRateHz: 50, maxGameFps: 30 }), ['50', '30'])
  assert.deepEqual(rates({ maxGameFps: 0 }), ['60', '0'])
})

test("SDL's software renderer is chosen only if the CPU draws", () => {
  const sdl = (env: Record<string, string>) => [env['NESTRI_CPU_DRAWS'], env['SDL_FRAMEBUFFER_ACCELERATION']]
  assert.deepEqual(sdl(envOf({})), [undefined, undefined])
  assert.deepEqual(sdl(envOf({}, {}, true)), ['1', '0'])
  assert.deepEqual(sdl(envOf({ WAYLAND_DISPLAY: 'wayland-0' }, {}, true)), ['1', undefined])
})

test('only the given APIs get the socket for direct frames, and the room can switch each off', () => {
  const direct = (env: Record<string, string>) => [env['NESTRI_DIRECT_OPENGL'], env['NESTRI_DIRECT_VULKAN']]
  assert.deepEqual(direct(envOf({})), [undefined, undefined])
  assert.match(direct(envOf({}, {}, false, ['OpenGL'])).join(), /^\/.*\/\.root\/d,$/)
  for (const yes of ['1', 'true'])
    assert.equal(direct(envOf({ DISABLE_NESTRI_DIRECT_FRAMES: yes }, {}, false, ['OpenGL', 'Vulkan'])).join(), ',')
  const switchedOff = envOf({ NESTRI_DIRECT_OPENGL: 'off' }, {}, false, ['OpenGL', 'Vulkan'])
  assert.match(direct(switchedOff).join(), /^off,\/.*\/\.root\/d$/)
})

function counts(...first: number[]) {
  const all = new Uint32Array(COUNTS_BYTES / 4)
  all.set(first)
  return all
}

test("the game's rate is that of its busiest window, unknown before its first frame, and 0 when it stops", () => {
  const rate = new GameFrameRate()
  assert.deepEqual(rate.next(counts(), 0), {})
  assert.deepEqual(rate.next(counts(), 1_000), {})
  const playing = counts(10, 0, 120, 360_000)
  assert.deepEqual(rate.next(playing, 3_000), { gameFramesPerSecond: 60, gameFrameWaitMs: 3 })
  assert.deepEqual(rate.next(playing, 4_000), { gameFramesPerSecond: 0 })
})

test('counters may wrap around, and forged ones give bounded figures', () => {
  const rate = new GameFrameRate()
  rate.next(counts(2 ** 32 - 10, 2 ** 32 - 1_000), 0)
  assert.deepEqual(rate.next(counts(50, 59_000), 1_000), { gameFramesPerSecond: 60, gameFrameWaitMs: 1 })
  assert.equal(rate.next(counts(49, 0), 2_000).gameFramesPerSecond, 10_000)
})
