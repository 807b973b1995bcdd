// SPDX-License-Identifier: Apache-2.0
// Follows the link of the player in seat 0 and sends the target bitrate to the runner. It goes by link reports. Until
// one comes, it samples mediasoup's estimate every half second and when that falls. Spectators do not count.

import { controlLink, startLink } from '@nestri/protocol'
import type { LinkReport, LinkState, Quality, RelayToRunner } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { PlayerMedia } from '../sfu/player-media.ts'
import { decideBitrate, startBitrate } from './bitrate-control.ts'
import type { BitrateRange, BitrateState } from './bitrate-control.ts'
import { measureLink, NO_HISTORY } from './link-meter.ts'
import type { LinkHistory } from './link-meter.ts'

export interface BitrateLoopOptions {
  log: Logger
  /** Media of the player that counts, or undefined while it is not connected. */
  player: () => PlayerMedia | undefined
  /** What that player wants more of where not everything can be had. */
  quality: () => Quality
  /** Whether seat 0 has a holder at all, connected or not. */
  isHeld: () => boolean
  send: (message: Extract<RelayToRunner, { type: 'target-bitrate' }>) => void
}

const POLL_MS = 500
/**
 * After a cut for loss the queue in front of the link needs about so long to drain. Then a key frame heals the picture: the
 * browser itself waits up to 3 s for retransmissions of packets that are worth nothing any more before it asks for one.
 */
const HEAL_AFTER_MS = 700
/** Of what the link takes, who wants it smooth gets this share: frames that are smaller are late less often. */
const SMOOTHER_SHARE = 0.7
/** Changes smaller than this are not worth an encoder's attention. */
const MIN_CHANGE = 0.02
const LOGGED_CUT = 0.7

export class BitrateLoop implements Disposable {
  readonly #options: BitrateLoopOptions
  readonly #timer: NodeJS.Timeout
  #range: BitrateRange
  #state: BitrateState
  /** Takes over from `#state` with the first report of a player's link. */
  #link: LinkState | undefined
  #sentKbps: number
  #sentQuality: Quality = 'automatic'
  #media: PlayerMedia | undefined
  #unwatch: (() => void) | undefined
  #history: LinkHistory = NO_HISTORY
  #polling = false
  #polledAtMs = Number.NEGATIVE_INFINITY
  #healTimer: NodeJS.Timeout | undefined

