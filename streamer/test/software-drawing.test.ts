// SPDX-License-Identifier: Apache-2.0
// What draws a game without a GPU, and whether it waits for vsync. The programs get the environment of a runner's game.

import assert from 'node:assert/strict'
import { execFileSync, spawnSync } from 'node:child_process'
import { after, before, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { environmentOf } from '@nestri/runtime'
import { TestRunner } from './support/test-runner.ts'

const SOURCE = fileURLToPath(new URL('support/drawing-ways.c', import.meta.url))
const REFRESH_HZ = 30
/** Opens a library as Python opens pygame: privately, with SDL as its dependency. */
const PLUGIN_HOST = `#include <dlfcn.h>
int main(int count, char** args) {
  if (dlsym(RTLD_DEFAULT, "SDL_CreateRenderer") || !dlerror()) return 1;
  return ((int (*)(int, char**))dlsym(dlopen("./plugin.so", RTLD_NOW), "main"))(count, args);
}`

const runner = new TestRunner({
  env: { NESTRI_REFRESH_RATE: String(REFRESH_HZ), FRAMERATE: '15', AUDIO_CAPTURE_METHOD: 'none' },
})
const cwd = runner.temporary
after(async () => await runner[Symbol.asyncDispose]())
before(async () => {
  for (const args of ['-o game', '-DBINDS_TEXTURES -o binding-game', '-shared -fPIC -o plugin.so']) {
    execFileSync('cc', [SOURCE, '-DSDL_DISABLE_IMMINTRIN_H', '-lSDL2', ...args.split(' ')], { cwd })
  }
  execFileSync('cc', ['-D_GNU_SOURCE', '-xc', '-', '-o', 'plugin-host'], { cwd, input: PLUGIN_HOST })
  await runner.allReady('game')
})

const CASES: [game: string, command: string, renderer: string, waits: boolean][] = [
  ['asks for an accelerated renderer', './game', 'software', false],
  ['asks for a renderer with vsync', './game vsync', 'software', true],
  ['loads SDL privately', './plugin-host vsync', 'software', true],
  ['names its renderer', './game hint,vsync', 'opengl', true],
  ['opens its window for OpenGL', './game flag', 'opengl', false],
  ["binds the renderer's textures", './binding-game', 'opengl', false],
  ['has a renderer named by its room', 'SDL_RENDER_DRIVER=opengl ./game', 'opengl', false],
  ['swaps with GLX', './game context,vsync', 'context', true],
  ['swaps with GLX at interval 0', './game context', 'context', false],
  ['swaps with EGL', 'SDL_VIDEO_X11_FORCE_EGL=1 ./game context,vsync', 'context', true],
  ['swaps with EGL at interval 0', 'SDL_VIDEO_X11_FORCE_EGL=1 ./game context', 'context', false],
  [
    'has vsync switched off by its room',
    'vblank_mode=0 SDL_VIDEO_X11_FORCE_EGL=1 ./game context,vsync',
    'context',
    false,
  ],
]

for (const [game, command, renderer, waits] of CASES) {
  test(`a game that ${game} draws with "${renderer}" ${waits ? 'at' : 'above'} the refresh rate`, () => {
    const env = environmentOf(runner.pidOf('game'))
    const { stdout, stderr } = spawnSync('sh', ['-c', command], { cwd, env, encoding: 'utf8', timeout: 30_000 })
    const [name, fps] = stdout.split(' ')
    assert.equal(name, renderer, stdout + stderr)
    const ratio = Number(fps) / REFRESH_HZ
    // Wide enough for a busy machine. A game that waited twice would be at 0.5.
    assert.ok(waits ? ratio > 0.6 && ratio < 1.5 : ratio > 1.5, stdout)
  })
}

test('a game can ask for the screensaver without a display, as RetroArch 1.20 does', () => {
  const input = `void* XOpenDisplay(char*); int XScreenSaverQueryExtension(void*, int*, int*);
int main() { int base; return XScreenSaverQueryExtension(0, &base, &base) || !XScreenSaverQueryExtension(XOpenDisplay(0), &base, &base); }`
  execFileSync('cc', ['-xc', '-', '-o', 'screensaver', '-l:libXss.so.1', '-l:libX11.so.6'], { cwd, input })
  assert.equal(spawnSync(`${cwd}/screensaver`, { env: environmentOf(runner.pidOf('game')) }).status, 0)
})
