// SPDX-License-Identifier: Apache-2.0
// What a mouse, a finger and a keyboard do in a real browser arrives in a real X server as it was done: at its place, once,
// and with the modifiers that the player has. The room's program writes down each event that it gets.

import assert from 'node:assert/strict'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import { type Child, spawnChild, waitFor } from '@nestri/runtime'
import { type Program, runnerClaims } from '@nestri/testing'
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { BROWSER_ARGS, openFirefox } from '../support/browser.ts'
import { CHROMIUM, LONG, X11_CLOCK } from '../support/config.ts'
import { openRelay, openRunner, openStreamer, type Relay } from '../support/programs.ts'
import { inDialog } from '../support/page/game-menu.ts'

const ROOM = 'pointer'
const SIZE = { width: 1280, height: 720 }
/** Gestures of each kind; `npm run verify:long` makes 10,000 clicks and taps. */
const COUNT = LONG ? 5_000 : 150
/** Gestures that are made before the page's answers are waited for. */
const BATCH = 10
/** X keycodes: KEY_A, KEY_V and KEY_W of linux/input-event-codes.h, and 8. */
const KEY_A = 38
const KEY_V = 55
const KEY_W = 25

/** What X11 tells of a key or button: its number, where the pointer is, and the modifiers. */
interface XEvent {
  type: string
  detail: number
  x: number
  y: number
  state: number
}

interface Gesture {
  from: { x: number; y: number }
  to: { x: number; y: number }
}

