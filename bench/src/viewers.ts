// SPDX-License-Identifier: Apache-2.0
// `nestri view` beside Chromium. Each plays the same room in full screen on the same X server, whose pixels are read from
// outside: neither is asked when it has shown a frame.

import { setTimeout as wait } from 'node:timers/promises'
import { FULL_RATE, openRelay, openRunner, openScreen, type Screen, startOurs, VIEW, X11_CLOCK } from '@nestri/e2e'
import { openChromiumOn, watchScreen } from './latency/on-screen.ts'
import { browserProcesses, treeOf } from './latency/scene.ts'
import type { BenchOptions } from './options.ts'
import { cpuMsBetween, memoryMib, type ProcessInfo } from './processes.ts'
import { distributionRow, type Row, type Target, valueRow } from './report.ts'
import { percentiles } from './stats.ts'
import { measureStarts, progress } from './support/run-bench.ts'

const ROOM = 'viewers'
const NAMES = ['native', 'chromium'] as const

interface Viewer extends AsyncDisposable {
  processes: () => ProcessInfo[]
}

interface Seen {
  glassMs: number[]
  shown: number
  cpu: number
  memory: number
}
type Pair = Record<(typeof NAMES)[number], Seen>

async function openNative(link: string, { env }: Screen): Promise<Viewer> {
  const program = startOurs(VIEW, env, ['--fullscreen', link])
  return { ...program, processes: () => treeOf(program) }
}

async function openChromium(link: string, screen: Screen): Promise<Viewer> {
  const browser = await openChromiumOn(link, screen)
  return { processes: browserProcesses, [Symbol.asyncDispose]: async () => await browser[Symbol.asyncDispose]() }
}

async function watch(viewer: Viewer, screen: Screen, { seconds, warmUpSeconds }: BenchOptions): Promise<Seen> {
  await screen.showsNewFrame()
  await wait(1_000 * warmUpSeconds)
  const processes = (): ProcessInfo[] => [...viewer.processes(), ...treeOf(screen.server)]
  const [before, startMs] = [processes(), performance.now()]
  const { agesMs: glassMs } = await watchScreen(screen, seconds)
  const ms = performance.now() - startMs
  const cpu = (100 * cpuMsBetween(before, processes())) / ms
  return { glassMs, cpu, shown: (1_000 * glassMs.length) / ms, memory: memoryMib(viewer.processes()) }
}

async function measurePair(index: number, options: BenchOptions): Promise<Pair> {
  await using screen = await openScreen()
  await using relay = await openRelay()
  // At 59 frames a second the game passes through every phase of the other clocks.
  const env = { ...FULL_RATE, VIDEO_BITRATE: '6000', VIDEO_BITRATE_MAX: '6000' }
  await using _runner = await openRunner(relay, { room: ROOM, game: `${X11_CLOCK} --fps 59`, env })
  const measure = async (name: keyof Pair): Promise<Seen> => {
    await using viewer = await (name === 'native' ? openNative : openChromium)(await relay.link(ROOM, 'player'), screen)
    const seen = await watch(viewer, screen, options)
    const { p50, p99 } = percentiles(seen.glassMs)
    progress(`${name}: ${p50.toFixed(1)} / ${p99.toFixed(1)} ms, ${seen.cpu.toFixed(0)} % of a core`)
    return seen
  }
  return index % 2 === 0
    ? { native: await measure('native'), chromium: await measure('chromium') }
    : { chromium: await measure('chromium'), native: await measure('native') }
}

function rowsOf(pairs: readonly Pair[]): Row[] {
  const units = [
    ['shown', 'frames/s'],
    ['cpu', '% of a core'],
    ['memory', 'MiB'],
  ] as const
  const ratio = (row: string, of: (seen: Seen) => number, target?: Target): Row =>
    valueRow(
      { name: `ratio ${row} native/chromium`, unit: 'x', ...(target === undefined ? {} : { target }) },
      pairs.map((pair) => of(pair.native) / of(pair.chromium)),
    )
  return [
    ...NAMES.flatMap((name) => [
      distributionRow(
        { name: `glass-to-glass ${name}`, unit: 'ms' },
        pairs.map((pair) => pair[name].glassMs),
      ),
      ...units.map(([row, unit]) =>
        valueRow(
          { name: `${row} ${name}`, unit },
          pairs.map((pair) => pair[name][row]),
        ),
      ),
    ]),
    ratio('glass-to-glass p50', ({ glassMs }) => percentiles(glassMs).p50),
    ratio('glass-to-glass p99', ({ glassMs }) => percentiles(glassMs).p99),
    ratio('cpu', ({ cpu }) => cpu, { value: 0.5 }),
  ]
}

export async function compareViewers(options: BenchOptions, save: (rows: Row[]) => Promise<void>): Promise<Row[]> {
  return await measureStarts(options, save, async (index) => await measurePair(index, options), rowsOf)
}
