// SPDX-License-Identifier: Apache-2.0
// The mediasoup workers: one process per slot, each with a WebRtcServer on its own port number for UDP and TCP. A dead
// worker is replaced on the same port; its clients see their transports close and reconnect.

import { once } from 'node:events'
import { NestriError } from '@nestri/protocol'
import { backoffMs, freePorts, pause, SOCKET_BUFFER_BYTES, socketBufferWarning, withDeadline } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { createWorker } from 'mediasoup'
import type { TransportListenInfo, WebRtcServer, WebRtcTransport, Worker } from 'mediasoup/types'
import { watchForHang } from './hung-worker.ts'
import type { Candidate } from './media-types.ts'

/** How long a connection waits for a worker that is being replaced, in ms; a start takes well under 1 s. */
const REPLACE_DEADLINE_MS = 10_000

/** The relay's addresses and ports as seen from outside. */
interface ExternalAddresses {
  readonly addresses: readonly string[]
  /** External port number by local port number. */
  readonly ports: ReadonlyMap<number, number>
}

export interface MediaWorkersOptions {
  /** Number of worker processes, 1 or more. */
  count: number
  /** Port of slot 0; slot i takes `firstPort + i`. 0 = free ports. */
  firstPort: number
  /** Addresses that the media ports bind, at least one, e.g. `0.0.0.0`. */
  listenAddresses: readonly string[]
  /** Address that sockets for media between relays bind. */
  pipeAddress: string
  /** Our own addresses at the moment, at least one, best first. */
  ownAddresses: () => readonly string[]
  /** How the relay is reached from outside at the moment. */
  exposure: () => ExternalAddresses
  /** Ports for media between relays, one for each room and pair of relays; undefined = whatever is free. */
  pipePorts: { min: number; max: number } | undefined
  /** Path of the mediasoup-worker binary; undefined = where mediasoup's own installation put it. */
  workerBin: string | undefined
  log: Logger
}

/** One worker process and its port. The slot stays when the process is replaced. */
export interface WorkerSlot {
  readonly index: number
  readonly port: number
  worker: Worker
  server: WebRtcServer
  /** Connections placed here, for choosing the least loaded slot. */
  connections: number
}

/** Who is told candidates: viewers come from outside, runners nearly always from next door. */
export type Peer = 'viewer' | 'runner'

interface Place {
  port: number
  own: readonly string[]
  exposure: ExternalAddresses
  peer: Peer
}

/** Places where a port can be reached: UDP before TCP, from outside first for viewers, as we see ourselves first for runners. Pure. */
export function candidatesOf({ tcpPort, ...place }: Place & { tcpPort?: number | undefined }): Candidate[] {
  return [
    ...endpointsOf(place).map((endpoint) => ({ ...endpoint, protocol: 'udp' as const })),
    ...endpointsOf({ ...place, port: tcpPort ?? place.port }).map((endpoint) => ({
      ...endpoint,
      protocol: 'tcp' as const,
    })),
  ]
}

function endpointsOf({ port, own, exposure, peer }: Place): Omit<Candidate, 'protocol'>[] {
  const outsidePort = exposure.ports.get(port) ?? port
  const outside = exposure.addresses.map((address) => ({ address, port: outsidePort }))
  const inside = own.map((address) => ({ address, port }))
  const endpoints = peer === 'viewer' ? [...outside, ...inside] : [...inside, ...outside]
  return endpoints.filter(
    (endpoint, index) =>
      index === endpoints.findIndex((other) => other.address === endpoint.address && other.port === endpoint.port),
  )
}

export class MediaWorkers implements AsyncDisposable {
  readonly slots: readonly WorkerSlot[]
  readonly #options: MediaWorkersOptions
  readonly #closing = new AbortController()
  /** Who waits for a slot's new worker. */
  readonly #waiting = new Map<WorkerSlot, PromiseWithResolvers<void>>()
  /** Workers that died since the start. */
  deaths = 0
  /** The page's port, if it takes media over TCP for all workers. */
  tcpPort: number | undefined
  readonly #transports = new Map<WebRtcTransport, WorkerSlot>()

