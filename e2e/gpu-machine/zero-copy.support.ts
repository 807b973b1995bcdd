// SPDX-License-Identifier: Apache-2.0
// What zero-copy.test.ts and zero-copy-amd.test.ts share.

import assert from 'node:assert/strict'
import { after, before, describe, test } from 'node:test'
import { CLOCK_ROW, type EncoderInfo } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import type { Page } from 'playwright-core'
import { PROJECT } from '../../scripts/images/inside.mjs'
import { rowsNow } from '../support/frames.ts'
import { type MachineCard, openMachineCard } from './machine-card.ts'
import { CLOCK, type MachineRooms, startMachineRooms } from './machine-rooms.ts'

const [WIDTH_PX, HEIGHT_PX] = [800, 480]
/** Grey, with a red, green, blue and yellow corner. */
const GAME = `${PROJECT}/streamer/native/build/nestri-x11-window resizable ${WIDTH_PX} ${HEIGHT_PX}`
const [CORNER_WIDTH_PX, CORNER_HEIGHT_PX] = [WIDTH_PX / 20, HEIGHT_PX / 20]
/** Subsampled chroma blurs an edge this far. */
const EDGE_PX = 4
/** Of red, green and blue. BT.601 would move green by 39 levels. Chromium's own conversion moves blue by 12. */
const MAX_COLOUR_ERRORS: Colour = [8, 8, 24]
/** A new encoder process takes up to half a minute in the machine. */
const RECOVERY_MS = 120_000
const CLOCK_FRAMES = 10
/** H.265 would add minutes to the trial. */
const DRIVER = { lacksH265: true }

const SETTINGS = {
  AUTO_ZERO_COPY: 'true',
  VIDEO_MATCH_DEVICE: 'true',
  VIDEO_ENCODER_TYPE: 'hardware',
  NESTRI_LAUNCH_CMD: GAME,
  RESOLUTION: `${WIDTH_PX}x${HEIGHT_PX}`,
  FRAMERATE: '5',
}

let rooms: MachineRooms
before(async () => {
  rooms = await startMachineRooms()
})
after(async () => await rooms?.[Symbol.asyncDispose]())

export function testCard(name: 'amd' | 'nvidia', element: string): void {
  describe(name, () => {
    let card: MachineCard
    /** What the launcher would remember of the first room. */
    let verdicts = ''
    before(async () => {
      card = await openMachineCard(rooms.machine, name)
      await card.set(DRIVER)
    })

    test('a room with the example settings copies no frame, and survives a crash on import', async () => {
      const room = `${name}-first`
      await using job = await rooms.open(room, { ...SETTINGS, ...card.env })
      const printed = /^\{"type":"gpu-verdict","verdict":(.*)\}$/m.exec(job.output()) ?? assert.fail('no verdict')
      verdicts = `[${printed[1]}]`
      await using page = await rooms.watch(room)
      await assertZeroCopy({ room, page, card, element })
      await assertSurvives('crash', { room, page, card, element })
    })

    test('the second room copies no frame either, and survives a hang on import', async () => {
      const room = `${name}-second`
      await card.set(DRIVER)
      await using job = await rooms.open(room, { ...SETTINGS, ...card.env, GPU_VERDICTS: verdicts })
      assert.doesNotMatch(job.output(), /gpu-verdict/, 'the card was tried again')
      await using page = await rooms.watch(room)
      await assertZeroCopy({ room, page, card, element })
      await assertSurvives('hang', { room, page, card, element })
    })
  })
}

interface Playing {
  room: string
  page: Page
  card: MachineCard
  element: string
}

async function encoderOf(room: string): Promise<EncoderInfo> {
  return (await rooms.relay.room(room))?.encoder ?? assert.fail(`${room} has no encoder`)
}

async function assertZeroCopy({ room, page, card, element }: Playing): Promise<void> {
  const { name, type, copies, copyReason } = await encoderOf(room)
  assert.deepEqual([name, type, copies, copyReason], [element, 'hardware', [], undefined])
  await assertShowsGame(page)
  const accesses = (await card.calls('cpuAccess')).length
  const imports = (await card.calls('import')).length
  await showClock(page)
  const imported = (await card.calls('import')).slice(imports)
  assert.ok(imported.length >= CLOCK_FRAMES, `only ${imported.length} frames were imported`)
  assert.deepEqual((await card.calls('cpuAccess')).slice(accesses), [])
  // The driver sees neither shared memory from the compositor nor a mapped DMA-BUF.
  const maps = await rooms.machine.run(`cat /proc/${imported[0]?.pid}/maps`, { asRoot: true })
  assert.deepEqual(maps.match(/.*(nestri-canvas|dmabuf).*/g), null)
}

