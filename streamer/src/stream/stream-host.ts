// SPDX-License-Identifier: Apache-2.0
// Executes the effects of session.ts. Owns the encoder process, the relay socket and the timers. One instance runs one
// room.

import { CommandError } from '@nestri/native'
import { TERMINATED_MESSAGE, CONNECT_TIMEOUT_MS, INGEST_VERSION, roomPreferences } from '@nestri/protocol'
import type { GameHealth, GameInfo, RelayToRunner, Resolution, RunnerMessage, StreamStats } from '@nestri/protocol'
import { backoffMs, messageOf, socketBufferWarning } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { Framing } from '../addon/options.ts'
import { nextAudience, NOBODY } from './audience.ts'
import type { StreamerConfig } from './config.ts'
import type { CommandBody, EncoderEvent } from '../encoder/contract.ts'
import type { EncoderProcess } from '../encoder/encoder-process.ts'
import { EncoderKeeper } from './encoder-keeper.ts'
import { isOnGpu } from './failed-encoders.ts'
import { withinPixels } from './hardware-mode.ts'
import { gameAt } from './known-game.ts'
import type { KnownGame } from './known-game.ts'
import { leadingSeat } from './encoder-overrides.ts'
import { PlayerFollower } from './player-follower.ts'
import { RateGovernor } from './rate-governor.ts'
import { RelayLink } from './relay-link.ts'
import { openRunnerToken } from './runner-token.ts'
import type { RunnerToken } from './runner-token.ts'
import { next, startSession } from './session.ts'
import type { Effect, SessionEnd, SessionEvent, SessionState, Step } from './session-types.ts'

/** Waits before the encoder process, or its webrtcbin, is started again. */
const START_BACKOFF = { baseMs: 250, maxMs: 5_000 }
/** Up to this bitrate, the kernel's default socket buffers are enough. */
const SMALL_BUFFERS_KBPS = 20_000

export interface StreamStatus {
  type: 'status'
  state: 'starting' | 'connecting' | 'streaming' | 'stopped'
  reason: string
}

export interface StreamHostOptions {
  config: StreamerConfig
  log: Logger
  onStatus: (status: StreamStatus) => void
  /** Arguments of the encoder process, for tests. */
  encoderArgs?: readonly string[]
}

export class StreamHost implements AsyncDisposable {
  readonly #options: StreamHostOptions
  readonly #link: RelayLink
  readonly #governor: RateGovernor
  readonly #encoders: EncoderKeeper
  readonly #token: RunnerToken
  readonly #timers = new Set<NodeJS.Timeout>()
  readonly #ended: PromiseWithResolvers<SessionEnd> = Promise.withResolvers()
  readonly #follower: PlayerFollower | undefined
  readonly #unwatchScreen: (() => void) | undefined
  #state: SessionState
  #game: KnownGame | undefined
  #health: GameHealth | undefined
  #stats: StreamStats | undefined
  #audience = NOBODY

