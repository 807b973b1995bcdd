// SPDX-License-Identifier: Apache-2.0
// Runs the second rendition while the relay asks for it, on what the first leaves of the upload and the CPU. It gives
// up if that is too little, and offers it again later.

import type { RunnerMessage } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { CommandBody, EncoderLoad } from '../encoder/contract.ts'
import { RenditionRate } from './rendition-rate.ts'
import type { RateContext, RelayTarget } from './rendition-rate.ts'
import { HEALTHY, judgeSecond, nextUsualShare } from './second-health.ts'
import type { SecondHealth, Shortage } from './second-health.ts'
import { cheaperStep, scaledSize } from './video-scale.ts'

/** Doubles with each failure in a row, because a failed attempt disturbs the players. */
const RETRY_MS = 20_000
const MAX_RETRY_MS = 600_000
/** So long without a sign of a short CPU makes earlier failures void, and the full size worth another try. */
const PROVEN_SECONDS = 60
const MAX_REASON_LENGTH = 500

const REASONS: Readonly<Record<Shortage, string>> = {
  upload: 'the upload to the relay is too slow for two streams; lower video.maxBitrateKbps',
  cpu: 'the machine is too slow for a second encoder; give the room more CPU, or lower its size or frame rate',
  encoder: 'the second encoder failed; on a GPU, check for free encoder sessions and memory',
}

export interface GovernorOptions extends RateContext {
  log: Logger
  command: (body: CommandBody) => void
  /** To the relay. */
  send: (message: RunnerMessage) => void
}

/** What the first rendition leaves to the second. */
export type Leftover = () => { uploadKbps: number; minStep: number }

interface Run {
  rate: RenditionRate
  wantedKbps: number
  health: SecondHealth
  /** The smallest step that the CPU allows. */
  cpuStep: number
  shrinks: number
}

export class SecondGovernor implements Disposable {
  readonly #options: GovernorOptions
  readonly #leftover: Leftover
  #run: Run | undefined
  /** Set while it is given up. */
  #retry: NodeJS.Timeout | undefined
  #failures = 0
  #usualMissedShare = 0

  constructor(options: GovernorOptions, leftover: Leftover) {
    this.#options = options
    this.#leftover = leftover
  }

  /** What its encoder was told last; 0 while there is none. */
  get bitrateKbps(): number {
    return this.#run?.rate.bitrateKbps ?? 0
  }

  onRequest({ bitrateKbps, pauseMs = 0, pinned = false }: RelayTarget): void {
    if (!this.#options.settings.videoSecondRendition || this.#retry !== undefined) return
    if (bitrateKbps === 0) return this.#stop()
    if (this.#run === undefined && !this.#hasUpload()) return this.#giveUp(REASONS.upload)
    const isSizeNew = this.#run?.rate.isPinned !== pinned
    this.#run ??= this.#start(bitrateKbps)
    this.#run.wantedKbps = bitrateKbps
    this.#run.rate.isPinned = pinned
    if (isSizeNew) this.sendTarget()
    this.follow(pauseMs)
  }

  /** To be called when the leftover upload has changed. */
  follow(pauseMs = 0): void {
    this.#run?.rate.pause(pauseMs)
    this.#run?.rate.follow(Math.min(this.#run.wantedKbps, this.#leftover().uploadKbps))
  }

  /** To be called when the size of the screen or of the first rendition has changed. */
  sendTarget(): void {
    if (this.#run === undefined) return
    const size = scaledSize(this.#options.screenSize(), { step: this.#stepOf(this.#run) })
    this.#options.command({ type: 'second', target: { bitrateKbps: this.bitrateKbps, size } })
  }

  /** To be called about once a second. */
  onLoad({ first, second }: Record<'first' | 'second', EncoderLoad>, framerateFps: number): void {
    const run = this.#run
    if (run === undefined) {
      this.#usualMissedShare = nextUsualShare(this.#usualMissedShare, first)
      return
    }
    const step = this.#stepOf(run)
    const cheaper = run.rate.mayScale ? cheaperStep(this.#options.screenSize(), step) : undefined
    const { health, verdict } = judgeSecond(run.health, {
      first,
      second,
      usualMissedShare: this.#usualMissedShare,
      hasUpload: this.#hasUpload(),
      mayShrink: cheaper !== undefined,
    })
    if (verdict !== 'keep' && verdict !== 'shrink') return this.#giveUp(REASONS[verdict])
    run.health = health
    if (verdict === 'shrink') {
      run.cpuStep = cheaper ?? step
      run.shrinks += 1
    }
    if (health.easy >= PROVEN_SECONDS) this.#failures = 0
    if (health.easy >= PROVEN_SECONDS * 2 ** (run.shrinks - 1)) run.cpuStep = 0
    run.rate.reviewSize(second.spentKbps, framerateFps)
    if (this.#stepOf(run) === step) return
    const size = scaledSize(this.#options.screenSize(), { step: this.#stepOf(run) })
    this.#options.log.info({ ...size, isCpuShort: run.cpuStep > 0 }, 'second rendition resized')
    this.sendTarget()
  }

  onFailed(message: string): void {
    if (this.#run !== undefined) this.#giveUp(`${REASONS.encoder}: ${message}`)
  }

  /** The encoder ends with its connection. The next relay is told nothing until it asks. */
  onDisconnected(): void {
    clearTimeout(this.#retry)
    this.#retry = undefined
    this.#forgetRun()
  }

  [Symbol.dispose](): void {
    this.onDisconnected()
  }

  #start(wantedKbps: number): Run {
    const { settings, command, log } = this.#options
    const fittingKbps = Math.min(wantedKbps, this.#leftover().uploadKbps, settings.videoMaxBitrateKbps)
    const bitrateKbps = Math.round(Math.max(settings.videoMinBitrateKbps, fittingKbps))
    log.info({ bitrateKbps }, 'second rendition started')
    const rate = new RenditionRate(this.#options, bitrateKbps, {
      onBitrate: () => this.sendTarget(),
      onPause: (ms) => command({ type: 'pause-second', ms }),
    })
    return { rate, wantedKbps, health: HEALTHY, cpuStep: 0, shrinks: 0 }
  }

  #stepOf({ rate, cpuStep }: Run): number {
    return rate.mayScale ? Math.max(rate.step, cpuStep, this.#leftover().minStep) : 0
  }

  #hasUpload(): boolean {
    return this.#leftover().uploadKbps >= this.#options.settings.videoMinBitrateKbps
  }

  #stop(): void {
    if (this.#run === undefined) return
    this.#forgetRun()
    this.#options.command({ type: 'second', target: null })
    this.#options.log.info('second rendition stopped')
  }

  #forgetRun(): void {
    this.#run?.rate[Symbol.dispose]()
    this.#run = undefined
  }

  #giveUp(reason: string): void {
    const { log, send } = this.#options
    const retryMs = Math.min(MAX_RETRY_MS, RETRY_MS * 2 ** this.#failures++)
    this.#stop()
    log.warn({ reason, retryMs }, 'second rendition given up')
    send({ type: 'second-rendition', available: false, reason: reason.slice(0, MAX_REASON_LENGTH) })
    this.#retry = setTimeout(() => {
      this.#retry = undefined
      send({ type: 'second-rendition', available: true })
    }, retryMs)
  }
}