  private constructor(options: MediaWorkersOptions, slots: readonly WorkerSlot[]) {
    this.#options = options
    this.slots = slots
    for (const slot of slots) this.#watch(slot)
  }

  /**
   * Starts all workers.
   * @throws {NestriError} ERR_PORT_IN_USE when a media port is taken
   */
  static async open(options: MediaWorkersOptions): Promise<MediaWorkers> {
    const slots: WorkerSlot[] = []
    try {
      for (let index = 0; index < options.count; index++) {
        const port = options.firstPort === 0 ? 0 : options.firstPort + index
        slots.push({ index, connections: 0, ...(await startWorker(options, port)) })
      }
    } catch (error) {
      for (const slot of slots) slot.worker.close()
      throw error
    }
    const warning = await socketBufferWarning()
    if (warning !== undefined) options.log.warn(warning)
    return new MediaWorkers(options, slots)
  }

  /** Address that sockets for media between relays bind. */
  get pipeAddress(): string {
    return this.#options.pipeAddress
  }

  /** Ports for media between relays; undefined = whatever is free. */
  get pipePorts(): { min: number; max: number } | undefined {
    return this.#options.pipePorts
  }

  /** Whether every slot has a living worker. */
  get alive(): boolean {
    return this.slots.every(({ worker }) => !worker.closed)
  }

  /**
   * Waits until the slot has a living worker: at once, or when the one that died has been replaced.
   * @throws {DeadlineError} after REPLACE_DEADLINE_MS
   */
  async ready(slot: WorkerSlot): Promise<void> {
    if (!slot.worker.closed) return
    const waiting = this.#waiting.get(slot) ?? Promise.withResolvers<void>()
    this.#waiting.set(slot, waiting)
    await withDeadline(waiting.promise, REPLACE_DEADLINE_MS, 'the new media worker')
  }

  /** The slot with the fewest connections, among `among` where given. */
  leastLoaded(among: readonly WorkerSlot[] = this.slots): WorkerSlot {
    const [best] = [...among].sort((a, b) => a.connections - b.connections)
    if (best === undefined) throw new RangeError('there is no worker')
    return best
  }

  /** CPU time and largest memory of the living workers, by slot. */
  async usage(): Promise<{ slot: number; cpuSeconds: number; maxMemoryBytes: number }[]> {
    const living = this.slots.filter(({ worker }) => !worker.closed)
    const answers = await Promise.allSettled(living.map(({ worker }) => worker.getResourceUsage()))
    return answers.flatMap((answer, i) => {
      if (answer.status === 'rejected') return []
      const { ru_utime: userMs, ru_stime: systemMs, ru_maxrss: kib } = answer.value
      return [{ slot: living[i]?.index ?? 0, cpuSeconds: (userMs + systemMs) / 1_000, maxMemoryBytes: kib * 1024 }]
    })
  }

  /** Where transports of `slot` can be reached, best first for `peer`. */
  candidates({ port }: WorkerSlot, peer: Peer): Candidate[] {
    const { ownAddresses, exposure } = this.#options
    return candidatesOf({ port, tcpPort: this.tcpPort, own: ownAddresses(), exposure: exposure(), peer })
  }

  /** Counts a transport for its slot until it closes. */
  add(transport: WebRtcTransport, slot: WorkerSlot): void {
    slot.connections++
    this.#transports.set(transport, slot)
    transport.observer.once('close', () => {
      slot.connections--
      this.#transports.delete(transport)
    })
  }

  /** Where this machine reaches the worker of the transport with that ICE user name. */
  find(usernameFragment: string): { host: string; port: number } | undefined {
    const [listening = ''] = this.#options.listenAddresses
    const host = { '0.0.0.0': '127.0.0.1', '::': '::1' }[listening] ?? listening
    for (const [{ iceParameters }, { port }] of this.#transports) {
      if (iceParameters.usernameFragment === usernameFragment) return { host, port }
    }
    return undefined
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#closing.signal.aborted) return
    this.#closing.abort()
    const ended = this.slots.map(async ({ worker }) => {
      if (worker.subprocessClosed) return
      const closed = once(worker, 'subprocessclose')
      worker.close()
      await Promise.race([closed, pause(1_000)])
    })
    await Promise.all(ended)
  }

