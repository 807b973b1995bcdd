// SPDX-License-Identifier: Apache-2.0
// Full-screen Windows games at sizes above and below the stream's, on both desktops: what a browser decodes, and where
// its clicks land.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { startOurs } from '@nestri/testing'
import type { Browser, Page } from 'playwright-core'
import { openBrowser } from '../support/browser.ts'
import { ROOT } from '../support/config.ts'
import { buildProbe } from '../support/pc/games.ts'
import { probeShows } from '../support/pc/screen.ts'
import { NEEDS_ROOT, openDebian13 } from '../support/pc/system.ts'
import { openRelay, roomIsLive, runnerEnv } from '../support/programs.ts'
import type { Relay } from '../support/programs.ts'
import { installPackages } from '../support/real-games.ts'

const [WIDTH, HEIGHT] = [640, 360]
/** Inside the narrowest mode, and far from the middle, where a wrong scale would not show. */
const TARGET = { x: 500, y: 290 }
/** The first room builds Wine's template. */
const START_MS = 150_000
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
  const stack = new AsyncDisposableStack()
  let home: string
  let prefix: string[]
  let relay: Relay
  let browser: Browser
  let rooms = 0

  before(async () => {
    home = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-modes-'))).path
    mkdirSync(join(home, 'game'))
    copyFileSync(await buildProbe(), join(home, 'game/probe.exe'))
    await installPackages(['gcc-mingw-w64-i686-win32'])
    const source = `${ROOT}e2e/support/pc/modes.c`
    execFileSync('i686-w64-mingw32-gcc', ['-mwindows', source, '-o', join(home, 'game/modes.exe'), '-ld3d9'])
    prefix = stack.use(await openDebian13(32)).prefix
    relay = stack.use(await openRelay())
    browser = stack.use(await openBrowser())
  })
  after(async () => await stack.disposeAsync())

  async function play(game: string, more: Record<string, string>, check: (page: Page) => Promise<void>): Promise<void> {
    const room = `modes-${rooms++}`
    const env = {
      HOME: home,
      RESOLUTION: `${WIDTH}x${HEIGHT}`,
      FRAMERATE: '5',
      NESTRI_FLAVOR: 'windows',
      NESTRI_WORKING_DIRECTORY: join(home, 'game'),
      NESTRI_LAUNCH_CMD: `wine ${join(home, 'game', game)}`,
      NESTRI_ON_EXIT: 'end',
      ...more,
    }
    await using runner = startOurs('streamer/src/runner/main.ts', await runnerEnv(relay, { room, env }), [], prefix)
    await roomIsLive(relay, room, runner, START_MS)
    await using context = await browser.newContext({ viewport: { width: WIDTH, height: HEIGHT } })
    await context.addInitScript(() => localStorage.setItem('nestri:mouse', 'free'))
    const page = await context.newPage()
    await page.goto(await relay.link(room, 'player'))
    await page.locator('.play').click({ timeout: 30_000 })
    const ended = runner.child.exited.then(() => runner.lines.slice(-8).join('\n'))
    assert.equal(await Promise.race([check(page), ended]), undefined)
  }

  for (const [desktop, capture] of [
    ['Xvfb', 'x11'],
    ['labwc', 'wayland'],
  ] as const) {
    for (const { title, env, modes } of GAMES) {
      test(`${desktop}: a 32-bit Direct3D 9 game on ${title} is whole and in shape at ${modes.join(', ')}`, async () => {
        await play(`modes.exe ${modes.join(' ')}`, { NESTRI_CAPTURE: capture, ...env }, async (page) => {
          for (const mode of modes) {
            await showsMode(page, mode)
            await hitsTarget(page, mode)
            await page.mouse.click(WIDTH / 2, HEIGHT / 2, { button: 'right', delay: 50 })
          }
        })
      })
    }

    test(`${desktop}: a 64-bit Direct3D 11 game starts at a size above the stream's`, async () => {
      await play('probe.exe full=1680x1050', { NESTRI_CAPTURE: capture }, async (page) => {
        await showsMode(page, '1680x1050')
        await probeShows(page, { isDxvk: true })
      })
    })
  }
})
