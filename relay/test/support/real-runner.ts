// SPDX-License-Identifier: Apache-2.0
// A real runner that streams into the relay's ingest and worker. The test does the signalling, so it decides when the
// second rendition is asked for.

import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { fileURLToPath } from 'node:url'
import { parseMessage, runnerMessage } from '@nestri/protocol'
import type { RelayToRunner, RunnerMessage } from '@nestri/protocol'
import { createLogger, spawnChild, waitFor } from '@nestri/runtime'
import { baseEnv } from '@nestri/testing'
import type { Consumer, Producer, Router } from 'mediasoup/types'
import { WebSocketServer } from 'ws'
import { writeIngestAnswer } from '../../src/sdp/runner-answer.ts'
import { readIngestOffer } from '../../src/sdp/runner-offer.ts'
import { Ingest } from '../../src/sfu/ingest.ts'
import { MediaWorkers } from '../../src/sfu/media-workers.ts'
import { routerCodecs } from '../../src/sfu/router-codecs.ts'
import type { TransportLocation } from '../../src/sfu/transport.ts'

const MAIN = fileURLToPath(new URL('../../../streamer/src/runner/main.ts', import.meta.url))
const ROOM = {
  ...baseEnv(),
  NESTRI_ROOM: 'demo',
  NESTRI_AUTH: 'open',
  NESTRI_CAPTURE: 'test',
  AUDIO_CAPTURE_METHOD: 'none',
  VIDEO_ENCODER_TYPE: 'software',
  VIDEO_BITRATE_MIN: '100',
  RESOLUTION: '640x360',
  FRAMERATE: '10',
}

/** What a producer has received. */
export interface Received {
  producer: Producer
  packets: { sequenceNumber: number; timestamp: number }[]
  /** RTP timestamps. */
  frames: Set<number>
  keyFrames: Set<number>
  senderReports: number
  consume: (onPacket?: (packet: Buffer) => void) => Promise<Consumer>
}

export interface RealRunner extends AsyncDisposable {
  send: (message: RelayToRunner) => void
  messages: RunnerMessage[]
  encoderPid: () => number
  /** Answers the next offer, and waits for video. */
  connect: () => Promise<{ first: Received; second: Received | undefined }>
}

/** Starts a small, slow room; `env` changes it. */
export async function openRealRunner(env: Readonly<Record<string, string>> = {}): Promise<RealRunner> {
  await using stack = new AsyncDisposableStack()
  const location = await openLocation(stack)
  const server = stack.adopt(new WebSocketServer({ host: '127.0.0.1', port: 0 }), (one) => one.close())
  await once(server, 'listening')
  const messages: RunnerMessage[] = []
  const send = (message: RelayToRunner): void => {
    for (const socket of server.clients) socket.send(JSON.stringify(message))
  }
  server.on('connection', (socket) =>
    socket.on('message', (data: Buffer) => {
      const message = parseMessage(runnerMessage, data.toString())
      messages.push(message)
      send(message.type === 'announce' ? { type: 'admitted', room: message.room, id: 'one' } : { type: 'heartbeat' })
    }),
  )
  const lines: string[] = []
  const child = spawnChild({
    name: 'runner',
    command: process.execPath,
    args: ['--conditions=source', MAIN],
    env: { ...ROOM, RELAY_URL: `ws://127.0.0.1:${(server.address() as AddressInfo).port}`, ...env },
    onStderr: (line) => lines.push(line),
  })
  stack.defer(async () => void (await child.stop({ graceMs: 5_000 })))
  let answered = 0
  const connect: RealRunner['connect'] = async () => {
    const nextOffer = () => {
      if (child.status !== undefined) throw new Error(`the runner ended:\n${lines.slice(-12).join('\n')}`)
      return messages.filter((one) => one.type === 'offer')[answered]
    }
    const { sdp, negotiation } = await waitFor(nextOffer, { what: 'an offer', deadlineMs: 30_000 })
    answered += 1
    const offer = readIngestOffer(sdp)
    const { video, second, description } = await Ingest.open(location, { offer, peer: 'runner' })
    if (video === undefined) throw new Error('the offer has no video')
    const first = await trace(video, location.router)
    send({ type: 'answer', negotiation, sdp: writeIngestAnswer(offer, description, '1') })
    await waitFor(() => first.frames.size > 2, { what: 'video', deadlineMs: 20_000 })
    return { first, second: second && (await trace(second, location.router)) }
  }
  const encoderPid = (): number => {
    const line = lines.findLast((one) => one.includes('encoder process started')) ?? ''
    return (JSON.parse(line) as { pid: number }).pid
  }
  const opened = stack.move()
  return { send, messages, encoderPid, connect, [Symbol.asyncDispose]: async () => await opened.disposeAsync() }
}

async function openLocation(stack: AsyncDisposableStack): Promise<TransportLocation> {
  const workers = stack.use(
    await MediaWorkers.open({
      count: 1,
      firstPort: 0,
      listenAddresses: ['127.0.0.1'],
      pipeAddress: '127.0.0.1',
      ownAddresses: () => ['127.0.0.1'],
      exposure: () => ({ addresses: [], ports: new Map() }),
      pipePorts: undefined,
      workerBin: undefined,
      log: createLogger('test', 'silent'),
    }),
  )
  const [slot] = workers.slots
  if (slot === undefined) throw new Error('no media worker was started')
  return { workers, slot, router: await slot.worker.createRouter({ mediaCodecs: routerCodecs() }) }
}

async function trace(producer: Producer, router: Router): Promise<Received> {
  const consume: Received['consume'] = async (onPacket) => {
    const socket = createSocket('udp4', onPacket).bind(0, '127.0.0.1')
    await once(socket, 'listening')
    router.observer.once('close', () => socket.close())
    const transport = await router.createPlainTransport({ listenInfo: { protocol: 'udp', ip: '127.0.0.1' } })
    await transport.connect({ ip: '127.0.0.1', port: socket.address().port })
    return await transport.consume({ producerId: producer.id, rtpCapabilities: router.rtpCapabilities })
  }
  const received: Received = {
    producer,
    packets: [],
    frames: new Set(),
    keyFrames: new Set(),
    senderReports: 0,
    consume,
  }
  producer.on('trace', ({ type, info }) => {
    if (type === 'sr') {
      received.senderReports += 1
      return
    }
    const packet = info?.['rtpPacket'] as Received['packets'][number]
    received.packets.push(packet)
    received.frames.add(packet.timestamp)
    if (type === 'keyframe') received.keyFrames.add(packet.timestamp)
  })
  await producer.enableTraceEvent(['rtp', 'keyframe', 'sr'])
  return received
}
