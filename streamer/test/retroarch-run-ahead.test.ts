// SPDX-License-Identifier: Apache-2.0
// Counts frames in the real RetroArch with the states library. A probe between the two plays a gamepad by a script.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { after, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { fourPlayersNesRom, fourPlayersSnesRom, laggingRom, nonFreeCore, pressesIn } from '@nestri/testing/roms'
import * as fc from 'fast-check'
import { RetroArchConfig } from '../src/runner/launcher/retroarch/config-file.ts'
import { Player, SOON } from './support/retroarch-player.ts'
import { FrameProbe } from './support/retroarch/frame-probe.ts'
import type { Frame } from './support/retroarch/frame-probe.ts'

const RIGHT = 8
const BOOT = Array.from({ length: 30 }, () => 0)
const PRESS = [...BOOT, RIGHT, RIGHT, RIGHT, RIGHT]
const UNLIMITED = { vrr_runloop_enable: 'false', video_refresh_rate: '1000', audio_sync: 'false' }
/** Only with a real video driver does RetroArch say which frames it hides. */
const SDL = { video_driver: 'sdl2', pause_nonactive: 'false' }
const SDL_WITHOUT_SCREEN = { SDL_VIDEODRIVER: 'dummy', SDL_RENDER_DRIVER: 'software' }
const GAME_BOY_FPS = 4_194_304 / 70_224
const GAME_BOY = { core: async () => 'gambatte', extension: 'gb', rom: laggingRom() }
const CONSOLES = {
  Gambatte: GAME_BOY,
  Nestopia: { ...GAME_BOY, core: async () => 'nestopia', extension: 'nes', rom: fourPlayersNesRom() },
  Snes9x: { ...GAME_BOY, core: async () => await nonFreeCore('snes9x'), extension: 'sfc', rom: fourPlayersSnesRom() },
}

const probe = new FrameProbe()
after(() => probe[Symbol.dispose]())

function playerOf(settings: Record<string, string>, { extension, rom } = GAME_BOY): Player {
  const player = new Player('', settings)
  player.rom = player.rom.replace(/gb$/, extension)
  fs.writeFileSync(player.rom, rom)
  return player
}

async function play(input: number[], env = {}, settings = {}, system = GAME_BOY): Promise<Frame[]> {
  using player = playerOf({ ...UNLIMITED, ...settings }, system)
  player.core = await system.core()
  const options = [`--max-frames=${input.length}`]
  await using game = await player.start({ options, ...probe.attach(input, env) })
  assert.equal((await game.exited).code, 0)
  return probe.frames
}

/** The frames from the last press until the picture changes. */
function lagOf(frames: Frame[], input: number[]): number {
  const pressedAt = input.findLastIndex((buttons, at) => buttons !== input[at - 1])
  return frames.slice(pressedAt).findIndex(({ picture }) => picture !== frames[pressedAt - 1]?.picture)
}

for (const [name, system] of Object.entries(CONSOLES)) {
  test(`${name} shows a button a frame sooner, and plays as if it had been pressed then`, async () => {
    const off = { RETROARCH_RUN_AHEAD: '0' }
    assert.equal(lagOf(await play(PRESS, off, {}, system), PRESS), 1)
    assert.equal(lagOf(await play(PRESS, {}, {}, system), PRESS), 0)
    const presses = fc.array(fc.constantFrom(0, RIGHT), { minLength: 60, maxLength: 90 })
    const property = fc.property(presses, async (buttons) => {
      const input = [...BOOT, ...buttons, 0, 0]
      const [ahead, plain] = [await play(input, {}, {}, system), await play([...input.slice(1), 0], off, {}, system)]
      const each = (frames: Frame[], key: keyof Frame) => frames.map((frame) => frame[key])
      assert.deepEqual(each(ahead, 'picture'), each(plain, 'picture'))
      // RetroArch sees a frame's battery save only once that frame is final.
      assert.deepEqual(each(ahead, 'save').slice(1), each(plain, 'save').slice(0, -1))
      const sound = (frames: Frame[]) => each(frames, 'sound').reduce((sum, samples) => sum + samples)
      assert.ok(Math.abs(sound(ahead) / sound(plain) - 1) < 0.001)
      assert.ok(ahead.slice(BOOT.length).every(({ soundBeforePicture }) => soundBeforePicture === 0))
    })
    await fc.assert(property, { seed: 97, numRuns: process.env['NESTRI_TEST_LONG'] === '1' ? 20 : 2 })
  })
}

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
