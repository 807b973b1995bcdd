// SPDX-License-Identifier: Apache-2.0
// The bitrate, the pauses and the scale of one rendition over time.

import { isDeepStrictEqual } from 'node:util'
import type { Resolution, StreamSettings, VideoSize } from '@nestri/protocol'
import type { LiveBitrate } from '../pipeline/encoder-record.ts'
import { openGate, passTarget, withCongestion } from './bitrate-gate.ts'
import type { BitrateGate } from './bitrate-gate.ts'
import { FULL_SIZE, nextScale, startScale } from './video-scale.ts'
import type { ScaleInput, VideoScale } from './video-scale.ts'

/** Longer pauses come as several. */
const MAX_PAUSE_MS = 500

/** What the relay asks of a rendition. */
export interface RelayTarget {
  bitrateKbps: number
  pauseMs?: number
  pinned?: boolean
  size?: VideoSize
}

export interface RateContext {
  settings: StreamSettings
  /** What a bitrate change costs; undefined while no encoder runs. */
  liveBitrate: () => LiveBitrate | undefined
  /** The video's full size. */
  screenSize: () => Resolution
}

export interface RateOutputs {
  onBitrate: (bitrateKbps: number) => void
  onPause: (ms: number) => void
}

export class RenditionRate implements Disposable {
  /** The video keeps its full size. */
  isPinned = false
  readonly #context: RateContext
  readonly #outputs: RateOutputs
  #gate: BitrateGate
  #scale: VideoScale
  #timer: NodeJS.Timeout | undefined
  #wasPaused = false

  /** Begins at `startKbps`, and at a size that fits it. */
  constructor(context: RateContext, startKbps: number, outputs: RateOutputs) {
    this.#context = context
    this.#outputs = outputs
    this.#gate = openGate(startKbps, performance.now())
    this.#scale = startScale(this.#scaleInput(undefined, context.settings.framerateFps))
  }

  /** What the encoder was told last. */
  get bitrateKbps(): number {
    return this.#gate.currentKbps
  }

  get mayScale(): boolean {
    const { settings, screenSize } = this.#context
    // Viewers stretch only frames of the desktop's size.
    const isStretched = settings.aspectRatio !== '' && isDeepStrictEqual(screenSize(), settings.resolution)
    return settings.videoAdaptiveResolution && !this.isPinned && !isStretched
  }

  /** A step of video-scale.ts. */
  get step(): number {
    return this.mayScale ? this.#scale.step : 0
  }

  /** Passes the target through the gate, now or as soon as the gate allows. */
  follow(targetKbps: number): void {
    const { settings, liveBitrate } = this.#context
    const live = liveBitrate()
    if (live === undefined) return
    clearTimeout(this.#timer)
    const range = { minKbps: settings.videoMinBitrateKbps, maxKbps: settings.videoMaxBitrateKbps }
    const { gate, decision } = passTarget(this.#gate, { targetKbps, range, live, nowMs: performance.now() })
    this.#gate = gate
    if (decision.kind === 'set') this.#outputs.onBitrate(decision.bitrateKbps)
    if (gate.pendingKbps !== undefined)
      this.#timer = setTimeout(() => this.follow(targetKbps), decision.kind === 'wait' ? decision.ms : 0)
  }

  pause(ms: number): void {
    if (ms <= 0 || this.#context.liveBitrate() === undefined) return
    this.#wasPaused = true
    this.#gate = withCongestion(this.#gate, performance.now())
    this.#outputs.onPause(Math.round(Math.min(ms, MAX_PAUSE_MS)))
  }

  /** To be called about once a second; may change `step`. */
  reviewSize(spentKbps: number, framerateFps: number): void {
    const input = this.#scaleInput(this.#wasPaused ? undefined : spentKbps, framerateFps)
    this.#wasPaused = false
    this.#scale = this.mayScale ? nextScale(this.#scale, input) : FULL_SIZE
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #scaleInput(spentKbps: number | undefined, framerateFps: number): ScaleInput {
    return {
      size: this.#context.screenSize(),
      framerateFps,
      bitrateKbps: this.bitrateKbps,
      startKbps: this.#context.settings.videoBitrateKbps,
      spentKbps,
      nowMs: performance.now(),
    }
  }
}
