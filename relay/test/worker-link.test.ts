// SPDX-License-Identifier: Apache-2.0
// The messages between the relay and the real worker. worker-parity.test.ts covers FEC.

import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import type { LinkReport } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { workerBin } from 'mediasoup'
import type { RtpParameters } from 'mediasoup/types'
import { withKnownExtensions } from '../src/sfu/router-codecs.ts'
import { ViewerLink } from '../src/sfu/viewer-link.ts'
import { WORKER_TEXTS } from '../src/sfu/worker-binary.ts'
import { openPlainStream } from './support/plain-stream.ts'

const TRANSPORT_FEEDBACK = 15
const codecs = [{ mimeType: 'video/VP8', clockRate: 90_000, payloadType: 96 }]

test('a report says what arrived, what was lost and what is in flight', async () => {
  await using stream = await openPlainStream()
  const link = (await ViewerLink.of(stream.transport)) ?? assert.fail()
  const reports: LinkReport[] = []
  link.onReport((report) => reports.push(report))
  await link.setReports('all')
  await stream.forward(11)
  // Packets 1 to 6, from 640 ms on: a run of two lost ones, then four that arrive 1 ms apart.
  const feedback = ['0001', '0006', '00000a00', '0002', '2004', '04040404']
  stream.sendFeedback(TRANSPORT_FEEDBACK, Buffer.from(feedback.join(''), 'hex'))
  const report = await waitFor(() => reports[0], { what: 'a report', deadlineMs: 5_000, everyMs: 2 })
  const packets = (bytes: number) => bytes / (report.mediaBytes / 11)
  assert.deepEqual([report.lostBytes, report.receivedBytes, report.inFlightBytes].map(packets), [2, 4, 5])
  assert.equal(report.arrivedMs % 64, 4)
  assert.ok(report.ageMs > 0 && report.ageMs < 10_000)
})

test('padding starts and stops', async () => {
  await using stream = await openPlainStream()
  const link = (await ViewerLink.of(stream.transport)) ?? assert.fail()
  await link.padTo(2_000)
  await waitFor(() => stream.rtx.length > 10, { what: 'padding', deadlineMs: 5_000, everyMs: 2 })
  await link.padTo(0)
  await stream.forward(1)
  const padded = stream.rtx.length
  for (let round = 0; round < 20; round++) await stream.forward(1)
  assert.equal(stream.rtx.length, padded)
})

test('a moved consumer continues its stream with the packets of the other producer', async () => {
  await using stream = await openPlainStream()
  const { transport, consumer, media } = stream
  const link = (await ViewerLink.of(transport)) ?? assert.fail()
  const second = await transport.produce({ kind: 'video', rtpParameters: { codecs, encodings: [{ ssrc: 2 }] } })
  await stream.forward(1)
  await assert.rejects(link.move(consumer, second.id), /paused/)
  await consumer.pause()
  await assert.rejects(link.move(consumer, 'missing'), /not found/)
  await link.move(consumer, second.id)
  await consumer.resume()
  stream.send(stream.nextPacket())
  const packet = stream.nextPacket()
  packet.writeUInt32BE(2, 8)
  stream.send(packet)
  const next = await waitFor(() => media[1], { what: 'the next packet', deadlineMs: 5_000, everyMs: 2 })
  assert.equal(next.payload.at(-1), packet.at(-1))
  assert.equal(next.sequence, ((media[0]?.sequence ?? 0) + 1) & 0xffff)
})

test('the worker takes a stream with a header extension that only released relays know', async () => {
  await using stream = await openPlainStream()
  const headerExtensions = [
    { uri: 'urn:ietf:params:rtp-hdrext:toffset', id: 9 },
    { uri: 'http://www.webrtc.org/experiments/rtp-hdrext/playout-delay', id: 11 },
  ]
  const released = { codecs, headerExtensions, encodings: [{ ssrc: 2 }] } as RtpParameters
  await assert.rejects(stream.transport.produce({ kind: 'video', rtpParameters: released }), /toffset/)
  const { rtpParameters } = await stream.transport.produce({
    kind: 'video',
    rtpParameters: withKnownExtensions(released),
  })
  assert.deepEqual(
    rtpParameters.headerExtensions?.map(({ id }) => id),
    [11],
  )
})

test('the worker has the texts by which the relay tells it from an older one', async () => {
  const bytes = await readFile(workerBin)
  for (const text of Object.values(WORKER_TEXTS)) assert.ok(bytes.includes(text), text)
})
