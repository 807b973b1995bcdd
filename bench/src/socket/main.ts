// SPDX-License-Identifier: Apache-2.0
// `npm run bench:socket`: video over the page's WebSocket beside WebRTC and, with `--peer selkies`, Selkies' WebSocket mode.

import { enterOwnNetwork } from '@nestri/cluster'
import { openBrowser, openFirefox } from '@nestri/e2e'
import { flushOutput } from '@nestri/runtime'
import { measureFarKeys, type Path } from './far-keys.ts'
import { measureBeside } from '../lines/beside-selkies.ts'
import { measureCrowd } from './crowd.ts'
import { readOptions, wants } from '../options.ts'
import type { OpenRoom } from '../peers/open-room.ts'
import { openOurs } from '../peers/ours.ts'
import { openSelkies, prepareSelkies } from '../peers/selkies.ts'
import { distributionRow, type Row, type Target, valueRow } from '../report.ts'
import { median } from '../stats.ts'
import { expectingRestarts } from '../support/restarts.ts'
import { progress, runBench } from '../support/run-bench.ts'

const PARTS = ['chromium', 'firefox', 'drop-1.5M', 'crowd']
const DEFAULTS = { starts: 3, seconds: 8, warmUpSeconds: 3, peerParts: PARTS }
const options = readOptions('socket', PARTS, DEFAULTS, process.argv.slice(2), ['selkies'])
const SYSTEMS: readonly { name: string; open: OpenRoom; path: Path }[] = [
  { name: 'webrtc', open: openOurs, path: 'webrtc' },
  { name: 'websocket', open: openOurs, path: 'fallback' },
  ...(options.peers.length > 0 ? [{ name: 'selkies', open: openSelkies, path: 'websocket' } as const] : []),
]
/** The proxies listen there. */
const FIREFOX_ON_LOOPBACK = {
  'media.peerconnection.ice.loopback': true,
  'media.peerconnection.ice.force_interface': 'lo',
  'permissions.default.microphone': 1,
}
/** VP8 and a Firefox without a GPU overload two cores at the full size. */
const FIREFOX_WORK = { codec: 'vp8', size: { widthPx: 800, heightPx: 240 }, bitrateKbps: 1_500 } as const
const TARGETS: Readonly<Record<string, Target>> = {
  'added-delay chromium': { value: 10 },
  'added-delay firefox': { value: 10 },
  'first-frame chromium websocket': { value: 5_000 },
  'first-frame firefox websocket': { value: 5_000 },
  'fresh-after drop-1.5M websocket': { value: 5_000 },
  'crowd-cpu': { value: 50 },
  'stalled-memory': { value: 8 },
}
/** All other rows are in ms. */
const UNITS: Readonly<Record<string, string>> = {
  'crowd-cpu': '% of a core',
  'crowd-bitrate': 'kbit/s',
  'stalled-memory': 'MiB',
}

/** What each start measured, by the name of the row: samples, or one value. */
const results = new Map<string, (number | number[])[]>()

function record(name: string, result: number | number[]): void {
  progress(`${name}: ${median([result].flat()).toFixed(1)} ${UNITS[name] ?? 'ms'}`)
  results.set(name, [...(results.get(name) ?? []), result])
}

function rows(): Row[] {
  return [...results].map(([name, starts]) => {
    const row = { name, unit: UNITS[name] ?? 'ms', ...(TARGETS[name] && { target: TARGETS[name] }) }
    return starts.every((start) => Array.isArray(start)) ? distributionRow(row, starts) : valueRow(row, starts.flat())
  })
}

/** A page that has fallen back keeps trying WebRTC. */
async function onPath<T>(path: Path, measure: () => Promise<T>): Promise<T> {
  return await (path === 'fallback' ? expectingRestarts(measure) : measure())
}

async function measureStart(systems: typeof SYSTEMS): Promise<void> {
  for (const [part, openIt] of Object.entries({ chromium: openBrowser, firefox: openFirefox })) {
    if (!wants(options, part)) continue
    await using browser = await openIt(FIREFOX_ON_LOOPBACK)
    const medians: Record<string, number> = {}
    // In Firefox, Selkies draws on a canvas, which the bench cannot read.
    for (const { name, open, path } of systems.filter((one) => part === 'chromium' || one.open === openOurs)) {
      const openIn: OpenRoom = async (work) =>
        await open({ ...work, ...(part === 'firefox' ? FIREFOX_WORK : { codec: 'h264' }) })
      const { keysMs, firstFrameMs } = await onPath(
        path,
        async () => await measureFarKeys(openIn, path, browser, options),
      )
      record(`input-to-photon ${part} ${name}`, keysMs)
      record(`first-frame ${part} ${name}`, firstFrameMs)
      medians[name] = median(keysMs)
    }
    record(`added-delay ${part}`, (medians['websocket'] ?? Number.NaN) - (medians['webrtc'] ?? Number.NaN))
  }
  for (const { name, open, path } of wants(options, 'drop-1.5M') ? systems : []) {
    const { freshAfterMs, oldestMs } = await onPath(
      path,
      async () => await measureBeside(open, 'drop-1.5M', options, path === 'fallback'),
    )
    record(`fresh-after drop-1.5M ${name}`, freshAfterMs)
    record(`oldest drop-1.5M ${name}`, oldestMs)
  }
  if (!wants(options, 'crowd')) return
  const { percentOfCore, receivedKbps, stalledMib } = await measureCrowd(options)
  record('crowd-cpu', percentOfCore)
  record('crowd-bitrate', receivedKbps)
  record('stalled-memory', stalledMib)
}

// Its own network reaches no package registry.
if (options.peers.length > 0) await prepareSelkies()
const reason = enterOwnNetwork(import.meta.url)
if (reason !== false) throw new Error(`this bench ${reason}`)
await runBench('socket', options, async (save) => {
  for (let i = 0; i < options.starts; i++) {
    progress(`start ${i + 1} of ${options.starts}`)
    await measureStart(i % 2 === 0 ? SYSTEMS : SYSTEMS.toReversed())
    await save(rows())
  }
  return rows()
})
await flushOutput()
// The crowd's viewers have loaded libdatachannel, whose threads would keep the process alive.
process.exit()
