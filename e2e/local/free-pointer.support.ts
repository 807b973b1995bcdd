// SPDX-License-Identifier: Apache-2.0
// A free pointer as people see it. The player's browser runs on an X server whose pixels include its cursor, 100 ms
// away from a room with xterm. Only the room's pointers are red, so the box around all red pixels finds a second one.

import assert from 'node:assert/strict'
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { writeFile } from 'node:fs/promises'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { promisify } from 'node:util'
import { pause, waitFor } from '@nestri/runtime'
import { type Program, startProgram } from '@nestri/testing'
import type { Browser, Page } from 'playwright-core'
import { WebSocket } from 'ws'
import { inboundStats, logPage, openBrowser, openPage } from '../support/browser.ts'
import { baseEnv } from '../support/config.ts'
import { linkThrough } from '../support/line-for-programs.ts'
import { openMediaProxies } from '../support/media-proxies.ts'
import { type Box, findRed, redInScreenshot, redInVideo } from '../support/page/red-pixels.ts'
import { openRelay, openStreamer, type Relay } from '../support/programs.ts'
import { openScreen, SCREEN, type Screen } from '../support/screen.ts'

const ROOM = 'free-pointer'
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
const ONE_WAY_MS = 50
/** The video is 16:9, so the desktop has bars in it. */
const DESKTOP = { width: 480, height: 360 }
/** The visible pixels of X's own pointers, from their hot spots. */
const ARROW: Box = { left: -1, top: -1, right: 9, bottom: 15 }
const TEXT: Box = { left: -4, top: -8, right: 5, bottom: 8 }
const ON_TEXT = { x: 100, y: 260 }
const BACKGROUND = '#004060'
const EMPTY_BITMAP =
  '#define e_width 8\n#define e_height 2\n#define e_x_hot 0\n#define e_y_hot 0\nstatic char e_bits[] = {\n0x00, 0x00};\n'

interface Point {
  x: number
  y: number
}

/** Where the desktop is in a window or in a frame. */
interface Placement extends Point {
  scale: number
}

let relay: Relay
let screen: Screen
let roomEnv: Record<string, string>
let buttons: Program
let player: Page
/** Of the desktop on the player's screen. */
let onScreen: Placement

/** `open` starts a browser with a window, on the X server of `env`. */
export function describeFreePointer(name: string, open: (env: Screen['env']) => Promise<Browser>): void {
  describe(`a free pointer in ${name}`, () => {
    const stack = new AsyncDisposableStack()
    before(async () => {
      await openRoom(stack)
      screen = stack.use(await openScreen('x11', { showsCursor: true }))
      await play(stack.use(await open(screen.env)))
    })
    after(async () => await stack.disposeAsync())
    testPlayer()
    testOthers()
  })
}

function testPlayer(): void {
  test("has the game's shape at the video's scale, and moves with the hand", async () => {
    for (const place of [
      { x: 400, y: 100 },
      { x: 300, y: 300 },
      { x: 40, y: 120 },
    ]) {
      await moveHand(place)
      // Without any wait: the room has not even heard of this move.
      assert.ok(isAt(redOnScreen(), ARROW, place, onScreen), `${JSON.stringify(redOnScreen())} at once`)
      await pointAt(place)
    }
  })

  test('is the text cursor over a text field', async () => {
    await moveHand(ON_TEXT)
    await playerSees(TEXT, ON_TEXT)
  })

  test('clicks where it points', async () => {
    await pointAt({ x: 333, y: 222 })
    assertNear(await click(), { x: 333, y: 222 })
  })

  test('is shown and clicks where the game has moved it, until the hand moves again', async () => {
    await pointAt({ x: 400, y: 100 })
    await inRoom('xdotool', 'mousemove', '350', '280')
    await playerSees(ARROW, { x: 350, y: 280 })
    // A click in the first 250 ms after a move counts as part of that move.
    await pause(300)
    assertNear(await click(), { x: 350, y: 280 })
    await pointAt({ x: 380, y: 120 })
  })

  test('stays hidden when the game hides it', async () => {
    const bitmap = join(screen.folder, 'empty.xbm')
    await writeFile(bitmap, EMPTY_BITMAP)
    await pointAt({ x: 400, y: 200 })
    await inRoom('xsetroot', '-cursor', bitmap, bitmap)
    const { x, y } = placed({ x: 400, y: 200 }, onScreen)
    // The browser's own arrow is not red, but it has white in it.
    const isEmpty = (): boolean =>
      Array.from({ length: 20 }, (_, row) => screen.line(y + row).subarray(4 * x, 4 * (x + 20))).every((line) =>
        line.every((value, i) => i % 4 !== 2 || value < 60),
      )
    await waitFor(isEmpty, { what: 'no pointer', deadlineMs: 10_000 })
    await showArrow()
    await playerSees(ARROW, { x: 400, y: 200 })
  })
}

