// SPDX-License-Identifier: Apache-2.0
// The redundant packets of the real worker, read by a FlexFEC decoder. e2e/local/parity.test.ts has Chromium read them.

import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { after, test } from 'node:test'
import { buildRtp, parseRtp } from '@nestri/testing'
import { createWorker } from 'mediasoup'
import { PARITY_PAYLOAD_TYPE } from '../src/sdp/parity.ts'
import { routerCodecs, viewerCapabilities } from '../src/sfu/router-codecs.ts'
import { ViewerLink } from '../src/sfu/viewer-link.ts'

const CODECS = {
  video: { mimeType: 'video/VP8', clockRate: 90_000, payloadType: 96 },
  audio: { mimeType: 'audio/opus', clockRate: 48_000, channels: 2, payloadType: 96 },
}
/** A payload descriptor and the first byte of a key frame (RFC 7741). */
const VP8_KEY_FRAME = [0x90, 0, 0]
const LOOPBACK = '127.0.0.1'
const WIDE_SEQ_ID = 5
const RTP_HEADER_BYTES = 12
const FEC_AT = 20
const FEC_HEADER_BYTES = 24

const worker = await createWorker()
const stack = new AsyncDisposableStack()
stack.defer(() => worker.close())
after(async () => await stack.disposeAsync())
const router = await worker.createRouter({ mediaCodecs: routerCodecs() })

const range = (length: number, from = 0): number[] => Array.from({ length }, (_, index) => from + index)
const seqOf = (packet: Buffer): number => packet.readUInt16BE(2)
const isRow = (packet: Buffer): boolean => packet[1] === PARITY_PAYLOAD_TYPE
const wideSeqOf = (packet: Buffer): Uint8Array => parseRtp(packet)?.extensions.get(WIDE_SEQ_ID) ?? assert.fail()

/** Returns a function that sends frames, given as sequence numbers, and resolves to all that the consumer sent. */
async function openStream(
  kind: 'video' | 'audio',
): Promise<(percent: number, frames: number[][]) => Promise<Buffer[]>> {
  const socket = stack.use(createSocket('udp4').bind(0, LOOPBACK))
  await once(socket, 'listening')
  const transport = await router.createPlainTransport({ listenInfo: { protocol: 'udp', ip: LOOPBACK } })
  await transport.connect({ ip: LOOPBACK, port: socket.address().port })
  const producer = await transport.produce({
    kind,
    rtpParameters: { codecs: [CODECS[kind]], encodings: [{ ssrc: 1 }] },
  })
  const rtpCapabilities = viewerCapabilities(router.rtpCapabilities)
  const consumer = await transport.consume({ producerId: producer.id, rtpCapabilities })
  const link = (await ViewerLink.of(transport)) ?? assert.fail("this is upstream's worker")
  const sent: Buffer[] = []
  socket.on('message', (packet) => {
    if (isRow(packet) || parseRtp(packet)?.ssrc === consumer.rtpParameters.encodings?.[0]?.ssrc) sent.push(packet)
  })
  const forwarded = (): number => new Set(sent.filter((packet) => !isRow(packet)).map(seqOf)).size
  return async (percent, frames) => {
    await link.setFec(consumer, percent)
    for (const [index, frame] of frames.entries()) {
      for (const sequence of frame) {
        const payload = Buffer.from([...VP8_KEY_FRAME, ...range(1_000 + ((sequence * 37) % 100), sequence)])
        const marker = sequence === frame.at(-1)
        const timestamp = index * 1_500
        const packet = buildRtp({ payloadType: 96, ssrc: 1, sequence, timestamp, marker, extensions: [], payload })
        const before = forwarded()
        socket.send(packet, transport.tuple.localPort, LOOPBACK)
        while (forwarded() === before) await once(socket, 'message', { signal: AbortSignal.timeout(5_000) })
      }
    }
    // When the worker answers, it has also sent what follows the last packet.
    await consumer.getStats()
    await new Promise(setImmediate)
    return sent.splice(0)
  }
}

function coveredBy(fec: Buffer): number[] {
  const bits = fec.readUIntBE(18, 6).toString(2).padStart(48, '0')
  assert.deepEqual([bits[0], bits[16]], ['0', '1'])
  const mask = bits.slice(1, 16) + bits.slice(17)
  return range(mask.length).flatMap((offset) => (mask[offset] === '1' ? (fec.readUInt16BE(16) + offset) & 0xffff : []))
}

