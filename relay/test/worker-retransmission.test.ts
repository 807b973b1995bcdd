// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { globSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { ROOT } from '@nestri/testing'
import { consumerCounters, producerCounters } from '../src/sfu/stream-counters.ts'
import { openPlainStream } from './support/plain-stream.ts'
import type { PlainStream } from './support/plain-stream.ts'

const NACK = 1
/** One request names a packet and the 16 after it. */
const BURST = 17
const EXTENDED_REPORT = 207
const [REFERENCE_TIME, ANSWER] = [4, 5]

/** An extended report with one block (RFC 3611), from the SSRC 0 like those of mediasoup up to 3.32. */
function olderReport(type: number, words: number[]): Buffer {
  const packet = Buffer.alloc(12 + 4 * words.length)
  packet.set([0x80, EXTENDED_REPORT, 0, 2 + words.length, 0, 0, 0, 0, type, 0, 0, words.length])
  for (const [index, word] of words.entries()) packet.writeUInt32BE(word, 12 + 4 * index)
  return packet
}

/** Waits for the worker's first report block of this type, and returns what follows its header. */
async function blockOf({ rtcp }: PlainStream, type: number): Promise<Buffer> {
  const find = (): Buffer | undefined => {
    for (const packet of rtcp.filter((bytes) => bytes[1] === EXTENDED_REPORT)) {
      for (let at = 8; at < packet.length; at += 4 * (packet.readUInt16BE(at + 2) + 1)) {
        if (packet[at] === type) return packet.subarray(at + 4)
      }
    }
    return undefined
  }
  return await waitFor(find, { what: `a report block of type ${type}`, deadlineMs: 5_000, everyMs: 2 })
}

test('a burst of lost packets is retransmitted whole, before the next packet', async () => {
  await using stream = await openPlainStream()
  await stream.forward(BURST)
  const lost = stream.media.map(({ payload }) => payload)
  const request = Buffer.alloc(4, 0xff)
  request.writeUInt16BE(stream.media[0]?.sequence ?? 0)
  stream.sendFeedback(NACK, request)
  await stream.forward(1)
  assert.deepEqual(
    stream.rtx.map(({ payload }) => payload.subarray(2)),
    lost,
  )
})

test('the counters of a stream have whole packets, and count retransmissions separately', async () => {
  await using stream = await openPlainStream()
  await stream.forward(BURST)
  const before = (await consumerCounters(stream.consumer)) ?? assert.fail()
  const received = (await producerCounters(stream.producer)) ?? assert.fail()
  assert.deepEqual([received.packets, received.bytes], [BURST, BURST * stream.nextPacket().length])
  assert.ok(before.bytes > received.bytes, 'the worker adds header extensions')
  const request = Buffer.alloc(4, 0xff)
  request.writeUInt16BE(stream.media[0]?.sequence ?? 0)
  stream.sendFeedback(NACK, request)
  await waitFor(() => stream.rtx.length === BURST, { what: 'retransmissions', deadlineMs: 5_000, everyMs: 2 })
  const { packets, bytes, retransmitted, nacks } = (await consumerCounters(stream.consumer)) ?? assert.fail()
  assert.deepEqual({ packets, retransmitted, nacks }, { packets: BURST, retransmitted: BURST, nacks: 1 })
  assert.equal(bytes - before.bytes, before.bytes - BURST * (stream.media[0]?.payload.length ?? 0), 'only headers')
})

test("an older relay's reference time is answered with the SSRC of the stream", async () => {
  await using stream = await openPlainStream()
  await stream.forward(1)
  stream.send(olderReport(REFERENCE_TIME, [0x11_22_33_44, 0x55_66_77_88]))
  const answer = await blockOf(stream, ANSWER)
  assert.deepEqual([answer.readUInt32BE(0), answer.readUInt32BE(4)], [stream.media[0]?.ssrc, 0x33_44_55_66])
})

test("an older relay's answer, which names the stream, gives the round trip", async () => {
  await using stream = await openPlainStream()
  const ssrc = stream.producer.rtpParameters.encodings?.[0]?.ssrc ?? 0
  await stream.forward(1)
  const referenceTime = await blockOf(stream, REFERENCE_TIME)
  // mediasoup shows the round trip only after a sender report.
  const senderReport = Buffer.concat([Buffer.of(0x80, 200, 0, 6, 0, 0, 0, ssrc), referenceTime.subarray(0, 8)], 28)
  stream.send(Buffer.concat([senderReport, olderReport(ANSWER, [ssrc, referenceTime.readUInt32BE(2), 1])]))
  await stream.forward(1)
  const { roundTripSeconds = 0 } = (await producerCounters(stream.producer)) ?? assert.fail()
  assert.ok(roundTripSeconds > 0 && roundTripSeconds < 10, String(roundTripSeconds))
})

// A running worker has spare bytes after most packets, so only its class shows the overrun.
test('encoding a retransmission writes nothing beyond the packet', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-rtx-'))
  const source = `${ROOT}node_modules/mediasoup/worker`
  const run = (program: string, ...args: string[]) => execFileSync(program, args, { cwd: source, encoding: 'utf8' })
  const style = ['--cpp', '--cpp-field-case-style', 'lower', '--scoped-enums', '--filename-suffix', '']
  const schemas = Map.groupBy(globSync('**/*.fbs', { cwd: `${source}/fbs` }), (path) => dirname(path))
  for (const [part, paths] of schemas) {
    run('flatc', ...style, '--keep-prefix', '-o', `${folder.path}/FBS/${part}`, ...paths.map((path) => `fbs/${path}`))
  }
  const headers = ['include', folder.path, `${ROOT}relay/worker/subprojects/unordered-dense/include`]
  const sources = ['src/RTC/RTP/Packet.cpp', 'src/RTC/Serializable.cpp', 'src/MediaSoupErrors.cpp']
  const program = `${folder.path}/rtx-bounds`
  run(
    'c++',
    ...headers.map((path) => `-I${path}`),
    ...sources.flatMap((path) => ['-include', path]),
    // The rest of the worker is never called.
    '-Wl,--unresolved-symbols=ignore-all',
    '-static',
    '-std=c++20',
    '-w',
    '-DMS_LITTLE_ENDIAN',
    `${ROOT}relay/worker/tests/rtx_bounds.cpp`,
    `-o${program}`,
  )
  assert.equal(run(program), 'safe')
})
