// SPDX-License-Identifier: Apache-2.0
// Brings a room's streams into JavaScript for the viewers on WebSockets. Each stream is taken from the worker and
// encoded once, however many sockets get it, and only while one does.

import { encodeSocketMessage, HEADER_EXTENSIONS } from '@nestri/protocol'
import type { DecoderName } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { Consumer, DirectTransport, Producer, Router } from 'mediasoup/types'
import { fullBucket, takeToken } from '../flow/token-bucket.ts'
import { depacketize } from '../socket/depacketize.ts'
import { FrameAssembler } from '../socket/frame-assembler.ts'
import { readRtpPacket } from '../socket/rtp-packet.ts'
import type { RtpPacket } from '../socket/rtp-packet.ts'
import type { SocketPacket } from '../socket/socket-sender.ts'
import { viewerCapabilities, withoutTransportFeedback } from './router-codecs.ts'
import { throttled } from './throttled.ts'

/** Above what real streams have: 200 Mbit/s, and Opus packets of 2.5 ms. */
const PACKETS_PER_SECOND = { video: 25_000, audio: 500 }
const FRAME_RATE = { perSecond: 300, burst: 300 }

type Listener = (packet: SocketPacket) => void

/** One listener's use of a stream. */
export interface Tapped {
  requestKeyFrame: () => void
  stop: () => void
}

interface Tap {
  listeners: Set<Listener>
  opened: Promise<{ transport: DirectTransport; consumer: Consumer }>
}

export class MediaTaps {
  readonly #router: () => Promise<Router>
  readonly #log: Logger
  readonly #taps = new Map<Producer, Tap>()

  /** @param router the router that the room's producers are on */
  constructor(router: () => Promise<Router>, log: Logger) {
    this.#router = router
    this.#log = log
  }

  /** Calls `listener` with each frame of a video that needs `decoder`, or with each packet of a sound. */
  listen(producer: Producer, decoder: DecoderName | undefined, listener: Listener): Tapped {
    const tap = this.#taps.get(producer) ?? this.#add(producer, decoder)
    tap.listeners.add(listener)
    // A failure to open is logged once, in `#add`. A request fails only if the stream has ended.
    const ignore = (): void => undefined
    return {
      requestKeyFrame: () =>
        void tap.opened.then(async ({ consumer }) => await consumer.requestKeyFrame()).catch(ignore),
      stop: () => {
        if (!tap.listeners.delete(listener) || tap.listeners.size > 0) return
        this.#taps.delete(producer)
        tap.opened.then(({ transport }) => transport.close(), ignore)
      },
    }
  }

  #add(producer: Producer, decoder: DecoderName | undefined): Tap {
    const listeners = new Set<Listener>()
    const toPackets = decoder === undefined ? audioPackets : videoPackets(decoder)
    const opened = this.#open(producer, (rtp) => {
      for (const packet of toPackets(rtp)) for (const listener of listeners) listener(packet)
    })
    opened.catch((error: unknown) => {
      if (!producer.closed) this.#log.warn({ err: error }, 'stream could not be opened for WebSockets')
    })
    const tap = { listeners, opened }
    this.#taps.set(producer, tap)
    return tap
  }

  async #open(producer: Producer, onPacket: (packet: RtpPacket) => void): Tap['opened'] {
    const router = await this.#router()
    const transport = await router.createDirectTransport()
    try {
      const rtpCapabilities = withoutTransportFeedback(viewerCapabilities(router.rtpCapabilities))
      const consumer = await transport.consume({
        producerId: producer.id,
        rtpCapabilities,
        paused: true,
        enableRtx: false,
      })
      const { headerExtensions = [] } = consumer.rtpParameters
      const captureTimeId = headerExtensions.find(({ uri }) => uri === HEADER_EXTENSIONS.absCaptureTime.uri)?.id
      const onRtp = (bytes: Buffer): void => onPacket(readRtpPacket(bytes, captureTimeId))
      consumer.on('rtp', throttled(consumer, PACKETS_PER_SECOND[producer.kind], onRtp))
      await consumer.resume()
      return { transport, consumer }
    } catch (error) {
      transport.close()
      throw error
    }
  }
}

function audioPackets({ timestamp, payload }: RtpPacket): SocketPacket[] {
  const bytes = encodeSocketMessage({ type: 'audio', rtpTimestamp: timestamp, data: payload })
  return [{ kind: 'audio', bytes, followsLoss: false }]
}

function videoPackets(decoder: DecoderName): (packet: RtpPacket) => SocketPacket[] {
  const assembler = new FrameAssembler()
  let bucket = fullBucket(FRAME_RATE, performance.now())
  let wasDropped = false
  return (packet) =>
    assembler.add(packet, performance.now()).flatMap(({ packets, followsLoss }): SocketPacket[] => {
      const isAfterLoss = followsLoss || wasDropped
      const left = takeToken(bucket, FRAME_RATE, performance.now())
      wasDropped = true
      if (left === undefined) return []
      bucket = left
      try {
        const frame = depacketize(
          decoder,
          packets.map(({ payload }) => payload),
        )
        const rtpTimestamp = packets.at(-1)?.timestamp ?? 0
        const capturedAtMs = packets.find((one) => one.capturedAtMs !== 0)?.capturedAtMs ?? 0
        const bytes = encodeSocketMessage({ type: 'video', decoder, rtpTimestamp, capturedAtMs, ...frame })
        wasDropped = false
        return [{ kind: frame.isKey ? 'key' : 'delta', bytes, followsLoss: isAfterLoss }]
      } catch (error) {
        if (!(error instanceof RangeError)) throw error
        return []
      }
    })
}
