// SPDX-License-Identifier: Apache-2.0
// What a plain `npm start` prints, opened in the browsers that people have. One text for all of them: what is played must
// not depend on the browser.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import type { Browser, Page } from 'playwright-core'
import {
  clockRoom,
  inboundStats,
  type Launcher,
  listeningSockets,
  NODE,
  openBrowser,
  openFirefox,
  openLauncher,
  openPage,
  openRelay,
  openStreamer,
  frameAgeMs,
  PROCESS,
  type ReceivedInput,
  receivedInput,
  ROOT,
  X11_CLOCK,
} from '../support/index.ts'

const BROWSERS = [
  { name: 'Firefox', open: openFirefox },
  { name: 'Chromium', open: openBrowser },
]

/** VP8, because Firefox would have to download H.264; a game that is heard once a second. */
const ROOM = clockRoom(
  'browsers',
  `  display: { widthPixels: 800, heightPixels: 450, framerate: 15 }
  video: { codec: vp8, bitrateKbps: 1500 }
`,
  [
    'sh',
    '-c',
    `${X11_CLOCK} --static --fps 15 --flash | ${NODE} --conditions=source ${ROOT}e2e/support/tone-client.ts`,
  ],
)

/** Codes of linux/input-event-codes.h. */
const KEY_E = 18
const KEY_W = 17
const BTN_LEFT = 272

interface Seen {
  state: string
  viewer: string | undefined
  seat: number | undefined
  engaged: boolean
}

async function seen(page: Page): Promise<Seen> {
  return await page.evaluate(() => {
    const { state, viewer, seat, engaged } = (window as unknown as { nestri: Seen }).nestri
    return { state, viewer, seat, engaged }
  })
}

/** Waits until the page shows what is drawn now. */
async function showsTheGame(page: Page): Promise<void> {
  const isMoving = async (): Promise<boolean> => {
    const decoded = (await inboundStats(page))?.framesDecoded ?? 0
    return decoded > 10 && ((await frameAgeMs(page)) ?? Number.POSITIVE_INFINITY) < 1_000
  }
  await waitFor(isMoving, { what: 'a picture of this second', deadlineMs: 20_000 })
}

/** Waits until the page has the room's only seat, or has it no longer. */
async function sits(page: Page, isSeated = true): Promise<void> {
  const isIt = async (): Promise<boolean> => ((await seen(page)).seat === 0) === isSeated
  await waitFor(isIt, { what: isSeated ? 'the seat' : 'the loss of the seat', deadlineMs: 5_000 })
}

/** Clicks into the picture until the page has keyboard and mouse: a browser may want a second click, and the page says so. */
async function play(page: Page): Promise<void> {
  const hasMouse = async (): Promise<boolean> =>
    (await seen(page)).engaged && (await page.evaluate(() => document.pointerLockElement !== null))
  const hasAfterClick = async (): Promise<boolean> => {
    await page.mouse.click(640, 360)
    return await waitFor(hasMouse, { what: 'the captured mouse', deadlineMs: 3_000 }).catch(() => false)
  }
  await waitFor(hasAfterClick, { what: 'the captured mouse', deadlineMs: 10_000 })
}

/** Waits until the picture says that the game received something. */
async function gameReceives(page: Page, what: string, isIt: (input: ReceivedInput) => boolean): Promise<ReceivedInput> {
  let last: ReceivedInput | undefined
  const received = async (): Promise<ReceivedInput | undefined> => {
    last = (await receivedInput(page)) ?? last
    return last !== undefined && isIt(last) ? last : undefined
  }
  return await waitFor(received, { what: `${what} in the game`, deadlineMs: 5_000 }).catch((error: unknown) => {
    throw new Error(`${String(error)}; it received ${JSON.stringify(last)}`)
  })
}

