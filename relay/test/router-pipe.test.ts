// SPDX-License-Identifier: Apache-2.0
// Pipes between two real media workers.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { waitFor } from '@nestri/runtime'
import { createWorker } from 'mediasoup'
import { pipeRouters } from '../src/sfu/router-pipe.ts'

const OPUS = { mimeType: 'audio/opus', clockRate: 48_000, channels: 2 } as const

test('a worker that ends while its pipe is being paused does not end the relay with "Channel closed"', async (t) => {
  const [near, far] = await Promise.all([createWorker(), createWorker()])
  t.after(() => {
    near.close()
    far.close()
  })
  const options = { mediaCodecs: [{ kind: 'audio' as const, ...OPUS }] }
  const [from, router] = await Promise.all([near.createRouter(options), far.createRouter(options)])
  const transport = await from.createPlainTransport({ listenInfo: { protocol: 'udp', ip: '127.0.0.1' } })
  const rtpParameters = { codecs: [{ ...OPUS, payloadType: 111 }], encodings: [{ ssrc: 1 }] }
  const { id } = await transport.produce({ kind: 'audio', rtpParameters })
  const { pipeConsumer, pipeProducer } = await pipeRouters(from, { producerId: id, router })
  assert.ok(pipeConsumer && pipeProducer)

  assert.equal((await pipeConsumer.dump()).paused, true)
  await pipeConsumer.resume()
  await pipeConsumer.pause()
  assert.equal((await pipeProducer.dump()).paused, true)
  await pipeConsumer.resume()
  assert.equal((await pipeProducer.dump()).paused, false)

  pipeConsumer.observer.once('pause', () => far.close())
  await pipeConsumer.pause()
  // A rejection that nobody handles fails the test by then.
  await setImmediate()
  assert.ok(pipeConsumer.closed)
})

const VP8 = { mimeType: 'video/VP8', clockRate: 90_000, rtcpFeedback: [{ type: 'nack' }] }
const KEY_FRAME_PACKETS = 1_000

/** A full RTP packet of VP8 that ends with its number. Number 0 begins a key frame. */
function vp8Packet(number: number): Buffer {
  const packet = Buffer.alloc(1_200)
  packet.set([0x80, 96])
  packet.writeUInt16BE(number, 2)
  packet.writeUInt32BE(1, 8)
  packet[12] = number === 0 ? 0x10 : 0
  packet.writeUInt16BE(number, packet.length - 2)
  return packet
}

for (const [kernel, options] of [
  ['grants the buffers', {}],
  ['grants only small buffers', { listenInfo: { protocol: 'udp', ip: '127.0.0.1', recvBufferSize: 212_992 } }],
] as const) {
  test(`a key frame of 1,000 packets reaches a busy worker whole if the kernel ${kernel}`, async (t) => {
    const [near, far] = await Promise.all([createWorker(), createWorker()])
    t.after(() => {
      near.close()
      far.close()
    })
    const codecs = { mediaCodecs: [{ kind: 'video' as const, mimeType: VP8.mimeType, clockRate: VP8.clockRate }] }
    const [from, router] = await Promise.all([near.createRouter(codecs), far.createRouter(codecs)])
    // oxlint-disable-next-line no-restricted-properties -- the test makes and counts the packets
    const [input, output] = await Promise.all([from.createDirectTransport(), router.createDirectTransport()])
    const rtpParameters = { codecs: [{ ...VP8, payloadType: 96 }], encodings: [{ ssrc: 1 }] }
    const producer = await input.produce({ kind: 'video', rtpParameters })
    const { pipeConsumer } = await pipeRouters(from, { producerId: producer.id, router, ...options })
    await pipeConsumer?.resume()
    const consumer = await output.consume({ producerId: producer.id, rtpCapabilities: router.rtpCapabilities })
    const missing = new Set(Array.from({ length: KEY_FRAME_PACKETS }, (_, number) => number))
    consumer.on('rtp', (packet) => missing.delete(packet.readUInt16BE(packet.length - 2)))

    let sent = 0
    process.kill(far.pid, 'SIGSTOP')
    try {
      while (sent < KEY_FRAME_PACKETS) producer.send(vp8Packet(sent++))
      // The worker answers after it has forwarded them.
      await producer.getStats()
    } finally {
      process.kill(far.pid, 'SIGCONT')
    }
    const isWhole = (): boolean => {
      // Later packets show the far end what it has missed.
      producer.send(vp8Packet(sent++))
      return missing.size === 0
    }
    await waitFor(isWhole, { what: 'the whole frame', deadlineMs: 10_000, everyMs: 50 }).catch(() =>
      assert.fail(`${missing.size} packets are missing`),
    )
  })
}
