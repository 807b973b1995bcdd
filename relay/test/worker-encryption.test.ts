// SPDX-License-Identifier: Apache-2.0
// The worker encrypts a viewer's packets when they leave, one viewer after the other. Each viewer decrypts every one, once
// and in order, over the roll-over of the sequence numbers (RFC 3711 §3.3.1) and while others leave. The handshake
// before that fits the MTU.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import test from 'node:test'
import { waitFor, withDeadline } from '@nestri/runtime'
import { buildRtp, parseRtp } from '@nestri/testing'
import '@nestri/testing/end-process'
import { createWorker } from 'mediasoup'
import type { Consumer, Router, WebRtcServer, WebRtcTransport } from 'mediasoup/types'
import { PeerConnection } from 'node-datachannel'
import type { Track } from 'node-datachannel'
import { readViewerAnswer, writeViewerOffer } from '../src/sdp/viewer-offer.ts'
import type { ViewerSection } from '../src/sdp/viewer-offer.ts'

const IP = '127.0.0.1'
const SSRC = 0x0bad_cafe
const PAYLOAD_TYPE = 100
const OPUS = { mimeType: 'audio/opus', clockRate: 48_000, channels: 2 } as const
/** Sizes of one burst's payloads: equal ones, shorter and longer ones between. */
const SIZES = [1200, 1200, 1200, 700, 1200, 1199, 1, 1200, 40, 1400, 1200, 3]
const BURSTS = 40
const BURST_INTERVAL_MS = 8
/** Numbers left out after each burst: all bursts together go once around. */
const SKIPPED = 2_000

/** The payload of packet `number`: bytes that depend on number and place. */
function payloadOf(number: number): Buffer {
  const length = SIZES[number % SIZES.length] ?? 0
  return Buffer.from(Array.from({ length }, (_, place) => (number * 31 + place * 7) & 0xff))
}

function packetOf(number: number): Buffer {
  const sequence = number + SKIPPED * Math.floor(number / SIZES.length)
  const header = { payloadType: PAYLOAD_TYPE, ssrc: SSRC, marker: false, extensions: [] }
  return buildRtp({ ...header, sequence, timestamp: number * 480, payload: payloadOf(number) })
}

interface Viewer {
  transport: WebRtcTransport
  consumer: Consumer
  peer: PeerConnection
  /** Kept, or it is collected and closed. */
  track: Track | undefined
  sequences: number[]
  payloads: Uint8Array[]
}

/** `viaPort` is told to the viewer in place of the worker's. */
async function join(router: Router, webRtcServer: WebRtcServer, producerId: string, viaPort?: number): Promise<Viewer> {
  const transport = await router.createWebRtcTransport({ webRtcServer })
  const consumer = await transport.consume({ producerId, rtpCapabilities: router.rtpCapabilities, mid: 'audio' })
  const peer = new PeerConnection('viewer', { iceServers: [], bindAddress: IP, disableAutoNegotiation: true })
  const viewer: Viewer = { transport, consumer, peer, track: undefined, sequences: [], payloads: [] }
  peer.onTrack((track) => {
    viewer.track = track
    track.onMessage((bytes) => {
      const packet = parseRtp(bytes)
      if (packet === undefined) return
      viewer.sequences.push(packet.sequence)
      viewer.payloads.push(packet.payload)
    })
  })
  const { iceParameters, iceCandidates, dtlsParameters } = transport
  const fingerprint = dtlsParameters.fingerprints.find(({ algorithm }) => algorithm === 'sha-256')?.value ?? ''
  const sections: ViewerSection[] = [
    { use: 'media', kind: 'audio', mid: 'audio', parameters: consumer.rtpParameters, active: true },
  ]
  const { usernameFragment, password } = iceParameters
  const candidates = iceCandidates.map((candidate) => ({ ...candidate, port: viaPort ?? candidate.port }))
  const description = { usernameFragment, password, fingerprint, candidates, sctp: undefined }
  const offer = writeViewerOffer({ sessionId: '1', version: 1, transport: description, sections, streams: 'one' })
  const answered = new Promise<string>((resolve) => peer.onLocalDescription(resolve))
  peer.setRemoteDescription(offer, 'offer')
  peer.setLocalDescription('answer')
  const { role, fingerprint: value } = readViewerAnswer(await answered, sections)
  const connected = new Promise<void>((resolve) => {
    transport.on('dtlsstatechange', (state) => {
      if (state === 'connected') resolve()
    })
  })
  await transport.connect({ dtlsParameters: { role, fingerprints: [{ algorithm: 'sha-256', value }] } })
  await withDeadline(connected, 10_000, 'the DTLS handshake')
  return viewer
}

