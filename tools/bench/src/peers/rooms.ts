// SPDX-License-Identifier: Apache-2.0
// One player's room of ours and that of another system, in pairs: the same game, size, bitrate and browser. A pair measures
// each of them once, so that whatever the machine does meanwhile meets both.

import { setTimeout as wait } from 'node:timers/promises'
import { openBrowser, openRelay, openRunner, X11_CLOCK } from '@nestri/e2e'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import { measureJoins } from '../latency/joins.ts'
import { type ShownFrames, watchInChromium } from '../latency/on-screen.ts'
import { startRecording, takeRecording } from '../latency/page-reader.ts'
import { gapsBetween, glassToGlassMs, inputToPhotonMs } from '../latency/samples.ts'
import { runnerParts, treeOf } from '../latency/scene.ts'
import { pressKeys } from '../latency/window.ts'
import { cpuMsBetween, memoryMib } from '../processes.ts'
import type { ProcessInfo } from '../processes.ts'
import { distributionRow, valueRow } from '../report.ts'
import type { Row } from '../report.ts'
import { median, percentiles } from '../stats.ts'
import { progress } from '../support/run-bench.ts'
import type { OpenRoom, Room } from './open-room.ts'
import { stillFramePsnrDb } from './still-frame.ts'
import { openSelkies } from './selkies.ts'

/** At exactly the stream's rate the game would keep its phase to each timer for a whole run, and chance would decide 10 ms. */
const WORK = { framerateFps: 60, bitrateKbps: 6_000, gameFps: 59 }
const OURS = 'ours'
/** Most that we may take, as a share of the other. */
const TARGET_RATIO = 0.8
/** The same for CPU and memory, of which x264 takes the same in both. */
const COST_RATIO = 0.9
const FIRST_FRAME_MS = 60_000
const SCREEN = { widthPx: 1280, heightPx: 720 }
const POINTER = { x: 640, y: 400 }
const RESTS = 3
const JOINS = 3

const rooms: Readonly<Record<string, OpenRoom>> = { selkies: openSelkies }

/** What `--peer` takes. */
export const ROOM_PEERS: readonly string[] = Object.keys(rooms)

