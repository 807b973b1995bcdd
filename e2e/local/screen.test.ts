// SPDX-License-Identifier: Apache-2.0
// The game fills the player's screen: what a browser and `nestri view` show of windows of any size, where clicks land,
// and how a room with `display.followPlayer` takes its player's shape.

import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { isDeepStrictEqual } from 'node:util'
import { waitFor, withDeadline } from '@nestri/runtime'
import type { Browser, BrowserContextOptions, Page } from 'playwright-core'
import {
  inviteClaims,
  LONG,
  openBrowser,
  openPage,
  openRelay,
  openRunner,
  openScreen,
  type Program,
  type Relay,
  ROOT,
  SMALL_WINDOW,
  startView,
} from '../support/index.ts'
import { installPackages } from '../support/real-games.ts'

const WINDOW = `${ROOT}streamer/native/build/nestri-x11-window`
const WITHIN = { deadlineMs: 30_000, everyMs: 100 }
const ROOM = { RESOLUTION: '640x360', FRAMERATE: '10' }
const FOLLOWS = { ...ROOM, NESTRI_FOLLOW_PLAYER: 'true' }
const PHONE: BrowserContextOptions = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true }
/** The corners of the test windows: top left, top right, bottom left, bottom right. */
const CORNERS = ['red', 'green', 'blue', 'yellow']

interface Box {
  x: number
  y: number
  width: number
  height: number
}

/** The largest box of this shape in the middle of `outer`. */
function fitted(outer: Box, aspect: number): Box {
  const width = Math.min(outer.width, outer.height * aspect)
  const height = width / aspect
  return { x: outer.x + (outer.width - width) / 2, y: outer.y + (outer.height - height) / 2, width, height }
}

function cornersOf({ x, y, width, height }: Box): [number, number][] {
  return [0, 1, 2, 3].map((i) => [x + width * (i % 2 === 0 ? 0.025 : 0.975), y + height * (i < 2 ? 0.025 : 0.975)])
}

function colourName([red = 0, green = 0, blue = 0]: readonly number[]): string {
  const bits = [red, green, blue].map((value) => (value > 180 ? '1' : value < 75 ? '0' : '?')).join('')
  return { 100: 'red', '010': 'green', '001': 'blue', 110: 'yellow', '000': 'black' }[bits] ?? 'other'
}

async function stageOf(page: Page): Promise<Box> {
  const box = await page.locator('.stage').boundingBox()
  assert.ok(box !== null)
  return box
}

/** The pixels that the video shows at places of the page; beside the video they are black. */
async function pixelsAt(page: Page, places: readonly [number, number][]): Promise<number[][]> {
  return await page.evaluate((points) => {
    const video = document.querySelector('video') as HTMLVideoElement
    const box = video.getBoundingClientRect()
    const scale = Math.min(box.width / video.videoWidth, box.height / video.videoHeight)
    const [width, height] = [scale * video.videoWidth, scale * video.videoHeight]
    const canvas = new OffscreenCanvas(box.right, box.bottom).getContext('2d')
    canvas?.drawImage(video, box.x + (box.width - width) / 2, box.y + (box.height - height) / 2, width, height)
    return points.map(([x, y]) => [...(canvas?.getImageData(x, y, 1, 1).data ?? [])])
  }, places)
}

/** Waits until the window's corners are those of the stage, or of the largest box of the shape `aspect` in it. */
async function showsCorners(page: Page, aspect?: number): Promise<Box> {
  let seen: string[] = []
  const look = async (): Promise<Box | undefined> => {
    const stage = await stageOf(page)
    const box = aspect === undefined ? stage : fitted(stage, aspect)
    seen = (await pixelsAt(page, cornersOf(box))).map((pixel) => colourName(pixel))
    return isDeepStrictEqual(seen, CORNERS) ? box : undefined
  }
  return await waitFor(look, { what: 'four corners', ...WITHIN }).catch(() =>
    assert.fail(`the corners are ${seen.join()}`),
  )
}

