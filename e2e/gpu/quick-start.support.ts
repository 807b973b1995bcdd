// SPDX-License-Identifier: Apache-2.0
// What quick-start.test.ts and quick-start-amd.test.ts share.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { promisify } from 'node:util'
import { type CardName, openTestGpu } from '@nestri/gpu-drivers'
import { freePorts, waitFor } from '@nestri/runtime'
import { openUdpProxyProcess } from '@nestri/testing'
import type { Browser, Page } from 'playwright-core'
import { inboundStats, openBrowser, openPage, openProxiedPage, SMALL_WINDOW } from '../support/browser.ts'
import { LONG, ROOT } from '../support/config.ts'
import { difference, look, showsPicture } from '../support/game-picture.ts'
import { type Launcher, openLauncher } from '../support/launcher.ts'

const EXAMPLE = await readFile(`${ROOT}examples/local-room.yaml`, 'utf8')
/** At 720p, because the example's own video is too small to shrink on a slow connection. */
const DOOM = EXAMPLE.replace(/widthPixels[^]*aspectRatio.*/, 'widthPixels: 1280\n    heightPixels: 720')
const SMALL_DOOM = DOOM.replace('1280', '320').replace('720', '240').replace('framerate: 60', 'framerate: 15')
/** Of pixels that differ visibly. Doom's lights flicker and its face looks around. */
const SAME_BELOW_SHARE = 0.03
const needsRoot = process.getuid?.() !== 0 && 'only root can show the test cards'

const until = async <T>(what: string, find: () => T | Promise<T>) =>
  await waitFor(find, { what, deadlineMs: 90_000, everyMs: 250 })
const heightOf = async (page: Page) => (await inboundStats(page))?.frameHeight ?? 0
const linesOf = ({ program }: Launcher, pattern: RegExp) => program.lines.filter((line) => pattern.test(line))

async function start(stack: AsyncDisposableStack, card: CardName, room: string, args: string[] = []) {
  const gpu = stack.use(await openTestGpu([card]))
  const home = stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-gpu-home-')))
  const launcher = stack.use(await openLauncher(room, { HOME: home.path, NESTRI_WORKERS: '1' }, args, gpu.withCards))
  return { gpu, launcher, browser: stack.use(await openBrowser()) }
}

/** The game's X screen as a PNG file in base64, also from inside a sandbox. */
async function screenOf(launcher: Launcher): Promise<string> {
  const pid = await until('the game', () => launcher.pid(/^\S*chocolate-doom /))
  const variables = (await readFile(`/proc/${pid}/environ`, 'utf8'))
    .split('\0')
    .filter((one) => /^(DISPLAY|XAUTHORITY)=/.test(one))
  const capture =
    'gst-launch-1.0 -q ximagesrc num-buffers=1 remote=true ! videoconvert ! video/x-raw,format=RGB ! pngenc ! fdsink'
  const args = [
    '-t',
    `${pid}`,
    '--mount',
    '--net',
    'env',
    'GST_REGISTRY_UPDATE=no',
    ...variables,
    ...capture.split(' '),
  ]
  return (await promisify(execFile)('nsenter', args, { encoding: 'base64', maxBuffer: 2 ** 24 })).stdout
}

/** Scales both to 64x48 with a smooth filter, so that a small video compares with the full screen. */
async function showsWholeScreen(page: Page, launcher: Launcher): Promise<void> {
  await showsPicture(page, 60_000)
  await until("the game's whole screen in the video", async () => {
    const [video = [], screen = []] = await page.evaluate(
      async (png) => {
        const file = new Blob([Uint8Array.from(atob(png), (byte) => byte.charCodeAt(0))])
        const pixelsOf = async (source: ImageBitmapSource) => {
          const whole = await createImageBitmap(source)
          const context = new OffscreenCanvas(64, 48).getContext('2d')
          context?.drawImage(
            await createImageBitmap(whole, { resizeWidth: 64, resizeHeight: 48, resizeQuality: 'high' }),
            0,
            0,
          )
          return [...(context?.getImageData(0, 0, 64, 48).data ?? [])]
        }
        return await Promise.all([...document.querySelectorAll('video'), file].map(pixelsOf))
      },
      await screenOf(launcher),
    )
    return difference(screen, []) > 0.2 && difference(screen, video) < SAME_BELOW_SHARE
  })
}

