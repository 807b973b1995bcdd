// SPDX-License-Identifier: Apache-2.0
// `npm run bench:hop`: what it costs to watch a room on another relay than the one that carries it, and how long the mesh
// takes to heal. Both ways are measured at the same time, from the same frames.

import { setTimeout as wait } from 'node:timers/promises'
import { FULL_RATE, inviteClaims, openRelay, openScreen, openStreamer, type Relay } from '@nestri/e2e'
import type { RoomList } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { openChromiumOn, watchScreen } from './latency/on-screen.ts'
import { readOptions, wants } from './options.ts'
import { distributionRow, type Row, valueRow } from './report.ts'
import { median } from './stats.ts'
import { buildNativePrograms } from './support/native-programs.ts'
import { Publisher } from './support/publisher.ts'
import { differencesMs, Receivers } from './support/receivers.ts'
import { expectingRestarts } from './support/restarts.ts'
import { measureStarts, runBench } from './support/run-bench.ts'

const ROOM = 'bench'
/** 9 packets of 1200 bytes, 60 times a second: about 5 Mbit/s. */
const STREAM = { room: ROOM, framesPerSecond: 60, packetsPerFrame: 9, packetBytes: 1200 }
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1' }
/** Joins of each way, one after the other: far enough apart that no key frame serves two of them. */
const JOINS = 5
const JOIN_EVERY_MS = 1_000
/** For so long the screen is watched when a relay ends, which it does a moment after the beginning. */
const CHANGE_SECONDS = 5
const BEFORE_CHANGE_MS = 500
/** The relay reads its counters at most so often. */
const COUNTERS_MS = 5_500
/** Longer than a relay is believed to be alive without a word. */
const SPLIT_MS = 8_000

const options = readOptions(
  'hop',
  ['latency', 'keyframes', 'heal', 'kill', 'drain'],
  { starts: 5, seconds: 10, warmUpSeconds: 8 },
  process.argv.slice(2),
)

interface Start {
  directMs: number[]
  hopMs: number[]
  /** Key frames that were asked of the runner for JOINS viewers, beyond those of as many at its own relay. */
  extraKeyFrames?: number
  healMs?: number
  killBlackMs?: number
  drainBlackMs?: number
}

