// SPDX-License-Identifier: Apache-2.0
// Whether the room of `npm start` uses direct frames on a test card: the card's trial, the room's own choice, and what
// the terminal says about it.

import assert from 'node:assert/strict'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { type DriverSettings, openTestGpu } from '@nestri/gpu-drivers'
import { parseVerdicts } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { openBrowser, openPage, SMALL_WINDOW } from '../support/browser.ts'
import { ROOT } from '../support/config.ts'
import { look } from '../support/game-picture.ts'
import { openLauncher } from '../support/launcher.ts'
import { countOf, says, skip } from './trials.support.ts'

const GAME = `${ROOT}streamer/native/build/frame-trial/nestri-frame-trial`
const IS_DIRECT = 'with frames directly from the game'
const TRIAL = "trying the GPU's encoders"

async function openMachine(stack: AsyncDisposableStack, faults: DriverSettings = {}) {
  const gpu = stack.use(await openTestGpu(['nvidia-no-drm'], faults, { draws: true }))
  const { path: home } = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-gpu-home-')))
  const browser = stack.use(await openBrowser())
  return {
    /** Returns once the player has seen the game in motion for some seconds. */
    play: async (mode: string, { env = [], args = [] }: { env?: object[]; args?: string[] } = {}) => {
      const spec = {
        flavor: 'custom',
        runner: { launchCommand: [GAME, mode], env },
        display: { widthPixels: 320, heightPixels: 240, framerate: 10 },
        video: { encoder: { type: 'software' } },
        audio: { captureMethod: 'none' },
      }
      const room = JSON.stringify({
        apiVersion: 'nestri.io/v1alpha1',
        kind: 'NestriRoom',
        metadata: { name: 'racer' },
        spec,
      })
      const variables = { HOME: home, XDG_DATA_HOME: home, NESTRI_WORKERS: '1' }
      await using own = new AsyncDisposableStack()
      const { program, player } = own.use(await openLauncher(room, variables, args, gpu.withCards))
      const page = own.use(await openPage(browser, player, SMALL_WINDOW))
      await showsGame(page)
      const moved = own.move()
      return { program, page, [Symbol.asyncDispose]: () => moved.disposeAsync() }
    },
    problems: async () => {
      const [verdict] = parseVerdicts(await readFile(join(home, 'nestri/gpu-verdicts.json'), 'utf8')) ?? []
      return Object.fromEntries(verdict?.drawing?.direct?.map(({ api, problem }) => [api, problem]) ?? [])
    },
  }
}

/** The game's last quarter changes each second. */
async function showsGame(page: Page): Promise<void> {
  const colourAt = async (left: number, top: number) =>
    (await look(page, [left, top, 0.1, 0.1]))
      .slice(0, 3)
      .map((level) => Math.round(level / 255))
      .join('')
  for (const last of ['111', '101', '111', '101', '111']) {
    const quarters = async () =>
      await Promise.all([colourAt(0.2, 0.2), colourAt(0.7, 0.2), colourAt(0.2, 0.7), colourAt(0.7, 0.7)])
    const what = `the game's picture with ${last}`
    await waitFor(async () => (await quarters()).join() === `100,010,001,${last}`, { what, deadlineMs: 60_000 })
  }
}

test('rooms use direct frames after one trial and say so, unless a room switches them off', { skip }, async () => {
  await using stack = new AsyncDisposableStack()
  const machine = await openMachine(stack)
  for (const [mode, trials] of Object.entries({ play: 1, 'play-vulkan': 0 })) {
    await using room = await machine.play(mode, { args: ['--sandbox'] })
    assert.deepEqual(await machine.problems(), { OpenGL: '', Vulkan: '' })
    await says(room.program, IS_DIRECT)
    await showsGame(room.page)
    assert.deepEqual([countOf(TRIAL, room.program), countOf('now encoded', room.program) <= 1], [trials, true])
  }
  const env = [{ name: 'DISABLE_NESTRI_DIRECT_FRAMES', value: '1' }]
  await using room = await machine.play('play', { env, args: ['--sandbox'] })
  assert.deepEqual([countOf(TRIAL, room.program), countOf(IS_DIRECT, room.program)], [0, 0])
})

test('a driver that needs seconds for the first conversion passes the trial', { skip }, async () => {
  await using stack = new AsyncDisposableStack()
  const machine = await openMachine(stack, { readFault: 'slow' })
  await using _room = await machine.play('play')
  assert.deepEqual(await machine.problems(), { OpenGL: '', Vulkan: '' })
})

const FAULTS = { frozen: /^the video is wrong$/, crash: /^the game ended with .*SIGABRT/ } as const

for (const [readFault, problem] of Object.entries(FAULTS)) {
  test(`OpenGL games show their frames through Xvfb if reading them has the fault ${readFault}`, { skip }, async () => {
    await using stack = new AsyncDisposableStack()
    const machine = await openMachine(stack, { readFault: readFault as keyof typeof FAULTS })
    await using room = await machine.play('play')
    const { OpenGL = '', Vulkan } = await machine.problems()
    assert.match(OpenGL, problem)
    assert.equal(Vulkan, '')
    assert.equal(countOf(`direct frames of OpenGL games failed their trial: ${OpenGL}`, room.program), 1)
    assert.equal(countOf(IS_DIRECT, room.program), 0)
  })
}