/** A page with a plain WHEP player, which never negotiates again. */
async function playByWhep(browser: Browser, relay: Relay, room: string): Promise<Page> {
  const page = await openPage(browser, `${relay.url}/readyz`, SMALL_WINDOW)
  await page.setContent('<video class="stage" style="width: 400px; height: 200px" autoplay muted></video>')
  const token = await relay.keys.sign(inviteClaims(room, 'spectator'))
  await page.evaluate(
    async ({ path, authorization }) => {
      const connection = new RTCPeerConnection()
      const video = document.querySelector('video') as HTMLVideoElement
      video.srcObject = new MediaStream([connection.addTransceiver('video', { direction: 'recvonly' }).receiver.track])
      await connection.setLocalDescription()
      const headers = { authorization, 'content-type': 'application/sdp' }
      const answer = await fetch(path, { method: 'POST', headers, body: connection.localDescription?.sdp ?? '' })
      await connection.setRemoteDescription({ type: 'answer', sdp: await answer.text() })
      // Keeps it from being collected.
      Object.assign(window, { connection })
    },
    { path: `/whep/${room}`, authorization: `Bearer ${token}` },
  )
  return page
}

describe("the player's screen", () => {
  let folder: string
  let relay: Relay
  let browser: Browser

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'nestri-screen-'))
    relay = await openRelay()
    browser = await openBrowser()
  })
  after(async () => {
    await browser?.close()
    await relay?.[Symbol.asyncDispose]()
    await rm(folder, { recursive: true, force: true })
  })

  const output = (room: string): string => readFileSync(join(folder, room), 'utf8')

  const openGame = async (room: string, command: string, env: Record<string, string>): Promise<Program> => {
    writeFileSync(join(folder, room), '')
    const game = `sh -c 'exec ${command} >${join(folder, room)}'`
    return await openRunner(relay, { room, game, env: { HOME: folder, ...env } })
  }

  const play = async (room: string, options: BrowserContextOptions): Promise<Page> => {
    const context = await browser.newContext(options)
    await context.addInitScript(() => localStorage.setItem('nestri:mouse', 'free'))
    const page = await context.newPage()
    await page.goto(await relay.link(room, 'player'))
    await page.locator('.play').click({ timeout: 30_000 })
    return page
  }

  /** Clicks or taps at a quarter of the width and three quarters of the height of `box`, which shows the whole window. */
  const hitsTarget = async (
    room: string,
    press: (x: number, y: number) => Promise<void>,
    box: Box,
    size: readonly number[],
  ): Promise<void> => {
    const [width = 0, height = 0] = size
    const from = output(room).length
    const click = async (): Promise<RegExpExecArray | undefined> => {
      await press(box.x + box.width / 4, box.y + (box.height * 3) / 4)
      return /click (\d+) (\d+)/.exec(output(room).slice(from)) ?? undefined
    }
    const [text, x, y] = await waitFor(click, { what: 'a click', ...WITHIN }).catch(() =>
      assert.fail(`no click: ${output(room)}`),
    )
    assert.ok(Math.hypot(Number(x) - width / 4, Number(y) - (height * 3) / 4) < 4, `${text} in ${width}x${height}`)
  }

  const sizeOf = (room: string): number[] =>
    [...output(room).matchAll(/size (\d+)x(\d+)/g)].at(-1)?.slice(1).map(Number) ?? []

  for (const [room, command, size] of [
    ['large', `love ${ROOT}e2e/support/large-window`, [1024, 768]],
    ['small', `${WINDOW} fixed 200 160`, [200, 160]],
  ] as const) {
    const skip = room === 'large' && !LONG && 'LÖVE is installed for npm run verify:long'
    test(`a ${room} fixed window shows all four corners at the full height, and a click hits its target`, {
      skip,
    }, async () => {
      if (room === 'large') await installPackages(['love'])
      await using _runner = await openGame(room, command, ROOM)
      await using page = await play(room, { viewport: { width: 640, height: 360 } })
      const box = await showsCorners(page, size[0] / size[1])
      await hitsTarget(room, async (x, y) => await page.mouse.click(x, y), box, size)
      if (room === 'large') assert.match(output(room), /^refresh 60$/m)
    })
  }

  for (const [room, codec, encoder] of [
    ['follows', 'h264', 'nestrix264enc'],
    ['x264', 'h264', 'x264enc'],
    ['openh264', 'h264', 'openh264enc'],
    ['vp8', 'vp8', 'vp8enc'],
  ] as const) {
    const skip = room !== 'follows' && !LONG && 'runs with npm run verify:long'
    test(`${encoder}: a 21:9 page and a portrait page have no black bars, and other viewers keep playing`, {
      skip,
    }, async () => {
      const env = { ...FOLLOWS, VIDEO_CODEC: codec, VIDEO_ENCODER: encoder }
      await using _runner = await openGame(room, `${WINDOW} resizable 300 200`, env)
      await using spectator = await openPage(browser, await relay.link(room, 'spectator'), SMALL_WINDOW)
      await using whep = await playByWhep(browser, relay, room)
      await using page = await play(room, { viewport: { width: 1260, height: 540 } })
      const click = async (x: number, y: number): Promise<void> => await page.mouse.click(x, y)
      await hitsTarget(room, click, await showsCorners(page), [732, 314])
      await page.setViewportSize({ width: 630, height: 1120 })
      await hitsTarget(room, click, await showsCorners(page), [360, 640])
      await showsCorners(spectator, 9 / 16)
      await showsCorners(whep, 9 / 16)
      assert.equal((await relay.room(room))?.stats?.inputRejected, 0)
    })
  }

  const withSuperTux = { skip: !LONG && 'runs with npm run verify:long' }
  test('SuperTux shows all four corners of its ice frame, and a click on Quit ends it', withSuperTux, async () => {
    await installPackages(['supertux'])
    await using runner = await openGame('supertux', '/usr/games/supertux2', { FRAMERATE: '5', NESTRI_ON_EXIT: 'end' })
    await using page = await play('supertux', { viewport: { width: 960, height: 540 } })
    // Ice frames the title screen. Its upper edge is thin: a window that is cut off there shows the darker sky.
    const places: [number, number][] = [
      [300, 4],
      [660, 4],
      [15, 30],
      [950, 20],
      [50, 470],
      [920, 460],
    ]
    const isFramed = async (): Promise<boolean> => (await pixelsAt(page, places)).every(([, green = 0]) => green > 150)
    await waitFor(isFramed, { what: 'the title screen', deadlineMs: 120_000, everyMs: 500 })
    await page.mouse.click(479, 350, { delay: 100 })
    assert.deepEqual(await withDeadline(runner.child.exited, 60_000, 'the end of the game'), { code: 0, signal: null })
  })

  test('a phone that is held upright has no black bars, and a tap hits its target', async () => {
    await using _runner = await openGame('phone', `${WINDOW} resizable 300 200`, FOLLOWS)
    await using page = await play('phone', PHONE)
    await page.locator('.touch-pad').waitFor()
    await page.locator('[data-follows=true]').waitFor()
    const box = await showsCorners(page)
    // The video has all the space that the bar and the touch gamepad leave, which is more than 16:9.
    assert.ok(box.width / box.height < 1.5, `the video is ${box.width}x${box.height}`)
    await hitsTarget('phone', async (x, y) => await page.touchscreen.tap(x, y), box, sizeOf('phone'))
  })

  test('a room takes the shape of the window of nestri view', async () => {
    await using _runner = await openGame('view', `${WINDOW} resizable 300 200`, { ...FOLLOWS, RESOLUTION: '480x480' })
    await using screen = await openScreen()
    await using view = startView([await relay.link('view', 'player')], screen.env)
    await view.says(/"after":"640x360 /)
    const corners = (): string[] =>
      cornersOf({ x: 0, y: 0, width: 1280, height: 720 }).map(([x, y]) =>
        colourName([...screen.line(y).subarray(4 * x, 4 * x + 3)].toReversed()),
      )
    await waitFor(() => isDeepStrictEqual(corners(), CORNERS), { what: 'four corners', ...WITHIN })
  })
})
