// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import type { TestContext } from 'node:test'
import { fitGameVideo } from './game-video.ts'
import { RetroArchConfig } from './retroarch/config-file.ts'
import { systemCoreInfo } from './retroarch/core-info.ts'
import { hasOwnLook, needsNoOpenGl } from './retroarch/video.ts'

const ON_CPU = { SDL_FRAMEBUFFER_ACCELERATION: '0' }
const STRETCHED = { VIDEO_ASPECT_RATIO: '4:3' }

/** RetroArch has stored its defaults in it. */
function aHome(t: TestContext, settings: Record<string, string> = {}) {
  const HOME = mkdtempSync(join(tmpdir(), 'nestri-video-'))
  t.after(() => rmSync(HOME, { recursive: true }))
  const config = () => new RetroArchConfig({ HOME })
  config().set({ video_driver: 'gl', menu_driver: 'xmb', aspect_ratio_index: 22, ...settings })
  return {
    env: { HOME },
    config,
    drivers: () => `${config().get('video_driver')} ${config().get('menu_driver')}`,
    start: (env: Record<string, string>, command = 'retroarch -L gambatte') =>
      fitGameVideo(command.split(' '), { HOME, ...env }, assert.fail),
    put: (name: string, text: string) => {
      mkdirSync(dirname(join(HOME, name)), { recursive: true })
      writeFileSync(join(HOME, name), text)
      return join(HOME, name)
    },
  }
}

test('stored defaults give way for one run, and return on a GPU even after a crash', (t) => {
  const { start, drivers, env } = aHome(t)
  const end = start({ ...ON_CPU, ...STRETCHED })
  assert.deepEqual([drivers(), hasOwnLook(env)], ['sdl2 rgui', false])
  end()
  assert.equal(drivers(), 'gl xmb')
  start(ON_CPU)
  start({})
  assert.equal(drivers(), 'gl xmb')
})

test("a player's return to a default is their own choice from then on", (t) => {
  const { start, drivers, config, env } = aHome(t)
  const end = start({ ...ON_CPU, ...STRETCHED })
  config().set({ video_driver: 'gl', aspect_ratio_index: 22 })
  end()
  start(ON_CPU)()
  start(ON_CPU)
  assert.deepEqual([drivers(), hasOwnLook(env)], ['gl xmb', true])
})

test("the player's drivers, the room's variables and upright games keep OpenGL", (t) => {
  for (const [settings, env, command] of [
    [{ video_driver: 'glcore' }, {}, undefined],
    [{ menu_driver: 'glui' }, {}, undefined],
    [{}, { SDL_RENDER_DRIVER: 'opengl' }, undefined],
    [{}, {}, 'retroarch -L fbneo'],
    [{}, {}, 'retroarch -L gambatte --appendconfig own.cfg'],
  ] as const) {
    const { start, drivers } = aHome(t, settings)
    const before = drivers()
    start({ ...ON_CPU, ...env }, command)
    assert.equal(drivers(), before)
  }
})

test("an image without OpenGL replaces the player's drivers too, and they return even after a crash", (t) => {
  const small = { ...ON_CPU, RETROARCH_WITHOUT_OPENGL: '1' }
  const { start, drivers, config } = aHome(t, { menu_driver: 'glui' })
  const end = start(small)
  assert.equal(drivers(), 'sdl2 rgui')
  config().set({ video_driver: 'gl' })
  end()
  start(small)
  assert.equal(drivers(), 'sdl2 rgui')
  start(small)()
  start(ON_CPU)
  assert.equal(drivers(), 'gl glui')
})

test('a shader keeps OpenGL and a large desktop', (t) => {
  const { start, drivers, put, env } = aHome(t, { video_shader_enable: 'true' })
  put('.config/retroarch/config/Gambatte/Gambatte.glslp', '')
  start(ON_CPU)
  assert.deepEqual([drivers(), hasOwnLook(env)], ['gl xmb', true])
})

test('a record behind a link is a warning, and changes nothing', (t) => {
  const { drivers, put, config, env } = aHome(t)
  const [other, warn] = [put('other', 'mine'), t.mock.fn()]
  symlinkSync(other, join(config().folder, 'nestri-video.json'))
  fitGameVideo(['retroarch'], { ...env, ...ON_CPU }, warn)
  assert.deepEqual([drivers(), readFileSync(other, 'utf8'), warn.mock.callCount()], ['gl xmb', 'mine', 1])
})

test("Doom loses its border, unless the view's size is the player's own", (t) => {
  for (const [stored, played] of [
    [9, 10],
    [7, 7],
  ]) {
    const { start, put } = aHome(t)
    const file = put('.local/share/chocolate-doom/default.cfg', `screenblocks  ${stored}\n`)
    start({}, 'chocolate-doom')
    assert.equal(readFileSync(file, 'utf8'), `screenblocks  ${played}\n`)
  }
})

test('a room does without GLX only if neither the player nor any core in the menu can need OpenGL', (t) => {
  if (systemCoreInfo('nestopia', 'corename').length === 0) return t.skip('needs libretro-core-info')
  const needsNone = (settings: Record<string, string>, core: string, env = {}) => {
    const home = aHome(t, { libretro_directory: '~/cores', ...settings })
    home.put(`cores/${core}_libretro.so`, '')
    return needsNoOpenGl({ ...home.env, ...env }, ['retroarch', '-L', 'gambatte', '/a.gb'])
  }
  assert.ok(needsNone({}, 'nestopia'))
  assert.ok(!needsNone({}, 'mupen64plus_next'))
  assert.ok(!needsNone({}, 'without_an_info_file'))
  assert.ok(!needsNone({ video_driver: 'glcore' }, 'nestopia'))
  assert.ok(!needsNone({}, 'nestopia', { SDL_RENDER_DRIVER: 'opengl' }))
  const { env } = aHome(t)
  assert.ok(!needsNoOpenGl(env, ['retroarch', '-L', '/games/cores/without_an_info_file_libretro.so', '/a.gb']))
})
