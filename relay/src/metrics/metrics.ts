// SPDX-License-Identifier: Apache-2.0
// Declares the relay's metrics. They use base units, and labels have a small fixed set of values, except for the
// room in rooms.ts. A test checks them against docs/metrics.md.

import { ERRORS, percentile, roomStates } from '@nestri/protocol'
import type { StreamStats } from '@nestri/protocol'
import { collectDefaultMetrics, Registry } from 'prom-client'
import type { Counter, Gauge, Histogram } from 'prom-client'
import { begin, Declaration, PREFIX } from './declare.ts'
import { MeshMetrics } from './mesh.ts'
import type { MeshSample } from './mesh.ts'
import type { RoomSample } from './room-lag.ts'
import { RoomMetrics } from './rooms.ts'
import { RunnerMetrics } from './runner.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import { ForwardProbes } from '../sfu/forward-probe.ts'
import type { MediaWorkers } from '../sfu/media-workers.ts'
import type { StreamCounters } from '../sfu/stream-counters.ts'

/** Scrapes closer together than this see the same stream counters: asking every stream costs the media workers. */
const SAMPLE_MS = 5_000

const STREAM_COUNTERS = {
  packets: ['video_packets_total', 'Video packets received from runners (in) and sent to viewers (out)'],
  bytes: ['video_bytes_total', 'Bytes of video packets received from runners (in) and sent to viewers (out)'],
  packetsLost: ['video_packets_lost_total', 'Video packets that did not arrive at the relay (in) or at viewers (out)'],
  retransmitted: ['video_packets_retransmitted_total', 'Video packets that were sent again'],
  nacks: ['nacks_total', 'Requests for lost packets, by the relay (in) and by viewers (out)'],
  plis: ['plis_total', 'Picture loss indications, by the relay (in) and by viewers (out)'],
  firs: ['firs_total', 'Full intra requests, by the relay (in) and by viewers (out)'],
} as const satisfies Partial<Record<keyof StreamCounters, readonly [string, string]>>
type CountedField = keyof typeof STREAM_COUNTERS

export class RelayMetrics {
  readonly registry: Registry = new Registry()
  readonly #counters: Readonly<Record<CountedField, Counter<'direction'>>>
  readonly #counted = new Map<string, StreamCounters>()
  readonly #workerSeconds = new Map<number, number>()
  readonly #refusals: Counter<'code'>
  readonly #joins: Histogram
  readonly #rooms: Gauge<'state'>
  readonly #viewers: Gauge<'role'>
  readonly #socketViewers: Gauge
  readonly #draining: Gauge
  readonly #roundTrip: Histogram
  readonly #jitter: Histogram<'direction'>
  readonly #target: Gauge<'stat'>
  readonly #workerCpu: Counter<'slot'>
  readonly #workerMemory: Gauge<'slot'>
  readonly #workerDeaths: Counter
  readonly #forward: Histogram
  readonly #mesh: MeshMetrics = new MeshMetrics(this.registry)
  readonly #runners: RunnerMetrics = new RunnerMetrics(this.registry)
  readonly #byRoom: RoomMetrics = new RoomMetrics(this.registry)
  #probes: ForwardProbes | undefined
  readonly #runnerStats: Readonly<Record<RunnerStat, Gauge<'stat'>>>
  #sampledAtMs = Number.NEGATIVE_INFINITY
  #deaths = 0

