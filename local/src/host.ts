// SPDX-License-Identifier: Apache-2.0
// What the rooms of one machine share: the run folder, the invite key, the ports, the certificate and the relay. The relay
// may be a public one elsewhere.

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RelayAddress } from '@nestri/portal'
import type { JoinResult, RoomInfo } from '@nestri/protocol'
import { RelayClient } from '@nestri/room'
import type { Sign } from '@nestri/room'
import { pause, replaceFile, systemClock } from '@nestri/runtime'
import type { SupervisedProcess } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { LaunchConfig } from './config.ts'
import { acmeFiles } from './friends/acme.ts'
import { homeSigner } from './friends/relay-line.ts'
import type { RelayLine } from './friends/relay-line.ts'
import type { PublicAddress } from './friends/router.ts'
import { broughtCertificate } from './network/brought-certificate.ts'
import type { BroughtCertificate } from './network/brought-certificate.ts'
import { openCertificate } from './network/certificate.ts'
import { originOf } from './network/origin.ts'
import { LOOPBACK, markOf } from './plan/plan-input.ts'
import type { HostInput } from './plan/plan-input.ts'
import { makePlan } from './plan/plan.ts'
import type { Plan } from './plan/plan.ts'
import { claimRelayPorts, machineAddresses, relaySettings } from './prepare.ts'
import type { RelayArguments } from './prepare.ts'
import { endMarkedProcesses } from './process/marked-processes.ts'
import { programCommand, withStartTimeout } from './process/programs.ts'
import { startReaper } from './process/reaper.ts'
import { makeRunFolder, sweepRuns } from './process/run-folder.ts'
import type { RunFolder } from './process/run-folder.ts'
import { superviseProgram } from './process/supervise.ts'
import type { Screen } from './terminal/screen.ts'
import { makeInviteKey } from './tokens.ts'

const READY_POLL_MS = 50
/** If the relay takes longer to get ready, the reason is shown. */
const WARN_AFTER_MS = 10_000
const WATCH_RETRY_MS = 250
const RELAY_GRACE_MS = 1_000

export interface HostOptions {
  args: RelayArguments
  config: LaunchConfig
  screen: Screen
  /** Set if friends come from the Internet: where the relay keeps its keys, links and certificate between runs. */
  publicFolder?: string | undefined
  /** Set if a public relay is used instead of one of our own. */
  remote?: RelayLine | undefined
}

interface HostParts {
  input: HostInput
  sign: Sign
  endpoint: RelayAddress
  fingerprint?: string | undefined
  brought?: BroughtCertificate | undefined
}

type Run = Pick<HostInput, 'runId' | 'env'> & { folders: RunFolder }

async function ownRelay({ args, config, publicFolder }: HostOptions, run: Run): Promise<HostParts> {
  const { dataFolder: folder, path } = config
  const isPublic = publicFolder !== undefined
  const relay = await claimRelayPorts(relaySettings(config, args, isPublic), config, args, isPublic)
  const { lan } = args
  const brought = lan ? broughtCertificate(relay, config.workingFolder) : undefined
  // With friends, it is their address. The links for home keep the machine's own.
  const named = publicFolder === undefined ? (args.address ?? brought?.address) : undefined
  const addresses = lan ? (named === undefined ? machineAddresses() : [named]) : []
  const certificate = lan ? await openCertificate({ folder, addresses, nowUnixMs: Date.now(), path }) : undefined
  const kept = publicFolder === undefined ? {} : { keys: join(publicFolder, 'keys'), relay: publicFolder }
  const folders = { ...run.folders, ...kept }
  const sign = await makeInviteKey(folders.keys)
  const outside =
    publicFolder === undefined
      ? { publicCertificate: brought }
      : { publicCertificate: brought ?? acmeFiles(publicFolder), exposureFile: join(folders.path, 'exposure.json') }
  const ca = certificate && readFileSync(certificate.certFile, 'utf8')
  const endpoint = { name: 'the relay', host: LOOPBACK, port: relay.endpointPort, ca }
  return {
    input: { ...run, ...outside, lan, relay, addresses, certificate, folders },
    sign,
    endpoint,
    fingerprint: brought === undefined ? certificate?.fingerprint : undefined,
    brought,
  }
}

async function remoteRelay({ args, config }: HostOptions, run: Run, remote: RelayLine): Promise<HostParts> {
  const sign = await homeSigner(remote)
  const { hostname, port } = new URL(remote.origin)
  const endpoint = {
    name: 'the relay',
    host: hostname.replaceAll(/[[\]]/g, ''),
    port: Number(port || 443),
    ca: 'system',
  }
  return {
    input: { ...run, remote, lan: false, relay: relaySettings(config, args), addresses: [], certificate: undefined },
    sign,
    endpoint,
  }
}

/** Dispose of its rooms first. Disposing of the host ends the relay and removes the run folder. */
export class Host implements AsyncDisposable {
  readonly input: HostInput
  readonly plan: Plan
  readonly sign: Sign
  readonly endpoint: RelayAddress
  readonly client: RelayClient
  /** SHA-256 of the self-signed certificate; undefined = HTTP, or the host has brought one. */
  readonly fingerprint: string | undefined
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
  #relay: SupervisedProcess | undefined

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
    return new Host(options, parts, folders, stack.move())
  }

  private constructor(options: HostOptions, parts: HostParts, folders: RunFolder, stack: AsyncDisposableStack) {
    this.#folders = folders
    this.input = parts.input
    this.plan = makePlan(parts.input)
    this.sign = parts.sign
    this.endpoint = parts.endpoint
    this.client = new RelayClient({ ...parts.endpoint, sign: parts.sign, clock: systemClock })
    this.fingerprint = parts.fingerprint
    this.brought = parts.brought
    this.#options = options
    this.#stack = stack
    const { promise, reject } = Promise.withResolvers<never>()
    this.failed = promise
    this.failed.catch(() => undefined)
    this.#fail = reject
  }

  /** Tells the relay where friends reach it, and returns the origin of their links. Call it before `start`, and at each change. */
  async expose({ address, pagePort, mediaPort }: PublicAddress): Promise<string> {
    const { relay, exposureFile = '' } = this.input
    this.publicAddress = address
    const publicURL = originOf({ secure: true, host: address, port: pagePort })
    const ports = { [relay.endpointPort]: pagePort, ...(mediaPort > 0 && { [relay.mediaPort]: mediaPort }) }
    await replaceFile(exposureFile, JSON.stringify({ addresses: [address], ports, publicURL }))
    return publicURL
  }

  /**
   * Starts the relay, and waits until it is ready or the signal aborts. Call it once.
   * @throws {NestriError} if the relay fails or takes too long
   */
  async start(signal: AbortSignal): Promise<void> {
    const { screen, args, remote } = this.#options
    if (remote !== undefined) return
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