async function assertSurvives(importFault: 'crash' | 'hang', { room, page, card, element }: Playing): Promise<void> {
  const gamePid = async (): Promise<string> => await rooms.machine.run(`pgrep --full --exact '${GAME}'`)
  const pid = await gamePid()
  const accesses = (await card.calls('cpuAccess')).length
  await card.set({ ...DRIVER, importFault })
  // A still screen may need no import.
  await showClock(page, async () => {
    await waitFor(async () => (await rooms.relay.room(room))?.encoder?.copyReason !== undefined, {
      what: 'the fallback to copying',
      deadlineMs: RECOVERY_MS,
      everyMs: 500,
    })
  })
  const { name, type, copies, copyReason = '' } = await encoderOf(room)
  assert.deepEqual([name, type, copies?.includes('capture')], [element, 'hardware', true])
  assert.match(copyReason, /^zero copy failed during play/)
  assert.ok((await card.calls('cpuAccess')).length > accesses, 'the driver saw no upload')
  await assertShowsGame(page)
  assert.equal(await gamePid(), pid)
}

/** Covers the game with a running clock, until the page has shown it at different times after `first`. */
async function showClock(page: Page, first?: () => Promise<void>): Promise<void> {
  const clock = rooms.machine.start([CLOCK, '--static', '--fps', SETTINGS.FRAMERATE], { env: { DISPLAY: ':0' } })
  try {
    await first?.()
    const times = new Set<number>()
    const hasRun = async (): Promise<boolean> => {
      // A recording would follow one video element, which the page replaces if the pause makes it connect again.
      const time = (await rowsNow(page))?.rows[CLOCK_ROW]
      if (time !== undefined) times.add(time)
      return times.size >= CLOCK_FRAMES
    }
    await waitFor(hasRun, { what: 'a running clock', deadlineMs: RECOVERY_MS, everyMs: 500 })
  } finally {
    clock.signal('SIGTERM')
    await clock.ended
  }
}

type Colour = readonly [number, number, number]
const GREY: Colour = [128, 128, 128]
const CORNERS: readonly { isRight: boolean; isLow: boolean; colour: Colour }[] = [
  { isRight: false, isLow: false, colour: [255, 0, 0] },
  { isRight: true, isLow: false, colour: [0, 255, 0] },
  { isRight: false, isLow: true, colour: [0, 0, 255] },
  { isRight: true, isLow: true, colour: [255, 255, 0] },
]
/** The outermost pixel of each corner, and one on either side of its edges. */
const POINTS = CORNERS.flatMap(({ isRight, isLow, colour }) => {
  const at = (x: number, y: number, expected: Colour) => ({
    x: isRight ? WIDTH_PX - 1 - x : x,
    y: isLow ? HEIGHT_PX - 1 - y : y,
    expected,
  })
  return [
    at(0, 0, colour),
    at(CORNER_WIDTH_PX - EDGE_PX, CORNER_HEIGHT_PX - EDGE_PX, colour),
    at(CORNER_WIDTH_PX + EDGE_PX, 0, GREY),
    at(0, CORNER_HEIGHT_PX + EDGE_PX, GREY),
  ]
})

async function assertShowsGame(page: Page): Promise<void> {
  let wrong: string[] = []
  const matches = async (): Promise<boolean> => {
    const { size, colours } = await page.evaluate((points) => {
      const video = document.querySelector('video') as HTMLVideoElement
      const context = new OffscreenCanvas(video.videoWidth || 1, video.videoHeight || 1).getContext('2d')
      context?.drawImage(video, 0, 0)
      return {
        size: `${video.videoWidth}x${video.videoHeight}`,
        colours: points.map(({ x, y }) => [...(context?.getImageData(x, y, 1, 1).data.subarray(0, 3) ?? [])]),
      }
    }, POINTS)
    wrong = POINTS.flatMap(({ x, y, expected }, index) => {
      const seen = colours[index] ?? []
      const isNear = MAX_COLOUR_ERRORS.every((most, i) => Math.abs((expected[i] ?? NaN) - (seen[i] ?? NaN)) <= most)
      return isNear ? [] : [`${x},${y} is ${seen.join(' ')}, not ${expected.join(' ')}`]
    })
    if (size !== SETTINGS.RESOLUTION) wrong.push(`the video is ${size}`)
    return wrong.length === 0
  }
  await waitFor(matches, { what: "the game's picture", deadlineMs: 60_000, everyMs: 500 }).catch((error: unknown) => {
    assert.fail(`${String(error)}: ${wrong.join('; ')}`)
  })
}
