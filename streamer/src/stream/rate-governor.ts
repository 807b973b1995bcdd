// SPDX-License-Identifier: Apache-2.0
// Sets the first rendition's bitrate and size, and leaves the rest of the upload to the second. The bitrate is the lower
// of two targets: the relay's, which follows the player's line, and our own for the way to the relay.

import { isDeepStrictEqual } from 'node:util'
import { controlLink, startLink } from '@nestri/protocol'
import type { LinkReport, LinkState, Resolution } from '@nestri/protocol'
import type { EncoderLoad } from '../encoder/contract.ts'
import type { BitrateRange } from './bitrate-gate.ts'
import { RenditionRate } from './rendition-rate.ts'
import type { RelayTarget } from './rendition-rate.ts'
import { SecondGovernor } from './second-governor.ts'
import type { GovernorOptions } from './second-governor.ts'
import { allowedSize } from './video-layout.ts'
import { scaledSize } from './video-scale.ts'

const LOGGED_CUT = 0.7
/** In motion an encoder spends over two thirds of its bitrate, so this reserves all of that bitrate. */
const RESERVED_PER_SPENT = 1.5
/** Per second. A pause or a brief calm frees nothing. */
const PEAK_DECAY = 0.9

export interface RateGovernorOptions extends GovernorOptions {
  /** `size` has changed. */
  onResized: () => void
}

export class RateGovernor implements Disposable {
  readonly second: SecondGovernor
  readonly #options: RateGovernorOptions
  readonly #first: RenditionRate
  /** For all renditions together. */
  readonly #uplinkRange: BitrateRange
  #uplink: LinkState
  #relayKbps: number
  /** The most that the first encoder has spent lately. */
  #peakKbps: number
  #exactSize: Resolution | undefined

  constructor(given: RateGovernorOptions) {
    const options = { ...given, screenSize: () => this.#exactSize ?? given.screenSize() }
    const { settings, command } = options
    const renditions = settings.videoSecondRendition ? 2 : 1
    this.#options = options
    this.#uplinkRange = { minKbps: settings.videoMinBitrateKbps, maxKbps: settings.videoMaxBitrateKbps * renditions }
    this.#uplink = startLink(this.#uplinkRange.maxKbps)
    this.#relayKbps = settings.videoBitrateKbps
    this.#peakKbps = settings.videoBitrateKbps
    this.#first = new RenditionRate(options, settings.videoBitrateKbps, {
      onBitrate: (bitrateKbps) => command({ type: 'bitrate', bitrateKbps }),
      onPause: (ms) => command({ type: 'pause', ms }),
    })
    this.second = new SecondGovernor(options, () => ({
      uploadKbps: this.#uplink.targetKbps - this.#reservedKbps(),
      minStep: this.#first.step,
    }))
  }

  /** What the first encoder was told last. */
  get bitrateKbps(): number {
    return this.#first.bitrateKbps
  }

  /** The first rendition's size. */
  get size(): Resolution {
    return scaledSize(this.#options.screenSize(), this.#first)
  }

  /** The size that a player needs, if one does. */
  get exactSize(): Resolution | undefined {
    return this.#exactSize
  }

  onRelayTarget({ bitrateKbps, pauseMs = 0, pinned = false, size }: RelayTarget): void {
    const { settings, onResized } = this.#options
    const before = this.size
    this.#relayKbps = Math.min(bitrateKbps, settings.videoMaxBitrateKbps)
    this.#exactSize = size && allowedSize(size, settings)
    this.#first.isPinned = pinned || size !== undefined
    this.#follow(pauseMs, 0)
    if (!isDeepStrictEqual(this.size, before)) onResized()
  }

  /** A new media connection has other clocks, and perhaps another route. */
  onConnected(): void {
    this.#uplink = startLink(this.#uplink.targetKbps)
  }

  onUplink(report: LinkReport): void {
    const encoderKbps = this.bitrateKbps + this.second.bitrateKbps
    const input = { report, atMs: performance.now(), range: this.#uplinkRange, encoderKbps }
    const { state, decision } = controlLink(this.#uplink, input)
    this.#uplink = state
    if (decision === undefined) return
    if (decision.targetKbps < encoderKbps * LOGGED_CUT)
      this.#options.log.info(decision, 'the way to the relay is congested')
    // If the first rendition alone fits the line, pausing the second drains the queue.
    const sparesFirst = this.second.bitrateKbps > 0 && decision.targetKbps > this.bitrateKbps
    this.#follow(sparesFirst ? 0 : decision.pauseMs, decision.pauseMs)
    if (decision.wantsKeyFrame) this.#options.command({ type: 'keyframe', reason: 'drop' })
  }

  /** To be called about once a second. */
  onLoad(
    load: Record<'first' | 'second', EncoderLoad>,
    framerateFps: number = this.#options.settings.framerateFps,
  ): void {
    const { step, bitrateKbps } = this.#first
    const { spentKbps } = load.first
    this.#peakKbps = Math.max(spentKbps, this.#peakKbps * PEAK_DECAY)
    this.#first.reviewSize(spentKbps, framerateFps)
    this.second.follow()
    this.second.onLoad(load, framerateFps)
    if (this.#first.step === step) return
    this.#options.log.info({ ...this.size, bitrateKbps, spentKbps }, 'video size follows the bitrate')
    this.#options.onResized()
  }

  [Symbol.dispose](): void {
    this.#first[Symbol.dispose]()
    this.second[Symbol.dispose]()
  }

  /** The first rendition's part of the upload. A light scene never lifts the uplink's target back above its bitrate. */
  #reservedKbps(): number {
    return Math.min(Math.max(this.#relayKbps, this.bitrateKbps), this.#peakKbps * RESERVED_PER_SPENT)
  }

  #follow(firstPauseMs: number, secondPauseMs: number): void {
    this.#first.pause(firstPauseMs)
    this.#first.follow(Math.min(this.#relayKbps, this.#uplink.targetKbps))
    this.second.follow(secondPauseMs)
  }
}
