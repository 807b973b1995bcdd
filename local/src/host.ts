// SPDX-License-Identifier: Apache-2.0
// What the rooms of one machine share: the run folder, the invite key, the ports, the certificate and the relay.

import { readFileSync } from 'node:fs'
import type { RoomInfo } from '@nestri/protocol'
import { RelayClient } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { pause, systemClock } from '@nestri/runtime'
import type { SupervisedProcess } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { Arguments } from './arguments.mjs'
import type { LaunchConfig } from './config.ts'
import { openCertificate } from './network/certificate.ts'
import { LOOPBACK, markOf } from './plan/plan-input.ts'
import { makePlan } from './plan/plan.ts'
import type { Plan } from './plan/plan.ts'
import { claimRelayPorts, machineAddresses, relaySettings } from './prepare.ts'
import { endMarkedProcesses } from './process/marked-processes.ts'
import { programCommand, withStartTimeout } from './process/programs.ts'
import { startReaper } from './process/reaper.ts'
import { makeRunFolder, sweepRuns } from './process/run-folder.ts'
import { superviseProgram } from './process/supervise.ts'
import type { Screen } from './terminal/screen.ts'
import { makeInviteKey } from './tokens.ts'

const READY_POLL_MS = 50
/** If the relay takes longer to get ready, the reason is shown. */
const WARN_AFTER_MS = 10_000
const WATCH_RETRY_MS = 250
const RELAY_GRACE_MS = 1_000

export interface HostOptions {
  args: Arguments
  config: LaunchConfig
  screen: Screen
  /** Time that a game has to save and quit if the launcher is killed. */
  gameGraceMs: number
}

interface HostParts {
  runId: string
  plan: Plan
  sign: Sign
  fingerprint: string | undefined
  client: RelayClient
  stack: AsyncDisposableStack
}

/** Dispose of its rooms first. Disposing of the host ends the relay and removes the run folder. */
export class Host implements AsyncDisposable {
  readonly runId: string
  readonly plan: Plan
  readonly sign: Sign
  /** SHA-256 of the certificate; undefined = HTTP. */
  readonly fingerprint: string | undefined
  /** Rejects when the relay cannot be kept running; never resolves. */
  readonly failed: Promise<never>
  readonly #options: HostOptions
  readonly #client: RelayClient
  readonly #stack: AsyncDisposableStack
  readonly #fail: (error: unknown) => void
  #relay: SupervisedProcess | undefined

  /**
   * Cleans up after launchers that died, and prepares everything that the relay needs.
   * @throws {NestriError} if a port is in use or no certificate can be made
   */
  static async open(options: HostOptions): Promise<Host> {
    const { args, config, screen, gameGraceMs } = options
    const { env, path } = config
    const runs = config.runsFolder()
    await sweepRuns(runs, (ms) => screen.step(`waiting up to ${ms / 1000} s for the game of an earlier room to quit`))
    const relay = await claimRelayPorts(relaySettings(config, args), config, args)
    const addresses = args.lan ? machineAddresses() : []
    const certificate = args.lan
      ? await openCertificate({ folder: config.dataFolder, addresses, nowUnixMs: Date.now(), path })
      : undefined

    await using stack = new AsyncDisposableStack()
    const runId = ulid().toLowerCase()
    const folders = await makeRunFolder(runs, runId, gameGraceMs)
    // Disposed last, so that it still cleans up if the launcher dies while it closes.
    stack.use(startReaper(runs, path))
    stack.use(folders)
    const sign = await makeInviteKey(folders.keys)
    const plan = makePlan({ lan: args.lan, relay, addresses, certificate, runId, folders, env })
    const ca = certificate && readFileSync(certificate.certFile, 'utf8')
    const endpoint = { name: 'the relay', host: LOOPBACK, port: relay.endpointPort, ca }
    const client = new RelayClient({ ...endpoint, sign, clock: systemClock })
    return new Host(options, { runId, plan, sign, fingerprint: certificate?.fingerprint, client, stack: stack.move() })
  }

  private constructor(options: HostOptions, parts: HostParts) {
    this.runId = parts.runId
    this.plan = parts.plan
    this.sign = parts.sign
    this.fingerprint = parts.fingerprint
    this.#options = options
    this.#client = parts.client
    this.#stack = parts.stack
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.failed.catch(() => undefined)
    this.#fail = reject
  }

  /**
   * Starts the relay, and waits until it is ready or the signal aborts. Call it once.
   * @throws {NestriError} if the relay fails or takes too long
   */
  async start(signal: AbortSignal): Promise<void> {
    const { screen, args } = this.#options
    let wasReady = false
    this.#relay = this.#stack.use(
      superviseProgram({
        name: 'the relay',
        start: (attempt) =>
          programCommand('relay', { env: this.plan.relayEnv(attempt), screen, verbose: args.verbose }),
        everWorked: () => wasReady,
        retriesItself: false,
        sweep: (attempt) => endMarkedProcesses(markOf(this.runId, 'relay', attempt), { graceMs: 0 }),
        onStatus: (line) => screen.status(line),
        graceMs: RELAY_GRACE_MS,
      }),
    )
    this.#relay.failed.catch(this.#fail)
    const closing = this.#stack.adopt(new AbortController(), (aborter) => aborter.abort())
    const ready = this.#untilReady(AbortSignal.any([signal, closing.signal]))
    await withStartTimeout(Promise.race([this.failed, ready]), 'the relay is not ready')
    if (signal.aborted) return
    wasReady = true
    screen.step(`relay ready on ${this.plan.origin}`)
  }

  /** Reports a room's state at every change until the signal aborts; undefined = the relay does not know the room. */
  async watchRoom(name: string, signal: AbortSignal, onChange: (room: RoomInfo | undefined) => void): Promise<void> {
    while (!signal.aborted) {
      await this.#client
        .watchRooms({ signal, onRooms: ({ rooms }) => onChange(rooms.find(({ room }) => room === name)) })
        // The relay's supervisor reports why it is gone, and restarts it.
        .catch(() => undefined)
      await pause(WATCH_RETRY_MS, signal)
    }
  }

  /** Kills the relay without waiting. */
  kill(): void {
    this.#relay?.kill()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#stack.disposeAsync()
  }

  async #untilReady(signal: AbortSignal): Promise<void> {
    const warnAtMs = performance.now() + WARN_AFTER_MS
    let hasWarned = false
    while (!signal.aborted) {
      const reason = await this.#client.notReadyReason(signal)
      if (reason === undefined) return
      if (!hasWarned && performance.now() > warnAtMs) {
        this.#options.screen.step(`the relay is not ready yet: ${reason}`)
        hasWarned = true
      }
      await pause(READY_POLL_MS, signal)
    }
  }
}