  constructor(range: BitrateRange, options: BitrateLoopOptions) {
    this.#options = options
    this.#range = range
    this.#state = startBitrate(range.startKbps, performance.now())
    this.#sentKbps = range.startKbps
    this.#timer = setInterval(() => {
      // An estimate of its own made us look a moment ago.
      if (performance.now() - this.#polledAtMs > POLL_MS / 2) this.#poll()
    }, POLL_MS)
  }

  /** What the encoder is asked for, in kbit/s. */
  get targetKbps(): number {
    return Math.round(this.#link?.targetKbps ?? this.#state.targetKbps)
  }

  /** The runner's media was connected (again): its encoder starts at `startKbps` by itself. */
  restart(range: BitrateRange): void {
    this.#range = range
    this.#sentKbps = range.startKbps
    this.#sentQuality = 'automatic'
    const targetKbps = Math.min(range.maxKbps, Math.max(range.minKbps, this.targetKbps))
    this.#state = { ...this.#state, targetKbps }
    this.#link &&= { ...this.#link, targetKbps }
    this.#sendTarget('start')
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    clearTimeout(this.#healTimer)
    this.#unwatch?.()
    this.#media = undefined
  }

  #poll(): void {
    const media = this.#options.player()
    if (media !== this.#media) this.#follow(media)
    if (media === undefined) {
      // Nobody plays: there is no link to protect.
      if (!this.#options.isHeld() && this.#state.targetKbps !== this.#range.startKbps) {
        this.#state = startBitrate(this.#range.startKbps, performance.now())
        this.#sendTarget('start')
      }
      return
    }
    if (this.#options.quality() !== this.#sentQuality) this.#sendTarget('wish')
    if (this.#polling || this.#link !== undefined) return
    this.#polling = true
    this.#polledAtMs = performance.now()
    this.#sample(media)
      .catch((error: unknown) => {
        if (!media.closed) this.#options.log.warn({ err: error }, 'link could not be measured')
      })
      .finally(() => {
        this.#polling = false
      })
  }

  #follow(media: PlayerMedia | undefined): void {
    this.#media = media
    this.#history = NO_HISTORY
    this.#state = startBitrate(this.targetKbps, performance.now())
    this.#link = undefined
    this.#unwatch?.()
    this.#unwatch = media?.onFeedback((report) => (report === undefined ? this.#poll() : this.#onReport(media, report)))
  }

  #onReport(media: PlayerMedia, report: LinkReport): void {
    const { log } = this.#options
    const atMs = performance.now()
    const before = this.#link ?? startLink(this.targetKbps)
    const { state, decision } = controlLink(before, { report, atMs, range: this.#range })
    this.#link = state
    log.debug({ atMs, report, decision }, 'player link reported')
    if (decision === undefined) return
    // A full line is probed every few seconds, which is not worth a line in the log.
    if (decision.targetKbps < before.targetKbps * LOGGED_CUT) log.info(decision, 'player link is congested')
    this.#sendTarget(decision.reason, decision.pauseMs)
    // The frame is made when the pause ends. An encoder that makes one for the new bitrate makes no second one then.
    if (decision.wantsKeyFrame) this.#heal(media, 0)
  }

  async #sample(media: PlayerMedia): Promise<void> {
    const stats = await media.linkStats()
    if (stats === undefined || this.#media !== media || this.#link !== undefined) return
    const { estimateKbps, rttMs, recentLossFraction, ...counters } = stats
    const atMs = performance.now()
    const { history, measure } = measureLink(this.#history, { atMs, ...counters }, rttMs ?? 0)
    this.#history = history
    const sample = { atMs, estimateKbps, rttMs, recentLossFraction, ...measure }
    this.#options.log.debug({ ...sample, targetKbps: this.#state.targetKbps }, 'player link sampled')
    const { state, decision } = decideBitrate(this.#state, sample, this.#range)
    this.#state = state
    if (decision === undefined) return
    if (decision.reason !== 'climb') this.#options.log.info({ ...sample, ...decision }, 'player link is congested')
    this.#sendTarget(decision.reason)
    if (decision.reason === 'loss') this.#heal(media, HEAL_AFTER_MS)
  }

  #heal(media: PlayerMedia, afterMs: number): void {
    clearTimeout(this.#healTimer)
    this.#healTimer = setTimeout(() => {
      media.requestKeyFrame().catch((error: unknown) => {
        if (!media.closed) this.#options.log.warn({ err: error }, 'key frame could not be requested')
      })
    }, afterMs)
  }

  #sendTarget(reason: string, pauseMs = 0): void {
    const { targetKbps } = this
    const { minKbps, maxKbps } = this.#range
    const quality = this.#options.quality()
    const share = quality === 'smoother' ? SMOOTHER_SHARE : 1
    const bitrateKbps = Math.max(minKbps, Math.round(targetKbps * share))
    const atBound = targetKbps === maxKbps || targetKbps === minKbps
    const change = Math.abs(bitrateKbps - this.#sentKbps) / this.#sentKbps
    const qualityChanged = quality !== this.#sentQuality
    if (!qualityChanged && pauseMs === 0 && (change === 0 || (change < MIN_CHANGE && !atBound))) return
    this.#sentKbps = bitrateKbps
    this.#sentQuality = quality
    const halved = quality === 'sharper' ? { halved: true } : {}
    this.#options.send({ type: 'target-bitrate', bitrateKbps, reason, ...halved, ...(pauseMs > 0 && { pauseMs }) })
  }
}
