// SPDX-License-Identifier: Apache-2.0
// All rooms and viewers of a media worker share its process, so no packet may abort it.

import assert from 'node:assert/strict'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, runnerClaims, startRelay, throughProxy } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { openPlainStream } from './support/plain-stream.ts'
import { startPublisher } from './support/publisher.ts'

const LOOPBACK = '127.0.0.1'
const MAX_UDP_BYTES = 65_507
const SIZES = [2_052, 9_000, 33_000, 65_400]
/** The first bytes of STUN, DTLS data, RTP and RTCP (RFC 7983). */
const STARTS = ['000100002112a442', '17fefd0001', '9060', '81cd']
/** Receiver report, NACK, transport-wide feedback, FIR and extended report. */
const RTCP_TYPES = [0x9fc9, 0x81cd, 0x8fcd, 0x84ce, 0x80cf]

test("a publisher's oversized packets are dropped, and its next packet is forwarded", async () => {
  await using stream = await openPlainStream()
  await stream.forward(1)
  // The worker adds header extensions to the first, and removes the one that fills the second.
  stream.send(Buffer.concat([stream.nextPacket()], MAX_UDP_BYTES))
  const extended = Buffer.concat([stream.nextPacket().subarray(0, 16)], 40_100)
  extended.writeUInt16BE(10_000, 14)
  stream.send(extended)
  await stream.forward(1)
  assert.equal(stream.media.length, 2)
})

test("a viewer's oversized packets end no other viewer's stream", async () => {
  await using relay = await startRelay({ NESTRI_WORKERS: '1' })
  const { url, keys, mediaPort } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  const workers = await relay.workerPids()

  // The worker reads only what comes from a viewer's own address, so the viewer connects through this socket.
  await using socket = createSocket('udp4').bind(0, LOOPBACK)
  await once(socket, 'listening')
  let viewerPort = 0
  let oversized = 0
  socket.on('message', (packet, { port }) => {
    if (port !== mediaPort) viewerPort = port
    if (packet.length > 2_048) oversized++
    socket.send(packet, port === mediaPort ? viewerPort : mediaPort, LOOPBACK)
  })
  let ssrc = 0
  const seat = { url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) }
  using other = new TestViewer(seat)
  using sender = new TestViewer({
    ...seat,
    sendsRtcp: false,
    mapOffer: (sdp) => throughProxy(sdp, mediaPort, socket.address().port),
    onVideo: (packet) => void (ssrc = packet.ssrc),
  })
  await Promise.all([other.playing(), sender.playing()])

  for (const size of SIZES) {
    for (const type of RTCP_TYPES) {
      const packet = Buffer.alloc(size, 0xff)
      packet.writeUInt16BE(type, 0)
      packet.writeUInt16BE(size / 4 - 1, 2)
      packet.writeUInt32BE(ssrc, 8)
      const before = oversized
      sender.sendRtcp(packet)
      await waitFor(() => oversized > before, { what: 'the encrypted packet', deadlineMs: 5_000, everyMs: 2 })
    }
  }
  for (const size of [...SIZES, MAX_UDP_BYTES]) {
    for (const start of STARTS) socket.send(Buffer.concat([Buffer.from(start, 'hex')], size), mediaPort, LOOPBACK)
    await other.playing()
  }
  await other.playing(100)
  assert.equal(other.connections, 1)
  assert.deepEqual(await relay.workerPids(), workers)
})