export const openOurs: OpenRoom = async ({ framerateFps, bitrateKbps, gameFps, address }) => {
  await using stack = new AsyncDisposableStack()
  const relay = stack.use(await openRelay(address === undefined ? {} : { NESTRI_LISTEN_ADDRESS: '0.0.0.0' }))
  const bitrate = String(bitrateKbps)
  const runner = stack.use(
    await openRunner(relay, {
      room: OURS,
      game: `${X11_CLOCK} --fps ${gameFps}`,
      env: { FRAMERATE: String(framerateFps), VIDEO_BITRATE: bitrate, VIDEO_BITRATE_MAX: bitrate },
    }),
  )
  const linkOf = async (role: 'player' | 'spectator'): Promise<string> =>
    (await relay.link(OURS, role)).replace('127.0.0.1', address ?? '127.0.0.1')
  const [link, spectatorLink] = [await linkOf('player'), await linkOf('spectator')]
  const opened = stack.move()
  return {
    link,
    spectatorLink,
    processes: () => treeOf(runner),
    relay: () => treeOf(relay.program),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** What one room did. Times in ms. */
export interface Played {
  glassMs: number[]
  photonMs: number[]
  /** Different frames of the game that were shown in a second. */
  shown: number
  /** Times between two of them. */
  gapsMs: number[]
  /** What a screen without a refresh shows. */
  unpaced: ShownFrames
  /** PSNR of a frame that has stood still for a second, in dB. */
  restDb: number
  /** From the socket to the first frame of another viewer. */
  joinsMs: number[]
  /** Percent of a core that the server takes, relay and X server included, the game not. */
  cpu: number
  /** Proportional share of memory, in MiB, without X server, game and relay. */
  memoryMib: number
}

export interface RoomTimes {
  seconds: number
  warmUpSeconds: number
}

/** Results by `ours` and the names of the others. */
export type Pair = ReadonlyMap<string, Played>

/** Measures our room and each of `names`; every other time in the opposite order. */
export async function measurePair(names: readonly string[], index: number, times: RoomTimes): Promise<Pair> {
  const order = [OURS, ...names]
  const pair = new Map<string, Played>()
  for (const name of index % 2 === 0 ? order : order.toReversed()) {
    await using room = await (rooms[name] ?? openOurs)(WORK)
    const played = {
      ...(await play(room, times)),
      unpaced: await watchInChromium(room.link, times.seconds, times.warmUpSeconds),
    }
    const { p50, p95, p99 } = percentiles(played.glassMs)
    const latency = [p50, p95, p99].map((ms) => ms.toFixed(1)).join(' / ')
    progress(`${name}: ${latency} ms, ${played.shown.toFixed(1)} frames/s, ${played.cpu.toFixed(0)} % of a core`)
    pair.set(name, played)
  }
  return pair
}

async function play(room: Room, { seconds, warmUpSeconds }: RoomTimes): Promise<Omit<Played, 'unpaced'>> {
  await using browser = await openBrowser()
  const page = await browser.newPage({ viewport: { width: 1280, height: 720 } })
  await page.goto(room.link)
  // Gives up the seat.
  await using _leaving = { [Symbol.asyncDispose]: async () => void (await page.goto('about:blank')) }
  const hasFrame = async (): Promise<boolean> =>
    await page.evaluate(() => [...document.querySelectorAll('video')].some(({ videoWidth }) => videoWidth > 0))
  await waitFor(hasFrame, { what: `a frame of ${room.link}`, deadlineMs: FIRST_FRAME_MS, everyMs: 200 })
  await startRecording(page)
  await wait(warmUpSeconds * 500)
  // Only now: the first frames come before the way for input is open. What a page says to it has gone afterwards.
  await page.mouse.click(POINTER.x, POINTER.y)
  await wait(warmUpSeconds * 500)
  await takeRecording(page)
  const server = (): ProcessInfo[] => {
    const { runner, xServer } = runnerParts(room.processes())
    return [...runner, ...xServer, ...(room.relay?.() ?? [])]
  }
  const [before, startMs] = [server(), performance.now()]
  await wait(seconds * 1_000)
  const [after, ms] = [server(), performance.now() - startMs]
  const { frames } = await takeRecording(page)
  const photonMs = await pressAndSee(page, seconds)
  const rests: number[] = []
  const parts = runnerParts(room.processes())
  for (let i = 0; i < RESTS; i++) rests.push(await stillFramePsnrDb(page, parts, { pointer: POINTER, screen: SCREEN }))
  const gapsMs = gapsBetween(frames)
  return {
    glassMs: glassToGlassMs(frames),
    photonMs,
    shown: rateOf(gapsMs),
    gapsMs,
    restDb: median(rests),
    joinsMs: await measureJoins(browser, room.spectatorLink, JOINS),
    cpu: (100 * cpuMsBetween(before, after)) / ms,
    memoryMib: memoryMib(runnerParts(room.processes()).runner),
  }
}

function rateOf(gapsMs: readonly number[]): number {
  return (1_000 * gapsMs.length) / gapsMs.reduce((sum, gap) => sum + gap, 0)
}

async function pressAndSee(page: Page, seconds: number): Promise<number[]> {
  await takeRecording(page)
  const untilEnd = new AbortController()
  await Promise.all([pressKeys(page, untilEnd.signal), wait(seconds * 1_000).then(() => untilEnd.abort())])
  const { frames, keysMs } = await takeRecording(page)
  return inputToPhotonMs(keysMs, frames)
}

/** Rows of all pairs so far; ratios are divided within each pair. */
export function pairRows(pairs: readonly Pair[]): Row[] {
  const names = [...new Set(pairs.flatMap((pair) => [...pair.keys()]))].toSorted(
    (a, b) => Number(b === OURS) - Number(a === OURS),
  )
  const all = (name: string): Played[] => pairs.flatMap((pair) => pair.get(name) ?? [])
  const times = [
    { row: 'glass-to-glass', of: ({ glassMs }: Played) => glassMs },
    { row: 'input-to-photon', of: ({ photonMs }: Played) => photonMs },
    { row: 'join', of: ({ joinsMs }: Played) => joinsMs },
    { row: 'gap', of: ({ gapsMs }: Played) => gapsMs },
    { row: 'gap without refresh', of: ({ unpaced }: Played) => unpaced.gapsMs },
  ]
  const values = [
    { row: 'shown', unit: 'frames/s', of: ({ shown }: Played) => shown },
    { row: 'shown without refresh', unit: 'frames/s', of: ({ unpaced }: Played) => rateOf(unpaced.gapsMs) },
    { row: 'rest', unit: 'dB', of: ({ restDb }: Played) => restDb },
    { row: 'cpu', unit: '% of a core', of: ({ cpu }: Played) => cpu },
    { row: 'memory', unit: 'MiB', of: ({ memoryMib }: Played) => memoryMib },
  ]
  const measured = names.flatMap((name) => [
    ...times.map(({ row, of }) => distributionRow({ name: `${row} ${name}`, unit: 'ms' }, all(name).map(of))),
    ...values.map(({ row, unit, of }) => valueRow({ name: `${row} ${name}`, unit }, all(name).map(of))),
  ])
  const compared = [
    ...times
      .filter(({ row }) => !row.startsWith('gap'))
      .flatMap(({ row, of }) =>
        (['p50', 'p95', 'p99'] as const).map((part) => ({
          row: `${row} ${part}`,
          of: (played: Played) => percentiles(of(played))[part],
        })),
      ),
    ...values.filter(({ row }) => row === 'cpu' || row === 'memory'),
  ]
  const ratios = names
    .filter((name) => name !== OURS)
    .flatMap((name) =>
      compared.map(({ row, of }) => {
        const each = pairs.flatMap((pair) => {
          const [ours, theirs] = [pair.get(OURS), pair.get(name)]
          return ours === undefined || theirs === undefined ? [] : [of(ours) / of(theirs)]
        })
        const value = row === 'cpu' || row === 'memory' ? COST_RATIO : TARGET_RATIO
        return valueRow({ name: `ratio ${row} ours/${name}`, unit: 'x', target: { value } }, each)
      }),
    )
  return [...measured, ...ratios]
}
