// SPDX-License-Identifier: Apache-2.0
// A bad network: a UDP proxy on loopback that limits the rate, delays and drops what passes, per direction. Stands
// between a viewer and a relay, because not every kernel has netem. It decides per packet.

import { fork } from 'node:child_process'
import { createSocket, type RemoteInfo, type Socket } from 'node:dgram'
import { once } from 'node:events'

/** What happens to packets on the way to the client; the way back has the same delay and queue. */
export interface Impairment {
  /** Bottleneck in kbit/s; Infinity = none. */
  rateKbps: number
  /** Longest queue in front of the bottleneck, in ms; what would wait longer is dropped. */
  queueMs: number
  /** One-way delay in ms. */
  delayMs: number
  /** Most that is added to it by chance, in ms; the order stays. */
  jitterMs: number
  /** Share of packets that is lost, 0..1. */
  loss: number
  lossToRelay: number
  rateToRelayKbps: number
  /** Chooses packets to the client that are lost. */
  loses?: (packet: Buffer) => boolean
}

export const CLEAN: Impairment = {
  rateKbps: Number.POSITIVE_INFINITY,
  queueMs: 200,
  delayMs: 0,
  jitterMs: 0,
  loss: 0,
  lossToRelay: 0,
  rateToRelayKbps: Number.POSITIVE_INFINITY,
}

export interface UdpProxy extends AsyncDisposable {
  port: number
  /** Changes the network from now on. */
  impair: (impairment: Partial<Impairment>) => void
  /** Packets and bytes that went to clients, and packets that were dropped, since the last call. */
  counts: () => { packets: number; bytes: number; dropped: number }
}

/** A bottleneck with its queue, then a delay. Packets keep their order. */
class Direction {
  readonly #waiting: { atMs: number; send: () => void }[] = []
  #freeAtMs = 0
  #timer: NodeJS.Timeout | undefined

  /** False = the packet is dropped. */
  pass(bytes: number, { rateKbps, queueMs, delayMs, jitterMs, loss }: Impairment, send: () => void): boolean {
    const nowMs = performance.now()
    const startMs = Math.max(nowMs, this.#freeAtMs)
    if (startMs - nowMs > queueMs || Math.random() < loss) return false
    this.#freeAtMs = startMs + (bytes * 8) / rateKbps
    this.#waiting.push({ atMs: this.#freeAtMs + delayMs + jitterMs * Math.random(), send })
    if (this.#waiting.length === 1) this.#release()
    return true
  }

  close(): void {
    clearTimeout(this.#timer)
  }

  #release(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const ms = next.atMs - performance.now()
      if (ms >= 1) {
        this.#timer = setTimeout(() => this.#release(), ms)
        return
      }
      this.#waiting.shift()?.send()
    }
  }
}

/** Opens a proxy on `port` of 127.0.0.1 (0 = any) that forwards to `target` on 127.0.0.1; each client gets its own socket. */
export async function openUdpProxy(target: number, port = 0): Promise<UdpProxy> {
  const front = createSocket('udp4')
  front.bind(port, '127.0.0.1')
  await once(front, 'listening')
  front.setSendBufferSize(4_000_000)
  front.setRecvBufferSize(4_000_000)
  const backs = new Map<string, Socket>()
  const [down, up] = [new Direction(), new Direction()]
  let now = { ...CLEAN }
  let counted = { packets: 0, bytes: 0, dropped: 0 }

  const toClient = (data: Buffer, client: RemoteInfo): void => {
    if (
      now.loses?.(data) === true ||
      !down.pass(data.length, now, () => front.send(data, client.port, client.address))
    ) {
      counted.dropped++
      return
    }
    counted.packets++
    counted.bytes += data.length
  }
  front.on('message', (data, client) => {
    const key = `${client.address}:${client.port}`
    let back = backs.get(key)
    if (back === undefined) {
      back = createSocket({ type: 'udp4', recvBufferSize: 4_000_000 })
      back.bind(0, '127.0.0.1')
      back.on('message', (reply) => toClient(reply, client))
      backs.set(key, back)
    }
    const socket = back
    const way = { ...now, rateKbps: now.rateToRelayKbps, loss: now.lossToRelay, jitterMs: 0 }
    if (!up.pass(data.length, way, () => socket.send(data, target, '127.0.0.1'))) counted.dropped++
  })
  return {
    port: front.address().port,
    impair: (impairment) => {
      now = { ...now, ...impairment }
    },
    counts: () => {
      const result = counted
      counted = { packets: 0, bytes: 0, dropped: 0 }
      return result
    },
    [Symbol.asyncDispose]: async () => {
      down.close()
      up.close()
      for (const socket of backs.values()) socket.close()
      front.close()
      await once(front, 'close')
    },
  }
}

/** The same in a process of its own, so that the line does not stand still while the caller is busy. It counts nothing. */
export async function openUdpProxyProcess(target: number, port: number): Promise<UdpProxy> {
  const child = fork(import.meta.filename, [String(target), String(port)], { serialization: 'advanced' })
  await once(child, 'message')
  return {
    port,
    impair: (impairment) => void child.send(impairment),
    counts: () => {
      throw new Error('a proxy in another process has no counts')
    },
    [Symbol.asyncDispose]: async () => {
      child.disconnect()
      await once(child, 'exit')
    },
  }
}

/** Leads the media of an offer through a proxy: its UDP candidates get the proxy's port, those for TCP go. */
export function throughProxy(sdp: string, mediaPort: number, proxyPort: number): string {
  return sdp
    .split('\r\n')
    .filter((line) => !(line.startsWith('a=candidate') && line.includes(' tcp ')))
    .map((line) => (line.startsWith('a=candidate') ? line.replace(` ${mediaPort} typ`, ` ${proxyPort} typ`) : line))
    .join('\r\n')
}

if (import.meta.main) {
  await using proxy = await openUdpProxy(Number(process.argv[2]), Number(process.argv[3]))
  process.on('message', (impairment: Partial<Impairment>) => proxy.impair(impairment))
  process.send?.('ready')
  await once(process, 'disconnect')
}
