// SPDX-License-Identifier: Apache-2.0
// `npm run bench:fanout`: what a packet costs the relay with 50 viewers, against the limit of the machine, and how long
// the player's frames stay in the relay while others watch. Each pair starts everything again.

import { execFile } from 'node:child_process'
import { availableParallelism } from 'node:os'
import { setTimeout as wait } from 'node:timers/promises'
import { promisify } from 'node:util'
import { openRelay, previousRecording, type RelayHost, setUpRelease } from '@nestri/e2e'
import { readOptions, wants } from './options.ts'
import { measureRound, PEERS, roundRows } from './peers/compare.ts'
import { distributionRow, type Row, valueRow } from './report.ts'
import { median } from './stats.ts'
import { cpuPerPacket, SETTLE_MS } from './support/cpu-per-packet.ts'
import { buildNativePrograms, nativeProgram } from './support/native-programs.ts'
import { Publisher } from './support/publisher.ts'
import { differencesMs, Receivers } from './support/receivers.ts'
import { measureStarts, runBench } from './support/run-bench.ts'

const ROOM = 'bench'
/** 17 packets of 1200 bytes, 60 times a second: 10 Mbit/s. */
const STREAM = { room: ROOM, framesPerSecond: 60, packetsPerFrame: 17, packetBytes: 1200 }
const VIEWERS = 50
const SPECTATORS = [0, 10, 50] as const
const RELAY_CPU = 0
const OTHER_CPU = Math.min(1, availableParallelism() - 1)
/** Viewers of each server in a comparison: about as many as the dearest can serve on one CPU. Fewer where it is quick. */
const PEER_VIEWERS = { full: 30, quick: 10 }
/** Joins that run at the same time: each needs a key frame, and the origin makes at most two a second. */
const JOINS_AT_ONCE = 10

const options = readOptions(
  'fanout',
  ['cpu', 'limit', 'latency', 'release'],
  { starts: 5, seconds: 10, warmUpSeconds: 5 },
  process.argv.slice(2),
  PEERS,
)

/** Only if it is named, because its first set-up compiles that release's media worker. */
const release = options.only.includes('release') ? setUpRelease(previousRecording().commit, 'relay') : undefined

interface Pair {
  cpuUs?: number
  releaseCpuUs?: number | undefined
  /** Share of the packets that arrived. */
  delivered?: number
  limitUs?: number
  segmentedLimitUs?: number
  latencyMs: Map<number, number[]>
}

/** With `host`, measures only the CPU of that release's relay. */
async function measurePair(host?: RelayHost): Promise<Pair> {
  const has = (part: string): boolean => (part === 'cpu' && release !== undefined) || (!host && wants(options, part))
  const pair: Pair = { latencyMs: new Map() }
  if (has('limit')) {
    pair.limitUs = await limitUs('sendto')
    pair.segmentedLimitUs = await limitUs('gso')
  }
  await using relay = await openRelay({}, undefined, host)
  await using publisher = await Publisher.open(relay, { ...STREAM, cpu: OTHER_CPU })
  await using receivers = new Receivers(OTHER_CPU)
  const player = await receivers.join(relay, ROOM, 'player')
  await wait(options.warmUpSeconds * 1000)
  let spectators = 0
  const joinUpTo = async (count: number): Promise<void> => {
    for (; spectators < count;) {
      const batch = Math.min(JOINS_AT_ONCE, count - spectators)
      await Promise.all(Array.from({ length: batch }, async () => await receivers.join(relay, ROOM, 'spectator')))
      spectators += batch
    }
    await wait(SETTLE_MS)
  }
  for (const count of has('latency') ? SPECTATORS : []) {
    if (count > VIEWERS - 1 && has('cpu')) continue
    await joinUpTo(count)
    pair.latencyMs.set(count, await forwardLatencyMs(publisher, receivers, player))
  }
  if (has('cpu')) {
    await joinUpTo(VIEWERS - 1)
    const packetsPerSecond = STREAM.framesPerSecond * STREAM.packetsPerFrame * VIEWERS
    const window = { seconds: options.seconds, cpu: RELAY_CPU, packetsPerSecond }
    const { cpuUs, delivered } = await cpuPerPacket(relay.program.child.pid ?? 0, receivers, window)
    Object.assign(pair, { cpuUs, delivered })
  }
  if (has('latency') && !pair.latencyMs.has(VIEWERS)) {
    await joinUpTo(VIEWERS)
    pair.latencyMs.set(VIEWERS, await forwardLatencyMs(publisher, receivers, player))
  }
  return pair
}