  /** @throws {ExitError} 78 where the token's file cannot be read */
  constructor(options: StreamHostOptions) {
    const { settings, screen } = options.config
    this.#options = options
    this.#encoders = new EncoderKeeper({
      config: options.config,
      log: options.log,
      args: options.encoderArgs ?? [],
      bitrateKbps: () => this.#governor.bitrateKbps,
      onEvent: (event) => this.#onKeeperEvent(event),
    })
    this.#governor = new RateGovernor({
      settings,
      log: options.log,
      liveBitrate: () =>
        this.#state.kind === 'running' && this.#state.encoder.kind === 'up'
          ? this.#state.encoder.liveBitrate
          : undefined,
      command: (body) => this.#command(body),
      screenSize: () => this.#fullSize(),
      onResized: () => this.#sendFraming(),
      send: (message) => void this.#link.send(message),
    })
    this.#token = openRunnerToken({
      token: settings.token,
      tokenFile: settings.tokenFile,
      log: options.log,
      onRenewed: (token) => void this.#link.send({ type: 'renew', token }),
    })
    this.#link = new RelayLink({
      relayUrl: settings.relayUrl ?? '',
      fallbackUrl: settings.relayFallback,
      announce: () => this.#announce(),
      log: options.log,
      onAdmitted: () => this.#dispatch({ type: 'admitted' }),
      onMessage: (message) => this.#onRelayMessage(message),
      onLost: (reason) => {
        this.#governor.second.onRequest({ bitrateKbps: 0 })
        this.#dispatch({ type: 'relay-lost', reason })
      },
    })
    this.#state = { kind: 'stopped' }
    this.#unwatchScreen = screen?.watch(() => this.#sendFraming())
    if (settings.followPlayer && screen !== undefined) this.#follower = new PlayerFollower(screen, settings.resolution)
    else if (settings.followPlayer)
      options.log.warn('display.followPlayer has no effect: the room has no desktop of its own')
  }

  /** Runs until the session ends or `signal` aborts. */
  async run(signal: AbortSignal): Promise<SessionEnd> {
    const stop = (): void => this.#dispatch({ type: 'stop', reason: TERMINATED_MESSAGE })
    signal.addEventListener('abort', stop, { once: true })
    this.#apply(startSession())
    this.#link.open()
    if (signal.aborted) stop()
    await this.#checkBuffers()
    const end = await this.#ended.promise
    signal.removeEventListener('abort', stop)
    return end
  }

  /** Takes what the game does: the relay is told at once, and again with each second's figures. */
  reportGame(info: GameInfo, health: GameHealth): void {
    this.#health = health
    this.#game = { info, atMs: performance.now() }
    if (this.#stats !== undefined) this.#sendStats(this.#stats)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const timer of this.#timers) clearTimeout(timer)
    this.#governor[Symbol.dispose]()
    this.#unwatchScreen?.()
    this.#follower?.[Symbol.dispose]()
    this.#token[Symbol.dispose]()
    this.#link.close()
    await this.#encoders[Symbol.asyncDispose]()
  }

  async #checkBuffers(): Promise<void> {
    if (this.#options.config.settings.videoMaxBitrateKbps <= SMALL_BUFFERS_KBPS) return
    const warning = await socketBufferWarning()
    if (warning !== undefined) this.#options.log.warn(warning)
  }

  #announce(): RunnerMessage {
    const { settings } = this.#options.config
    const token = this.#token.current()
    const encoder = this.#state.kind === 'running' ? this.#state.encoder : undefined
    return {
      type: 'announce',
      version: INGEST_VERSION,
      room: settings.room ?? '',
      epoch: settings.epoch,
      ...(token === undefined ? { wishes: roomPreferences(settings) } : { token }),
      bitrate: {
        minKbps: settings.videoMinBitrateKbps,
        startKbps: settings.videoBitrateKbps,
        maxKbps: settings.videoMaxBitrateKbps,
      },
      encoder: encoder?.kind === 'up' ? encoder.info : null,
      roams: true,
      rests: true,
      formats: this.#encoders.formats(),
    }
  }

  #onRelayMessage(message: RelayToRunner): void {
    if (message.type === 'format') this.#encoders.setFormat(message.format)
    else if (message.type === 'emulator') this.#onEmulatorRequest(message)
    else if (message.type !== 'second-rendition') this.#dispatch({ type: 'relay-message', message })
    else if (this.#hasMedia()) this.#governor.second.onRequest(message)
  }

  #onEmulatorRequest({ type, id, viewer, command }: Extract<RelayToRunner, { type: 'emulator' }>): void {
    this.#options.config.onEmulatorRequest?.(command, (result) => void this.#link.send({ type, id, viewer, ...result }))
  }

  #hasMedia(): boolean {
    return this.#state.kind === 'running' && ['answered', 'connected'].includes(this.#state.media.kind)
  }

  #dispatch(event: SessionEvent): void {
    if (event.type === 'admitted') this.#options.config.onAdmitted?.()
    const before = this.#audience
    this.#audience = nextAudience(before, event)
    if (this.#audience !== before) this.#options.config.onAudience?.(this.#audience)
    this.#apply(next(this.#state, event))
  }

  #apply({ state, effects }: Step): void {
    this.#state = state
    if (!this.#hasMedia()) this.#governor.second.onDisconnected()
    for (const effect of effects) this.#carryOut(effect)
  }

  #carryOut(effect: Effect): void {
    switch (effect.kind) {
      case 'start-encoder':
        this.#encoders.leave()
        this.#stats = undefined
        return this.#later(waitOf(effect.failures), () => this.#encoders.start(effect))
      case 'restart-encoder':
        return this.#later(waitOf(effect.failures), () => this.#restartEncoder(effect.overlap))
      case 'command':
        return this.#command(effect.body)
      case 'target':
        return this.#governor.onRelayTarget(effect)
      case 'send':
        return this.#send(effect.message)
      case 'await-media':
        return this.#later(CONNECT_TIMEOUT_MS, () =>
          this.#dispatch({ type: 'media-timeout', negotiation: effect.negotiation }),
        )
      case 'status': {
        const { state, reason } = effect
        this.#options.log.info({ state, ...(reason === '' ? {} : { reason }) }, 'streamer state')
        return this.#options.onStatus({ type: 'status', state, reason })
      }
      case 'end':
        return this.#ended.resolve(effect.end)
    }
  }

  #send(message: RunnerMessage): void {
    if (message.type === 'stats') this.#sendStats(this.#options.config.withGameLoad?.(message.stats) ?? message.stats)
    else this.#link.send(message.type === 'encoder' ? { ...message, formats: this.#encoders.formats() } : message)
  }

  #sendStats(stats: StreamStats): void {
    this.#stats = stats
    const game = this.#game === undefined ? {} : { game: gameAt(this.#game, performance.now()) }
    const encoder = this.#state.kind === 'running' ? this.#state.encoder : undefined
    const abilities = {
      ...(this.#follower !== undefined && { followsPlayer: true }),
      ...(this.#options.config.gameClock?.canFollow && { followsScreen: true }),
      ...(encoder?.kind === 'up' && encoder.info.capture === 'x11' && { sendsPointer: true }),
    }
    this.#link.send({
      type: 'stats',
      stats: { ...stats, ...game, ...abilities },
      ...(this.#health && { health: this.#health }),
    })
  }

  #sendFraming(): void {
    if (this.#state.kind !== 'running' || this.#state.encoder.kind !== 'up') return
    const { viewport } = this.#framing()
    this.#command({ type: 'framing', framing: { size: this.#governor.size, viewport } })
    this.#governor.second.sendTarget()
  }

  #fullSize(): Resolution {
    const { size } = this.#framing()
    return withinPixels(size, this.#encoders.softwareMode?.resolution ?? size)
  }

  #framing(): Framing {
    const { screen, settings } = this.#options.config
    return screen?.framing ?? { size: settings.resolution, viewport: null }
  }

  #later(ms: number, action: () => void): void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer)
      if (this.#state.kind === 'running') action()
    }, ms)
    this.#timers.add(timer)
  }

  #restartEncoder(overlap: boolean): void {
    const encoder = this.#encoders.process
    encoder?.request({ type: 'restart-encoder', overlap }).then(
      () => this.#dispatch({ type: 'restarted', ok: true }),
      (error: unknown) => this.#onCommandFailed(encoder, 'restart-encoder', error),
    )
  }

  #command(given: CommandBody): void {
    const maxKbps = this.#encoders.softwareMode?.videoMaxBitrateKbps ?? Infinity
    const body = given.type === 'bitrate' ? { ...given, bitrateKbps: Math.min(given.bitrateKbps, maxKbps) } : given
    const encoder = this.#encoders.process
    const send = (): void =>
      void encoder?.request(body).catch((error: unknown) => this.#onCommandFailed(encoder, body.type, error))
    const { setDesktopLayout } = this.#options.config
    if (body.type === 'keyboard-layout' && setDesktopLayout !== undefined) void setDesktopLayout(body.layout).then(send)
    else send()
  }

  #onCommandFailed(encoder: EncoderProcess, type: CommandBody['type'], error: unknown): void {
    if (this.#encoders.process !== encoder || (error instanceof CommandError && error.code === 'gone')) return
    this.#options.log.warn({ err: error, type }, 'encoder command failed')
    if (error instanceof CommandError && error.code === 'timeout') encoder.kill()
    else if (type === 'answer') this.#dispatch({ type: 'answer-failed', reason: messageOf(error) })
    else if (type === 'restart-encoder') this.#dispatch({ type: 'restarted', ok: false })
  }

  #onKeeperEvent(event: SessionEvent): void {
    if (event.type === 'encoder-event') this.#onEncoderEvent(event.event)
    if (event.type === 'encoder-ended') {
      const level = this.#state.kind === 'running' && isOnGpu(this.#state.encoder) ? 'info' : 'error'
      this.#options.log[level]({ reason: event.reason, crashed: event.crashed }, 'encoder process ended')
    }
    this.#dispatch(event)
    if (event.type === 'encoder-started') this.#sendFraming()
  }

  #onEncoderEvent(event: EncoderEvent): void {
    const { log } = this.#options
    switch (event.type) {
      case 'log':
        log[event.level]({ from: 'encoder' }, event.message)
        break
      case 'video-stall':
        log.warn({ stage: event.stage, stalledMs: event.stalledMs, attempt: event.attempt }, 'video stalled')
        break
      case 'error':
        log.error({ code: event.code, reason: event.message }, 'encoder gave up')
        break
      case 'video-transition':
        log.debug({ stage: event.stage, before: event.before, after: event.after }, 'format changed')
        break
      case 'connection':
        log.debug({ connection: event.state }, 'media connection')
        if (event.state === 'connected') this.#governor.onConnected()
        if (event.state === 'connected' || event.state === 'failed') this.#encoders.leavePredecessor()
        break
      case 'uplink':
        this.#governor.onUplink(event.report)
        break
      case 'probing':
      case 'input-ready':
        log.debug({ event }, 'encoder process')
        break
      case 'player-screen':
        if (this.#state.kind === 'running')
          this.#follower?.report(event, leadingSeat(this.#state.overrides.seats)?.holder)
        break
      case 'screen-clock':
        this.#options.config.gameClock?.follow(event)
        break
      case 'load':
        this.#governor.onLoad(event, this.#stats?.targetFramesPerSecond)
        break
      case 'second-failed':
        this.#governor.second.onFailed(event.message)
        break
      case 'stats':
      case 'status':
      case 'offer':
      case 'pointer':
        break
    }
  }
}

function waitOf(failures: number): number {
  return failures === 0 ? 0 : backoffMs(failures - 1, START_BACKOFF)
}