  /** @param isServed the process's own metrics wake it 100 times a second, so they are collected only for a reader */
  constructor(isServed = true) {
    const declare = new Declaration(this.registry)
    const counter = ([name, help]: readonly [string, string]): Counter<'direction'> => {
      const made = declare.counter(name, help, 'direction')
      begin(made, 'direction', ['in', 'out'])
      return made
    }
    this.#counters = {
      packets: counter(STREAM_COUNTERS.packets),
      bytes: counter(STREAM_COUNTERS.bytes),
      packetsLost: counter(STREAM_COUNTERS.packetsLost),
      retransmitted: counter(STREAM_COUNTERS.retransmitted),
      nacks: counter(STREAM_COUNTERS.nacks),
      plis: counter(STREAM_COUNTERS.plis),
      firs: counter(STREAM_COUNTERS.firs),
    }
    this.#refusals = declare.counter('refusals_total', 'Requests and messages that were refused, by code', 'code')
    this.#joins = declare.histogram(
      'join_seconds',
      "Time from a viewer's connection to its media being connected",
      [0.025, 0.05, 0.1, 0.15, 0.25, 0.5, 1, 2.5, 5, 15],
    )
    this.#rooms = declare.gauge('rooms', 'Rooms on this relay, by state', 'state')
    this.#viewers = declare.gauge('viewers', 'Viewers connected to this relay, by role', 'role')
    this.#socketViewers = declare.gauge(
      'socket_viewers',
      'Viewers who get video over their WebSocket instead of WebRTC',
    )
    this.#draining = declare.gauge('draining', 'Whether the relay drains and admits nobody new: 1 yes, 0 no')
    this.#roundTrip = declare.histogram(
      'viewer_round_trip_seconds',
      'Round-trip times to viewers, one sample per viewer and scrape',
      [0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.2, 0.5, 1],
    )
    this.#jitter = declare.histogram(
      'video_jitter_seconds',
      'Jitter of video at the receiving end, one sample per stream and scrape',
      [0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1],
      'direction',
    )
    this.#forward = declare.histogram(
      'forward_seconds',
      "Time of a probe packet from the relay's socket through a media worker and back",
      [0.000_05, 0.000_1, 0.000_2, 0.000_35, 0.000_5, 0.001, 0.002, 0.003_5, 0.005, 0.01, 0.02],
    )
    this.#workerCpu = declare.counter('worker_cpu_seconds_total', 'CPU time of the media workers', 'slot')
    this.#workerMemory = declare.gauge(
      'worker_memory_max_bytes',
      'Largest resident memory of the media workers',
      'slot',
    )
    this.#workerDeaths = declare.counter('worker_deaths_total', 'Media workers that died and were replaced')
    this.#target = declare.gauge(
      'target_bitrate_bits_per_second',
      'Target bitrate of the encoders, over live rooms',
      'stat',
    )
    this.#runnerStats = runnerStats(declare)
    if (isServed) collectDefaultMetrics({ register: this.registry, prefix: PREFIX })
  }

  refused(code: string): void {
    // The label's values are those of the catalogue, whatever a caller hands in.
    if (Object.hasOwn(ERRORS, code)) this.#refusals.inc({ code })
  }

  /** A viewer's media is connected, `ms` after its socket was opened. */
  joined(ms: number): void {
    this.#joins.observe(ms / 1_000)
  }

  /** A runner's figures of the last second. `runner` tells one run of a room from the others. */
  reported(runner: string, stats: StreamStats): void {
    this.#runners.reported(runner, stats)
  }

  /**
   * Reads what is not counted as it happens; called before a scrape.
   * @param mesh undefined where the relay stands alone
   */
  async collect(rooms: RoomRegistry, workers: MediaWorkers, mesh: MeshSample | undefined): Promise<void> {
    this.#collectRooms(rooms)
    this.#mesh.collect(rooms, mesh)
    this.#draining.set(rooms.draining ? 1 : 0)
    this.#workerDeaths.inc(workers.deaths - this.#deaths)
    this.#deaths = workers.deaths
    if (performance.now() - this.#sampledAtMs < SAMPLE_MS) return
    this.#sampledAtMs = performance.now()
    // Before anything else is asked of the workers: that would be in the way of the probes.
    this.#probes ??= new ForwardProbes(workers)
    const delays = await this.#probes.measure()
    for (const seconds of [...delays.values()].flat()) this.#forward.observe(seconds)
    for (const { slot, cpuSeconds, maxMemoryBytes } of await workers.usage()) {
      const before = this.#workerSeconds.get(slot) ?? 0
      // A replaced worker starts from zero.
      this.#workerCpu.inc({ slot }, cpuSeconds >= before ? cpuSeconds - before : cpuSeconds)
      this.#workerSeconds.set(slot, cpuSeconds)
      this.#workerMemory.set({ slot }, maxMemoryBytes)
    }
    await this.#collectStreams(rooms, delays)
  }

  /** @param delays probe times in seconds, by media worker */
  async #collectStreams(rooms: RoomRegistry, delays: ReadonlyMap<object, number[]>): Promise<void> {
    const streams: StreamCounters[] = []
    const piped: StreamCounters[] = []
    const watched = new Map<string, RoomSample>()
    for (const { name, media, localViewers } of rooms.localRooms) {
      const own = await media.counters()
      const ofPipes = (await Promise.all([...media.pipes].map(async (pipe) => await pipe.counters()))).flat()
      streams.push(...own)
      piped.push(...ofPipes)
      const carried = rooms.carried(name)
      if ((carried?.viewers ?? localViewers).length === 0 || media.source === undefined) continue
      watched.set(name, {
        stats: carried?.stats ?? undefined,
        streams: [...own, ...ofPipes],
        forwardSeconds: percentile(delays.get(media.home.worker) ?? [], 0.5) ?? 0,
      })
    }
    this.#byRoom.set(watched)
    this.#count(streams, piped)
  }

  #collectRooms(rooms: RoomRegistry): void {
    const all = rooms.rooms
    for (const state of roomStates) {
      this.#rooms.set({ state }, all.filter(({ life }) => life.phase.state === state).length)
    }
    const { players, spectators } = rooms.viewers
    this.#viewers.set({ role: 'player' }, players)
    this.#viewers.set({ role: 'spectator' }, spectators)
    this.#socketViewers.set(rooms.socketPlaces.count)
    const live = all.filter(({ life }) => life.phase.state === 'live')
    summarize(
      this.#target,
      live.flatMap(({ bitrate: { targetKbps } }) => (targetKbps === undefined ? [] : [targetKbps * 1_000])),
    )
    // Resting and paused rooms would pull the means down, and their delays bother nobody.
    const stats = live.flatMap((room) => room.stats ?? []).filter(({ resting, game }) => !resting && !game?.paused)
    for (const key of Object.keys(RUNNER_STATS) as RunnerStat[]) {
      summarize(this.#runnerStats[key], stats.map(RUNNER_STATS[key]))
    }
  }

  #count(streams: readonly StreamCounters[], piped: readonly StreamCounters[]): void {
    const known = new Set([...streams, ...piped].map(({ id }) => id))
    for (const id of this.#counted.keys()) if (!known.has(id)) this.#counted.delete(id)
    for (const stream of piped) {
      const before = this.#counted.get(stream.id)
      this.#mesh.count(stream, (field) => Math.max(0, stream[field] - (before?.[field] ?? 0)))
      this.#counted.set(stream.id, stream)
    }
    for (const stream of streams) {
      const { id, direction, roundTripSeconds, jitterSeconds } = stream
      const before = this.#counted.get(id)
      for (const field of Object.keys(STREAM_COUNTERS) as CountedField[]) {
        this.#counters[field].inc({ direction }, Math.max(0, stream[field] - (before?.[field] ?? 0)))
      }
      this.#counted.set(id, stream)
      this.#jitter.observe({ direction }, jitterSeconds)
      if (direction === 'out' && roundTripSeconds !== undefined) this.#roundTrip.observe(roundTripSeconds)
    }
  }
}

