// SPDX-License-Identifier: Apache-2.0
// Owns a room's encoder process. For another format it starts a successor while the current process still sends, so
// that the video pauses only for the new connection, and a successor that fails costs nothing.

import { CommandError } from '@nestri/native'
import { NestriError } from '@nestri/protocol'
import type { EncoderInfo, FormatChoice, VideoFormat } from '@nestri/protocol'
import { logFailure, messageOf, withDeadline } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { EncoderEvent, SessionRequest, Started } from '../encoder/contract.ts'
import { EncoderProcess } from '../encoder/encoder-process.ts'
import type { EncoderProcessOptions } from '../encoder/encoder-process.ts'
import { withoutDebugText } from '../pipeline/fallback-reason.ts'
import type { StreamerConfig } from './config.ts'
import { isZeroCopy, NO_FAILURES } from './failed-encoders.ts'
import type { Failures } from './failed-encoders.ts'
import { formatOf, Formats } from './formats.ts'
import { inSoftwareMode } from './hardware-mode.ts'
import type { SoftwareMode } from './hardware-mode.ts'
import { sessionRequest } from './session-request.ts'
import type { SessionEvent } from './session-types.ts'
import { layoutOf } from './video-layout.ts'

/** The limit of the reasons in `EncoderInfo`. */
const MAX_REASON_CHARS = 500
/** How long a successor may take from its start to its first frame, which brings the offer. The relay waits 10 s in all. */
const OFFER_MS = 5_000
/** A process that has not ended by then hangs in its driver. */
const CLOSE_MS = 3_000

export interface KeeperOptions {
  config: StreamerConfig
  log: Logger
  /** Arguments of the encoder process, for tests. */
  args: readonly string[]
  /** The bitrate at which an encoder starts now. */
  bitrateKbps: () => number
  /** Of the current process only. */
  onEvent: (event: SessionEvent) => void
}

/** What an encoder is started for. */
interface Plan {
  format: VideoFormat
  /** Whether the relay has chosen it. Otherwise the room's settings apply as they are. */
  isChosen: boolean
  softwareMode: SoftwareMode | undefined
}

interface Run {
  process: EncoderProcess
  plan?: Plan
  request?: SessionRequest
  started?: Started
  /** A successor's events, until it takes over. */
  held: EncoderEvent[]
}

export class EncoderKeeper implements AsyncDisposable {
  readonly #options: KeeperOptions
  readonly #formats: Formats
  #current: Run | undefined
  #successor: Run | undefined
  /** Keeps its connection until the successor has one. */
  #predecessor: Run | undefined
  #wanted: VideoFormat | undefined
  #failures = NO_FAILURES
  /** Why the room's own format has left the card. A later process does not try the card, and so cannot tell. */
  #ownFallbackReason = ''
  #closing: Promise<unknown> = Promise.resolve()

  constructor(options: KeeperOptions) {
    const { settings, verdict, gpu } = options.config
    this.#options = options
    this.#formats = new Formats(settings, { verdict, hasGpu: gpu !== undefined })
  }

  get process(): EncoderProcess | undefined {
    return this.#current?.process
  }

  /** What the running encoder is held to, if the CPU encodes in a room that is in its hardware mode. */
  get softwareMode(): SoftwareMode | undefined {
    return this.#current?.started?.encoder.type === 'software' ? this.#options.config.softwareMode : undefined
  }

  formats(): FormatChoice[] {
    return this.#formats.list()
  }

  /**
   * Starts a process, when there is none. Its result is an event.
   * @param sessionFreed awaited before it opens its encoder
   */
  start(failures: Failures, sessionFreed?: Promise<unknown>): void {
    this.#failures = { ...failures, zeroCopyFailure: failures.zeroCopyFailure || this.#failures.zeroCopyFailure }
    const run = this.#spawn()
    this.#current = run
    this.#begin(run, sessionFreed).then(
      (started) => {
        if (run !== this.#current) return
        this.#options.onEvent({ type: 'encoder-started', started })
        this.#follow()
      },
      (error: unknown) => this.#onRefused(run, error),
    )
  }

  /** Moves to a format of the list, now or with the next start. */
  setFormat(format: VideoFormat): void {
    if (this.#formats.typeOf(format) === undefined) return this.#options.onEvent({ type: 'formats-changed' })
    this.#wanted = format
    this.#follow()
  }

  leavePredecessor(): void {
    this.#close(this.#predecessor)
    this.#predecessor = undefined
  }

  /** Lets go of all processes; what they still say no longer matters. */
  leave(): void {
    this.leavePredecessor()
    this.#close(this.#successor)
    this.#close(this.#current)
    this.#successor = undefined
    this.#current = undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.leave()
    await this.#closing
  }

  #close(run: Run | undefined): void {
    if (run !== undefined) this.#closing = Promise.all([this.#closing, run.process[Symbol.asyncDispose]()])
  }

