// SPDX-License-Identifier: Apache-2.0
// The worker gathers a stream's packets, serves one receiver after the other, and lets the kernel cut their datagrams up
// again. Whatever the sizes and the number of receivers, each receiver gets every packet once, whole and in order.

import assert from 'node:assert/strict'
import { createSocket, type Socket, type SocketType } from 'node:dgram'
import { once } from 'node:events'
import test, { type TestContext } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { waitFor } from '@nestri/runtime'
import { createWorker } from 'mediasoup'
import type { Consumer, PlainTransport, Producer, Router } from 'mediasoup/types'

const SSRC = 0x0bad_cafe
const PAYLOAD_TYPE = 100
const RTP_HEADER_BYTES = 12
/** Bursts like frames: read by the worker in one go, so that they are gathered. */
const BURSTS = 40
const BURST_INTERVAL_MS = 8
const RECEIVERS = 12

const OPUS = { mimeType: 'audio/opus', clockRate: 48_000, channels: 2 } as const

/** Sizes of one burst's payloads: equal ones, shorter and longer ones between, the smallest and the largest. */
const SIZES = [1200, 1200, 1200, 700, 1200, 1199, 1200, 1200, 1, 1200, 40, 40, 40, 1400, 1200, 1200, 1200, 3]

/** The payload of packet `sequence`: its number, then bytes that depend on number and place. */
function payloadOf(sequence: number): Buffer {
  const length = SIZES[sequence % SIZES.length] ?? 0
  return Buffer.from(Array.from({ length }, (_, place) => (sequence * 31 + place * 7) & 0xff))
}

function rtpPacket(sequence: number): Buffer {
  const header = Buffer.alloc(RTP_HEADER_BYTES)
  header.writeUInt8(0x80, 0)
  header.writeUInt8(PAYLOAD_TYPE, 1)
  header.writeUInt16BE(sequence, 2)
  header.writeUInt32BE(sequence * 480, 4)
  header.writeUInt32BE(SSRC, 8)
  return Buffer.concat([header, payloadOf(sequence)])
}

/** The payload behind the header, its extension and its contributing sources (RFC 3550, section 5.1). */
function payloadIn(packet: Buffer): Buffer {
  const first = packet.readUInt8(0)
  const sources = RTP_HEADER_BYTES + (first & 0x0f) * 4
  const extension = (first & 0x10) === 0 ? 0 : 4 + packet.readUInt16BE(sources + 2) * 4
  return packet.subarray(sources + extension)
}

interface Receiver {
  socket: Socket
  payloads: Buffer[]
}

async function openReceiver(family: SocketType, address: string): Promise<Receiver> {
  const socket = createSocket({ type: family, recvBufferSize: 4 * 1024 * 1024 })
  const payloads: Buffer[] = []
  socket.on('message', (packet) => {
    // RTCP comes to the same port (RFC 5761).
    if ((packet[1] ?? 0) < 192) payloads.push(payloadIn(packet))
  })
  socket.bind(0, address)
  await once(socket, 'listening')
  return { socket, payloads }
}

async function openPlain(router: Router, ip: string): Promise<PlainTransport> {
  return router.createPlainTransport({ listenInfo: { protocol: 'udp', ip }, comedia: false })
}

interface Stream {
  producer: Producer
  receivers: (Receiver & { consumer: Consumer })[]
  /** Packets that were sent so far. */
  sent: number
  sendBurst: () => Promise<void>
}

async function openStream(t: TestContext, router: Router, family: SocketType, ip: string): Promise<Stream> {
  const origin = createSocket(family)
  origin.bind(0, ip)
  await once(origin, 'listening')
  t.after(() => origin.close())
  const ingest = await openPlain(router, ip)
  await ingest.connect({ ip, port: origin.address().port })
  const producer = await ingest.produce({
    kind: 'audio',
    rtpParameters: {
      codecs: [{ ...OPUS, payloadType: PAYLOAD_TYPE, parameters: {}, rtcpFeedback: [] }],
      encodings: [{ ssrc: SSRC }],
    },
  })
  const send = async (): Promise<unknown> =>
    await new Promise((resolve) => origin.send(rtpPacket(stream.sent++), ingest.tuple.localPort, ip, resolve))
  const stream: Stream = {
    producer,
    receivers: [],
    sent: 0,
    sendBurst: async () => void (await Promise.all(SIZES.map(send))),
  }
  for (let i = 0; i < RECEIVERS; i += 1) {
    const receiver = await openReceiver(family, ip)
    t.after(() => receiver.socket.close())
    const transport = await openPlain(router, ip)
    await transport.connect({ ip, port: receiver.socket.address().port })
    const consumer = await transport.consume({ producerId: producer.id, rtpCapabilities: router.rtpCapabilities })
    stream.receivers.push({ ...receiver, consumer })
  }
  return stream
}

async function assertWhole({ receivers, sent }: Stream): Promise<void> {
  await waitFor(() => receivers.every(({ payloads }) => payloads.length >= sent), {
    what: `${sent} packets at each of ${receivers.length} receivers`,
    deadlineMs: 10_000,
  })
  for (const { payloads } of receivers) {
    assert.equal(payloads.length, sent)
    payloads.forEach((payload, sequence) => {
      assert.ok(payload.equals(payloadOf(sequence)), `packet ${sequence} arrived changed or out of order`)
    })
  }
}

const ROUTER = { mediaCodecs: [{ kind: 'audio' as const, ...OPUS }] }

for (const [family, ip] of [
  ['udp4', '127.0.0.1'],
  ['udp6', '::1'],
] as const) {
  test(`every receiver of two streams gets every byte in order over ${family}`, { timeout: 30_000 }, async (t) => {
    const worker = await createWorker({ logLevel: 'warn' })
    t.after(() => worker.close())
    const router = await worker.createRouter(ROUTER)
    const streams = [await openStream(t, router, family, ip), await openStream(t, router, family, ip)]
    for (let burst = 0; burst < BURSTS; burst += 1) {
      for (const stream of streams) await stream.sendBurst()
      await wait(BURST_INTERVAL_MS)
    }
    for (const stream of streams) await assertWhole(stream)
  })
}

test('what ends while packets are gathered takes nothing from the others', { timeout: 30_000 }, async (t) => {
  const worker = await createWorker({ logLevel: 'warn' })
  t.after(() => worker.close())
  const [router, other] = [await worker.createRouter(ROUTER), await worker.createRouter(ROUTER)]
  const open = async (on: Router): Promise<Stream> => await openStream(t, on, 'udp4', '127.0.0.1')
  const [lasting, closing, elsewhere] = [await open(router), await open(router), await open(other)]
  // A worker that goes on finds packets and orders in the same turn of its loop.
  const inOneTurn = async (stream: Stream, end: () => void): Promise<void> => {
    process.kill(worker.pid, 'SIGSTOP')
    try {
      await lasting.sendBurst()
      if (stream !== lasting) await stream.sendBurst()
      end()
      await wait(BURST_INTERVAL_MS)
    } finally {
      process.kill(worker.pid, 'SIGCONT')
    }
    await assertWhole(lasting)
  }
  await inOneTurn(closing, () => closing.producer.close())
  await inOneTurn(elsewhere, () => other.close())
  await inOneTurn(lasting, () => lasting.receivers.splice(1).forEach(({ consumer }) => consumer.close()))
  await lasting.sendBurst()
  await assertWhole(lasting)
})
