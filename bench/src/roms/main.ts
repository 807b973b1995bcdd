// SPDX-License-Identifier: Apache-2.0
// `npm run bench:roms`: how soon a streamed ROM answers and what it costs, in turns with plain RetroArch.

import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as wait } from 'node:timers/promises'
import {
  inboundStats,
  openBrowser,
  openLauncher,
  openPage,
  putFile,
  scrollingLaggingRom,
  SMALL_WINDOW,
} from '@nestri/e2e'
import { command, type MachineSite, openMachineSite, pressPlay, showsGame, signIn, until } from '@nestri/e2e/library'
import { RUN_AHEAD_VARIABLE } from '@nestri/roms'
import type { Page } from 'playwright-core'
import { readOptions } from '../options.ts'
import { type Row, valueRow } from '../report.ts'
import { measurePlayed } from '../sessions/cost.ts'
import { ROM_FILE, shareRom } from '../sessions/games.ts'
import { progress, runBench } from '../support/run-bench.ts'
import { measurePlain, measureStreamed } from './key-to-picture.ts'

/** The page needs a few reports to move the frames to its refresh. */
const FOLLOW_MS = 3_000
const UNITS = { key: 'ms', 'refresh-wait': 'ms', 'off-pace': '%', cpu: '% of a core', memory: 'MiB' } as const
const MOST_OFF_PACE_PERCENT = 5

type Figure = keyof typeof UNITS
type Turn = Partial<Record<Figure, number>>

const options = readOptions(
  'roms',
  ['hand-written'],
  { starts: 8, seconds: 4, warmUpSeconds: 2 },
  process.argv.slice(2),
)

/** Opens a library that has found the ROM, and returns what plays it once. */
async function openSide(stack: AsyncDisposableStack, prefix: string[]): Promise<() => Promise<Turn>> {
  const prepare = async (home: string): Promise<void> => await putFile(home, ROM_FILE, scrollingLaggingRom())
  const site = stack.use(await openMachineSite({ games: [], prefix, prepare }))
  const page = await signIn(site.browser, site.hostLink)
  await shareRom(site, page)
  return async () => await playOnce(site, page)
}

async function playOnce(site: MachineSite, page: Page): Promise<Turn> {
  await pressPlay(page, /Scroll/)
  await showsGame(page)
  await page.setViewportSize(SMALL_WINDOW)
  await wait(FOLLOW_MS)
  const { cpuPercent, memoryMib } = await measurePlayed(site.launcher(), page, options)
  const { keyMs, refreshWaitMs, offPacePercent } = await measureStreamed(page)
  await command(page, 'end', {})
  await until('the end of the session', async () => (await site.countRooms()) === 0)
  return { key: keyMs, 'refresh-wait': refreshWaitMs, 'off-pace': offPacePercent, cpu: cpuPercent, memory: memoryMib }
}

/** Plays the ROM from a room file. The desktop is small, because 720p60 and a browser fill two slow cores. */
async function playHandWritten(): Promise<Turn> {
  await using home = await mkdtempDisposable(join(tmpdir(), 'nestri-bench-'))
  await putFile(home.path, ROM_FILE, scrollingLaggingRom())
  const launchCommand = ['retroarch', '--fullscreen', '-L', 'gambatte', join(home.path, ROM_FILE)]
  const display = { widthPixels: 320, heightPixels: 288 }
  const spec = { flavor: 'retroarch', runner: { launchCommand }, display, gpu: { mode: 'none' } }
  const file = { apiVersion: 'nestri.io/v1alpha1', kind: 'NestriRoom', metadata: { name: 'rom' }, spec }
  await using room = await openLauncher(JSON.stringify(file), { HOME: home.path })
  await using browser = await openBrowser()
  const page = await openPage(browser, room.player, SMALL_WINDOW)
  await until('video', async () => ((await inboundStats(page))?.framesDecoded ?? 0) > 5)
  await page.locator('.stage').click()
  await wait(FOLLOW_MS)
  return { 'off-pace': (await measureStreamed(page)).offPacePercent }
}

function rowsOf(turns: ReadonlyMap<string, readonly Turn[]>): Row[] {
  const valuesOf = (figure: Figure, side: string): number[] =>
    turns.get(side)?.flatMap((turn) => turn[figure] ?? []) ?? []
  const figures = (Object.keys(UNITS) as Figure[]).flatMap((figure) =>
    [...turns.keys()].flatMap((side) => {
      const target =
        figure === 'off-pace' && ['ours', 'hand-written'].includes(side)
          ? { target: { value: MOST_OFF_PACE_PERCENT } }
          : {}
      const values = valuesOf(figure, side)
      return values.length === 0 ? [] : valueRow({ name: `${figure} ${side}`, unit: UNITS[figure], ...target }, values)
    }),
  )
  const ratios = valuesOf('key', 'ours').map((ms, round) => ms / (valuesOf('key', 'plain')[round] ?? Number.NaN))
  if (ratios.length === 0) return figures
  return [...figures, valueRow({ name: 'ratio key ours/plain', unit: 'x', target: { value: 1 } }, ratios)]
}

/** The sides that are compared. */
async function openCompared(stack: AsyncDisposableStack): Promise<Record<string, () => Promise<Turn>>> {
  return {
    ours: await openSide(stack, []),
    'no-run-ahead': await openSide(stack, ['env', `${RUN_AHEAD_VARIABLE}=0`]),
    plain: async (): Promise<Turn> => ({ key: await measurePlain() }),
  }
}

await runBench('roms', options, async () => {
  await using stack = new AsyncDisposableStack()
  const compared = options.only.length === 0 ? await openCompared(stack) : {}
  const sides = Object.entries({ ...compared, 'hand-written': playHandWritten })
  const turns = new Map(sides.map(([side]): [string, Turn[]] => [side, []]))
  for (let round = 0; round < options.starts; round++) {
    // The order alternates, so that a machine that gets slower favours no side.
    for (const [side, play] of round % 2 === 0 ? sides : sides.toReversed()) {
      const turn = await play()
      progress(
        `round ${round + 1}, ${side}: ${Object.entries(turn)
          .map(([name, value]) => `${name} ${value.toFixed(1)}`)
          .join(', ')}`,
      )
      turns.get(side)?.push(turn)
    }
  }
  return rowsOf(turns)
})