test('every viewer decrypts every packet in order, while others leave', { timeout: 40_000 }, async (t) => {
  const worker = await createWorker({ logLevel: 'warn' })
  t.after(() => worker.close())
  const router = await worker.createRouter({ mediaCodecs: [{ kind: 'audio', ...OPUS }] })
  const server = await worker.createWebRtcServer({ listenInfos: [{ protocol: 'udp', ip: IP }] })
  const origin = createSocket('udp4')
  origin.bind(0, IP)
  await once(origin, 'listening')
  t.after(() => origin.close())
  const ingest = await router.createPlainTransport({ listenInfo: { protocol: 'udp', ip: IP }, comedia: false })
  await ingest.connect({ ip: IP, port: origin.address().port })
  const producer = await ingest.produce({
    kind: 'audio',
    rtpParameters: {
      codecs: [{ ...OPUS, payloadType: PAYLOAD_TYPE, parameters: {}, rtcpFeedback: [] }],
      encodings: [{ ssrc: SSRC }],
    },
  })
  const viewers = await Promise.all(Array.from({ length: 5 }, async () => await join(router, server, producer.id)))
  t.after(() => viewers.forEach(({ peer }) => peer.close()))
  const [first, second, ...others] = viewers

  const total = BURSTS * SIZES.length
  let sent = 0
  const timer = setInterval(() => {
    for (const _ of SIZES) origin.send(packetOf(sent++), ingest.tuple.localPort, IP)
    // Those who leave have packets that wait to be encrypted.
    if (sent === total / 4) first?.consumer.close()
    if (sent === total / 2) second?.transport.close()
    if (sent === total) clearInterval(timer)
  }, BURST_INTERVAL_MS)
  t.after(() => clearInterval(timer))
  await waitFor(() => others.every(({ payloads }) => payloads.length >= total), {
    what: `${total} packets at each of ${others.length} viewers`,
    deadlineMs: 10_000,
  })
  for (const { payloads, sequences } of others) {
    assert.equal(payloads.length, total)
    payloads.forEach((payload, number) => {
      assert.ok(payloadOf(number).equals(payload), `packet ${number} arrived changed or out of order`)
    })
    assert.ok(
      sequences.some((sequence, index) => sequence < (sequences[index - 1] ?? 0)),
      'the sequence numbers did not roll over',
    )
  }
  assert.equal(worker.died, false)
})

test('a handshake with a large certificate is split into datagrams that fit the MTU', async (t) => {
  const [mtuBytes, commentBytes, handshakeRecord] = [1_200, 3_000, 22]
  using folder = mkdtempDisposableSync(`${tmpdir()}/nestri-dtls-`)
  const [dtlsCertificateFile, dtlsPrivateKeyFile] = [`${folder.path}/certificate`, `${folder.path}/key`]
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', dtlsPrivateKeyFile]
  const content = ['-subj', '/CN=test', '-addext', `nsComment=${'x'.repeat(commentBytes)}`]
  execFileSync('openssl', ['req', '-x509', ...key, ...content, '-out', dtlsCertificateFile], { stdio: 'pipe' })
  const worker = await createWorker({ dtlsCertificateFile, dtlsPrivateKeyFile })
  t.after(() => worker.close())
  const router = await worker.createRouter({ mediaCodecs: [{ kind: 'audio', ...OPUS }] })
  const server = await worker.createWebRtcServer({ listenInfos: [{ protocol: 'udp', ip: IP }] })
  const workerPort = (await server.dump()).udpSockets[0]?.port
  const ingest = await router.createPlainTransport({ listenInfo: { protocol: 'udp', ip: IP } })
  const producer = await ingest.produce({
    kind: 'audio',
    rtpParameters: { codecs: [{ ...OPUS, payloadType: PAYLOAD_TYPE }], encodings: [{ ssrc: SSRC }] },
  })
  await using proxy = createSocket('udp4').bind(0, IP)
  await once(proxy, 'listening')
  const sizes: number[] = []
  let viewerPort = 0
  proxy.on('message', (bytes, { port }) => {
    if (port !== workerPort) viewerPort = port
    else if (bytes[0] === handshakeRecord) sizes.push(bytes.length)
    proxy.send(bytes, port === workerPort ? viewerPort : workerPort, IP)
  })
  const { peer } = await join(router, server, producer.id, proxy.address().port)
  peer.close()
  assert.ok(sizes.reduce((sum, size) => sum + size, 0) > commentBytes, sizes.join(' '))
  assert.ok(Math.max(...sizes) <= mtuBytes, sizes.join(' '))
})
