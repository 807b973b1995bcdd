// SPDX-License-Identifier: Apache-2.0
// The class `Host` owns what the rooms of one machine share: the run folder, the invite key, the ports, the certificate
// and the relay. It starts the relay on this machine, or uses a public relay.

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
/** If the relay takes longer than this to become ready, the terminal shows why. */
const SLOW_RELAY_START_MS = 10_000
const WATCH_RETRY_MS = 250
const RELAY_GRACE_MS = 1_000
const NETWORK_CHECK_MS = 5_000
const FILES_CHECK_MS = 1_000
const MEDIA_CHECK_MS = 15_000
/**
 * How often the certificates are checked and the run folder is touched. It is measured on the wall clock, so that both
 * also happen right after a suspend or a clock change.
 */
const UPKEEP_MS = 60_000

/**
 * Runs the relay for this machine's rooms, or connects to one elsewhere. It emits `origins` when the addresses in
 * `plan.origins` change. Disposing of it stops the relay and removes the run folder, so dispose of its rooms first.
 */
export class Host extends EventEmitter<{ origins: [] }> implements AsyncDisposable {
  readonly input: HostParts['input']
  readonly sign: Sign
  readonly endpoint: RelayAddress
  readonly client: RelayClient
  readonly brought: BroughtCertificate | undefined
  /** Rejects when the relay cannot be kept running; never resolves. */
  readonly failed: Promise<never>
  /** The longest grace period of all games started so far. The shutdown and the reaper wait at most this long. */
  gameGraceMs = 0
  /** The address or name at which friends reach this machine, if it is known. */
  publicAddress: string | undefined
  readonly #runFolder: RunFolder
  readonly #options: HostOptions
  readonly #stack: AsyncDisposableStack
  readonly #fail: (error: unknown) => void
  readonly #network: NetworkWatch
  readonly #relayWatch: RelayWatch
  readonly #checkFiles: () => void
  #relay: SupervisedProcess | undefined
  #exposureJson = ''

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
    // The reaper is a process that cleans up if the launcher dies. It is stopped last, because the launcher may also
    // die during its shutdown.
    stack.use(startReaper(runs, config.path))
    const run = { runId, folders: stack.use(folders), env: config.env }
    const parts = await (remote === undefined ? ownRelay(options, run) : remoteRelay(options, run, remote))
    stack.use(parts.localName)
    return new Host(options, parts, folders, stack.move())
  }

  private constructor(options: HostOptions, parts: HostParts, folders: RunFolder, stack: AsyncDisposableStack) {
    super()
    this.#runFolder = folders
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

  /** The relay's environment and the origins of its links, for the machine's current addresses. */
  get plan(): Plan {
    return makePlan({ ...this.input, addresses: this.#network.hosts })
  }

  /** The SHA-256 of the self-signed certificate. Undefined with plain HTTP, or with the user's own certificate. */
  get fingerprint(): string | undefined {
    return this.brought === undefined ? this.#network.certificate?.fingerprint : undefined
  }

  /** Tells the relay its public address, and returns the origin for friends' links. Call it whenever that changes. */
  async expose({ address, pagePort, mediaPort }: PublicAddress): Promise<string> {
    const { relay } = this.input
    this.publicAddress = address
    const publicURL = originOf({ secure: true, host: address, port: pagePort })
    const ports = { [relay.endpointPort]: pagePort, ...(mediaPort > 0 && { [relay.mediaPort]: mediaPort }) }
    await this.#writeExposure({ addresses: [address], ports, publicURL })
    return publicURL
  }

  /**
   * Starts the relay, and waits until it is ready or the signal aborts. From then on, the host restarts a relay that
   * exits or hangs, and follows changes of the network. Call it once.
   * @throws {NestriError} if the relay fails or takes too long
   */
  async start(signal: AbortSignal): Promise<void> {
    const { proxy, remote } = this.input
    if (proxy !== undefined) await this.#exposeBehindProxy(proxy.url, signal)
    else if (this.#exposureJson === '') await this.#writeExposure({ addresses: [] })
    await this.#followNetwork(signal)
    if (remote === undefined) await this.#startRelay(signal)
    if (signal.aborted) return
    const check = async (): Promise<void> => await this.#relayWatch.check()
    await check()
    repeat(() => this.#relayWatch.pauseMs, signal, check).catch(this.#fail)
    const disposal = this.#stack.adopt(new AbortController(), (aborter) => aborter.abort())
    repeat(
      () => FILES_CHECK_MS,
      AbortSignal.any([signal, disposal.signal]),
      async () => this.#checkFiles(),
    ).catch(this.#fail)
  }

  /** Writes the file from which the relay reads its public addresses, unless its content would stay the same. */
  async #writeExposure(exposure: object): Promise<void> {
    const { exposureFile } = this.input
    const text = JSON.stringify(exposure)
    if (exposureFile !== undefined && text !== this.#exposureJson) await replaceFile(exposureFile, text)
    this.#exposureJson = text
  }

  async #exposeBehindProxy(url: string, signal: AbortSignal): Promise<void> {
    const { args, conditions } = this.#options
    const { udpStart, mediaPort } = this.input.relay
    const address = args.address ?? hostOf(url)
    this.publicAddress = address
    await this.#writeExposure({ addresses: [address], publicURL: new URL(url).origin })
    const check = async (): Promise<void> =>
      conditions.set('media', await mediaCondition(address, udpStart || mediaPort))
    // Do not await the check, because an unreachable DNS server must not delay the start.
    void check().then(async () => await repeat(() => MEDIA_CHECK_MS, signal, check))
  }

  async #followNetwork(signal: AbortSignal): Promise<void> {
    let origins = this.plan.origins.join()
    let lastUpkeepUnixMs = Date.now()
    const check = async (): Promise<void> => {
      await this.#network.checkAddresses()
      if (origins !== this.plan.origins.join()) this.emit('origins')
      origins = this.plan.origins.join()
      if (Math.abs(Date.now() - lastUpkeepUnixMs) < UPKEEP_MS) return
      lastUpkeepUnixMs = Date.now()
      await this.#network.checkCertificates()
      await touchRunFolder(this.#runFolder)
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
    const disposal = this.#stack.adopt(new AbortController(), (aborter) => aborter.abort())
    const ready = this.#untilReady(AbortSignal.any([signal, disposal.signal]))
    await withStartTimeout(Promise.race([this.failed, ready]), 'the relay is not ready')
    if (signal.aborted) return
    wasReady = true
    screen.step(`relay ready on ${this.plan.origin}`)
  }

  /**
   * Calls `onChange` with the room's state at every change, until the signal aborts. The state is undefined while the
   * relay does not know the room.
   */
  async watchRoom(
    name: string,
    signal: AbortSignal,
    onChange: (room: RoomInfo | undefined, joins: JoinResult[]) => void,
  ): Promise<void> {
    const isOurs = ({ room }: { room: string }): boolean => room === name
    while (!signal.aborted) {
      await this.client
        .watchRooms({ signal, onRooms: ({ rooms, joins = [] }) => onChange(rooms.find(isOurs), joins.filter(isOurs)) })
        // Ignore a lost connection: the relay's supervisor reports the cause and restarts the relay.
        .catch(() => undefined)
      await pause(WATCH_RETRY_MS, signal)
    }
  }

  /** Raises `gameGraceMs` to at least `ms`. Call it before starting a game that may take that long to save. */
  allowGrace(ms: number): void {
    if (ms <= this.gameGraceMs) return
    this.#runFolder.setGrace(ms)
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
    const warnAtMs = performance.now() + SLOW_RELAY_START_MS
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
