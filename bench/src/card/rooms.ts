// SPDX-License-Identifier: Apache-2.0
// Starts rooms on this machine's card as `npm start` does, and measures what their players get.

import { setTimeout as wait } from 'node:timers/promises'
import { BAR_CLOCK, inboundStats, openBrowser, openLauncher, openPage, readBarClock } from '@nestri/e2e'
import type { Launcher } from '@nestri/e2e'
import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'
import type { BenchOptions } from '../options.ts'
import { driverEnv } from '../peers/open-room.ts'
import { cpuMsBetween, listProcesses, type ProcessInfo, processTree, threadsCpuMs } from '../processes.ts'
import { median } from '../stats.ts'

/** Values by the name and unit of their row, such as `age ms`. */
export type Figures = Record<`${string} ${string}`, number>

export interface CardRooms {
  heightPx: number
  /** The arguments of nestri-bar-clock. */
  game: string
  count?: number
  /** Whether frames must pass through Xvfb, as they did in 0.4.0. */
  isIndirect?: boolean
  /** Has the card's verdict. */
  dataFolder: string
  args?: readonly string[]
}

const WINDOW = { width: 960, height: 540 }

/** The rooms, once each is live and has said what draws and encodes it. */
export async function openRooms(stack: AsyncDisposableStack, rooms: CardRooms): Promise<Launcher[]> {
  const { heightPx, game, count = 1, dataFolder, args = [] } = rooms
  const gameEnv = rooms.isIndirect ? [{ name: 'DISABLE_NESTRI_DIRECT_FRAMES', value: '1' }] : []
  const spec = {
    flavor: 'custom',
    runner: { launchCommand: [BAR_CLOCK, ...game.split(' ')], env: gameEnv, logGameOutput: true },
    display: { widthPixels: Math.round((heightPx * 16) / 9), heightPixels: heightPx },
  }
  const env = { ...driverEnv({ usesCard: true }), XDG_DATA_HOME: dataFolder, NESTRI_WORKERS: '1' }
  const open = async (index: number): Promise<Launcher> => {
    const file = { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: `card${index}` }, spec }
    const room = stack.use(await openLauncher(JSON.stringify(file), env, args))
    await waitFor(() => graphicsOf(room) !== '', { what: 'a live room', deadlineMs: 120_000, everyMs: 20 })
    return room
  }
  return await Promise.all(Array.from({ length: count }, async (_, index) => await open(index)))
}

/** What the room's terminal says about drawing and encoding; empty until it is live. */
export function graphicsOf({ program: { lines } }: Launcher): string {
  const at = lines.findIndex((line) => line.includes('encoded by'))
  return at < 0 ? '' : lines.slice(at, at + 2).join('\n')
}

/** Plays all rooms at once. Rates are those of the slowest room, and delays those of the first. */
export async function playRooms(rooms: readonly Launcher[], options: BenchOptions): Promise<Figures> {
  await using stack = new AsyncDisposableStack()
  const pages = await Promise.all(
    rooms.map(async ({ player }) => await openPlayer(await openPage(stack.use(await openBrowser()), player, WINDOW))),
  )
  await wait(options.warmUpSeconds * 1_000)
  const sample = async () => {
    const decoded = await Promise.all(pages.map(async (page) => (await inboundStats(page))?.framesDecoded ?? 0))
    const atMs = performance.now()
    const processes = rooms.flatMap(({ program }) => processTree(listProcesses(), program.child.pid ?? 0))
    return { decoded, atMs, processes, captureMs: processes.reduce((sum, one) => sum + captureCpuMs(one), 0) }
  }
  const before = await sample()
  await wait(options.seconds * 1_000)
  const after = await sample()
  const seconds = (after.atMs - before.atMs) / 1_000
  const gameFps = Math.min(...rooms.map(gameFpsOf))
  // Reading frames costs the page CPU time, so it has a window of its own.
  const { agesMs, keysMs, torn } = await readBarClock(pages[0] as Page, options.seconds * 1_000, true)
  return {
    'drawn fps': gameFps,
    'decoded fps': Math.min(...after.decoded.map((frames, at) => frames - (before.decoded[at] ?? 0))) / seconds,
    'cpu %': cpuMsBetween(before.processes, after.processes) / seconds / 10 / rooms.length,
    'capture-cpu %': (after.captureMs - before.captureMs) / seconds / 10 / rooms.length,
    // An overloaded machine may show no frame or no key press in that time.
    ...(agesMs.length > 0 && { 'age ms': median(agesMs), 'torn %': (100 * torn) / agesMs.length }),
    ...(keysMs.length > 0 && { 'key ms': median(keysMs) }),
  }
}

/** What brings frames to the encoder: the game, which draws next to nothing, Xvfb, and the capture's threads. */
function captureCpuMs({ pid, command }: ProcessInfo): number {
  const isWhole = command.startsWith(BAR_CLOCK) || /^\S*Xvfb /.test(command)
  return threadsCpuMs(pid, isWhole ? /./ : /^(capture|colours)$/)
}

async function openPlayer(page: Page): Promise<Page> {
  const hasFrames = async (): Promise<boolean> => ((await inboundStats(page))?.framesDecoded ?? 0) > 0
  await waitFor(hasFrames, { what: 'video', deadlineMs: 60_000 })
  // A click takes the seat. Headless browsers may hang on the pointer lock that follows.
  await page.evaluate(
    () => Object.assign(Element.prototype, { requestPointerLock: async () => undefined }) && undefined,
  )
  await page.mouse.click(WINDOW.width / 2, WINDOW.height / 2)
  return page
}

/** By the game's own count. */
function gameFpsOf({ program: { lines } }: Launcher): number {
  return Number(lines.flatMap((line) => /([\d.]+) frames a second$/.exec(line)?.[1] ?? []).at(-1))
}
