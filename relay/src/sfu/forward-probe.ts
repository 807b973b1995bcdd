// SPDX-License-Identifier: Apache-2.0
// Measures a media worker's forwarding delay. Media packets never pass through JavaScript, so a few probe packets are
// sent through a router of each worker and back over loopback. They queue behind the rooms' packets, as a viewer's do.

import { createSocket } from 'node:dgram'
import type { Socket } from 'node:dgram'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { OPUS } from '@nestri/protocol'
import { pause } from '@nestri/runtime'
import type { PlainTransport, Worker } from 'mediasoup/types'
import type { MediaWorkers } from './media-workers.ts'

const LOOPBACK = '127.0.0.1'
const SSRC = 0x6e73_7472
const PAYLOAD_TYPE = 100
const HEADER_BYTES = 12

/** Packets of one measurement, and the time between them in ms: together they see several frames of a room. */
const PACKETS = 10
const GAP_MS = 7
/** A packet that takes longer counts as so many ms, and ends the measurement. */
const DEADLINE_MS = 250

/** Measures every worker, each through a router of its own that is made when it is first asked for. */
export class ForwardProbes {
  readonly #workers: MediaWorkers
  readonly #probes = new WeakMap<Worker, Promise<ForwardProbe>>()

  constructor(workers: MediaWorkers) {
    this.#workers = workers
  }

  /** Times of a few packets through each living worker, in seconds; it takes about 100 ms. */
  async measure(): Promise<Map<Worker, number[]>> {
    const living = this.#workers.slots.map(({ worker }) => worker).filter((worker) => !worker.closed)
    const answers = await Promise.allSettled(
      living.map(async (worker) => [worker, await (await this.#probeOf(worker)).measure()] as const),
    )
    // A worker that dies meanwhile has no times.
    return new Map(answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : [])))
  }

  async #probeOf(worker: Worker): Promise<ForwardProbe> {
    const known = this.#probes.get(worker)
    if (known !== undefined) return await known
    const opening = ForwardProbe.open(worker)
    this.#probes.set(worker, opening)
    opening.catch(() => this.#probes.delete(worker))
    return await opening
  }
}

class ForwardProbe {
  readonly #socket: Socket
  readonly #port: number
  /** The packet that is on its way. */
  #awaited: { number: number; arrived: () => void } | undefined
  #number = 0

  private constructor(socket: Socket, port: number) {
    this.#socket = socket
    this.#port = port
    socket.on('message', (packet) => this.#onPacket(packet))
    // A worker that is gone refuses packets; the measurement ends by its deadline.
    socket.on('error', () => undefined)
  }

  static async open(worker: Worker): Promise<ForwardProbe> {
    // Without a look-up the packet leaves at once.
    const socket = createSocket({ type: 'udp4', lookup: (address, _, done) => done(null, address, 4) })
    worker.observer.once('close', () => socket.close())
    const listening = once(socket, 'listening')
    socket.bind(0, LOOPBACK)
    await listening
    return new ForwardProbe(socket, await makeWay(worker, socket.address()))
  }

  async measure(): Promise<number[]> {
    const seconds: number[] = []
    while (seconds.length < PACKETS) {
      const tookMs = await this.#send()
      seconds.push(tookMs / 1_000)
      if (tookMs >= DEADLINE_MS) break
      await pause(GAP_MS)
    }
    return seconds
  }

  async #send(): Promise<number> {
    const number = ++this.#number
    const packet = packetOf(number)
    return await new Promise((resolve) => {
      const sentAtMs = performance.now()
      const done = (): void => {
        clearTimeout(timer)
        this.#awaited = undefined
        resolve(Math.min(DEADLINE_MS, performance.now() - sentAtMs))
      }
      const timer = setTimeout(done, DEADLINE_MS)
      this.#awaited = { number, arrived: done }
      this.#socket.send(packet, this.#port, LOOPBACK)
    })
  }

  #onPacket(packet: Buffer): void {
    // Reports (RFC 5761 §4) come to the same port. The worker adds header extensions; our number stays at the end.
    if (packet.length < HEADER_BYTES + 4 || ((packet[1] ?? 0) & 0x7f) !== PAYLOAD_TYPE) return
    if (packet.readUInt32BE(packet.length - 4) === this.#awaited?.number) this.#awaited.arrived()
  }
}

/** Leads packets through `worker` back to `home`. Returns the port that takes them. */
async function makeWay(worker: Worker, home: AddressInfo): Promise<number> {
  const { mimeType, clockRate, channels } = OPUS
  const codec = { mimeType, clockRate, channels }
  const router = await worker.createRouter({
    mediaCodecs: [{ kind: 'audio', ...codec, preferredPayloadType: PAYLOAD_TYPE }],
  })
  const open = async (comedia: boolean): Promise<PlainTransport> =>
    await router.createPlainTransport({ listenInfo: { protocol: 'udp', ip: LOOPBACK }, comedia })
  const [inbound, outbound] = await Promise.all([open(true), open(false)])
  await outbound.connect({ ip: LOOPBACK, port: home.port })
  const { id: producerId } = await inbound.produce({
    kind: 'audio',
    rtpParameters: { codecs: [{ ...codec, payloadType: PAYLOAD_TYPE }], encodings: [{ ssrc: SSRC }] },
  })
  await outbound.consume({ producerId, rtpCapabilities: router.rtpCapabilities })
  return inbound.tuple.localPort
}

/** An RTP packet (RFC 3550 §5.1) whose payload is its number. */
function packetOf(number: number): Buffer {
  const packet = Buffer.alloc(HEADER_BYTES + 4)
  packet[0] = 0x80
  packet[1] = PAYLOAD_TYPE
  packet.writeUInt16BE(number & 0xff_ff, 2)
  packet.writeUInt32BE((number * 960) % 2 ** 32, 4)
  packet.writeUInt32BE(SSRC, 8)
  packet.writeUInt32BE(number % 2 ** 32, HEADER_BYTES)
  return packet
}
