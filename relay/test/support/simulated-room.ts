// SPDX-License-Identifier: Apache-2.0
// The relay's real bitrate loop with simulated encoders, lines and viewers, in virtual time. Lost packets are not
// retransmitted, so lateness here is that of queues and of waiting for key frames.

import { mock } from 'node:test'
import type { LinkReport, Rendition } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { BitrateLoop } from '../../src/lines/bitrate-loop.ts'
import type { LineViewer } from '../../src/lines/viewer-line.ts'
import { ViewerLines } from '../../src/lines/viewer-lines.ts'
import type { VideoControl } from '../../src/sfu/player-media.ts'

const CLEAN = { rateKbps: 100_000, queueMs: 200, delayMs: 15, jitterMs: 0, loss: 0, stalledUntilMs: 0 }
export type Line = Partial<typeof CLEAN>

export interface Person extends Partial<LineViewer> {
  seat?: number | ((ms: number) => number | undefined)
  line?: (ms: number) => Line
  joinsAtMs?: number
  leavesAtMs?: number
  isOnEdge?: boolean
  isAtHome?: boolean
  canPad?: boolean
  parityShare?: number
  caps?: readonly { atMs: number; maxKbps: number; pauseMs?: number }[]
}

export interface RoomOptions {
  seconds: number
  seed?: number
  maxKbps?: number
  /** Shared by everybody who is not at home. */
  upload?: (ms: number) => Line
  /** The share of its target that an encoder spends. */
  spends?: (ms: number) => number
  hasSecond?: (ms: number) => boolean
}

const STEP_MS = 5
const FRAME_MS = 20
const FEEDBACK_MS = 50
const MESH_MS = 20
const PACKET_BYTES = 1_200
const KEY_FRAME_FACTOR = 3
const KEY_FRAME_THROTTLE_MS = 500
const ENCODER_START_MS = 200

/** A drop-tail queue. Returns when a packet has passed it. */
function bottleneck() {
  let freeAtMs = 0
  return (bytes: number, ms: number, line: Line) => {
    const { rateKbps, queueMs } = { ...CLEAN, ...line }
    if (freeAtMs - ms > queueMs) return undefined
    return (freeAtMs = Math.max(ms, freeAtMs) + (bytes * 8) / rateKbps)
  }
}

interface Stream {
  kbps: number
  between: (fromS: number, toS: number) => Record<'lowestKbps' | 'highestKbps' | 'meanKbps' | 'keyFrames', number>
}

interface Seen {
  moves: { atS: number; rendition: Rendition }[]
  paddedBytes: number
  between: (fromS: number, toS: number) => { stale: number; oldestMs: number }
}

class Encoder {
  kbps = 0
  pausedUntilMs = 0
  wantsKeyFrame = false
  readonly keyFramesAt: number[] = []
  /** One for each step. */
  readonly targets: number[] = []

  frame(ms: number, spends: number) {
    this.targets.push(this.kbps)
    if (ms % FRAME_MS !== 0 || this.kbps === 0 || ms < this.pausedUntilMs) return undefined
    const isKey = this.wantsKeyFrame && ms >= (this.keyFramesAt.at(-1) ?? -Infinity) + KEY_FRAME_THROTTLE_MS
    if (isKey) this.keyFramesAt.push(ms)
    this.wantsKeyFrame &&= !isKey
    return { isKey, bytes: ((this.kbps * FRAME_MS) / 8) * (isKey ? KEY_FRAME_FACTOR : spends) }
  }

  between(fromS: number, toS: number) {
    const targets = this.targets.slice((fromS * 1_000) / STEP_MS, (toS * 1_000) / STEP_MS)
    return {
      lowestKbps: Math.min(...targets),
      highestKbps: Math.max(...targets),
      meanKbps: targets.reduce((sum, kbps) => sum + kbps, 0) / targets.length,
      keyFrames: this.keyFramesAt.filter((ms) => ms >= fromS * 1_000 && ms < toS * 1_000).length,
    }
  }
}

interface World {
  ms: number
  random: () => number
  encoders: Record<'first' | 'second', Encoder>
  upload: (bytes: number) => number | undefined
}

class Viewer {
  connected = false
  closed = false
  paddedBytes = 0
  readonly parityShare: number
  readonly moves: { atS: number; rendition: Rendition }[] = []
  readonly video: VideoControl & { shown: Rendition }
  readonly #person: Person
  readonly #world: World
  readonly #queue = bottleneck()
  readonly #frames: { atMs: number; lateMs: number }[] = []
  readonly #inFlight: { sentMs: number; bytes: number; arrivedMs: number | undefined }[] = []
  #onReport: ((report: LinkReport) => void) | undefined
  #onClosed: (() => void) | undefined
  #needsKeyFrame = true
  #paddedKbps = 0
  #paddingBytes = 0
  #mediaBytes = 0
  #arrivesMs = 0

