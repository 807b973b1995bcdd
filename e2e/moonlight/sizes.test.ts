// SPDX-License-Identifier: Apache-2.0
// An app gets the size that it asks for. The test client fails on any frame of another size.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { after, afterEach, before, describe, test } from 'node:test'
import { freePorts, waitFor } from '@nestri/runtime'
import { inboundStats, LONG, MoonlightApp, ROOT } from '../support/index.ts'
import { descendants } from '../support/launcher.ts'
import { sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite, writeGames } from '../support/library/machine.ts'
import { appId, pair, plays } from '../support/library/moonlight-journey.ts'
import { click, pressPlay, sees, showsGame, until, urlOf } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'
import { hasShape, readPng } from '../support/picture-grid.ts'

const HD = { widthPixels: 1280, heightPixels: 720, framerate: 10 }
const FULL_HD = { ...HD, widthPixels: 1920, heightPixels: 1080 }
/** With their shapes. Kobo's edges are as black as bars. */
const EXAMPLES = { Blobby: 4 / 3, Freedoom: 4 / 3, Kobo: undefined, LBreakout: 16 / 9 }
const POINTER = gameObject('pointer', 'Pointer', {
  room: {
    ...SMALL_ROOM,
    display: { widthPixels: 640, heightPixels: 400, framerate: 10, pixelArt: true, aspectRatio: '4:3' },
    video: { maxSize: '1600x900' },
    runner: { launchCommand: ['sh', '-c', 'exec stdbuf -oL xev -geometry 640x400+0+0 >~/events'] },
  },
})

const port = await freePorts()

describe("an app's video size", { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const scene = sceneOf(
    async () =>
      await openMachineSite({
        games: `${ROOT}examples/games`,
        args: ['--moonlight', '--moonlight-port', String(port)],
        prepare: async (home) => await writeGames(join(home, 'games'), [POINTER]),
      }),
  )
  let app: MoonlightApp
  /** False at the limit of starts in a minute, which a fast machine reaches. */
  const starts = async (title: string, mode: typeof HD) => {
    try {
      await app.launch(await appId(app, title), mode)
      return true
    } catch (error) {
      if (String(error).includes('too many starts')) return false
      throw error
    }
  }
  const shows = async (shape: number | undefined) => {
    const file = join(scene.site.home, 'frame.png')
    await plays(app)
    if (shape !== undefined)
      await until(
        "the game's shape",
        async () => await app.screenshot(file).then(() => hasShape(readPng(file), shape)),
        20_000,
      )
  }
  const pointsAt = async (x: number, y: number, move: () => Promise<void>) =>
    await until(
      `the pointer at ${x},${y}`,
      async () => {
        await move()
        const last = await scene.site.inHome('host', "grep -o 'root:([0-9,]*' events | tail -1")
        const [seenX = -9, seenY = -9] = last.match(/\d+/g)?.map(Number) ?? []
        return Math.hypot(seenX - x, seenY - y) < 2
      },
      15_000,
    )

  before(async () => {
    app = await MoonlightApp.start({ port })
    await pair(app, scene.host)
  })
  afterEach(async () => {
    await app.disconnect()
    await app.quit()
    await app.stats()
  })
  after(async () => await app[Symbol.asyncDispose]())

  for (const [title, shape] of Object.entries(EXAMPLES)) {
    for (const [first, second] of [
      [HD, FULL_HD],
      [FULL_HD, HD],
    ] as const) {
      test(`${title} starts at ${first.heightPixels}p and resumes at ${second.heightPixels}p, in its own shape`, async () => {
        await waitFor(async () => await starts(title, first), { what: 'a start', deadlineMs: 90_000, everyMs: 3_000 })
        await shows(shape)
        await app.stats()
        await app.resume({ ...second, resumesWithMode: false })
        await shows(shape)
      })
    }
  }

  test("a browser's session moves to an app and back, and both point inside their bars", async () => {
    const { host, site } = scene
    await host.addInitScript(() => Reflect.deleteProperty(Element.prototype, 'requestPointerLock'))
    await host.setViewportSize({ width: 1000, height: 600 })
    await host.goto(urlOf(host))
    await pressPlay(host, 'Pointer')
    await showsGame(host)
    await pointsAt(80, 100, async () => await host.mouse.click(200, 150))

    await app.resume(HD)
    await shows(4 / 3)
    await pointsAt(600, 300, async () => await app.placeMouse(1060, 540))
    await pointsAt(0, 50, async () => await app.placeMouse(40, 90))
    // A new encoder begins at the desktop's size.
    const { keyFrames } = (await app.stats()).video
    for (const pid of descendants(site.launcher().child.pid ?? 0, /^\S+node .*encoder\/main/))
      process.kill(pid, 'SIGKILL')
    await app.untilStats(({ video }) => video.keyFrames > keyFrames)
    await plays(app)

    await click(host, 'Use this tab')
    await showsGame(host)
    await until("the desktop's size", async () => (await inboundStats(host))?.frameHeight === 400)
    await pointsAt(560, 200, async () => await host.mouse.click(800, 300))
  })

  test('above the limit an app gets a smaller video, and the page names the size to choose', async () => {
    await app.launch(await appId(app, 'Pointer'), { ...FULL_HD, takesAnySize: true })
    assert.deepEqual((await plays(app)).video.sizes, ['1600x900'])
    await scene.host.goto(urlOf(scene.host, '?game=pointer'))
    await sees(scene.host, 'choose 1280x720 or less', 10_000)
  })
})
