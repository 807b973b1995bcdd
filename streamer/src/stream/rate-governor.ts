// SPDX-License-Identifier: Apache-2.0
// Sets the encoder's bitrate and the video's size. The bitrate is the lower of two targets: the relay's, which follows the
// player's line, and our own for the way to the relay.

import { controlLink, startLink } from '@nestri/protocol'
import type { LinkReport, LinkState, Resolution, StreamSettings } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { CommandBody } from '../encoder/contract.ts'
import type { LiveBitrate } from '../pipeline/encoder-record.ts'
import { openGate, passTarget } from './bitrate-gate.ts'
import type { BitrateGate, BitrateRange } from './bitrate-gate.ts'
import { FULL_SIZE, nextScale, scaledSize } from './video-scale.ts'
import type { VideoScale } from './video-scale.ts'

/** Longer pauses come as several. */
const MAX_PAUSE_MS = 500
const LOGGED_CUT = 0.7

export interface RateGovernorOptions {
  settings: StreamSettings
  log: Logger
  /** What a bitrate change costs; undefined while no encoder runs. */
  liveBitrate: () => LiveBitrate | undefined
  command: (body: CommandBody) => void
}

export class RateGovernor implements Disposable {
  readonly #options: RateGovernorOptions
  readonly #range: BitrateRange
  #relayKbps: number
  #uplink: LinkState
  #gate: BitrateGate
  #timer: NodeJS.Timeout | undefined
  #scale: VideoScale = FULL_SIZE

  constructor(options: RateGovernorOptions) {
    const { videoMinBitrateKbps: minKbps, videoBitrateKbps, videoMaxBitrateKbps: maxKbps } = options.settings
    this.#options = options
    this.#range = { minKbps, maxKbps }
    this.#relayKbps = videoBitrateKbps
    this.#uplink = startLink(maxKbps)
    this.#gate = openGate(videoBitrateKbps, performance.now())
  }

  /** What the encoder was told last. */
  get bitrateKbps(): number {
    return this.#gate.currentKbps
  }

  onRelayTarget(bitrateKbps: number, pauseMs = 0): void {
    this.#relayKbps = bitrateKbps
    this.#apply(pauseMs)
  }

  /** A new media connection has other clocks, and perhaps another route. */
  onConnected(): void {
    this.#uplink = startLink(this.#uplink.targetKbps)
  }

  onUplink(report: LinkReport): void {
    const encoderKbps = this.bitrateKbps
    const input = { report, atMs: performance.now(), range: this.#range, encoderKbps }
    const { state, decision } = controlLink(this.#uplink, input)
    this.#uplink = state
    if (decision === undefined) return
    if (decision.targetKbps < encoderKbps * LOGGED_CUT)
      this.#options.log.info(decision, 'the way to the relay is congested')
    this.#apply(decision.pauseMs)
    if (decision.wantsKeyFrame) this.#options.command({ type: 'keyframe', reason: 'drop' })
  }

  /** The video's size for a screen of `size`. */
  sizeFor(size: Resolution): Resolution {
    return scaledSize(size, this.#scale)
  }

  /** To be called about once a second. True = `sizeFor` has changed. */
  reviewSize(size: Resolution, framerateFps: number): boolean {
    const { videoAdaptiveResolution, videoBitrateKbps: startKbps } = this.#options.settings
    if (!videoAdaptiveResolution) return false
    const { bitrateKbps } = this
    const before = this.#scale.step
    this.#scale = nextScale(this.#scale, { size, framerateFps, bitrateKbps, startKbps, nowMs: performance.now() })
    if (this.#scale.step === before) return false
    this.#options.log.info({ ...this.sizeFor(size), bitrateKbps }, 'video size follows the bitrate')
    return true
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #apply(pauseMs: number): void {
    const { command, liveBitrate } = this.#options
    const live = liveBitrate()
    if (live === undefined) return
    if (pauseMs > 0) command({ type: 'pause', ms: Math.round(Math.min(pauseMs, MAX_PAUSE_MS)) })
    clearTimeout(this.#timer)
    const targetKbps = Math.min(this.#relayKbps, this.#uplink.targetKbps)
    const { gate, decision } = passTarget(this.#gate, {
      targetKbps,
      range: this.#range,
      live,
      nowMs: performance.now(),
    })
    this.#gate = gate
    if (decision.kind === 'set') command({ type: 'bitrate', bitrateKbps: decision.bitrateKbps })
    if (gate.pendingKbps !== undefined)
      this.#timer = setTimeout(() => this.#apply(0), decision.kind === 'wait' ? decision.ms : 0)
  }
}