async function joinByLine(
  stack: AsyncDisposableStack,
  browser: Browser,
  { port }: Launcher,
  link: string,
  rateKbps: number,
) {
  const line = stack.use(await openUdpProxyProcess(port + 1, await freePorts()))
  line.impair({ rateKbps, queueMs: 200, delayMs: 15 })
  const page = await openProxiedPage(browser, link, [[port + 1, line.port]])
  await page.setViewportSize(SMALL_WINDOW)
  return { line, page }
}

async function turnUntil(page: Page, what: string, isDone: () => Promise<boolean>): Promise<void> {
  await page.keyboard.down('ArrowLeft')
  await until(what, isDone)
  await page.keyboard.up('ArrowLeft')
}

export function testCard(card: CardName, encoder: string): void {
  const isLive = new RegExp(`encoded by ${encoder} \\(hardware\\)`)

  test(`${encoder} encodes a sandboxed room, and software takes over when its driver fails`, {
    skip: needsRoot,
  }, async () => {
    await using stack = new AsyncDisposableStack()
    const { gpu, launcher, browser } = await start(stack, card, SMALL_DOOM, ['--sandbox'])
    assert.match(launcher.program.lines.join('\n'), isLive)
    const page = await openPage(browser, launcher.player, SMALL_WINDOW)
    await showsWholeScreen(page, launcher)

    gpu.set({ fault: 'error' })
    await until('the sentence', () => linesOf(launcher, /takes over on the CPU/).length > 0)
    assert.equal(linesOf(launcher, /fail|error/i).length, 1, launcher.program.lines.join('\n'))
    await page.getByRole('button', { name: 'Play with sound' }).click()
    const before = await look(page)
    await turnUntil(page, 'a turn', async () => difference(before, await look(page)) > 0.1)
    await showsWholeScreen(page, launcher)
  })

  test(`with ${encoder}, the picture is whole after congestion, and for a friend on a thin line`, {
    skip: needsRoot || (!LONG && 'it runs in npm run verify:long'),
  }, async () => {
    await using stack = new AsyncDisposableStack()
    // In a sandbox, the test driver cannot record its calls.
    const { gpu, launcher, browser } = await start(stack, card, DOOM, ['--without-sandbox'])
    assert.match(launcher.program.lines.join('\n'), isLive)
    const { line, page } = await joinByLine(stack, browser, launcher, launcher.player, 30_000)
    await page.getByRole('button', { name: 'Play with sound' }).click()
    await showsWholeScreen(page, launcher)

    line.impair({ rateKbps: 800 })
    await turnUntil(page, 'a smaller video', async () => (await heightOf(page)) < 720)
    await showsWholeScreen(page, launcher)
    line.impair({ rateKbps: 30_000 })
    const hasRecovered = () => (gpu.calls('configure').at(-1)?.bitrateKbps ?? 0) > 4000
    await turnUntil(page, 'the full size', async () => hasRecovered() && (await heightOf(page)) === 720)
    await showsWholeScreen(page, launcher)

    const friend = await joinByLine(stack, browser, launcher, launcher.spectator, 900)
    await turnUntil(
      page,
      'a second rendition',
      async () => (await heightOf(friend.page)) < 720 && (await heightOf(page)) === 720,
    )
    for (const one of [friend.page, page]) await showsWholeScreen(one, launcher)
    assert.deepEqual(linesOf(launcher, /takes over|fail/), [])
    if (card === 'amd') assert.equal(gpu.calls('configure').at(-1)?.qualityLevel, 2)
  })
}
