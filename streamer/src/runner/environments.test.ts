// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { toGameEnv } from '@nestri/protocol'
import { gameEnv, hostEnv, serviceEnv } from './environments.ts'

const MARK = { runId: 'run-1', folder: '/run/room' }
const OFFERS = { DISPLAY: ':5', XAUTHORITY: '/run/room/Xauthority', PULSE_SERVER: 'unix:/run/room/pulse.socket' }
const TOKEN = 'eyJhbGciOiJFZERTQSJ9.e30.c2lnbmF0dXJl'
const RUNNER = {
  PATH: '/usr/bin:/bin',
  HOME: '/home/player',
  TERM: 'xterm',
  RELAY_URL: 'ws://relay:8088',
  NESTRI_ROOM: 'demo',
  NESTRI_TOKEN: TOKEN,
  NESTRI_TOKEN_FILE: '/run/secrets/token',
  NESTRI_SOMETHING_NEW: 'x',
  COPY_OF_TOKEN: `Bearer ${TOKEN}`,
  NODE_EXTRA_CA_CERTS: '/run/ca.pem',
  DISPLAY: ':0',
  PULSE_SERVER: 'unix:/run/user/1000/pulse',
  FRAMERATE: '60',
  LD_PRELOAD: '',
}

test('the game sees the picture, the sound and what its owner gave it', () => {
  assert.deepEqual(gameEnv({ ...RUNNER, WINEPREFIX: '/data' }, MARK, OFFERS), {
    HOME: '/home/player',
    TERM: 'xterm',
    LD_PRELOAD: '',
    WINEPREFIX: '/data',
    ...OFFERS,
    PULSE_LATENCY_MSEC: '20',
    XDG_RUNTIME_DIR: '/run/room',
    PATH: '/usr/bin:/bin:/usr/local/games:/usr/games',
    NESTRI_RUN_ID: 'run-1-game',
  })
})

test('no token reaches the game, not even as a copy under another name', () => {
  const game = gameEnv(RUNNER, MARK, OFFERS)
  assert.ok(!JSON.stringify(game).includes(TOKEN))
  assert.deepEqual(
    Object.keys(game).filter((name) => name.startsWith('NESTRI_')),
    ['NESTRI_RUN_ID'],
  )
})

test("the room's owner may choose another audio driver and latency", () => {
  const game = gameEnv({ ...RUNNER, SDL_AUDIODRIVER: 'dsp', PULSE_LATENCY_MSEC: '60' }, MARK, OFFERS)
  assert.equal(game['SDL_AUDIODRIVER'], 'dsp')
  assert.equal(game['PULSE_LATENCY_MSEC'], '60')
})

test('a game that plays by ALSA gets a buffer that it can use', () => {
  const game = gameEnv({ ...RUNNER, AUDIO_CAPTURE_METHOD: 'alsa' }, MARK, OFFERS)
  assert.equal(game['PULSE_LATENCY_MSEC'], undefined)
  assert.equal(game['PULSE_SERVER'], OFFERS.PULSE_SERVER)
})

test('games of SDL 1.2 and of SDL 2 find the sound server: no driver is named, since each calls it otherwise', () => {
  assert.equal(gameEnv(RUNNER, MARK, OFFERS)['SDL_AUDIODRIVER'], undefined)
})

/** Names that mean something to the runner, to its libraries or to the desktop. */
const OF_THE_GAME = {
  LD_LIBRARY_PATH: '/games/lib',
  NODE_OPTIONS: '--max-old-space-size=4096',
  DEBUG: 'app:*',
  STUN_SERVER: 'stun.example.org',
  GST_DEBUG: '3',
  VERBOSE: 'very',
  GPU_NAME: 'x',
  NODE_ENV: 'production',
  XDG_RUNTIME_DIR: '/run/user/1000',
  PULSE_LATENCY_MSEC: '60',
  SDL_AUDIODRIVER: 'dsp',
  HOME: '/games',
  NESTRI_MOD: 'on',
}

test('what is set for the game reaches the game and nothing else, whatever its name', () => {
  const env = { ...RUNNER, ...toGameEnv(OF_THE_GAME) }
  const game = gameEnv(env, MARK, OFFERS)
  for (const [name, value] of Object.entries(OF_THE_GAME)) assert.equal(game[name], value, name)
  assert.deepEqual(hostEnv(env, MARK, OFFERS), hostEnv(RUNNER, MARK, OFFERS))
  assert.deepEqual(serviceEnv(env, MARK, 'desktop'), serviceEnv(RUNNER, MARK, 'desktop'))
  assert.ok(!Object.keys(game).some((name) => name.startsWith('GAME_ENV_')))
})

test('what a room cannot do without is not replaced, and PATH leads to the games as well', () => {
  const theirs = { DISPLAY: ':0', XAUTHORITY: '/x', PULSE_SERVER: 'tcp:x', NESTRI_RUN_ID: 'x', PATH: '/games/bin' }
  const game = gameEnv({ ...RUNNER, ...toGameEnv(theirs) }, MARK, OFFERS)
  assert.deepEqual({ ...game, ...OFFERS }, game)
  assert.equal(game['NESTRI_RUN_ID'], 'run-1-game')
  assert.equal(game['PATH'], '/games/bin:/usr/local/games:/usr/games')
})

test('a game without a sound server is silent, and one without a home gets the private folder', () => {
  const game = gameEnv({ PATH: '/usr/games' }, MARK, { DISPLAY: ':5' })
  assert.equal(game['SDL_AUDIODRIVER'], 'dummy')
  assert.equal(game['PULSE_SERVER'], undefined)
  assert.equal(game['HOME'], '/run/room')
  assert.equal(game['PATH'], '/usr/games:/usr/local/games')
})

test('the streamer sees all of its settings and captures the desktop that was started', () => {
  const host = hostEnv({ ...RUNNER, NESTRI_CAPTURE: 'auto' }, MARK, OFFERS)
  assert.equal(host['NESTRI_TOKEN'], TOKEN)
  assert.equal(host['NESTRI_CAPTURE'], 'x11')
  assert.equal(host['DISPLAY'], ':5')
  assert.equal(host['PULSE_SERVER'], OFFERS.PULSE_SERVER)
  assert.equal(host['NESTRI_PARENT_STDIN'], 'true')
  assert.equal(host['NESTRI_RUN_ID'], 'run-1-streamer')
})

test('a test picture stays one', () => {
  assert.equal(hostEnv({ NESTRI_CAPTURE: 'test' }, MARK, {})['NESTRI_CAPTURE'], 'test')
})

test('desktop and sound server see nothing of the room', () => {
  assert.deepEqual(serviceEnv(RUNNER, MARK, 'desktop'), {
    PATH: '/usr/bin:/bin',
    NESTRI_RUN_ID: 'run-1-desktop',
    XDG_RUNTIME_DIR: '/run/room',
  })
})

test("a game's language wins over the host's locale settings, and its own ones stay", () => {
  const host = { ...RUNNER, LANG: 'de_DE.UTF-8', LANGUAGE: 'de', LC_ALL: 'de_DE.UTF-8' }
  const localeOf = (own: Record<string, string>): string[] =>
    Object.entries(gameEnv({ ...host, ...toGameEnv(own) }, MARK, OFFERS))
      .map((entry) => entry.join('='))
      .filter((entry) => /^(LANG|LC_)/.test(entry))
  assert.deepEqual(localeOf({ LANG: 'ja_JP.UTF-8', LC_TIME: 'C' }), ['LANG=ja_JP.UTF-8', 'LC_TIME=C'])
  assert.equal(localeOf({}).length, 3)
})
