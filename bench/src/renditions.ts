// SPDX-License-Identifier: Apache-2.0
// `npm run bench:renditions`: what the second rendition costs a runner, and whether it delays the first.

import { setTimeout as wait } from 'node:timers/promises'
import { openRelay, openRunner, X11_CLOCK } from '@nestri/e2e'
import { ROOM, runnerParts, treeOf } from './latency/scene.ts'
import { readOptions } from './options.ts'
import { cpuMsBetween, memoryMib } from './processes.ts'
import { type Row, valueRow } from './report.ts'
import { median } from './stats.ts'
import { buildNativePrograms } from './support/native-programs.ts'
import { Receivers } from './support/receivers.ts'
import { measureStarts, progress, runBench } from './support/run-bench.ts'
import { openTargetProxy } from './support/target-proxy.ts'

/** Bitrates at which the second rendition of 720p60 has these sizes. */
const HALF_KBPS = 750
const FULL_KBPS = 3_000
const SETTLE_MS = 1_000
const UNITS = { cpu: '% of a core', 'capture-to-rtp': 'ms', memory: 'MiB' } as const
/** At half the size. Two windows of the same room differ by up to a tenth. */
const TARGETS = { cpu: 1.5, 'capture-to-rtp': 1.1 } as const

type Cost = Record<keyof typeof UNITS, number>
type Turn = Record<'alone' | 'half' | 'stopped' | 'full', Cost>

const options = readOptions('renditions', [], { starts: 3, seconds: 4, warmUpSeconds: 10 }, process.argv.slice(2))

async function measure(): Promise<Turn> {
  await using relay = await openRelay()
  await using proxy = await openTargetProxy(relay.port)
  const env = { RELAY_URL: `ws://127.0.0.1:${proxy.port}`, FRAMERATE: '60', VIDEO_BITRATE_MAX: '6000' }
  await using runner = await openRunner(relay, { room: ROOM, game: `${X11_CLOCK} --fps 60`, env })
  await using receivers = new Receivers()
  await receivers.join(relay, ROOM, 'player')
  proxy.setTarget(6_000)
  await wait(options.warmUpSeconds * 1_000)
  const costAt = async (secondKbps: number): Promise<Cost> => {
    proxy.setSecond(secondKbps)
    await wait(SETTLE_MS)
    proxy.takeStats()
    const [before, startMs] = [runnerParts(treeOf(runner)).runner, performance.now()]
    await wait(options.seconds * 1_000)
    const after = runnerParts(treeOf(runner)).runner
    return {
      cpu: (100 * cpuMsBetween(before, after)) / (performance.now() - startMs),
      'capture-to-rtp': median(proxy.takeStats().map(({ captureToSendMsP50 }) => captureToSendMsP50)),
      memory: memoryMib(after),
    }
  }
  const turn = {
    alone: await costAt(0),
    half: await costAt(HALF_KBPS),
    stopped: await costAt(0),
    full: await costAt(FULL_KBPS),
  }
  const change = runner.lines.find((line) => /second rendition (resized|given up)/.test(line))
  if (change !== undefined) progress(`these results are unreliable: ${change}`)
  return turn
}

function rowsOf(turns: readonly Turn[]): Row[] {
  const costs = (['cpu', 'capture-to-rtp', 'memory'] as const).flatMap((name) =>
    (['alone', 'half', 'stopped', 'full'] as const).map((kind) =>
      valueRow(
        { name: `${name} ${kind}`, unit: UNITS[name] },
        turns.map((turn) => turn[kind][name]),
      ),
    ),
  )
  const ratios = (['cpu', 'capture-to-rtp'] as const).map((name) =>
    valueRow(
      { name: `ratio ${name} half/alone`, unit: 'x', target: { value: TARGETS[name] } },
      turns.map(({ alone, half, stopped }) => (2 * half[name]) / (alone[name] + stopped[name])),
    ),
  )
  return [...costs, ...ratios]
}

await buildNativePrograms()
await runBench('renditions', options, async (save) => await measureStarts(options, save, measure, rowsOf))