describe('a room whose program writes down its events', () => {
  let folder: string
  let relay: Relay
  let runner: Program
  let browser: Browser
  let told = 0

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'nestri-pointer-'))
    // Firefox reaches no media that listens on loopback alone.
    relay = await openRelay({ NESTRI_MEDIA_ADDRESSES: '0.0.0.0' })
    runner = await openRunner(relay, {
      room: ROOM,
      game: `sh -c 'exec ${X11_CLOCK} --static --fps 10 --events >${folder}/events'`,
      env: {
        FRAMERATE: '15',
        // Firefox would have to download H.264.
        VIDEO_CODEC: 'vp8',
        // Each page of these tests has a seat of its own.
        NESTRI_TOKEN: await relay.keys.sign({ ...runnerClaims(ROOM), seats: 16 }),
      },
    })
    // A name that is not the machine's own: pages from there are not secure, as those of a cluster without HTTPS.
    const args = [...BROWSER_ARGS, '--host-resolver-rules=MAP play.test 127.0.0.1']
    browser = await chromium.launch({ executablePath: CHROMIUM, headless: true, args })
  })
  after(async () => {
    await browser?.close()
    await runner?.[Symbol.asyncDispose]()
    await relay?.[Symbol.asyncDispose]()
    await rm(folder, { recursive: true, force: true })
  })

  /** Waits until the program has got `count` events since the last call, and returns all that came: too few fail the test by name. */
  const events = async (count: number): Promise<XEvent[]> => {
    const read = (): XEvent[] => parseEvents(readFileSync(join(folder, 'events'), 'utf8')).slice(told)
    await waitFor(() => read().length >= count, { what: `${count} events`, deadlineMs: 10_000 }).catch(() => undefined)
    const all = read()
    told += all.length
    return all
  }

  const play = async (
    mouse: 'captured' | 'free',
    options: BrowserContextOptions = {},
    player: Browser = browser,
  ): Promise<Page> => {
    const context = await player.newContext({ viewport: SIZE, ...options })
    await context.addInitScript((mode) => localStorage.setItem('nestri:mouse', mode), mouse)
    const page = await context.newPage()
    await page.goto((await relay.link(ROOM, 'player')).replace('127.0.0.1', 'play.test'))
    await page.locator('.play').click({ timeout: 30_000 })
    await waitFor(() => page.evaluate(() => (window as unknown as { nestri: { engaged: boolean } }).nestri.engaged), {
      what: 'a page that plays',
      deadlineMs: 10_000,
    })
    await untilHeard(page)
    return page
  }

  /** Input has its ways a moment after the picture is there. What is typed until then counts for no test. */
  const untilHeard = async (page: Page): Promise<void> => {
    const hears = (keycode: number): boolean => {
      const all = parseEvents(readFileSync(join(folder, 'events'), 'utf8')).slice(told)
      return all.some(({ type, detail }) => type === 'KeyRelease' && detail === keycode)
    }
    const typed = async (): Promise<boolean> => {
      await page.keyboard.press('KeyA')
      return hears(KEY_A)
    }
    await waitFor(typed, { what: 'a key in the room', deadlineMs: 10_000 })
    await page.keyboard.press('KeyW')
    await waitFor(() => hears(KEY_W), { what: 'the last key in the room', deadlineMs: 10_000 })
    await events(0)
  }

  test('fast clicks and drags of a free mouse begin and end where they were made, and none is lost', async () => {
    const page = await play('free')
    const gestures = anyGestures(COUNT)
    const devtools = await page.context().newCDPSession(page)
    const mouse = (type: 'mousePressed' | 'mouseReleased' | 'mouseMoved', { x, y }: Gesture['from'], buttons: number) =>
      devtools.send('Input.dispatchMouseEvent', { type, x, y, buttons, button: 'left', clickCount: 1 })
    await inBatches(gestures, ({ from, to }) => [
      mouse('mouseMoved', from, 0),
      mouse('mousePressed', from, 1),
      mouse('mouseMoved', to, 1),
      mouse('mouseReleased', to, 0),
    ])
    assertPlaces(await events(2 * COUNT), gestures)
    await page.context().close()
  })

  test('in Firefox, too, fast clicks land where they were made, and none is lost', async () => {
    const firefox = await openFirefox({ 'network.dns.localDomains': 'play.test' })
    try {
      const page = await play('free', {}, firefox)
      // Its driver waits for each of them.
      const gestures = anyGestures(LONG ? COUNT : 50).map(({ from }) => ({ from, to: from }))
      for (const { from } of gestures) await page.mouse.click(from.x, from.y)
      assertPlaces(await events(2 * gestures.length), gestures)
    } finally {
      await firefox.close()
    }
  })

  test('fast taps of a finger land where they were made, and none is lost', async () => {
    const page = await play('free', { hasTouch: true })
    const gestures = anyGestures(COUNT).map(({ from }) => ({ from, to: from }))
    const devtools = await page.context().newCDPSession(page)
    await inBatches(gestures, ({ from }) => [
      devtools.send('Input.dispatchTouchEvent', { type: 'touchStart', touchPoints: [from] }),
      devtools.send('Input.dispatchTouchEvent', { type: 'touchEnd', touchPoints: [] }),
    ])
    assertPlaces(await events(2 * COUNT), gestures)
    await page.context().close()
  })

  test('on a page without HTTPS the captured mouse turns the view, and shots go where it aims', async () => {
    const page = await play('captured')
    assert.equal(await page.evaluate(() => isSecureContext), false)
    // Into the corner: from there on the room's pointer is where the page's would be. A click between the two ways keeps them
    // from being sent as their sum.
    await page.mouse.move(SIZE.width - 1, SIZE.height - 1)
    await page.mouse.down()
    await page.mouse.up()
    await page.mouse.move(0, 0)
    assert.equal((await events(2)).length, 2)
    const gestures = anyGestures(50)
    for (const { from, to } of gestures) {
      await page.mouse.move(from.x, from.y)
      await page.mouse.down()
      await page.mouse.move(to.x, to.y)
      await page.mouse.up()
    }
    assertPlaces(await events(2 * gestures.length), gestures)
    await page.context().close()
  })

  test('with a free mouse nothing invisible takes clicks: not the logo, and no bar at the edge', async () => {
    const page = await play('free')
    const places = [
      { x: 30, y: 28 },
      { x: 640, y: 718 },
      { x: 992, y: 684 },
    ]
    for (const { x, y } of places) await page.mouse.click(x, y)
    assertPlaces(
      await events(2 * places.length),
      places.map((place) => ({ from: place, to: place })),
    )
    await page.context().close()
  })

  test('a narrow window of a computer is no phone: it plays, also when it gets narrower', async () => {
    const page = await play('free', { viewport: { width: 590, height: 700 } })
    await page.setViewportSize({ width: 420, height: 700 })
    await page.keyboard.press('KeyW')
    assert.deepEqual(namesOf(await events(2)), [`KeyPress ${KEY_W}`, `KeyRelease ${KEY_W}`])
    await page.context().close()
  })

  test('after the menu the keyboard belongs to the game again', async () => {
    const page = await play('free')
    const bar = page.locator('.top')
    assert.equal(await bar.isVisible(), false)
    await page.getByRole('button', { name: 'Menu' }).click()
    await inDialog(page, 'Settings', 'Sound', 'Higher volume', 'Back to the game')
    await page.waitForFunction('nestri.engaged')
    await page.keyboard.press('KeyW')
    assert.deepEqual(namesOf(await events(2)), [`KeyPress ${KEY_W}`, `KeyRelease ${KEY_W}`])
    await page.mouse.click(640, 300)
    assert.equal((await events(2)).length, 2)
    assert.equal(await bar.isVisible(), false)
    await page.context().close()
  })

  test('keys whose release went elsewhere do not stick, and locks follow the player', async () => {
    const page = await play('free')
    // As after a screenshot: down, and nothing more. Caps Lock turns the room's lock, but not the player's.
    for (const [type, code] of [
      ['keydown', 'ShiftLeft'],
      ['keydown', 'CapsLock'],
      ['keyup', 'CapsLock'],
    ] as const) {
      await page.evaluate((stroke) => window.dispatchEvent(new KeyboardEvent(stroke.type, stroke)), { type, code })
    }
    await page.keyboard.press('KeyA')
    const typed = (await events(6)).filter(({ detail }) => detail === KEY_A)
    assert.deepEqual(
      typed.map(({ type, state }) => [type, state]),
      [
        ['KeyPress', 0],
        ['KeyRelease', 0],
      ],
    )
    // macOS keeps the release of V.
    await page.keyboard.down('MetaLeft')
    await page.keyboard.down('KeyV')
    assert.deepEqual(namesOf(await events(3)).slice(-2), [`KeyPress ${KEY_V}`, `KeyRelease ${KEY_V}`])
    await page.keyboard.up('MetaLeft')
    assert.equal((await events(1)).length, 1)
    await page.context().close()
  })

  test('five notches of the wheel are five notches', async () => {
    const page = await play('free')
    await page.mouse.move(640, 360)
    for (let i = 0; i < 5; i++) await page.mouse.wheel(0, 120)
    const turned = await events(10)
    assert.deepEqual(namesOf(turned), Array.from({ length: 5 }, () => ['ButtonPress 5', 'ButtonRelease 5']).flat())
    await page.context().close()
  })

  test('a display of another shape is not stretched, and its borders keep no click from its place', async () => {
    const display = await openDisplay('960x720')
    await using _xvfb = display.server
    await using _streamer = await openStreamer(relay, {
      room: 'shape',
      env: { NESTRI_CAPTURE: 'x11', DISPLAY: display.name, FRAMERATE: '15' },
    })
    const context = await browser.newContext({ viewport: SIZE })
    await context.addInitScript(() => localStorage.setItem('nestri:mouse', 'free'))
    const page = await context.newPage()
    await page.goto(await relay.link('shape', 'player'))
    await page.locator('.play').click({ timeout: 30_000 })
    // The display is white all over, and 960 of 1280 pixels wide.
    const isBright = async (x: number): Promise<boolean> =>
      await page.evaluate((left) => {
        const canvas = new OffscreenCanvas(1, 1).getContext('2d')
        canvas?.drawImage(document.querySelector('video') as HTMLVideoElement, left, 360, 1, 1, 0, 0, 1, 1)
        return (canvas?.getImageData(0, 0, 1, 1).data[1] ?? 0) > 128
      }, x)
    assert.deepEqual(await Promise.all([20, 140, 180, 1100, 1140, 1260].map(isBright)), [
      ...[false, false, true],
      ...[true, false, false],
    ])
    const clicked = async (x: number, y: number): Promise<number[]> => {
      const before = display.presses().length
      await page.mouse.click(x, y)
      await waitFor(() => display.presses().length > before, { what: 'a click', deadlineMs: 1_000 })
      return display.presses()[before] ?? []
    }
    // Input has its ways a moment after the picture is there.
    await waitFor(async () => await clicked(640, 360).catch(() => false), { what: 'a way', deadlineMs: 10_000 })
    for (const [x, y] of [
      [260, 200],
      [1000, 700],
    ] as const) {
      const [atX = 0, atY = 0] = await clicked(x, y)
      assert.ok(Math.abs(atX - (x - 160)) <= 1 && Math.abs(atY - y) <= 1, `${x},${y} was ${atX},${atY}`)
    }
    await context.close()
  })

  test('a browser without promises for the pointer lock is believed only when it tells that the lock is there', async () => {
    const page = await browser.newPage({ viewport: SIZE })
    await page.addInitScript(() => {
      const holder = window as unknown as { refuses: boolean }
      holder.refuses = true
      // oxlint-disable-next-line typescript/unbound-method -- called with its element below
      const original = Element.prototype.requestPointerLock
      Element.prototype.requestPointerLock = function (this: Element) {
        if (holder.refuses) setTimeout(() => document.dispatchEvent(new Event('pointerlockerror')), 0)
        else void original.call(this)
        return undefined as unknown as Promise<void>
      }
    })
    await page.goto(await relay.link(ROOM, 'player'))
    await page.locator('.play').click({ timeout: 30_000 })
    await page.getByText('Click the picture once more to capture the mouse.').waitFor({ timeout: 5_000 })
    await page.evaluate(() => Object.assign(window, { refuses: false }))
    await page.mouse.click(640, 360)
    await page.getByText('Ctrl+Alt+Q frees your mouse').waitFor({ timeout: 5_000 })
    await page.context().close()
  })
})