/** Hand-over of each frame's last packet to the publisher's socket until its arrival at the player's. */
async function forwardLatencyMs(publisher: Publisher, receivers: Receivers, player: number): Promise<number[]> {
  publisher.record()
  receivers.record(player)
  await publisher.frames()
  await receivers.frames(player)
  await wait(options.seconds * 1000)
  const sent = await publisher.frames()
  await wait(200)
  return differencesMs(sent, await receivers.frames(player))
}

async function limitUs(how: 'sendto' | 'gso'): Promise<number> {
  const { framesPerSecond, packetsPerFrame, packetBytes } = STREAM
  const seconds = Math.min(options.seconds, 5)
  const words = [VIEWERS, seconds, framesPerSecond, packetsPerFrame, packetBytes, RELAY_CPU, OTHER_CPU].map(String)
  const { stdout } = await promisify(execFile)(nativeProgram('sendto-limit'), [how, ...words])
  return Number(/cpu_us_per_packet ([\d.]+)/.exec(stdout)?.[1])
}

/** Every row that the pairs have figures for. */
function rowsOf(pairs: readonly Pair[]): Row[] {
  const some = (read: (pair: Pair) => number | undefined): number[] => pairs.flatMap((pair) => read(pair) ?? [])
  const rows: Row[] = []
  const add = (values: number[], row: Parameters<typeof valueRow>[0]): void => {
    if (values.length > 0) rows.push(valueRow(row, values))
  }
  const perPacket = { unit: 'µs' }
  add(
    some(({ cpuUs }) => cpuUs),
    { ...perPacket, name: 'relay-cpu-per-packet' },
  )
  add(
    some(({ limitUs }) => limitUs),
    { ...perPacket, name: 'sendto-gcm-limit' },
  )
  add(
    some(({ segmentedLimitUs }) => segmentedLimitUs),
    { ...perPacket, name: 'segmented-gcm-limit' },
  )
  const over = (limit: 'segmentedLimitUs' | 'releaseCpuUs'): number[] =>
    some(({ cpuUs, [limit]: us }) => (cpuUs === undefined || us === undefined ? undefined : cpuUs / us))
  add(over('segmentedLimitUs'), { name: 'relay-cpu-over-segmented-limit', unit: 'x', target: { value: 1.8 } })
  add(over('releaseCpuUs'), { name: 'relay-cpu-over-release', unit: 'x', target: { value: 1.1 } })
  add(
    some(({ delivered }) => delivered),
    { name: 'delivered 50 viewers', unit: '%', target: { atLeast: 99 } },
  )
  rows.push(...latencyRows(pairs))
  return rows
}

function latencyRows(pairs: readonly Pair[]): Row[] {
  const starts = (spectators: number): number[][] => pairs.flatMap(({ latencyMs }) => [latencyMs.get(spectators) ?? []])
  const measured = SPECTATORS.filter((spectators) => starts(spectators).some((samples) => samples.length > 0))
  const rows = measured.map((spectators) =>
    distributionRow({ name: `player-forward-latency ${spectators} spectators`, unit: 'ms' }, starts(spectators)),
  )
  const medians = pairs.flatMap(({ latencyMs }) => {
    const [alone, watched] = [latencyMs.get(0), latencyMs.get(VIEWERS)]
    return alone === undefined || watched === undefined ? [] : [median(watched) / median(alone)]
  })
  if (medians.length > 0) {
    rows.push(valueRow({ name: 'player-forward-ratio 50 to 0 spectators', unit: 'x', target: { value: 2 } }, medians))
  }
  return rows
}

async function compareWithPeers(save: (rows: Row[]) => Promise<void>): Promise<Row[]> {
  const { seconds, warmUpSeconds, peers } = options
  const viewers = options.viewers ?? (options.quick ? PEER_VIEWERS.quick : PEER_VIEWERS.full)
  const conditions = { viewers, seconds, warmUpSeconds, serverCpu: RELAY_CPU, clientCpu: OTHER_CPU }
  const measure = async () => await measureRound(peers, { stream: STREAM, joinsAtOnce: JOINS_AT_ONCE, ...conditions })
  return await measureStarts(options, save, measure, roundRows)
}

async function measurePairs(save: (rows: Row[]) => Promise<void>): Promise<Row[]> {
  const measure = async (): Promise<Pair> => ({
    ...(await measurePair()),
    releaseCpuUs: release && (await measurePair(release)).cpuUs,
  })
  return await measureStarts(options, save, measure, rowsOf)
}

await buildNativePrograms()
await (options.peers.length > 0
  ? runBench('peers', options, compareWithPeers)
  : runBench('fanout', options, measurePairs))
