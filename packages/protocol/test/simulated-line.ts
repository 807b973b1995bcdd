// SPDX-License-Identifier: Apache-2.0
// An encoder, a line with a drop-tail queue and a receiver, in virtual time. Lost packets are not retransmitted, so
// lateness here is that of the queue alone.

import { controlLink, type LinkReport, startLink } from '../src/media/link-control.ts'

export interface Line {
  rateKbps: number
  queueMs: number
  /** One way. */
  delayMs: number
  jitterMs: number
  loss: number
  /** Nothing passes, and nothing is lost. */
  isStalled?: boolean
}

const DEFAULTS = {
  minKbps: 500,
  startKbps: 6_000,
  maxKbps: 8_000,
  spends: 0.75,
  feedbackMs: 50,
  keyFrame: { atMs: Infinity, bytes: 0 },
}
type Options = Partial<typeof DEFAULTS> & {
  line: (ms: number) => Line
  durationMs: number
  seed: number
  onReport?: (report: LinkReport, atMs: number) => void
}
interface Packet {
  sentMs: number
  bytes: number
  arrivedMs?: number
}

const FRAME_MS = 1_000 / 60
const PACKET_BYTES = 1_200
const sum = (packets: Packet[]) => packets.reduce((total, { bytes }) => total + bytes, 0)

/** A linear congruential generator. */
function randomOf(seed: number) {
  let state = seed * 7_919
  return () => (state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0) / 2 ** 32
}

class Network {
  readonly packets: Packet[] = []
  readonly #queue: Packet[] = []
  #queuedBytes = 0
  #creditBytes = 0
  #arrivesMs = 0
  #reported = 0
  #sentBytes = 0
  #ackedBytes = 0
  #mediaMark = 0
  readonly #random: () => number

  constructor(random: () => number) {
    this.#random = random
  }

  send(frameBytes: number, sentMs: number, line: Line): void {
    const count = Math.ceil(frameBytes / PACKET_BYTES)
    for (let i = 0; i < count; i++) {
      const packet = { sentMs, bytes: frameBytes / count }
      this.packets.push(packet)
      this.#sentBytes += packet.bytes
      if ((this.#queuedBytes * 8) / line.rateKbps > line.queueMs || this.#random() < line.loss) continue
      this.#queue.push(packet)
      this.#queuedBytes += packet.bytes
    }
  }

  /** One millisecond. */
  advance(ms: number, line: Line): void {
    if (line.isStalled === true) return
    this.#creditBytes += line.rateKbps / 8
    for (let next = this.#queue[0]; next !== undefined && next.bytes <= this.#creditBytes; next = this.#queue[0]) {
      this.#queue.shift()
      this.#creditBytes -= next.bytes
      this.#queuedBytes -= next.bytes
      next.arrivedMs = this.#arrivesMs = Math.max(this.#arrivesMs, ms + line.delayMs + line.jitterMs * this.#random())
    }
    if (this.#queue.length === 0) this.#creditBytes = 0
  }

  /** The feedback that reaches the sender now. */
  report(ms: number, line: Line): LinkReport | undefined {
    const open = this.packets.slice(this.#reported)
    const count = open.findLastIndex(({ arrivedMs = Infinity }) => arrivedMs <= ms - line.delayMs) + 1
    const told = open.slice(0, count)
    const received = told.filter(({ arrivedMs }) => arrivedMs !== undefined)
    const newest = received.at(-1)
    if (newest === undefined || line.isStalled === true) return undefined
    this.#reported += count
    this.#ackedBytes += sum(told)
    const mediaBytes = this.#sentBytes - this.#mediaMark
    this.#mediaMark = this.#sentBytes
    return {
      delayMs: Math.min(...received.map(({ arrivedMs = 0, sentMs }) => arrivedMs - sentMs)),
      arrivedMs: newest.arrivedMs ?? 0,
      ageMs: ms - newest.sentMs,
      receivedBytes: sum(received),
      lostBytes: Math.max(0, sum(told) - sum(received)),
      inFlightBytes: Math.max(0, this.#sentBytes - this.#ackedBytes),
      mediaBytes,
    }
  }
}

export function simulate(given: Options) {
  const options = { ...DEFAULTS, ...given }
  const { keyFrame } = options
  const random = randomOf(options.seed)
  const network = new Network(random)
  const log = { targets: [] as number[], skippedAt: [] as number[], keyFramesAt: [] as number[] }
  let state = startLink(options.startKbps)
  let [frameAtMs, sentAtMs, pausedUntilMs] = [0, 0, 0]
  for (let ms = 0; ms < options.durationMs; ms++) {
    const line = options.line(ms)
    if (ms >= frameAtMs) {
      frameAtMs += FRAME_MS
      const bytes = ((state.targetKbps * FRAME_MS) / 8) * options.spends * (0.7 + 0.6 * random())
      const isKeyFrame = ms >= keyFrame.atMs && sentAtMs < keyFrame.atMs
      if (ms < pausedUntilMs && ms < sentAtMs + 500) log.skippedAt.push(ms)
      else network.send(isKeyFrame ? keyFrame.bytes : bytes, (sentAtMs = ms), line)
    }
    network.advance(ms, line)
    const report = ms % options.feedbackMs === 0 ? network.report(ms, line) : undefined
    if (report !== undefined) {
      options.onReport?.(report, ms)
      const { decision, state: next } = controlLink(state, { report, atMs: ms, range: options })
      state = next
      pausedUntilMs = Math.max(pausedUntilMs, ms + (decision?.pauseMs ?? 0))
      if (decision?.wantsKeyFrame === true) log.keyFramesAt.push(ms)
    }
    log.targets.push(Math.round(state.targetKbps))
  }
  return {
    targetAt: (ms: number) => log.targets[ms] ?? 0,
    reaches: (kbps: number, fromMs: number) =>
      log.targets.findIndex((target, ms) => ms >= fromMs && target >= kbps) >>> 0,
    between: (fromMs: number, toMs: number) => {
      const within = (ms: number) => ms >= fromMs && ms < toMs
      const sent = network.packets.filter(({ sentMs }) => within(sentMs))
      return {
        ...lateness(sent, options.line(0).delayMs, toMs - fromMs),
        lowestKbps: Math.min(...log.targets.slice(fromMs, toMs)),
        skippedFrames: log.skippedAt.filter(within).length,
        keyFrames: log.keyFramesAt.filter(within).length,
      }
    },
  }
}

/** `stale` is the share of time in which the newest packet that has arrived is over 100 ms late. */
function lateness(sent: Packet[], delayMs: number, spanMs: number) {
  const arrived = sent.filter((packet): packet is Required<Packet> => packet.arrivedMs !== undefined)
  const lateMs = arrived.map(({ arrivedMs, sentMs }) => arrivedMs - sentMs - delayMs)
  const staleMs = arrived.reduce((total, { arrivedMs }, i) => {
    const shownMs = (arrived[i + 1]?.arrivedMs ?? arrivedMs) - arrivedMs
    return total + Math.min(shownMs, Math.max(0, (lateMs[i] ?? 0) + shownMs - 100))
  }, 0)
  return {
    stale: staleMs / spanMs,
    medianLateMs: lateMs.toSorted((a, b) => a - b)[lateMs.length >> 1] ?? 0,
    arrivedKbps: (sum(arrived) * 8) / spanMs,
    lostShare: 1 - sum(arrived) / sum(sent),
  }
}
