// SPDX-License-Identifier: Apache-2.0
// One turn of a comparison: Chromium plays the test scene, Doom or an OpenGL game in a room of any system.

import { readdirSync, readlinkSync } from 'node:fs'
import { setTimeout as wait } from 'node:timers/promises'
import { BAR_CLOCK, readBarClock, X11_CLOCK } from '@nestri/e2e'
import { waitFor } from '@nestri/runtime'
import type { Browser, Page } from 'playwright-core'
import { measureJoins } from '../latency/joins.ts'
import { startRecording, takeRecording } from '../latency/page-reader.ts'
import type { PresentedFrame } from '../latency/page-reader.ts'
import { gapsBetween, glassToGlassMs, inputToPhotonMs } from '../latency/samples.ts'
import { runnerParts } from '../latency/scene.ts'
import { cpuMsBetween, memoryMib } from '../processes.ts'
import type { ProcessInfo } from '../processes.ts'
import type { OpenRoom, Room, Work } from './open-room.ts'
import { stillFramePsnrDb } from './still-frame.ts'

/** Half the pixels of 720p, so that game, server and browser leave two cores room. */
const SIZE = { widthPx: 800, heightPx: 600 }
/** At exactly the stream's rate the game would keep its phase to each timer for a whole run, and chance would decide 10 ms. */
export const SCENE: Work = { size: SIZE, framerateFps: 60, bitrateKbps: 3_000, game: [X11_CLOCK, '--fps', '59'] }
/** `env` and the empty settings undo what our runner does for a game, so that it is the same on both sides. */
const DOOM: Work = {
  ...SCENE,
  game: `env LD_PRELOAD= SDL_RENDER_DRIVER=software SDL_FRAMEBUFFER_ACCELERATION=0 /usr/games/chocolate-doom
    -iwad /usr/share/games/doom/freedoom1.wad -config /dev/null -extraconfig /dev/null -window -geometry 800x600
    -warp 1 1 -nomonsters -nosound -nomouse`.split(/\s+/),
}
const OPENGL: Work = {
  size: { widthPx: 1920, heightPx: 1080 },
  framerateFps: 60,
  bitrateKbps: 6_000,
  game: [BAR_CLOCK, 'free', '59'],
  usesCard: true,
}
const FIRST_FRAME_MS = 60_000
const POINTER = { x: 400, y: 400 }
const JOINS = 2
/** Longer than a key takes to show, plus a random part that fits no frame rate. */
const BETWEEN_KEYS_MS = { least: 90, random: 60 }

export interface RoomTimes {
  seconds: number
  warmUpSeconds: number
}

/** Samples or one value, by the name of a row. */
export type Figures = Readonly<Record<string, number | number[]>>

export type Turn = (open: OpenRoom, browser: Browser, times: RoomTimes) => Promise<Figures>

/** The test scene. */
export const playScene: Turn = async (open, browser, times) => {
  await using room = await open(SCENE)
  await using page = await openPlayer(browser, room, times)
  const { frames, cpu } = await watch(page, room, times)
  const pressed = await press(page, 'KeyW', times)
  const parts = runnerParts(room.processes())
  const gapsMs = gapsBetween(frames)
  return {
    'glass-to-glass': glassToGlassMs(frames),
    'input-to-photon': inputToPhotonMs(pressed.keysMs, pressed.frames),
    join: await measureJoins(browser, room.spectatorLink, JOINS),
    shown: (1_000 * gapsMs.length) / gapsMs.reduce((sum, gap) => sum + gap, 0),
    rest: await stillFramePsnrDb(page, parts, { pointer: POINTER, screen: SIZE }),
    cpu,
    memory: memoryMib(parts.runner),
  }
}

