// SPDX-License-Identifier: Apache-2.0
// Full-screen Windows games at sizes above and below the stream's, on both desktops: what a browser decodes, and where
// its clicks land.

import assert from 'node:assert/strict'
import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { buildProbe, buildProgram } from '../support/pc/games.ts'
import { DESKTOPS, HEIGHT, openWindowsRooms, START_MS, WIDTH } from '../support/pc/runner.ts'
import type { WindowsRooms } from '../support/pc/runner.ts'
import { probeShows } from '../support/pc/screen.ts'
import { NEEDS_ROOT } from '../support/pc/system.ts'

/** Inside the narrowest mode, and far from the middle, where a wrong scale would not show. */
const TARGET = { x: 500, y: 290 }
/** Neighbours differ in shape, so that each is told from the one before. */
const GAMES = [
  { title: 'DXVK', env: {}, modes: ['800x600', '1920x1080', '1280x1024', '1366x768', '640x480', 'desktop'] },
  { title: 'WineD3D', env: { PROTON_USE_WINED3D: '1' }, modes: ['desktop', '1680x1050', '1024x768'] },
]

async function showsMode(page: Page, mode: string): Promise<void> {
  const [width = WIDTH, height = HEIGHT] = mode.match(/\d+/g)?.map(Number) ?? []
  await probeShows(page, { aspect: Math.round((10 * width) / height) / 10 }, START_MS)
  const size = await page.locator('#video').evaluate((video: HTMLVideoElement) => [video.videoWidth, video.videoHeight])
  assert.deepEqual(size, [WIDTH, HEIGHT])
}

/** Clicks until the game's red mark is there. It is 12 pixels wide, and the pointer hides its lower right. */
async function hitsTarget(page: Page, mode: string): Promise<void> {
  const isMarked = async (): Promise<boolean> => {
    await page.mouse.click(TARGET.x, TARGET.y, { delay: 50 })
    return await page.locator('#video').evaluate((video: HTMLVideoElement, { x, y }) => {
      const canvas = new OffscreenCanvas(video.videoWidth, video.videoHeight).getContext('2d')
      canvas?.drawImage(video, 0, 0)
      const [red = 0, green = 0] = canvas?.getImageData(x - 3, y - 3, 1, 1).data ?? []
      return red > 128 && green < 128
    }, TARGET)
  }
  await waitFor(isMarked, { what: `a click on target at ${mode}`, deadlineMs: 20_000, everyMs: 500 })
}

describe('full-screen Windows games', { skip: NEEDS_ROOT }, () => {
  let rooms: WindowsRooms

  before(async () => {
    rooms = await openWindowsRooms()
    copyFileSync(await buildProbe(), join(rooms.gameFolder, 'probe.exe'))
    copyFileSync(await buildProgram('modes', 32, ['-ld3d9']), join(rooms.gameFolder, 'modes.exe'))
  })
  after(async () => await rooms?.[Symbol.asyncDispose]())

  for (const [desktop, capture] of DESKTOPS) {
    for (const { title, env, modes } of GAMES) {
      test(`${desktop}: a 32-bit Direct3D 9 game on ${title} is whole and in shape at ${modes.join(', ')}`, async () => {
        await rooms.play(`modes.exe ${modes.join(' ')}`, { NESTRI_CAPTURE: capture, ...env }, async (page) => {
          for (const mode of modes) {
            await showsMode(page, mode)
            await hitsTarget(page, mode)
            await page.mouse.click(WIDTH / 2, HEIGHT / 2, { button: 'right', delay: 50 })
          }
        })
      })
    }

    test(`${desktop}: a 64-bit Direct3D 11 game starts at a size above the stream's`, async () => {
      await rooms.play('probe.exe full=1680x1050', { NESTRI_CAPTURE: capture }, async (page) => {
        await showsMode(page, '1680x1050')
        await probeShows(page, { isDxvk: true })
      })
    })
  }
})
