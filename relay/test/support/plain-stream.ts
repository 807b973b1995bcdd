// SPDX-License-Identifier: Apache-2.0
// A real media worker that sends one unencrypted VP8 stream back to its sender.

import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { waitFor } from '@nestri/runtime'
import { buildRtp, parseRtp, type RtpPacket } from '@nestri/testing'
import { createWorker } from 'mediasoup'
import type { Consumer, PlainTransport, Producer } from 'mediasoup/types'
import { routerCodecs, viewerCapabilities } from '../../src/sfu/router-codecs.ts'

const LOOPBACK = '127.0.0.1'
const CODEC = { mimeType: 'video/VP8', clockRate: 90_000, payloadType: 96 }
/** A payload descriptor and the first byte of a key frame (RFC 7741). */
const KEY_FRAME = [0x90, 0, 0]

export interface PlainStream extends AsyncDisposable {
  transport: PlainTransport
  producer: Producer
  consumer: Consumer
  /** What came back in the media stream, and in its retransmission stream. */
  media: RtpPacket[]
  rtx: RtpPacket[]
  /** The worker's RTCP packets, taken out of their compounds. */
  rtcp: Buffer[]
  nextPacket: () => Buffer
  send: (packet: Buffer) => void
  /** Sends packets, and waits until they have come back. */
  forward: (count: number) => Promise<void>
  /** Sends transport-layer feedback about the stream (RFC 4585, 6.1). `body` is a multiple of 4 bytes. */
  sendFeedback: (format: number, body: Buffer) => void
}

function splitCompound(bytes: Buffer): Buffer[] {
  if (bytes.length === 0) return []
  const end = 4 * (bytes.readUInt16BE(2) + 1)
  return [bytes.subarray(0, end), ...splitCompound(bytes.subarray(end))]
}

export async function openPlainStream(): Promise<PlainStream> {
  const worker = await createWorker()
  const router = await worker.createRouter({ mediaCodecs: routerCodecs() })
  const socket = createSocket('udp4').bind(0, LOOPBACK)
  await once(socket, 'listening')
  const transport = await router.createPlainTransport({ listenInfo: { protocol: 'udp', ip: LOOPBACK } })
  await transport.connect({ ip: LOOPBACK, port: socket.address().port })
  const producer = await transport.produce({
    kind: 'video',
    rtpParameters: { codecs: [CODEC], encodings: [{ ssrc: 1 }] },
  })
  const rtpCapabilities = viewerCapabilities(router.rtpCapabilities)
  const consumer = await transport.consume({ producerId: producer.id, rtpCapabilities })
  const { ssrc = 0, rtx } = consumer.rtpParameters.encodings?.[0] ?? {}
  let sequence = 0
  const stream: PlainStream = {
    transport,
    producer,
    consumer,
    media: [],
    rtx: [],
    rtcp: [],
    nextPacket: () => {
      const payload = Buffer.concat([Buffer.from(KEY_FRAME), Buffer.alloc(100, ++sequence)])
      return buildRtp({ ...CODEC, ssrc: 1, sequence, timestamp: 0, marker: true, extensions: [], payload })
    },
    send: (packet) => socket.send(packet, transport.tuple.localPort, LOOPBACK),
    forward: async (count) => {
      const total = stream.media.length + count
      for (let sent = 0; sent < count; sent++) stream.send(stream.nextPacket())
      const isDone = (): boolean => worker.died || stream.media.length >= total
      await waitFor(isDone, { what: 'forwarded packets', deadlineMs: 5_000, everyMs: 2 })
      assert.ok(!worker.died, 'the worker died')
    },
    sendFeedback: (format, body) => {
      const header = Buffer.concat([Buffer.of(0x80 | format, 205, 0, 2 + body.length / 4)], 12)
      header.writeUInt32BE(ssrc, 8)
      stream.send(Buffer.concat([header, body]))
    },
    [Symbol.asyncDispose]: async () => {
      worker.close()
      await socket[Symbol.asyncDispose]()
    },
  }
  socket.on('message', (bytes) => {
    const packet = parseRtp(bytes)
    if (packet === undefined) stream.rtcp.push(...splitCompound(bytes))
    else if (packet.ssrc === ssrc) stream.media.push(packet)
    else if (packet.ssrc === rtx?.ssrc) stream.rtx.push(packet)
  })
  return stream
}