  #watch(slot: WorkerSlot): void {
    const { pid } = slot.worker
    watchForHang(slot.worker, () => {
      this.#options.log.error({ slot: slot.index, pid }, 'media worker hangs')
      process.kill(pid, 'SIGKILL')
    })
    slot.worker.on('died', (error) => {
      this.#replace(slot, error).catch((failure: unknown) => {
        this.#options.log.error({ err: failure, slot: slot.index }, 'media worker could not be replaced')
      })
    })
  }

  async #replace(slot: WorkerSlot, error: Error): Promise<void> {
    if (this.#closing.signal.aborted) return
    this.deaths++
    this.#options.log.error({ err: error, slot: slot.index }, 'media worker died')
    for (let attempt = 0; !this.#closing.signal.aborted; attempt++) {
      try {
        Object.assign(slot, await startWorker(this.#options, slot.port))
        break
      } catch (failure) {
        this.#options.log.warn({ err: failure, slot: slot.index, attempt }, 'media worker did not start')
        await pause(backoffMs(attempt, { baseMs: 100, maxMs: 2_000 }), this.#closing.signal)
      }
    }
    if (this.#closing.signal.aborted) {
      slot.worker.close()
      return
    }
    this.#watch(slot)
    this.#options.log.info({ slot: slot.index, pid: slot.worker.pid }, 'media worker replaced')
    this.#waiting.get(slot)?.resolve()
    this.#waiting.delete(slot)
  }
}

async function startWorker(
  options: MediaWorkersOptions,
  port: number,
): Promise<{ worker: Worker; server: WebRtcServer; port: number }> {
  const { workerBin } = options
  const worker = await createWorker({
    // Unknown ICE user names are logged at `warn` by tag: a flood of junk must not become a flood of log lines.
    logLevel: 'error',
    logTags: [],
    ...(workerBin === undefined ? {} : { workerBin }),
  }).catch((error: unknown) => {
    const detail = error instanceof Error ? error.message : String(error)
    throw new NestriError('ERR_WORKER', { detail }, { cause: error })
  })
  try {
    const chosen = port === 0 ? await freePorts() : port
    const server = await worker.createWebRtcServer({ listenInfos: listenInfos(options, chosen) })
    return { worker, server, port: chosen }
  } catch (error) {
    worker.close()
    const [, address] = /ip:'([^']+)'.*address not available/i.exec(String(error)) ?? []
    if (address !== undefined) throw new NestriError('ERR_ADDRESS', { address }, { cause: error })
    if (/address already in use|EADDRINUSE/i.test(String(error))) {
      throw new NestriError('ERR_PORT_IN_USE', { port }, { cause: error })
    }
    throw error
  }
}

/** The sockets of a worker: UDP and TCP on each of the addresses. */
function listenInfos({ listenAddresses, ownAddresses }: MediaWorkersOptions, port: number): TransportListenInfo[] {
  // What peers are told is up to candidatesOf(); mediasoup only wants to hear something for `0.0.0.0`.
  const [announcedAddress = '127.0.0.1'] = ownAddresses()
  return listenAddresses.flatMap((ip) =>
    (['udp', 'tcp'] as const).map((protocol) => ({
      protocol,
      ip,
      port,
      announcedAddress,
      // A socket for all of IPv6 takes IPv4 too, unless it is told that another one does.
      ...(ip === '::' && listenAddresses.length > 1 ? { flags: { ipv6Only: true } } : {}),
      sendBufferSize: SOCKET_BUFFER_BYTES,
      recvBufferSize: SOCKET_BUFFER_BYTES,
    })),
  )
}