  constructor(person: Person, world: World) {
    this.#person = person
    this.#world = world
    this.parityShare = person.parityShare ?? 0
    this.video = {
      shown: 'first',
      canSwitch: true,
      canPad: person.canPad ?? true,
      isLossy: false,
      padTo: (kbps: number) => void (this.#paddedKbps = kbps),
      show: (rendition: Rendition) => {
        this.#needsKeyFrame ||= rendition !== this.video.shown
        this.video.shown = rendition
      },
    }
  }

  linkStats = () => Promise.resolve(undefined)
  onClosed = (handler: () => void) => void (this.#onClosed = handler)
  onFeedback = (handler: (report: LinkReport) => void) => {
    this.#onReport = handler
    return () => (this.#onReport = undefined)
  }
  requestKeyFrame = () => {
    if (this.video.shown !== 'none') this.#world.encoders[this.video.shown].wantsKeyFrame = true
    return Promise.resolve()
  }

  leave() {
    this.connected = false
    this.#onClosed?.()
  }

  step(frame: { bytes: number; isKey: boolean } | undefined, sendsFeedback: boolean) {
    const { ms } = this.#world
    const line = { ...CLEAN, ...this.#person.line?.(ms) }
    this.#needsKeyFrame &&= frame?.isKey !== true
    if (this.#needsKeyFrame) void this.requestKeyFrame()
    else if (frame !== undefined && this.#send(frame.bytes * (1 + this.parityShare), line)) {
      this.#frames.push({ atMs: this.#arrivesMs, lateMs: this.#arrivesMs - ms - line.delayMs })
    }
    this.#paddingBytes = this.#paddedKbps === 0 ? 0 : this.#paddingBytes + (this.#paddedKbps * STEP_MS) / 8
    for (; this.#paddingBytes > 0; this.paddedBytes += PACKET_BYTES) this.#send(PACKET_BYTES, line)
    if (sendsFeedback) this.#report(line.delayMs)
  }

  /** `stale` is the share of time in which the newest whole frame is over 100 ms late. */
  between(fromS: number, toS: number) {
    const [fromMs, toMs] = [fromS * 1_000, toS * 1_000]
    let [staleMs, oldestMs] = [0, 0]
    const frames = [{ atMs: this.#person.joinsAtMs ?? 0, lateMs: 0 }, ...this.#frames]
    for (const [i, { atMs, lateMs }] of frames.entries()) {
      const untilMs = Math.min(toMs, frames[i + 1]?.atMs ?? toMs)
      if (untilMs <= Math.max(fromMs, atMs)) continue
      staleMs += Math.max(0, untilMs - Math.max(fromMs, atMs, atMs + 100 - lateMs))
      oldestMs = Math.max(oldestMs, lateMs + untilMs - atMs)
    }
    return { stale: staleMs / (toMs - fromMs), oldestMs }
  }

  /** False if a queue has dropped a part. Random loss is taken as repaired. */
  #send(frameBytes: number, line: typeof CLEAN) {
    const { ms, random, upload } = this.#world
    const count = Math.ceil(frameBytes / PACKET_BYTES)
    const bytes = frameBytes / count
    let isWhole = true
    for (let i = 0; i < count; i++) {
      const leftMs = this.#person.isAtHome === true ? ms : upload(bytes)
      const passedMs = leftMs === undefined ? undefined : this.#queue(bytes, leftMs, line)
      isWhole &&= passedMs !== undefined
      const dueMs = Math.max(passedMs ?? 0, line.stalledUntilMs) + line.delayMs + line.jitterMs * random()
      this.#arrivesMs = Math.max(this.#arrivesMs, dueMs)
      const isLost = passedMs === undefined || random() < line.loss
      this.#inFlight.push({ sentMs: ms, bytes, arrivedMs: isLost ? undefined : this.#arrivesMs })
    }
    this.#mediaBytes += frameBytes
    this.#paddingBytes -= frameBytes
    return isWhole
  }

  #report(delayMs: number) {
    const { ms } = this.#world
    const count = this.#inFlight.findLastIndex(({ arrivedMs = Infinity }) => arrivedMs <= ms - delayMs) + 1
    const told = this.#inFlight.splice(0, count)
    const newest = told.at(-1)
    if (newest === undefined) return
    const sum = (packets: typeof told) => packets.reduce((total, { bytes }) => total + bytes, 0)
    const mediaBytes = this.#mediaBytes
    this.#mediaBytes = 0
    this.#onReport?.({
      delayMs: Math.min(...told.map(({ arrivedMs = Infinity, sentMs }) => arrivedMs - sentMs)),
      arrivedMs: newest.arrivedMs ?? 0,
      ageMs: ms - newest.sentMs,
      receivedBytes: sum(told.filter(({ arrivedMs }) => arrivedMs !== undefined)),
      lostBytes: sum(told.filter(({ arrivedMs }) => arrivedMs === undefined)),
      inFlightBytes: sum(this.#inFlight),
      mediaBytes,
    })
  }
}

/** An origin and one edge, joined by a delay. */
function openRelays(people: readonly Person[], world: World) {
  const log = createLogger('simulation', 'silent')
  const seatOf = (id: string) => {
    const { seat, leavesAtMs = Infinity } = people[Number(id)] ?? {}
    if (world.ms >= leavesAtMs) return undefined
    return typeof seat === 'function' ? seat(world.ms) : seat
  }
  const origin = new BitrateLoop({
    log,
    seats: { of: seatOf, isTaken: (seat) => people.some((_, id) => seatOf(String(id)) === seat) },
    send: ({ type, bitrateKbps, pauseMs = 0 }) => {
      const encoder = world.encoders[type === 'target-bitrate' ? 'first' : 'second']
      const waitMs = encoder.kbps === 0 ? ENCODER_START_MS : pauseMs
      encoder.pausedUntilMs = Math.max(encoder.pausedUntilMs, world.ms + waitMs)
      encoder.kbps = bitrateKbps
    },
  })
  const link = origin.addEdge((renditions) => void setTimeout(() => (edge.renditions = renditions), MESH_MS))
  const edge = new ViewerLines({ log, seatOf, onDemand: (demand) => void setTimeout(() => link.set(demand), MESH_MS) })
  return { origin, edge }
}

export function simulateRoom<const People extends readonly Person[]>(
  people: People,
  options: RoomOptions,
): { first: Stream; second: Stream; viewers: { [Index in keyof People]: Seen } } {
  const { seed = 1, maxKbps = 8_000, spends = () => 0.75, hasSecond = () => true } = options
  let state = seed * 7_919
  const upload = bottleneck()
  const world: World = {
    ms: 0,
    random: () => (state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32,
    encoders: { first: new Encoder(), second: new Encoder() },
    upload: (bytes) => (options.upload === undefined ? world.ms : upload(bytes, world.ms, options.upload(world.ms))),
  }
  using _time = useVirtualTime(world)
  const { origin, edge } = openRelays(people, world)
  const { first, second } = world.encoders
  first.kbps = 0.75 * maxKbps
  origin.start({ minKbps: 500, startKbps: first.kbps, maxKbps }, hasSecond(0))
  const viewers = people.map((person, id) => {
    const viewer = new Viewer(person, world)
    const renditionChanged = (rendition: Rendition) => void viewer.moves.push({ atS: world.ms / 1_000, rendition })
    const lines = person.isOnEdge === true ? edge : origin.lines
    const lineViewer: LineViewer = { quality: 'automatic', ...person, id: String(id), renditionChanged }
    for (const cap of person.caps ?? []) setTimeout(() => lines.cap(lineViewer, cap), cap.atMs)
    setTimeout(
      () => {
        viewer.connected = true
        lines.add(lineViewer, viewer)
      },
      person.joinsAtMs ?? 2 * MESH_MS,
    )
    if (person.leavesAtMs !== undefined) setTimeout(() => viewer.leave(), person.leavesAtMs)
    return viewer
  })
  while (world.ms < options.seconds * 1_000) {
    const ms = (world.ms += STEP_MS)
    mock.timers.tick(STEP_MS)
    origin.setSecondAvailable(hasSecond(ms), 'the CPU is too slow')
    const share = spends(ms) * (0.7 + 0.6 * world.random())
    const frames = { first: first.frame(ms, share), second: second.frame(ms, share), none: undefined }
    for (const [id, viewer] of viewers.entries()) {
      if (viewer.connected) viewer.step(frames[viewer.video.shown], (ms + id * STEP_MS) % FEEDBACK_MS === 0)
    }
  }
  return { first, second, viewers: viewers as { [Index in keyof People]: Seen } }
}

/** `mock.method` would keep a record of a million calls. */
function useVirtualTime(world: World): Disposable {
  mock.timers.enable({ apis: ['setTimeout', 'setInterval'] })
  Object.defineProperty(performance, 'now', { value: () => world.ms, configurable: true })
  return {
    [Symbol.dispose]: () => {
      Reflect.deleteProperty(performance, 'now')
      mock.timers.reset()
    },
  }
}
