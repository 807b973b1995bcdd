// SPDX-License-Identifier: Apache-2.0
// One runner on `WS /runner`: announce, offers, stats and heartbeat. A heartbeat timeout or a closed socket means that
// the runner is gone. The steps of a session run one at a time.

import { isDeepStrictEqual } from 'node:util'
import { INGEST_VERSION, NestriError, RUNNER_HEARTBEAT_MS, RUNNER_SILENCE_MS, runnerMessage } from '@nestri/protocol'
import type { ErrorCode, RelayToRunner, RunnerMessage, StreamStats } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { WebSocket } from 'ws'
import type { Admission } from '../auth/admission.ts'
import { CLOSE, MessageSocket } from './message-socket.ts'
import { SerialQueue } from '../flow/serial-queue.ts'
import type { RoomRunner } from '../rooms/peers.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import type { Room } from '../rooms/room.ts'

export interface RunnerSessionDeps {
  admission: Admission
  registry: RoomRegistry
  log: Logger
  onRefused: (code: string) => void
  /** A runner's figures of the last second; `runner` tells one run of a room from the others. */
  onStats: (runner: string, stats: StreamStats) => void
  /** Other relays that may take a runner in, best first. */
  otherRelays: () => string[]
}

/** Silence before the announce; the hello timeout ends it earlier. */
const QUIET_MS = 60_000

/** Room for 40 `pointer` messages a second, and for those that a stalled connection delivers at once. */
const RATE = { perSecond: 100, burst: 300 }

/** Refusals that are not for good. A revoked or stale token is replaced in the runner's file, up to minutes later. */
const PASSING: ReadonlySet<string> = new Set<ErrorCode>([
  'ERR_RELAY_FULL',
  'ERR_DRAINING',
  'ERR_TOKEN_GENERATION',
  'ERR_TOKEN_STALE',
])

export class RunnerSession {
  readonly #deps: RunnerSessionDeps
  readonly #socket: MessageSocket<typeof runnerMessage, RelayToRunner>
  readonly #queue: SerialQueue
  readonly #runner: RoomRunner
  #announced = false
  /** What it follows, as it has announced. */
  readonly #follows = { roams: false, rests: false }
  #room: Room | undefined
  #goodbye: string | undefined
  #heartbeat: NodeJS.Timeout | undefined
  #heardAtMs: number = performance.now()