interface WhiteDisplay {
  name: string
  server: Child
  /** Places of all buttons that went down. */
  presses: () => number[][]
}

/** An X display that is there without a room. */
async function openDisplay(size: string): Promise<WhiteDisplay> {
  const lines: string[] = []
  const env = { PATH: process.env['PATH'] ?? '' }
  // All of it ends with the shell's process group.
  const script = `(read -r n; echo "$n"; DISPLAY=:$n xsetroot -solid white; echo white; DISPLAY=:$n exec xev -root -event button)`
  const server = spawnChild({
    name: 'Xvfb',
    command: 'sh',
    args: ['-c', `Xvfb -displayfd 1 -screen 0 ${size}x24 -nolisten tcp -noreset | ${script}`],
    env,
    onStdout: (line) => lines.push(line),
  })
  const number = await waitFor(() => lines[0], { what: 'a display', deadlineMs: 10_000 })
  await waitFor(() => lines.length > 1, { what: 'a white one', deadlineMs: 10_000 })
  const presses = (): number[][] =>
    [...lines.join('\n').matchAll(/^ButtonPress[^]*?root:\((\d+),(\d+)\)/gm)].map(([, ...at]) => at.map(Number))
  return { name: `:${number}`, server, presses }
}

function parseEvents(text: string): XEvent[] {
  const lines = text.split('\n').filter((line) => /^(Key|Button)/.test(line))
  return lines.map((line) => {
    const [type = '', ...numbers] = line.split(' ')
    const [detail = 0, x = 0, y = 0, state = 0] = numbers.map(Number)
    return { type, detail, x, y, state }
  })
}

