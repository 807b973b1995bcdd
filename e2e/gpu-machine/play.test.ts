// SPDX-License-Identifier: Apache-2.0
// A room on a GPU, played from outside: the runner of our image in the machine with a GPU, relay and browser on this one.

import assert from 'node:assert/strict'
import { mkdir } from 'node:fs/promises'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import { ROOT } from '../support/config.ts'
import { testInside } from '../support/gpu-machine.ts'
import { inboundStats, receivedInput } from '../support/index.ts'
import { CLOCK, type MachineRooms, startMachineRooms } from './machine-rooms.ts'

const PICTURES = join(ROOT, 'build', 'pictures')

describe('a machine with a GPU', () => {
  let rooms: MachineRooms

  before(async () => {
    rooms = await startMachineRooms()
  })
  after(async () => await rooms?.[Symbol.asyncDispose]())

  const openRoom = async (room: string, game: string) =>
    await rooms.open(room, { NESTRI_LAUNCH_CMD: game, ZERO_COPY: 'true' })

  test('keys, mouse, picture and size of a program that draws on it', async () => {
    await using job = await openRoom('clock', `${CLOCK} --fps 10`)
    await using page = await rooms.watch('clock')
    await page.getByRole('button', { name: 'Play with sound' }).click()
    await waitFor(async () => (await receivedInput(page)) !== undefined, {
      what: 'a readable picture',
      deadlineMs: 60_000,
    })
    // The page takes the keyboard some time after the click, and the machine's input channel may open after its video. A held
    // key is repeated until it arrives.
    await page.locator('[data-engaged="true"]').waitFor()
    await page.keyboard.down('KeyW')
    // The key shows in the video, which lags by many seconds on a busy host.
    await waitFor(async () => (await receivedInput(page))?.code === 17, {
      what: 'the key W',
      deadlineMs: 90_000,
    }).catch(async (error: unknown) => {
      const shown = JSON.stringify(await receivedInput(page))
      throw new Error(`${String(error)}; the video shows ${shown}\n${job.output().slice(-4_000)}`)
    })
    await page.keyboard.up('KeyW')
    const { renderer = '', capture, memory, copies } = (await rooms.relay.room('clock'))?.encoder ?? {}
    assert.match(
      renderer,
      /^virgl/,
      `${renderer} draws: ${job
        .output()
        .match(/"warn".*/g)
        ?.join('\n')}`,
    )
    // The GPU draws, captures and converts; it has no encoder, so that one copy remains.
    assert.deepEqual([capture, memory, copies], ['wayland', 'GLMemory', ['encoder']])
    const mode = '--output HEADLESS-1 --custom-mode 640x360'
    await rooms.machine.run(`WAYLAND_DISPLAY=$(echo /tmp/nestri-room-*/wayland-0) wlr-randr ${mode}`)
    // More frames than can have been on their way.
    const decoded = async (): Promise<number> => (await inboundStats(page))?.framesDecoded ?? 0
    const wanted = (await decoded()) + 30
    await waitFor(async () => (await decoded()) > wanted, { what: 'video of the smaller desktop', deadlineMs: 90_000 })
    assert.equal((await inboundStats(page))?.frameWidth, 800, "the stream keeps the room's size")
    job.signal('SIGTERM')
    assert.deepEqual(await job.ended, { code: 0, signal: null })
  })

  test('a game in three dimensions is drawn by it and seen outside', async (t) => {
    await using _job = await openRoom('racer', 'etr')
    await using page = await rooms.watch('racer')
    // A black or grey picture has few colours.
    await waitFor(async () => (await coloursOf(page)) > 200, { what: 'a picture of the game', deadlineMs: 90_000 })
    await mkdir(PICTURES, { recursive: true })
    await page.screenshot({ path: join(PICTURES, 'racer.png') })
    t.diagnostic(`looked at: ${join(PICTURES, 'racer.png')}`)
    const inside = await rooms.machine.run('DISPLAY=:0 xdpyinfo | grep DRI3; DISPLAY=:0 glxinfo -B', {
      withinMs: 60_000,
    })
    assert.match(inside, /DRI3[\s\S]*OpenGL renderer string: virgl/)
  })

  test('what games and players may count on', async (t) => {
    // The others are run in the same system without the machine, where they take seconds.
    await testInside(t, rooms.machine, {
      files: ['streamer/test/desktop.test.ts'],
      named: /virgl.*(German keyboard|frames go on)/,
    })
  })

  test('its kernel makes the same pads as the room does', async (t) => {
    // Nobody else may open new devices there: it has no udev.
    await testInside(t, rooms.machine, {
      files: ['streamer/test/gamepads.test.ts'],
      named: /the kernel makes/,
      asRoot: true,
    })
  })
})

/** How many colours the page's video shows, four bits a channel. */
async function coloursOf(page: Page): Promise<number> {
  return await page.evaluate(() => {
    const video = document.querySelector('video')
    const context = new OffscreenCanvas(400, 240).getContext('2d')
    if (video === null || video.readyState < 2 || context === null) return 0
    context.drawImage(video, 0, 0, 400, 240)
    const { data } = context.getImageData(0, 0, 400, 240)
    const seen = new Set<number>()
    for (let i = 0; i < data.length; i += 4) {
      const [r = 0, g = 0, b = 0] = data.subarray(i, i + 3)
      seen.add(((r >> 4) << 8) | ((g >> 4) << 4) | (b >> 4))
    }
    return seen.size
  })
}
