// SPDX-License-Identifier: Apache-2.0
// Once a second, combines the browser's counters, the room's stats and the measured latencies into one sample. The
// calculations are in sample.ts, latency.ts and the protocol's lag.ts.

import { percentile } from '@nestri/protocol'
import type { EncoderInfo, FrameEcho, Rendition, StreamStats } from '@nestri/protocol'
import { type Lag, lagCause, type LagStats, roomLagStats } from '@nestri/viewer'
import type { InputSender } from '../input/input-sender.ts'
import { type FrameTimes, LatencyJoin } from './latency.ts'
import { RefreshRate } from './refresh-rate.ts'
import { statsBetween, type Reading, RelayClock, type ViewerStats } from './sample.ts'
import { ScreenPhase } from './screen-phase.ts'

const INTERVAL_MS = 1_000
/** Seconds of figures that graphs and the lag judge look back on. */
export const HISTORY_SECONDS = 60

/** A latency of the last seconds, in milliseconds; `n` = number of frames or inputs that it is from. */
export interface Latency {
  p50: number
  p95: number
  n: number
}

/** Everything that the page knows about one second. `undefined` = not known in this browser or not yet. */
export interface ViewerSample extends ViewerStats {
  /** `performance.now()`. */
  atMs: number
  hidden: boolean
  /** Capture in the room to the screen here. Clocks of two machines are in it: see `clock`. */
  glassToGlassMs: Latency | undefined
  /** Whether the browser has ever reported a frame's capture time. */
  hasCaptureTime: boolean
  /** The browser's input event to the first picture that shows its effect. Local clock only. */
  inputToPhotonMs: Latency | undefined
  /** How far the local clock is ahead of the relay's, and how wrong that may be; undefined: taken for equal. */
  clock: { aheadMs: number; uncertaintyMs: number } | undefined
  inputBacklogBytes: number
  room: { players: number; spectators: number; encoder: EncoderInfo | null; stats: StreamStats | null } | undefined
  rendition?: Rendition
  lag: Lag
}

/** What is measured; asked anew each second, because connections are replaced. */
export interface StatsSource {
  /** The counters of the video that is shown. */
  read: () => Promise<Reading | undefined>
  timesOf: (metadata: VideoFrameCallbackMetadata) => FrameTimes | undefined
  rendition: () => Rendition
  backlogBytes: () => number
  /** Gets what would suit this screen. */
  sender: () => Pick<InputSender, 'phase' | 'clock'>
}

/** Collects samples; `onSample` gets the newest first in time order. */
export class StatsCollector {
  readonly join: LatencyJoin = new LatencyJoin()
  readonly #source: StatsSource
  readonly #onSample: (sample: ViewerSample) => void
  readonly #history: ViewerSample[] = []
  #relayClock = new RelayClock()
  #reading: Reading | undefined
  #room: ViewerSample['room']
  #roomDrops: { at: number; count: number; perSecond: number } | undefined
  readonly #phase = new ScreenPhase()
  readonly #refresh = new RefreshRate()
  #glassSeen = 0
  #busy = false

  constructor(source: StatsSource, onSample: (sample: ViewerSample) => void) {
    this.#source = source
    this.#onSample = onSample
  }

