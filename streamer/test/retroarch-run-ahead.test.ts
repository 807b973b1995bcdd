// SPDX-License-Identifier: Apache-2.0
// Counts frames in the real RetroArch with the states library. A probe between the two plays a gamepad by a script.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { fourPlayersNesRom, pressesIn } from '@nestri/testing/roms'
import * as fc from 'fast-check'
import { RetroArchConfig } from '../src/runner/launcher/retroarch/config-file.ts'
import { SOON } from './support/retroarch-player.ts'
import { GAME_BOY, lagOf, play, playerOf, PRESS, probe, RIGHT, testConsole } from './retroarch-run-ahead.support.ts'

/** Only with a real video driver does RetroArch say which frames it hides. */
const SDL = { video_driver: 'sdl2', pause_nonactive: 'false' }
const SDL_WITHOUT_SCREEN = { SDL_VIDEODRIVER: 'dummy', SDL_RENDER_DRIVER: 'software' }
const GAME_BOY_FPS = 4_194_304 / 70_224

testConsole('Gambatte', GAME_BOY)
testConsole('Nestopia', { core: async () => 'nestopia', extension: 'nes', rom: fourPlayersNesRom() })

test('no checkpoint, slot or battery save holds a frame that was taken back', async () => {
  using player = playerOf({ savestate_file_compression: 'false' })
  // Each frame that is not kept is run again with the other button.
  const input = Array.from({ length: 7_000 }, (_, at) => (at % 2) * RIGHT)
  await using game = await player.start(probe.attach(input))
  await waitFor(() => player.find('*.srm') !== '', { what: 'the battery save', ...SOON })
  const kept: number[][] = []
  for (const step of await fc.sample(fc.constantFrom('checkpoint', 'slot', 'battery'), { seed: 97, numRuns: 30 })) {
    if (step === 'checkpoint') await game.checkpoint()
    if (step === 'slot') await game.emulator.run({ action: 'save', slot: 0 })
    const file = { checkpoint: '*.state.auto', slot: '*.state', battery: '*.srm' }[step]
    kept.push(pressesIn(fs.readFileSync(player.find(file))))
    const { length } = probe.frames
    await waitFor(() => probe.frames.length > length + 2, { what: 'more frames', ...SOON })
  }
  game.child.signal('SIGTERM')
  await game.exited
  const final = pressesIn(fs.readFileSync(player.find('*.srm')))
  assert.ok(final.length > 90)
  assert.deepEqual(pressesIn(fs.readFileSync(player.find('*.state.auto'))), final)
  for (const presses of kept) assert.deepEqual(presses, final.slice(0, presses.length))
})

test("a room without the variable has no run-ahead, and the player's own setting wins", async () => {
  assert.equal(lagOf(await play(PRESS, { RETROARCH_RUN_AHEAD: '' }), PRESS), 1)
  assert.equal(lagOf(await play(PRESS, {}, { run_ahead_frames: '2' }), PRESS), 1)
})

test("run-ahead is not stored in the player's settings", async () => {
  using player = playerOf({})
  await player.playBriefly()
  const config = new RetroArchConfig({ HOME: player.home })
  assert.deepEqual([config.get('run_ahead_enabled'), config.get('run_ahead_frames')], ['false', '1'])
})

test("run-ahead switches itself off if the machine cannot keep the game's speed", async () => {
  const input = [...Array.from({ length: 125 }, () => 0), RIGHT, RIGHT, RIGHT]
  assert.equal(lagOf(await play(input), input), 0)
  assert.equal(lagOf(await play(input, { PROBE_SLOW_US: '18000' }), input), 1)
})

test('a game takes the rate of a screen within 1 % of its own, with sound to match, and leaves it again', async () => {
  using player = playerOf(SDL)
  await using game = await player.start(probe.attach([], SDL_WITHOUT_SCREEN))
  await game.checkpoint()
  const playOn = async (hz: number) => {
    assert.equal(await game.checkpoints.ask(`screen ${Math.round(1e9 / hz)} 0`), 'done')
    const from = probe.frames.length + 5
    await waitFor(() => probe.frames.length >= from + 60, { what: 'frames', ...SOON })
    const frames = probe.frames.slice(from)
    const gaps = frames.slice(30).map(({ endMs }, at) => (endMs - (frames[at]?.endMs ?? 0)) / 30)
    return { fps: 1_000 / (gaps.toSorted((a, b) => a - b)[15] ?? 0), sampleRate: frames.at(-1)?.sampleRate ?? 0 }
  }
  for (const [hz, fps] of [
    [60.25, 60.25],
    [118.5, 59.25],
    [61, GAME_BOY_FPS],
  ] as const) {
    const played = await playOn(hz)
    assert.ok(Math.abs(played.fps - fps) < 0.2, `${played.fps} frames a second on ${hz} Hz`)
    assert.ok(Math.abs(played.sampleRate / 32_768 - fps / GAME_BOY_FPS) < 1e-4, `${played.sampleRate} on ${hz} Hz`)
  }
})

test("a game with RetroArch's own run-ahead keeps its speed when a screen reports its rate", async () => {
  using player = playerOf({ ...SDL, run_ahead_enabled: 'true', run_ahead_secondary_instance: 'false' })
  await using game = await player.start(probe.attach([], SDL_WITHOUT_SCREEN))
  await game.checkpoint()
  assert.equal(await game.checkpoints.ask(`screen ${Math.round(1e9 / 60.25)} 0`), 'done')
  const from = probe.frames.length + 10
  await waitFor(() => probe.frames.length >= from + 120, { what: 'frames', ...SOON })
  const frames = probe.frames.slice(from)
  // RetroArch runs the core twice for each frame that it shows.
  const gaps = frames.slice(60, 120).map(({ endMs }, at) => (endMs - (frames[at]?.endMs ?? 0)) / 30)
  const fps = 1_000 / (gaps.toSorted((a, b) => a - b)[30] ?? 0)
  assert.ok(Math.abs(fps - GAME_BOY_FPS) < 2, `${fps} frames a second`)
})

test('outside a library a game takes the rate of a screen too, without run-ahead, states or other settings', async () => {
  // With this setting RetroArch names the file of its automatic state, which a checkpoint would replace.
  using player = playerOf({ ...SDL, savestate_auto_load: 'true' })
  player.isInLibrary = false
  const settings = (): string => fs.readFileSync(`${player.home}/.config/retroarch/retroarch.cfg`, 'utf8')
  const { env } = probe.attach([], SDL_WITHOUT_SCREEN)
  await using plain = await player.start({ options: ['--max-frames=20'], env, isPlain: true })
  await plain.exited
  const before = settings()
  await using game = await player.start(probe.attach(PRESS, SDL_WITHOUT_SCREEN))
  assert.equal(await game.checkpoints.ask(`screen ${Math.round(1e9 / 60.25)} 0`), 'done')
  const follows = (): boolean => probe.frames.length > PRESS.length && probe.frames.at(-1)?.sampleRate !== 0
  await waitFor(follows, { what: "the screen's rate", ...SOON })
  assert.ok(Math.abs((probe.frames.at(-1)?.sampleRate ?? 0) / 32_768 - 60.25 / GAME_BOY_FPS) < 1e-4)
  assert.equal(lagOf(probe.frames, PRESS), 1)
  assert.equal(await game.checkpoints.ask('checkpoint'), 'skipped')
  game.child.signal('SIGTERM')
  await game.exited
  assert.deepEqual([player.find('*.state*'), player.warnings], ['', []])
  assert.equal(settings(), before)
})