  constructor(socket: WebSocket, deps: RunnerSessionDeps) {
    this.#deps = deps
    this.#queue = new SerialQueue((error) => this.#onError(error))
    const follows = this.#follows
    this.#runner = {
      id: ulid(),
      get roams() {
        return follows.roams
      },
      get rests() {
        return follows.rests
      },
      send: (message) => this.#socket.send(message),
      end: (error, { final }) => this.#socket.refuse(error, { final, ...(final ? {} : { closeCode: CLOSE.tryAgain }) }),
    }
    this.#socket = new MessageSocket(socket, {
      schema: runnerMessage,
      admittedRate: RATE,
      pingMs: QUIET_MS,
      silenceMs: QUIET_MS,
      log: deps.log,
      onMessage: (message) => this.#onMessage(message),
      onClosed: (reason) => this.#onClosed(reason),
      onRefused: ({ code }) => deps.onRefused(code),
    })
  }

  /** Ends the connection because the relay goes; the runner comes back by itself. */
  close(error: NestriError, closeCode: number): void {
    this.#socket.refuse(error, { final: false, closeCode })
  }

  #onMessage(message: RunnerMessage): void {
    this.#heardAtMs = performance.now()
    if (message.type === 'heartbeat') return
    if ((message.type === 'announce') === this.#announced) {
      throw new NestriError('ERR_MESSAGE_ORDER', { type: message.type })
    }
    this.#announced = true
    if (!this.#queue.add(() => this.#handle(message))) throw new NestriError('ERR_RATE', { limit: 'fewer' })
  }

  async #handle(message: Exclude<RunnerMessage, { type: 'heartbeat' }>): Promise<void> {
    if (message.type === 'announce') {
      try {
        await this.#announce(message)
      } catch (error) {
        if (error instanceof NestriError) this.#deps.registry.refuse(message.room, message.epoch, error)
        throw error
      }
      return
    }
    const room = this.#room
    if (room === undefined) return
    switch (message.type) {
      case 'renew': {
        const { room: name, life } = { room: room.name, life: room.life }
        room.renew(
          this.#runner,
          await this.#deps.admission.runner({ room: name, epoch: life.epoch, token: message.token }),
        )
        return
      }
      case 'offer':
        await room.offer(this.#runner, message.negotiation, message.sdp)
        return
      case 'encoder':
        room.encoder = message.encoder
        if (message.formats !== undefined && room.runner === this.#runner) room.formats.setChoices(message.formats)
        return
      case 'stats': {
        const hasNewHealth = !isDeepStrictEqual(this.#runner.health, message.health)
        this.#runner.health = message.health
        this.#deps.onStats(`${room.name}/${room.life.uid}/${room.life.epoch}`, message.stats)
        return room.report(this.#runner, message.stats, hasNewHealth)
      }
      case 'interrupted':
        return room.interrupted(this.#runner, message.reason, message.stalled === true)
      case 'second-rendition':
        if (room.runner === this.#runner) room.bitrate.setSecondAvailable(message.available, message.reason)
        return
      case 'emulator': {
        const { viewer, ...answer } = message
        if (room.runner === this.#runner) room.viewers.find(({ id }) => id === viewer)?.send(answer)
        return
      }
      case 'pointer':
        return room.pointer.onUpdate(this.#runner, message)
      case 'bye':
        this.#goodbye = message.reason
        this.#socket.close(CLOSE.normal, 'bye')
    }
  }

  async #announce(announce: Extract<RunnerMessage, { type: 'announce' }>): Promise<void> {
    if (announce.version !== INGEST_VERSION) {
      throw new NestriError('ERR_PROTOCOL_VERSION', { version: announce.version, supported: INGEST_VERSION })
    }
    const { minKbps, startKbps, maxKbps } = announce.bitrate
    if (!(minKbps <= startKbps && startKbps <= maxKbps && maxKbps > 0)) {
      throw new NestriError('ERR_MESSAGE_FORMAT', { detail: 'bitrate: min <= start <= max does not hold' })
    }
    this.#follows.roams = announce.roams === true
    this.#follows.rests = announce.rests === true
    const claims = await this.#deps.admission.runner(announce)
    this.#socket.admit()
    if (this.#socket.closed) return
    this.#room = this.#deps.registry.announce(this.#runner, claims, announce)
    this.#heardAtMs = performance.now()
    this.#heartbeat = setInterval(() => this.#beat(), RUNNER_HEARTBEAT_MS)
  }

  #beat(): void {
    if (performance.now() - this.#heardAtMs > RUNNER_SILENCE_MS) {
      this.#socket.drop('the heartbeat of the runner timed out')
      return
    }
    this.#socket.send({ type: 'heartbeat' })
  }

  #onError(error: unknown): void {
    if (error instanceof NestriError) {
      // A relay that is full or drains may have place later, and another one now: the runner comes back, the room waits.
      const passes = PASSING.has(error.code)
      if (passes && this.#follows.roams) this.#socket.send({ type: 'relays', urls: this.#deps.otherRelays() })
      this.#socket.refuse(error, passes ? { final: false, closeCode: CLOSE.tryAgain } : { final: true })
      return
    }
    this.#deps.log.error({ err: error, runner: this.#runner.id }, 'runner session failed: internal error')
    this.#socket.refuse(new NestriError('ERR_INTERNAL'), { final: false, closeCode: CLOSE.tryAgain })
  }

  #onClosed(reason: string): void {
    this.#queue.close()
    clearInterval(this.#heartbeat)
    if (this.#goodbye === undefined) {
      this.#room?.runnerGone(this.#runner, `the runner is gone: ${reason}`, 'runner-lost')
    } else {
      this.#room?.runnerGone(this.#runner, this.#goodbye, 'runner-left')
    }
  }
}