describe('the links of a plain npm start', () => {
  let room: Launcher
  before(async () => {
    room = await openLauncher(ROOM, { NESTRI_WORKERS: '2', METRICS: 'true' })
  })
  after(async () => await room?.[Symbol.asyncDispose]())

  test('are for this machine: of the relay, nothing but media listens on more than loopback', () => {
    const sockets = listeningSockets(room.pid(PROCESS.relay) ?? 0)
    const media = [room.port + 1, room.port + 2]
    // The media workers are joined by UDP on loopback.
    const isBetweenWorkers = ({ protocol, address }: (typeof sockets)[number]): boolean =>
      protocol === 'udp' && address === '127.0.0.1'
    const others = sockets.filter((socket) => !media.includes(socket.port) && !isBetweenWorkers(socket))
    const places = others.map(({ protocol, address, port }) => `${protocol} ${address}:${port}`)
    assert.deepEqual(places.toSorted(), [`tcp 127.0.0.1:${room.port}`, `tcp 127.0.0.1:${room.port + 5}`])
    for (const port of media) {
      assert.ok(
        sockets.some((socket) => socket.port === port && socket.protocol === 'udp' && socket.address === '0.0.0.0'),
      )
    }
  })

  for (const { name, open } of BROWSERS) {
    describe(`in ${name}`, () => {
      let browser: Browser
      let player: Page
      before(async () => {
        browser = await open()
        player = await openPage(browser, room.player)
      })
      after(async () => {
        // Closed as people do it, so that the seat is free for the next browser.
        await player?.context().close()
        await browser?.close()
      })

      test('show the game, and let it be heard after a click', async () => {
        await showsTheGame(player)
        await sits(player)
        await play(player)
        const isHeard = async (): Promise<boolean> => ((await inboundStats(player, 'audio'))?.totalAudioEnergy ?? 0) > 0
        await waitFor(isHeard, { what: 'a tone', deadlineMs: 10_000 })
      })

      test('bring keys, buttons, the wheel and the captured mouse to the game', async () => {
        await player.keyboard.press('KeyW')
        await gameReceives(player, 'W', ({ code }) => code === KEY_W)
        // The game knows where its pointer is once that has moved.
        await player.mouse.move(640 + 10, 360)
        await player.mouse.move(640, 360)
        await player.mouse.down()
        await player.mouse.up()
        const { x, y, wheelY } = await gameReceives(
          player,
          'the left button',
          (now) => now.code === BTN_LEFT && now.x > 0,
        )
        await player.mouse.wheel(0, 240)
        await gameReceives(player, 'the wheel', (now) => now.wheelY > wheelY)
        await player.mouse.move(640 + 50, 360 - 30)
        await gameReceives(player, `the way from ${x}, ${y}`, (now) => now.x === x + 50 && now.y === y - 30)
      })

      test('keep the place over a reload', async () => {
        const { viewer, seat } = await seen(player)
        assert.notEqual(seat, undefined)
        await player.reload()
        await showsTheGame(player)
        const back = await seen(player)
        assert.deepEqual([back.viewer, back.seat], [viewer, seat])
      })

      test('let spectators watch, whose keys reach nobody', async () => {
        const spectator = await openPage(browser, room.spectator)
        await showsTheGame(spectator)
        const { presses } = await gameReceives(player, 'something', () => true)
        await spectator.mouse.click(640, 360)
        await spectator.keyboard.press('KeyQ')
        await player.bringToFront()
        await play(player)
        await player.keyboard.press('KeyE')
        const after = await gameReceives(player, 'E', ({ code }) => code === KEY_E)
        assert.equal(after.presses, presses + 1)
        await spectator.context().close()
      })

      test('let a guest ask for the seat and have it, which is free again when the guest closes the tab', async () => {
        const guest = await openPage(browser, room.player)
        await showsTheGame(guest)
        await guest.mouse.click(640, 360)
        await guest.getByRole('button', { name: 'Ask to play' }).click()
        await player.bringToFront()
        await player.evaluate(() => document.exitPointerLock())
        await player.getByRole('button', { name: 'Hand over' }).click()
        await Promise.all([sits(guest), sits(player, false)])
        await guest.context().close()
        await player.getByRole('button', { name: 'Take the seat' }).click()
        await sits(player)
      })

      test('come back by themselves after the relay was lost, to the same seat', async () => {
        const { viewer } = await seen(player)
        room.kill(PROCESS.relay)
        await waitFor(async () => (await seen(player)).state === 'reconnecting', {
          what: 'the loss',
          deadlineMs: 10_000,
        })
        await showsTheGame(player)
        await sits(player)
        assert.equal((await seen(player)).viewer, viewer)
        await play(player)
        // The new way for keys opens a moment after the picture.
        const isHeard = async (): Promise<boolean> => {
          await player.keyboard.press('KeyW')
          return (await receivedInput(player))?.code === KEY_W
        }
        await waitFor(isHeard, { what: 'W in the game', deadlineMs: 10_000 })
      })
    })
  }

  test('show a button in a Firefox that blocks all video, and play with sound after a click on it', async () => {
    // The second one, because whatever the driver of these tests asks a page counts as a click that was some time ago.
    const browser = await openFirefox({ 'media.autoplay.default': 5, 'media.autoplay.blocking_policy': 2 })
    try {
      const page = await openPage(browser, room.spectator)
      await page.locator('.screen', { hasText: 'Your browser shows the picture only after a click.' }).waitFor()
      await page.getByRole('button', { name: 'Play with sound' }).click()
      await showsTheGame(page)
      assert.deepEqual(
        await page.locator('#video').evaluate((video: HTMLVideoElement) => [video.paused, video.muted]),
        [false, false],
      )
    } finally {
      await browser.close()
    }
  })
})

test('a Firefox that has not downloaded its H.264 yet cannot watch, and is told how to go on', async () => {
  await using relay = await openRelay()
  await using streamer = await openStreamer(relay, { room: 'h264', env: { RESOLUTION: '640x360', FRAMERATE: '30' } })
  const browser = await openFirefox()
  try {
    const page = await openPage(browser, await relay.link('h264', 'spectator'))
    await page.getByRole('heading', { name: 'This browser cannot decode H.264' }).waitFor()
    assert.match(await page.locator('.screen').innerText(), /OpenH264[^]*about:addons[^]*player's link/)
    assert.equal(streamer.child.status, undefined)
  } finally {
    await browser.close()
  }
})