function restore(fec: Buffer, seq: number, others: Buffer[]): Buffer {
  const packet = Buffer.concat([fec.subarray(0, RTP_HEADER_BYTES), fec.subarray(FEC_HEADER_BYTES)])
  let length = fec.readUInt16BE(2)
  for (const other of others) {
    for (let at = 0; at < other.length; at++) packet[at] = (packet[at] ?? 0) ^ (other[at] ?? 0)
    length ^= other.length - RTP_HEADER_BYTES
  }
  packet[0] = (packet.readUInt8(0) & 0x3f) | 0x80
  packet.writeUInt16BE(seq, 2)
  fec.copy(packet, 8, 12, 16)
  return packet.subarray(0, RTP_HEADER_BYTES + length)
}

/** The video packets that a receiver ends up with, by sequence number, with zeroed transport-wide numbers. */
function decode(received: Buffer[]): Map<number, Buffer> {
  const media = new Map(
    received.filter((one) => !isRow(one)).map((one) => [seqOf(one), Buffer.from(one)] as [number, Buffer]),
  )
  for (const packet of media.values()) wideSeqOf(packet).fill(0)
  for (let known = -1; known < media.size;) {
    known = media.size
    for (const fec of received.filter(isRow).map((row) => row.subarray(FEC_AT))) {
      const [missing, ...more] = coveredBy(fec).filter((seq) => !media.has(seq))
      const others = coveredBy(fec).flatMap((seq) => media.get(seq) ?? [])
      if (missing !== undefined && more.length === 0) media.set(missing, restore(fec, missing, others))
    }
  }
  return media
}

test('any two lost packets of a frame are restored byte for byte, with 35 % parity', async () => {
  for (const size of [11, 24]) {
    const sent = await (await openStream('video'))(35, [range(size)])
    const whole = decode(sent)
    assert.equal(whole.size, size)
    for (const first of range(sent.length)) {
      for (const second of range(first)) assert.deepEqual(decode(sent.toSpliced(first, 1).toSpliced(second, 1)), whole)
    }
  }
})

test('parity covers large frames, gaps, late packets and wrapping sequence numbers', async () => {
  const send = await openStream('video')
  const [first = assert.fail()] = await send(0, [[0]])
  // The consumer numbers its packets from a random start, and follows only small jumps.
  const start = 0x1_0000 - seqOf(first) - 5
  await send(0, [range(Math.floor((start - 1) / 1_000), 1).map((step) => step * 1_000)])
  const frames = [range(60), [60, 61, 63, 64, 62, 65, 66, 67], [...range(4, 68), 113, ...range(8, 200)]]
  const sent = await send(
    40,
    frames.map((frame) => frame.map((seq) => start + seq)),
  )
  const whole = decode(sent)
  assert.ok(whole.has(0xffff) && whole.has(0))
  for (const lost of range(sent.length)) assert.deepEqual(decode(sent.toSpliced(lost, 1)), whole)
})

test('parity keeps to its share at any frame size, has transport-wide numbers, and stops', async () => {
  for (const size of [1, 3, 12, 100]) {
    const send = await openStream('video')
    const sent = await send(
      20,
      range(300 / size).map((frame) => range(size, frame * size)),
    )
    const parityBytes = Buffer.concat(sent.filter(isRow)).length
    const share = parityBytes / (Buffer.concat(sent).length - parityBytes)
    assert.ok(Math.abs(share - 0.2) < 0.005, `${share} with frames of ${size} packets`)
    const wideSeqs = sent.map((packet) => Buffer.from(wideSeqOf(packet)).readUInt16BE())
    assert.ok(wideSeqs.every((seq, index) => seq > (wideSeqs[index - 1] ?? 0)))
    assert.equal((await send(0, [range(12, 300)])).length, 12)
  }
})

test('each sound packet is repeated unchanged after the next one', async () => {
  const send = await openStream('audio')
  const [first, second, firstAgain, , secondAgain, ...rest] = await send(100, [[1], [2], [3]])
  assert.notDeepEqual(first, second)
  assert.deepEqual([firstAgain, secondAgain, rest], [first, second, []])
  assert.equal((await send(0, [[4], [5]])).length, 2)
})
