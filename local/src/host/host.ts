// SPDX-License-Identifier: Apache-2.0
// What the rooms of one machine share: the run folder, the invite key, the ports, the certificate and the relay. The relay
// may be a public one elsewhere.

import { EventEmitter } from 'node:events'
import type { RelayAddress } from '@nestri/portal'
import type { JoinResult, RoomInfo } from '@nestri/protocol'
import { RelayClient } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { pause, replaceFile, systemClock } from '@nestri/runtime'
import type { SupervisedProcess } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { PublicAddress } from '../friends/router.ts'
import { repeat } from '../health/checks.ts'
import { mediaCondition } from '../health/media-address.ts'
import type { NetworkWatch } from '../health/network-watch.ts'
import { RelayWatch } from '../health/relay-watch.ts'
import { runFilesCheck } from '../health/run-files.ts'
import { ownRelay, remoteRelay } from './host-parts.ts'
import type { HostOptions, HostParts } from './host-parts.ts'
import type { BroughtCertificate } from '../network/brought-certificate.ts'
import { hostOf, originOf } from '../network/origin.ts'
import { markOf } from '../plan/plan-input.ts'
import { makePlan } from '../plan/plan.ts'
import type { Plan } from '../plan/plan.ts'
import { endMarkedProcesses } from '../process/marked-processes.ts'
import { programCommand, withStartTimeout } from '../process/programs.ts'
import { startReaper } from '../process/reaper.ts'
import { makeRunFolder, sweepRuns, touchRunFolder } from '../process/run-folder.ts'
import type { RunFolder } from '../process/run-folder.ts'
import { superviseProgram } from '../process/supervise.ts'

const READY_POLL_MS = 50
/** If the relay takes longer to get ready, the reason is shown. */
const WARN_AFTER_MS = 10_000
const WATCH_RETRY_MS = 250
const RELAY_GRACE_MS = 1_000
const NETWORK_CHECK_MS = 5_000
const FILES_CHECK_MS = 1_000
const MEDIA_CHECK_MS = 15_000
/** By the wall clock, so that a jump or a long sleep counts. */
const UPKEEP_MS = 60_000

/**
 * Dispose of its rooms first. Disposing of the host ends the relay and removes the run folder. It emits `origins` when those
 * of its plan have changed.
 */
export class Host extends EventEmitter<{ origins: [] }> implements AsyncDisposable {
  readonly input: HostParts['input']
  readonly sign: Sign
  readonly endpoint: RelayAddress
  readonly client: RelayClient
  readonly brought: BroughtCertificate | undefined
  /** Rejects when the relay cannot be kept running; never resolves. */
  readonly failed: Promise<never>
  /** The longest time to save of the games that were started. The shutdown and the reaper wait that long at most. */
  gameGraceMs = 0
  /** The address or name at which friends reach this machine, if it is known. */
  publicAddress: string | undefined
  readonly #folders: RunFolder
  readonly #options: HostOptions
  readonly #stack: AsyncDisposableStack
  readonly #fail: (error: unknown) => void
  readonly #network: NetworkWatch
  readonly #relayWatch: RelayWatch
  readonly #checkFiles: () => void
  #relay: SupervisedProcess | undefined
  #exposure = ''

  /**
   * Cleans up after launchers that died, and prepares everything that the relay needs.
   * @throws {NestriError} if a port is in use or no certificate can be made
   */
  static async open(options: HostOptions): Promise<Host> {
    const { config, screen, remote } = options
    const runs = config.runsFolder()
    await sweepRuns(runs, (ms) => screen.step(`waiting up to ${ms / 1000} s for the game of an earlier room to quit`))
    await using stack = new AsyncDisposableStack()
    const runId = ulid().toLowerCase()
    const folders = await makeRunFolder(runs, runId)
    // Disposed last, so that it still cleans up if the launcher dies while it closes.
    stack.use(startReaper(runs, config.path))
    const run = { runId, folders: stack.use(folders), env: config.env }
    const parts = await (remote === undefined ? ownRelay(options, run) : remoteRelay(options, run, remote))
    stack.use(parts.localName)
    return new Host(options, parts, folders, stack.move())
  }