/** The player turns on the spot, and then switches the map on and off. The map is black where the view is not. */
export const playDoom: Turn = async (open, browser, times) => {
  await using room = await open(DOOM)
  await using page = await openPlayer(browser, room, times)
  await page.keyboard.down('ArrowLeft')
  const { cpu } = await watch(page, room, times)
  await page.keyboard.up('ArrowLeft')
  const { frames, keysMs } = await press(page, 'Tab', times)
  const switchesMs = frames.flatMap(({ isBlack, presentedMs }, i) =>
    i > 0 && isBlack !== undefined && frames[i - 1]?.isBlack === !isBlack ? presentedMs : [],
  )
  const delaysMs = keysMs.map((keyMs) => (switchesMs.find((atMs) => atMs > keyMs) ?? Number.NaN) - keyMs)
  return { 'input-to-photon doom': delaysMs.filter(Number.isFinite), 'cpu doom': cpu }
}

/** An OpenGL game at 1080p. Reading its frames costs the page CPU time, so that has a window of its own. */
export const playOpenGl: Turn = async (open, browser, times) => {
  await using room = await open(OPENGL)
  await using page = await openPlayer(browser, room, times, false)
  const cpu = await measureCpu(room, times)
  const { agesMs, keysMs } = await readBarClock(page, times.seconds * 1_000, true)
  const parts = runnerParts(room.processes())
  return {
    'glass-to-glass 1080p': agesMs,
    'input-to-photon 1080p': keysMs,
    'shown 1080p': agesMs.length / times.seconds,
    'cpu 1080p': cpu.server,
    'cpu 1080p with game': cpu.server + cpu.game,
    'memory 1080p': memoryMib(parts.runner),
    'on-card 1080p': parts.game.some(hasCardOpen) ? 100 : 0,
  }
}

function hasCardOpen({ pid }: ProcessInfo): boolean {
  const files = readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`))
  return files.some((file) => /^\/dev\/(nvidia\d|dri\/)/.test(file))
}

export async function openPlayer(
  browser: Browser,
  { link, prepare }: Room & { prepare?: (page: Page) => Promise<void> },
  { warmUpSeconds }: RoomTimes,
  records = true,
): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: SIZE.widthPx, height: SIZE.heightPx } })
  await prepare?.(page)
  await page.goto(link)
  const hasFrame = async (): Promise<boolean> =>
    await page.evaluate(() => [...document.querySelectorAll('video')].some(({ videoWidth }) => videoWidth > 0))
  await waitFor(hasFrame, { what: `a frame of ${link}`, deadlineMs: FIRST_FRAME_MS, everyMs: 200 })
  if (records) await startRecording(page)
  await wait(warmUpSeconds * 500)
  // Only now: the first frames come before the way for input is open.
  await page.mouse.click(POINTER.x, POINTER.y)
  await wait(warmUpSeconds * 500)
  return page
}

async function watch(page: Page, room: Room, times: RoomTimes): Promise<{ frames: PresentedFrame[]; cpu: number }> {
  await takeRecording(page)
  const { server } = await measureCpu(room, times)
  return { frames: (await takeRecording(page)).frames, cpu: server }
}

/** In percent of a core. The server is everything but the game, with relay and X server. */
async function measureCpu(room: Room, { seconds }: RoomTimes): Promise<Record<'server' | 'game', number>> {
  const list = (): Record<'server' | 'game', ProcessInfo[]> => {
    const { runner, xServer, game } = runnerParts(room.processes())
    return { server: [...runner, ...xServer, ...(room.relay?.() ?? [])], game }
  }
  const [before, startMs] = [list(), performance.now()]
  await wait(seconds * 1_000)
  const [after, lengthMs] = [list(), performance.now() - startMs]
  const percent = (part: 'server' | 'game'): number => (100 * cpuMsBetween(before[part], after[part])) / lengthMs
  return { server: percent('server'), game: percent('game') }
}

/** Presses a key again and again, and returns what the page recorded meanwhile. */
export async function press(page: Page, key: string, { seconds }: RoomTimes): ReturnType<typeof takeRecording> {
  await takeRecording(page)
  for (const endMs = performance.now() + seconds * 1_000; performance.now() < endMs;) {
    await wait(BETWEEN_KEYS_MS.least + BETWEEN_KEYS_MS.random * Math.random())
    await page.keyboard.press(key)
  }
  await wait(BETWEEN_KEYS_MS.least)
  return await takeRecording(page)
}