/** Relays that know each other, the one that everything is published to first. */
async function openMesh(count: number, stack: AsyncDisposableStack): Promise<Relay[]> {
  const first = stack.use(await openRelay(MESH))
  const peers = { ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${first.port}` }
  const others = Array.from({ length: count - 1 }, async () => stack.use(await openRelay(peers, first.keys)))
  return [first, ...(await Promise.all(others))]
}

async function measureStart(): Promise<Start> {
  const start: Start = { directMs: [], hopMs: [] }
  if (wants(options, 'latency') || wants(options, 'keyframes') || wants(options, 'heal')) await measureStream(start)
  if (wants(options, 'kill')) start.killBlackMs = await expectingRestarts(async () => await blackMs(1, kill))
  if (wants(options, 'drain'))
    start.drainBlackMs = await expectingRestarts(async () => await blackMs(0, async (relay) => await relay.drain()))
  return start
}

async function measureStream(start: Start): Promise<void> {
  await using stack = new AsyncDisposableStack()
  const [origin, edge] = (await openMesh(2, stack)) as [Relay, Relay]
  const publisher = stack.use(await Publisher.open(origin, STREAM))
  await untilListed(edge)
  const receivers = stack.use(new Receivers())
  if (wants(options, 'latency')) {
    const direct = await receivers.join(origin, ROOM, 'player')
    const hop = await receivers.join(edge, ROOM, 'player')
    await wait(options.warmUpSeconds * 1000)
    publisher.record()
    for (const id of [direct, hop]) receivers.record(id)
    await wait(options.seconds * 1000)
    const sent = await publisher.frames()
    await wait(200)
    start.directMs = differencesMs(sent, await receivers.frames(direct))
    start.hopMs = differencesMs(sent, await receivers.frames(hop))
  }
  if (wants(options, 'keyframes')) {
    const requests = async (relay: Relay): Promise<number> => {
      const before = await keyFrameRequests(origin)
      for (let i = 0; i < JOINS; i++) {
        await receivers.join(relay, ROOM, 'spectator')
        await wait(JOIN_EVERY_MS)
      }
      return (await keyFrameRequests(origin)) - before
    }
    const direct = await requests(origin)
    start.extraKeyFrames = (await requests(edge)) - direct
  }
  if (!wants(options, 'heal')) return
  start.healMs = await expectingRestarts(async () => {
    // Viewers still rejoin after the room is listed, so restarts are expected until the relays have ended.
    await using _mesh = stack.move()
    return await healMs(origin, edge)
  })
}

async function healMs(origin: Relay, edge: Relay): Promise<number> {
  const { child } = origin.program
  child.signal('SIGSTOP')
  await wait(SPLIT_MS)
  await untilListed(edge, false)
  child.signal('SIGCONT')
  const healedAt = performance.now()
  // The freeze has outlasted the runner's heartbeat, so the runner connects again.
  await using _publisher = await Publisher.open(origin, STREAM)
  await untilListed(edge)
  return performance.now() - healedAt
}

/** Waits until `relay` knows who carries the room, or that nobody does. */
async function untilListed(relay: Relay, wanted = true): Promise<void> {
  const authorization = `Bearer ${await relay.keys.sign(inviteClaims(ROOM, 'spectator'))}`
  const isAsWanted = async (): Promise<boolean> => {
    const response = await fetch(`${relay.url}/api/rooms`, { headers: { authorization } })
    // A room whose relay is gone stays listed while it has viewers here, who wait for it.
    return ((await response.json()) as RoomList).rooms.some(({ state }) => state === 'live') === wanted
  }
  const what = wanted ? 'the room in the list of the other relay' : 'the end of the room for the other relay'
  await waitFor(isAsWanted, { what, deadlineMs: 20_000, everyMs: 10 })
}

/** Picture loss indications that the relay has sent to runners. */
async function keyFrameRequests(relay: Relay): Promise<number> {
  await wait(COUNTERS_MS)
  const text = await (await fetch(`http://127.0.0.1:${relay.metricsPort}/metrics`)).text()
  return Number(/^nestri_relay_plis_total\{direction="in"\} (\d+)/m.exec(text)?.[1] ?? 0)
}

/**
 * A browser plays on a relay of three; the first carries the room.
 * @param place which of them the browser is connected to
 * @param end what happens to the first
 * @returns the longest time without a new frame
 */
async function blackMs(place: 0 | 1, end: (carrier: Relay) => Promise<void>): Promise<number> {
  await using stack = new AsyncDisposableStack()
  const relays = (await openMesh(3, stack)) as [Relay, Relay, Relay]
  const [carrier, edge] = relays
  stack.use(await openStreamer(carrier, { room: ROOM, env: FULL_RATE }))
  await untilListed(edge)
  const screen = stack.use(await openScreen())
  stack.use(await openChromiumOn(await relays[place].link(ROOM, 'player'), screen))
  await screen.showsNewFrame()
  await wait(options.warmUpSeconds * 1000)
  // By the screen's pixels: a page that sets up a connection hears of its frames late, while they are shown on time.
  const [{ gapsMs }] = await Promise.all([
    watchScreen(screen, CHANGE_SECONDS),
    wait(BEFORE_CHANGE_MS).then(async () => await end(carrier)),
  ])
  const unseenMs = 1_000 * CHANGE_SECONDS - gapsMs.reduce((sum, gap) => sum + gap, 0)
  if (unseenMs > BEFORE_CHANGE_MS) throw new Error(`no frame from another relay within ${CHANGE_SECONDS} s`)
  return Math.max(...gapsMs)
}

async function kill({ program: { child } }: Relay): Promise<void> {
  child.signal('SIGKILL')
  await child.exited
}

/** Rows with one value of each start. */
const VALUES: readonly { row: Parameters<typeof valueRow>[0]; read: (start: Start) => number | undefined }[] = [
  {
    row: { name: 'hop-keyframes', unit: '', target: { value: 0 } },
    read: ({ extraKeyFrames }) => extraKeyFrames,
  },
  {
    row: { name: 'directory-heal', unit: 'ms' },
    read: ({ healMs }) => healMs,
  },
  {
    row: { name: 'relay-kill-black', unit: 'ms' },
    read: ({ killBlackMs }) => killBlackMs,
  },
  {
    row: { name: 'drain-black player', unit: 'ms' },
    read: ({ drainBlackMs }) => drainBlackMs,
  },
]

function rowsOf(starts: readonly Start[]): Row[] {
  const values = VALUES.flatMap(({ row, read }) => {
    const found = starts.flatMap((start) => read(start) ?? [])
    return found.length > 0 ? [valueRow(row, found)] : []
  })
  return [...latencyRows(starts.filter(({ hopMs }) => hopMs.length > 0)), ...values]
}

function latencyRows(starts: readonly Start[]): Row[] {
  if (starts.length === 0) return []
  const samples = (name: string, list: number[][]): Row => distributionRow({ name, unit: 'ms' }, list)
  return [
    valueRow(
      { name: 'hop-added-latency', unit: 'ms' },
      starts.map(({ directMs, hopMs }) => median(hopMs) - median(directMs)),
    ),
    samples(
      'forward-latency own relay',
      starts.map(({ directMs }) => directMs),
    ),
    samples(
      'forward-latency other relay',
      starts.map(({ hopMs }) => hopMs),
    ),
  ]
}

await buildNativePrograms()
await runBench('hop', options, async (save) => await measureStarts(options, save, measureStart, rowsOf))