type RunnerStat = keyof typeof RUNNER_STATS
const RUNNER_STATS = {
  framesPerSecond: ({ framesPerSecond }: StreamStats): number => framesPerSecond,
  bitrate: ({ bitrateKbps }: StreamStats): number => bitrateKbps * 1_000,
  encode: ({ encodeMsP99 }: StreamStats): number => encodeMsP99 / 1_000,
  send: ({ captureToSendMsP99 }: StreamStats): number => captureToSendMsP99 / 1_000,
} as const

function runnerStats(declare: Declaration): Record<RunnerStat, Gauge<'stat'>> {
  const stat = (name: string, help: string): Gauge<'stat'> => declare.gauge(name, help, 'stat')
  return {
    framesPerSecond: stat('runner_frames_per_second', 'Frames encoded per second, over live rooms'),
    bitrate: stat('runner_bitrate_bits_per_second', 'Bitrate of the encoders, over live rooms'),
    encode: stat('runner_encode_p99_seconds', '99th percentile of the time that encoding takes, over live rooms'),
    send: stat(
      'runner_capture_to_send_p99_seconds',
      '99th percentile of the time from capture to the last packet, over live rooms',
    ),
  }
}

function summarize(gauge: Gauge<'stat'>, values: readonly number[]): void {
  gauge.reset()
  if (values.length === 0) return
  gauge.set({ stat: 'min' }, Math.min(...values))
  gauge.set({ stat: 'mean' }, sum(values) / values.length)
  gauge.set({ stat: 'max' }, Math.max(...values))
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0)
}