  start(signal: AbortSignal): void {
    const timer = setInterval(() => {
      if (!this.#busy) void this.#collect()
    }, INTERVAL_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
  }

  get history(): readonly ViewerSample[] {
    return this.#history
  }

  /** The relay's `room-stats`. */
  setRoom(room: NonNullable<ViewerSample['room']>): void {
    const drops = room.stats?.drops
    const count = drops === undefined ? 0 : drops.queue + drops.encoder
    const at = performance.now()
    const before = this.#roomDrops
    const seconds = before === undefined ? 0 : (at - before.at) / 1000
    const perSecond = before === undefined || seconds <= 0 ? 0 : Math.max(0, count - before.count) / seconds
    this.#roomDrops = { at, count, perSecond }
    this.#room = room
  }

  /** The runner's echo of an input. */
  addEcho(echo: FrameEcho, atMs: number): void {
    this.join.addEcho(echo, atMs)
  }

  /** A frame was presented, by the refresh of the screen at `shownMs`. */
  addFrame(metadata: VideoFrameCallbackMetadata, shownMs: number): void {
    this.#followScreen(metadata, shownMs)
    const { rtpTimestamp, captures = [] } = this.#source.timesOf(metadata) ?? {}
    if (rtpTimestamp === undefined) return
    for (const report of captures) this.join.addCapture(report)
    const frame = { rtpTimestamp, presentedAtMs: metadata.expectedDisplayTime }
    const unixOffsetMs = Date.now() - performance.now()
    const { glassMs } = this.join.addFrame(frame, { unixOffsetMs, relayOffsetMs: this.#relayClock.aheadMs })
    if (glassMs !== undefined) this.#glassSeen += 1
  }

  /** Another stream is shown: counters and timestamps start anew. */
  restart(): void {
    this.join.restart()
    this.#relayClock = new RelayClock()
    this.#reading = undefined
    this.#phase.restart()
  }

  #followScreen({ presentationTime: readyMs }: VideoFrameCallbackMetadata, shownMs: number): void {
    const { choosesMoment = false, followsScreen = false } = this.#room?.stats ?? {}
    const refreshMs = choosesMoment || followsScreen ? this.#refresh.periodMs : undefined
    const wish = refreshMs === undefined ? undefined : this.#phase.add({ readyMs, shownMs }, refreshMs)
    if (refreshMs === undefined || wish === undefined) return
    // Frames have no phase until the game has the screen's rate, so that is reported in any case.
    if (!choosesMoment) this.#source.sender().clock(wish.laterMs ?? 0, refreshMs)
    else if (wish.laterMs !== undefined) this.#source.sender().phase(wish.laterMs)
  }

  async #collect(): Promise<void> {
    this.#busy = true
    try {
      const reading = await this.#source.read()
      const before = this.#reading
      this.#reading = reading
      if (reading === undefined || before?.streamId !== reading.streamId) return
      this.#relayClock.add(reading, Date.now() - (performance.timeOrigin + performance.now()))
      this.#publish(statsBetween(before, reading), reading.atMs)
    } finally {
      this.#busy = false
    }
  }

  #publish(stats: ViewerStats, atMs: number): void {
    const { aheadMs, uncertaintyMs } = this.#relayClock
    const measured = {
      ...stats,
      atMs,
      hidden: document.visibilityState === 'hidden',
      glassToGlassMs: latency(this.#glassSeen === 0 ? [] : this.join.glass.slice(-this.#glassSeen)),
      hasCaptureTime: this.join.hasCaptureTime,
      inputToPhotonMs: latency(this.join.photons.slice(-20).map((photon) => photon.inputToPhotonMs)),
      clock: aheadMs === undefined ? undefined : { aheadMs, uncertaintyMs },
      inputBacklogBytes: this.#source.backlogBytes(),
      room: this.#room,
      rendition: this.#source.rendition(),
    }
    this.#glassSeen = 0
    const history = [...this.#history.map((sample) => this.#lagStats(sample)), this.#lagStats(measured)]
    const sample: ViewerSample = { ...measured, lag: lagCause(history) }
    this.#history.push(sample)
    if (this.#history.length > HISTORY_SECONDS) this.#history.shift()
    this.#onSample(sample)
  }

  #lagStats(sample: Omit<ViewerSample, 'lag'>): LagStats {
    return {
      ...roomLagStats(sample.room?.stats),
      hidden: sample.hidden,
      fps: sample.fps,
      lossPercent: sample.lossPercent,
      rttMs: sample.rttMs,
      jitterMs: sample.jitterMs,
      jitterBufferMs: sample.jitterBufferMs,
      decodeMs: sample.decodeMs,
      droppedFps: sample.droppedFps,
      encoderDropsFps: this.#roomDrops?.perSecond,
      inputBacklogBytes: sample.inputBacklogBytes,
    }
  }
}

function latency(values: readonly number[]): Latency | undefined {
  const p50 = percentile(values, 0.5)
  const p95 = percentile(values, 0.95)
  return p50 === undefined || p95 === undefined ? undefined : { p50, p95, n: values.length }
}