function namesOf(events: readonly XEvent[]): string[] {
  return events.map(({ type, detail }) => `${type} ${detail}`)
}

/** Random places over the whole picture, but for the grip at its top. The same ones in each run. */
function anyGestures(count: number): Gesture[] {
  let state = 1
  const below = (end: number): number => {
    state = (state * 48_271) % 2_147_483_647
    return state % end
  }
  const place = (): Gesture['from'] => ({ x: below(SIZE.width), y: 40 + below(SIZE.height - 40) })
  return Array.from({ length: count }, () => ({ from: place(), to: place() }))
}

async function inBatches(gestures: readonly Gesture[], make: (gesture: Gesture) => Promise<unknown>[]): Promise<void> {
  for (let i = 0; i < gestures.length; i += BATCH) {
    await Promise.all(gestures.slice(i, i + BATCH).flatMap((gesture) => make(gesture)))
  }
}

/** Each gesture is one press and one release of the left button, a pixel from its place at most. */
function assertPlaces(events: readonly XEvent[], gestures: readonly Gesture[]): void {
  const wanted = gestures.flatMap(({ from, to }) => [
    { name: 'ButtonPress 1', ...from },
    { name: 'ButtonRelease 1', ...to },
  ])
  const beside = wanted.flatMap(({ name, x, y }, i) => {
    const event = events[i]
    const isThere = event !== undefined && Math.abs(event.x - x) <= 1 && Math.abs(event.y - y) <= 1
    if (isThere && `${event.type} ${event.detail}` === name) return []
    return [`${name} at ${x},${y} was ${event?.type} ${event?.detail} at ${event?.x},${event?.y}`]
  })
  assert.deepEqual([events.length, beside.length, beside.slice(0, 5)], [wanted.length, 0, []])
}