function testOthers(): void {
  test('is seen once by a spectator on another relay, and still moves with the hand', async () => {
    await using edge = await openRelay({ ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${relay.port}` }, relay.keys)
    await using browser = await openBrowser()
    const size = { width: 960, height: 540 }
    const spectator = await openPage(browser, await edge.link(ROOM, 'spectator'), size)
    await spectator.locator('.play').click({ timeout: 30_000 })
    await spectator.locator('.room-pointer').waitFor()
    await pointAt({ x: 300, y: 120 })
    await moveHand(ON_TEXT)
    assert.ok(isAt(redOnScreen(), ARROW, ON_TEXT, onScreen) || isAt(redOnScreen(), TEXT, ON_TEXT, onScreen))
    await sees(async () => await redInScreenshot(spectator), TEXT, ON_TEXT, placementIn(size))
    assert.equal(await redInVideo(spectator), undefined)
  })

  test('is in the video, and not drawn again, while a viewer cannot draw it', async () => {
    const token = new URL(await relay.link(ROOM, 'spectator')).hash.replace('#token=', '')
    const viewer = new WebSocket(`ws://127.0.0.1:${relay.port}/signal`)
    try {
      await once(viewer, 'open')
      viewer.send(JSON.stringify({ type: 'hello', version: 1, room: ROOM, token }))
      await moveHand({ x: 350, y: 150 })
      await waitFor(async () => (await redInVideo(player)) !== undefined, {
        what: 'a pointer in it',
        deadlineMs: 10_000,
      })
      await playerSees(ARROW, { x: 350, y: 150 })
      assert.deepEqual(await player.evaluate(drawnByPage), { cursor: 'none', isCanvasShown: false })
    } finally {
      viewer.close(1000)
    }
    await pointAt({ x: 300, y: 200 })
  })

  test('is in the video when the mouse is captured', async () => {
    await screen.act('key ctrl+alt+m')
    await waitFor(async () => (await redInVideo(player)) !== undefined, { what: 'a pointer in it', deadlineMs: 10_000 })
    assert.deepEqual(await player.evaluate(drawnByPage), { cursor: 'none', isCanvasShown: false })
  })
}

async function openRoom(stack: AsyncDisposableStack): Promise<void> {
  const args = ['-displayfd', '1', '-screen', '0', `${DESKTOP.width}x${DESKTOP.height}x24`, '-noreset']
  // With SECURITY, nobody may read a pointer whose program has ended, as xsetroot does at once.
  args.push('-nolisten', 'tcp', '-extension', 'SECURITY')
  const server = stack.use(startProgram({ name: 'desktop', command: 'Xvfb', args }))
  const number = await waitFor(() => server.out[0], { what: 'a desktop', deadlineMs: 20_000 })
  // A cursor theme would replace the coloured pointers.
  roomEnv = { DISPLAY: `:${number}`, XCURSOR_PATH: '/nonexistent' }
  await inRoom('xsetroot', '-solid', BACKGROUND)
  await showArrow()
  const colours = ['-bg', BACKGROUND, '-ms', 'red', '-xrm', '*pointerColorBackground: red']
  const terminal = [...colours, '-geometry', '30x6+20+220', '-e', 'cat']
  stack.use(startProgram({ name: 'xterm', command: 'xterm', args: terminal, env: roomEnv }))
  buttons = stack.use(startProgram({ name: 'xev', command: 'xev', args: ['-root', '-event', 'button'], env: roomEnv }))
  relay = stack.use(await openRelay(MESH))
  // The delay lies between runner and relay, so that it is the same for every browser.
  const line = stack.use(await openMediaProxies(relay, ROOM))
  line.impair({ delayMs: ONE_WAY_MS })
  const { href } = stack.use(await linkThrough(line, relay, `ws://127.0.0.1:${relay.port}`))
  const port = await openDelay(Number(new URL(href).port), stack)
  // Firefox would have to download H.264.
  const video = { RESOLUTION: '640x360', FRAMERATE: '20', VIDEO_CODEC: 'vp8', NESTRI_ADAPTIVE_RESOLUTION: 'false' }
  const env = { ...video, NESTRI_CAPTURE: 'x11', DISPLAY: `:${number}`, RELAY_URL: `ws://127.0.0.1:${port}` }
  stack.use(await openStreamer(relay, { room: ROOM, env }))
}

/** A TCP proxy that delays both directions. Returns its port. */
async function openDelay(target: number, stack: AsyncDisposableStack): Promise<number> {
  const pass = (from: Socket, to: Socket): void => {
    from.on('data', (data) => setTimeout(() => to.write(data), ONE_WAY_MS))
    from.on('error', () => to.destroy())
    from.on('close', () => to.destroy())
  }
  const server = createServer({ noDelay: true }, (front) => {
    const back = connect({ port: target, host: '127.0.0.1', noDelay: true })
    pass(front, back)
    pass(back, front)
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  stack.defer(() => void server.close())
  return (server.address() as AddressInfo).port
}

async function play(browser: Browser): Promise<void> {
  const context = await browser.newContext({ viewport: null })
  await context.addInitScript(() => {
    localStorage.setItem('nestri:mouse', 'free')
    window.WebSocket = class extends window.WebSocket {
      constructor(url: string | URL) {
        super(url)
        this.addEventListener('message', ({ data }) => {
          if (typeof data === 'string' && data.includes('"type":"pointer"')) Object.assign(window, { reported: data })
        })
      }
    }
    addEventListener('mousemove', ({ screenX, screenY, clientX, clientY }) =>
      Object.assign(window, { corner: { x: screenX - clientX, y: screenY - clientY } }),
    )
  })
  player = await context.newPage()
  logPage(player)
  await player.goto(await relay.link(ROOM, 'player'))
  await player.locator('.play').waitFor({ timeout: 30_000 })
  await waitFor(async () => ((await inboundStats(player))?.framesDecoded ?? 0) > 0, {
    what: 'video',
    deadlineMs: 20_000,
  })
  await screen.act('mousemove 500 400 mousemove 502 402 click 1')
  await player.waitForFunction('nestri.engaged')
  const [corner, size] = await player.evaluate(
    () => [(window as unknown as { corner: Point }).corner, { width: innerWidth, height: innerHeight }] as const,
  )
  const { x, y, scale } = placementIn(size)
  onScreen = { x: corner.x + x, y: corner.y + y, scale }
  assert.ok(scale > 1.2, `the video is enlarged, by ${scale}`)
  // Input has its ways a moment after the video is there.
  let moves = 0
  const isHeard = async (): Promise<boolean> => {
    await moveHand({ x: 300 + (++moves % 2), y: 60 })
    return (await inRoom('xdotool', 'getmouselocation')).startsWith('x:30')
  }
  await waitFor(isHeard, { what: 'the mouse in the room', deadlineMs: 10_000 })
  await pointAt({ x: 320, y: 80 })
}

function drawnByPage(): { cursor: string; isCanvasShown: boolean } {
  const { cursor } = getComputedStyle(document.querySelector('.stage') as Element)
  return { cursor, isCanvasShown: document.querySelector('.room-pointer:not([hidden])') !== null }
}

async function inRoom(command: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(command, args, { env: { ...baseEnv(), ...roomEnv } })).stdout
}

async function showArrow(): Promise<void> {
  await inRoom('xsetroot', '-cursor_name', 'left_ptr', '-fg', 'red', '-bg', 'red', '-solid', BACKGROUND)
}

/** The 16:9 video is centred in the window, and the desktop has its full height. */
function placementIn({ width, height }: { width: number; height: number }): Placement {
  const scale = Math.min(height, (width * 9) / 16) / DESKTOP.height
  return { x: (width - DESKTOP.width * scale) / 2, y: (height - DESKTOP.height * scale) / 2, scale }
}

function placed({ x, y }: Point, { scale, ...corner }: Placement): Point {
  return { x: Math.round(corner.x + x * scale), y: Math.round(corner.y + y * scale) }
}

/** Places are those of the room's desktop. */
async function moveHand(place: Point): Promise<void> {
  const { x, y } = placed(place, onScreen)
  await screen.act(`mousemove ${x} ${y} getmouselocation`)
}

async function pageHears(place: Point): Promise<void> {
  const isThere = async (): Promise<boolean> => {
    const reported = await player.evaluate(() => (window as { reported?: string }).reported ?? '{}')
    const { x, y } = (JSON.parse(reported) as { position?: Point }).position ?? { x: Number.NaN, y: Number.NaN }
    return Math.abs(x - place.x) <= 1 && Math.abs(y - place.y) <= 1
  }
  await waitFor(isThere, { what: "the room's pointer", deadlineMs: 10_000 })
}

/** Moves the hand, and waits until the arrow is the browser's cursor and has left the video. */
async function pointAt(place: Point): Promise<void> {
  await moveHand(place)
  await pageHears(place)
  const isCursor = async (): Promise<boolean> =>
    (await player.evaluate(drawnByPage)).cursor.includes('url(') && (await redInVideo(player)) === undefined
  await waitFor(isCursor, { what: "the browser's cursor", deadlineMs: 10_000 })
  await playerSees(ARROW, place)
}

/** Returns where the room got the click. */
async function click(): Promise<Point> {
  const presses = (): Point[] =>
    [...buttons.out.join('\n').matchAll(/^ButtonPress[^]*?root:\((\d+),(\d+)\)/gm)].map(([, x, y]) => ({
      x: Number(x),
      y: Number(y),
    }))
  const count = presses().length
  await screen.act('click 1')
  return await waitFor(() => presses()[count], { what: 'a click', deadlineMs: 10_000 })
}

function assertNear(actual: Point, wanted: Point): void {
  assert.ok(Math.abs(actual.x - wanted.x) <= 1 && Math.abs(actual.y - wanted.y) <= 1, JSON.stringify(actual))
}

/** Only the desktop is searched: the browser's own bars may have red in them. */
function redOnScreen(): Box | undefined {
  const [top, bottom] = [Math.ceil(onScreen.y), Math.floor(placed({ x: 0, y: DESKTOP.height }, onScreen).y)]
  const rows = Array.from({ length: Math.min(bottom, SCREEN.height) - top }, (_, row) => screen.line(top + row))
  const box = findRed(Buffer.concat(rows), SCREEN.width, 'bgrx')
  return box && { ...box, top: box.top + top, bottom: box.bottom + top }
}

/** Smoothing, the video's colours and the rounding of positions each move an edge by a pixel or so. */
function isAt(seen: Box | undefined, shape: Box, place: Point, placement: Placement): boolean {
  const from = placed({ x: place.x + shape.left, y: place.y + shape.top }, placement)
  const to = placed({ x: place.x + shape.right, y: place.y + shape.bottom }, placement)
  if (seen === undefined) return false
  const errors = [seen.left - from.x, seen.top - from.y, seen.right - to.x, seen.bottom - to.y]
  return errors.every((error) => Math.abs(error) <= 2 * placement.scale)
}

async function sees(
  read: () => Promise<Box | undefined> | Box | undefined,
  shape: Box,
  place: Point,
  placement: Placement,
): Promise<void> {
  let seen: Box | undefined
  const isIt = async (): Promise<boolean> => isAt((seen = await read()), shape, place, placement)
  await waitFor(isIt, { what: 'one pointer', deadlineMs: 10_000 }).catch(() =>
    assert.fail(`red at ${JSON.stringify(seen)} is no pointer at ${JSON.stringify(placed(place, placement))}`),
  )
}

async function playerSees(shape: Box, place: Point): Promise<void> {
  await sees(redOnScreen, shape, place, onScreen)
}