  private constructor(options: HostOptions, parts: HostParts, folders: RunFolder, stack: AsyncDisposableStack) {
    super()
    this.#folders = folders
    this.#checkFiles = runFilesCheck(folders, options.conditions)
    this.input = parts.input
    this.#network = parts.network
    this.#relayWatch = new RelayWatch({
      probe: async (timeoutMs) => await this.client.probe(options.signal, timeoutMs),
      conditions: options.conditions,
      remoteOrigin: options.remote?.origin,
      replace: () => {
        options.screen.status('the relay hangs, and is replaced')
        this.kill()
      },
    })
    this.sign = this.#relayWatch.inRelayTime(parts.sign)
    this.endpoint = parts.endpoint
    this.client = new RelayClient({ ...parts.endpoint, sign: this.sign, clock: systemClock })
    this.brought = parts.brought
    this.#options = options
    this.#stack = stack
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.failed.catch(() => undefined)
    this.#fail = reject
  }

  /** For the addresses that the machine has now. */
  get plan(): Plan {
    return makePlan({ ...this.input, addresses: this.#network.hosts })
  }

  /** SHA-256 of the self-signed certificate; undefined = HTTP, or the host has brought one. */
  get fingerprint(): string | undefined {
    return this.brought === undefined ? this.#network.certificate?.fingerprint : undefined
  }

  /** Tells the relay where friends reach it, and returns the origin of their links. Call it at each change. */
  async expose({ address, pagePort, mediaPort }: PublicAddress): Promise<string> {
    const { relay } = this.input
    this.publicAddress = address
    const publicURL = originOf({ secure: true, host: address, port: pagePort })
    const ports = { [relay.endpointPort]: pagePort, ...(mediaPort > 0 && { [relay.mediaPort]: mediaPort }) }
    await this.#writeExposure({ addresses: [address], ports, publicURL })
    return publicURL
  }

  /**
   * Starts the relay, and waits until it is ready or the signal aborts. From then on, the host heals itself. Call it once.
   * @throws {NestriError} if the relay fails or takes too long
   */
  async start(signal: AbortSignal): Promise<void> {
    const { proxy, remote } = this.input
    if (proxy !== undefined) await this.#exposeBehindProxy(proxy.url, signal)
    else if (this.#exposure === '') await this.#writeExposure({ addresses: [] })
    await this.#followNetwork(signal)
    if (remote === undefined) await this.#startRelay(signal)
    if (signal.aborted) return
    const check = async (): Promise<void> => await this.#relayWatch.check()
    await check()
    repeat(() => this.#relayWatch.pauseMs, signal, check).catch(this.#fail)
    const closing = this.#stack.adopt(new AbortController(), (aborter) => aborter.abort())
    repeat(
      () => FILES_CHECK_MS,
      AbortSignal.any([signal, closing.signal]),
      async () => this.#checkFiles(),
    ).catch(this.#fail)
  }

  async #writeExposure(exposure: object): Promise<void> {
    const [{ exposureFile }, text] = [this.input, JSON.stringify(exposure)]
    if (exposureFile !== undefined && text !== this.#exposure) await replaceFile(exposureFile, text)
    this.#exposure = text
  }

  async #exposeBehindProxy(url: string, signal: AbortSignal): Promise<void> {
    const { args, conditions } = this.#options
    const { udpStart, mediaPort } = this.input.relay
    const address = args.address ?? hostOf(url)
    this.publicAddress = address
    await this.#writeExposure({ addresses: [address], publicURL: new URL(url).origin })
    const check = async (): Promise<void> =>
      conditions.set('media', await mediaCondition(address, udpStart || mediaPort))
    // A resolver that is away must not delay the start.
    void check().then(async () => await repeat(() => MEDIA_CHECK_MS, signal, check))
  }

  async #followNetwork(signal: AbortSignal): Promise<void> {
    let origins = this.plan.origins.join()
    let upkeepUnixMs = Date.now()
    const check = async (): Promise<void> => {
      await this.#network.checkAddresses()
      if (origins !== this.plan.origins.join()) this.emit('origins')
      origins = this.plan.origins.join()
      if (Math.abs(Date.now() - upkeepUnixMs) < UPKEEP_MS) return
      upkeepUnixMs = Date.now()
      await this.#network.checkCertificates()
      await touchRunFolder(this.#folders)
    }
    await check()
    repeat(() => NETWORK_CHECK_MS, signal, check).catch(this.#fail)
  }

  async #startRelay(signal: AbortSignal): Promise<void> {
    if (signal.aborted) return
    const { screen, args } = this.#options
    let wasReady = false
    this.#relay = this.#stack.use(
      superviseProgram({
        name: 'the relay',
        start: (attempt) =>
          programCommand('relay', { env: this.plan.relayEnv(attempt), screen, verbose: args.verbose }),
        everWorked: () => wasReady,
        retriesItself: false,
        sweep: (attempt) => endMarkedProcesses(markOf(this.input.runId, 'relay', attempt), { graceMs: 0 }),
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
  async watchRoom(
    name: string,
    signal: AbortSignal,
    onChange: (room: RoomInfo | undefined, joins: JoinResult[]) => void,
  ): Promise<void> {
    const isOurs = ({ room }: { room: string }): boolean => room === name
    while (!signal.aborted) {
      await this.client
        .watchRooms({ signal, onRooms: ({ rooms, joins = [] }) => onChange(rooms.find(isOurs), joins.filter(isOurs)) })
        // The relay's supervisor reports why it is gone, and restarts it.
        .catch(() => undefined)
      await pause(WATCH_RETRY_MS, signal)
    }
  }

  /** Call it before a game starts that may take this long to save. */
  allowGrace(ms: number): void {
    if (ms <= this.gameGraceMs) return
    this.#folders.setGrace(ms)
    this.gameGraceMs = ms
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
      const reason = await this.client.notReadyReason(signal)
      if (reason === undefined) return
      if (!hasWarned && performance.now() > warnAtMs) {
        this.#options.screen.step(`the relay is not ready yet: ${reason}`)
        hasWarned = true
      }
      await pause(READY_POLL_MS, signal)
    }
  }
}