  #spawn(): Run {
    const { config, log, args, onEvent } = this.#options
    const options: EncoderProcessOptions = {
      env: config.encoderEnv,
      args,
      log,
      onEvent: (event) => {
        if (run === this.#current) onEvent({ type: 'encoder-event', event })
        if (run !== this.#successor) return
        run.held.push(event)
        this.#takeOver(run)
      },
      onEnded: (end) => {
        if (run === this.#current) onEvent({ type: 'encoder-ended', ...end })
        else this.#onSuccessorFailed(run, end.reason)
      },
    }
    const run: Run = { process: config.spawnEncoder?.(options) ?? new EncoderProcess(options), held: [] }
    return run
  }

  async #begin(run: Run, sessionFreed?: Promise<unknown>): Promise<Started> {
    const { log } = this.#options
    const capabilities = await run.process.hello()
    log.info({ capabilities, pid: run.process.pid }, 'encoder process started')
    await sessionFreed
    // As late as possible: the relay names its format while the process loads.
    const plan = this.#plan()
    run.plan = plan
    const request = this.#request(plan)
    run.request = request
    const started = await run.process.start(request)
    log.info({ encoder: started.encoder, missing: started.missing }, 'encoder chosen')
    this.#formats.onStarted(plan.format, started.encoder)
    const encoder = { ...started.encoder, fallbackReason: this.#fallbackReason(started.encoder, plan) }
    run.started = { ...started, encoder: this.#completeInfo(encoder, request) }
    return run.started
  }

  #plan(): Plan {
    const formats = this.#formats
    const running = this.#current?.started?.encoder
    const listed = this.#wanted !== undefined && formats.typeOf(this.#wanted) !== undefined ? this.#wanted : undefined
    const format = listed ?? (running === undefined ? formats.own : formatOf(running))
    return {
      format,
      isChosen: running !== undefined || format !== formats.own,
      softwareMode: formats.typeOf(format) === 'hardware' ? undefined : this.#options.config.softwareMode,
    }
  }

  #request({ format, isChosen, softwareMode }: Plan): SessionRequest {
    const { config } = this.#options
    const { machine, gpu, gamepads, renderer } = config
    const settings = softwareMode === undefined ? config.settings : inSoftwareMode(config.settings, softwareMode)
    const { isUsed, element: zeroCopyEncoder } = this.#formats.zeroCopyFor(format)
    const zeroCopy = isUsed && this.#failures.zeroCopyFailure === '' && config.zeroCopyObstacle === undefined
    const { excluded, ...tried } = this.#formats.fromTrial(format)
    const request = sessionRequest({ ...settings, zeroCopy }, machine, {
      bitrateKbps: this.#bitrateKbps(softwareMode),
      excluded: [...this.#failures.excluded, ...excluded],
      isOwnDesktop: renderer !== undefined,
      ...(gamepads && { gamepads }),
      menuKey: config.menuKey,
      directSocket: config.directSocket,
      ...(gpu && { gpu }),
    })
    const chosen = isChosen ? this.#formats.preferenceFor(format) : {}
    const preference = { ...request.preference, ...chosen, ...tried, ...(zeroCopyEncoder && { zeroCopyEncoder }) }
    const { decodeTo, lastFrameTo } = config
    return { ...request, preference, ...(decodeTo && { decodeTo }), ...(lastFrameTo && { lastFrameTo }) }
  }

  #completeInfo(info: EncoderInfo, request: SessionRequest): EncoderInfo {
    const { settings, renderer, rendererReason, drawing, direct3d } = this.#options.config
    const copyReason = isZeroCopy(info) ? '' : this.#copyReason(info, request)
    return {
      ...info,
      layout: layoutOf(settings),
      ...(renderer === undefined ? {} : { renderer }),
      ...(rendererReason && { rendererReason }),
      ...(drawing && { drawing: drawing.filter(({ api }) => api !== 'EGL') }),
      ...(drawing && { eglDrawing: drawing.filter(({ api }) => api === 'EGL') }),
      ...(direct3d && { direct3d }),
      ...(copyReason && { copyReason: copyReason.slice(0, MAX_REASON_CHARS) }),
    }
  }

  #fallbackReason({ type, fallbackReason }: EncoderInfo, { format, isChosen }: Plan): string {
    if (!isChosen) this.#ownFallbackReason = fallbackReason
    const ofTrial = this.#formats.copyingFailure(format)?.slice(0, MAX_REASON_CHARS) ?? ''
    if (type === 'hardware') return fallbackReason || ofTrial
    if (!isChosen || this.#options.config.settings.videoEncoderType === 'software') return fallbackReason
    if (format === this.#formats.own) return fallbackReason || this.#ownFallbackReason || ofTrial
    return ofTrial || `a player's device needs ${format}, which no hardware encoder here makes`
  }

  /** Empty if zero copy was never in reach: `fallbackReason` and `rendererReason` explain that. */
  #copyReason(info: EncoderInfo, { preference }: SessionRequest): string {
    if (this.#failures.zeroCopyFailure !== '') return `zero copy failed during play: ${this.#failures.zeroCopyFailure}`
    if (info.type === 'software') return ''
    const { settings, zeroCopyObstacle } = this.#options.config
    if (zeroCopyObstacle !== undefined && (settings.autoZeroCopy || settings.zeroCopy)) return zeroCopyObstacle
    const problem = this.#formats.zeroCopyTrial(formatOf(info))?.problem
    if (preference.frameMemory === 'system') return problem ? `zero copy failed its trial: ${problem}` : ''
    const rejection = info.rejected.find(({ name }) => name.startsWith(`${info.name} (`))
    return `zero copy does not start${rejection === undefined ? '' : `: ${withoutDebugText(rejection.reason)}`}`
  }

  #onRefused(run: Run, error: unknown): void {
    const code = codeOf(error)
    // The end of a process is an event of its own.
    if (run !== this.#current || code === 'gone') return
    if (run.plan?.isChosen === true && code === 'ERR_ENCODER_UNAVAILABLE') {
      this.#dropFormat(run.plan.format, messageOf(error))
      this.leave()
      return this.start(this.#failures)
    }
    this.#options.log.error({ err: error }, 'encoder could not be started')
    this.#options.onEvent({ type: 'encoder-refused', code, message: messageOf(error) })
  }

  #dropFormat(format: VideoFormat, reason: string): void {
    this.#options.log.warn({ format, reason }, 'the room cannot change to this format')
    this.#formats.onFailed(format)
    if (format === this.#formats.own) this.#ownFallbackReason = withoutDebugText(reason).slice(0, MAX_REASON_CHARS)
    // The relay chooses again, because it may not want a software encoder.
    if (this.#wanted === format) this.#wanted = undefined
  }

  /** Whether a started process is what a new one would be. */
  #fits({ plan, started }: Run): boolean {
    const { format, softwareMode } = this.#plan()
    return started !== undefined && formatOf(started.encoder) === format && plan?.softwareMode === softwareMode
  }

  #follow(): void {
    const current = this.#current
    if (current?.started === undefined || this.#successor !== undefined || this.#fits(current)) return
    const run = this.#spawn()
    this.#successor = run
    this.#begin(run).then(
      () => {
        setTimeout(() => this.#onSuccessorFailed(run, 'its encoder returns no frame'), OFFER_MS).unref()
        this.#takeOver(run)
      },
      (error: unknown) => this.#onSuccessorFailed(run, messageOf(error), codeOf(error)),
    )
  }

  #takeOver(run: Run): void {
    const { started, held } = run
    if (run !== this.#successor || started === undefined || !held.some(({ type }) => type === 'offer')) return
    this.#successor = undefined
    if (this.#fits(run) && this.#current !== undefined && !this.#fits(this.#current)) {
      this.leavePredecessor()
      this.#predecessor = this.#current
      this.#current = run
      this.#options.onEvent({ type: 'encoder-started', started })
      this.#catchUp(run)
      for (const event of held.splice(0)) this.#options.onEvent({ type: 'encoder-event', event })
    } else {
      this.#close(run)
      this.#options.onEvent({ type: 'formats-changed' })
    }
    this.#follow()
  }

  /** The bitrate may have changed while the successor started. */
  #catchUp({ process, request }: Run): void {
    const bitrateKbps = this.#bitrateKbps(this.softwareMode)
    if (bitrateKbps !== request?.video.bitrateKbps)
      void logFailure(process.request({ type: 'bitrate', bitrateKbps }), 'the new encoder keeps an older bitrate')
  }

  #bitrateKbps(softwareMode: SoftwareMode | undefined): number {
    return Math.min(this.#options.bitrateKbps(), softwareMode?.videoMaxBitrateKbps ?? Infinity)
  }

  #onSuccessorFailed(run: Run, reason: string, code = 'failed'): void {
    if (run !== this.#successor) return
    this.#successor = undefined
    this.#close(run)
    // A process that finds no encoder has tried copying too.
    const isRefused = code === 'ERR_ENCODER_UNAVAILABLE'
    if (!isRefused && run.request?.preference.frameMemory === 'DMABuf') {
      this.#failures = { ...this.#failures, zeroCopyFailure: withoutDebugText(reason) }
      return this.#follow()
    }
    const { format } = run.plan ?? this.#plan()
    const running = this.#current?.started?.encoder
    // Only the mode was to change, so the running encoder is the best that there is.
    if (running === undefined || formatOf(running) === format) return this.#options.log.warn({ reason }, 'encoder kept')
    if (isRefused && this.#needsRunningSession(format, running)) {
      this.leave()
      const closed = withDeadline(this.#closing, CLOSE_MS, 'its end')
      return this.start(this.#failures, logFailure(closed, 'the previous encoder still runs'))
    }
    this.#dropFormat(format, reason)
    this.#options.onEvent({ type: 'formats-changed' })
    this.#follow()
  }

  /** A card's encoder sessions may be used up. A pause is better than H.264 on the CPU for the rest of the game. */
  #needsRunningSession(format: VideoFormat, running: EncoderInfo): boolean {
    const isOnCard = running.type === 'hardware' && this.#formats.typeOf(format) === 'hardware'
    // A room that requires the card would end if it got no session back.
    return isOnCard && format === 'h264' && format === this.#wanted && !this.#formats.requiresHardware()
  }
}

function codeOf(error: unknown): string {
  return error instanceof CommandError || error instanceof NestriError ? error.code : 'failed'
}
