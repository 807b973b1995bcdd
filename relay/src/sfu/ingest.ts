// SPDX-License-Identifier: Apache-2.0
// The media objects for one runner offer: a transport, video and audio producers, the frame echo's data producer, and
// the data consumers that deliver player input. The next offer replaces all of them.

import { ECHO_STREAM_ID, NestriError } from '@nestri/protocol'
import type { DataConsumer, DataProducer, Producer, WebRtcTransport } from 'mediasoup/types'
import { isUnknownH265 } from './h265.ts'
import type { IngestOffer, TransportDescription } from './media-types.ts'
import type { MediaSource } from './media-source.ts'
import type { Peer } from './media-workers.ts'
import { producerCounters } from './stream-counters.ts'
import { openTransport } from './transport.ts'
import type { TransportLocation } from './transport.ts'

/** The one key-frame throttle (the first request passes at once): a storm of joins or losses makes 2 key frames a second. */
export const KEY_FRAME_REQUEST_DELAY_MS = 500

export class Ingest implements MediaSource {
  readonly isOrigin = true
  readonly transport: WebRtcTransport
  readonly description: TransportDescription
  video: Producer | undefined
  second: Producer | undefined
  audio: Producer | undefined
  surround: Producer | undefined
  echo: DataProducer | undefined
  #inputStreams = 0
  #onEnd: ((reason: string) => void) | undefined

  private constructor(transport: WebRtcTransport, description: TransportDescription) {
    this.transport = transport
    this.description = description
  }

  /**
   * Opens the transport and producers that `offer` describes.
   * @throws {NestriError} ERR_SDP when a codec or parameter does not fit the router, ERR_WORKER_H265
   */
  static async open(location: TransportLocation, { offer, peer }: { offer: IngestOffer; peer: Peer }): Promise<Ingest> {
    const { transport, description } = await openTransport(location, peer, {
      enableSctp: true,
      // webrtcbin's ICE agent sends no consent checks (RFC 7675); the runner's heartbeat tells when it is gone.
      iceConsentTimeout: 0,
    })
    const ingest = new Ingest(transport, description)
    try {
      const { role, fingerprint } = offer.remote
      await transport.connect({
        dtlsParameters: { role, fingerprints: [{ algorithm: 'sha-256', value: fingerprint }] },
      })
      for (const section of offer.sections) {
        if (section.use === 'media') await ingest.#produce(section)
        if (section.use === 'data') await ingest.#produceEcho()
      }
      if (offer.secondSsrc !== undefined) await ingest.#produceSecond(offer.secondSsrc)
      if (offer.surround !== undefined) {
        ingest.surround = await transport.produce({ kind: 'audio', rtpParameters: offer.surround })
      }
    } catch (error) {
      transport.close()
      if (location.router.closed || error instanceof NestriError) throw error
      if (isUnknownH265(error)) throw new NestriError('ERR_WORKER_H265', {}, { cause: error })
      const detail = error instanceof Error ? error.message : String(error)
      throw new NestriError('ERR_SDP', { detail: detail.slice(0, 200) }, { cause: error })
    }
    ingest.#watch()
    return ingest
  }

  get connected(): boolean {
    return this.transport.dtlsState === 'connected'
  }

  get closed(): boolean {
    return this.transport.closed
  }

  /** Calls `handler` when DTLS is connected; at once where it is. */
  onConnected(handler: () => void): void {
    if (this.connected) {
      handler()
      return
    }
    this.transport.on('dtlsstatechange', (state) => {
      if (state === 'connected') handler()
    })
  }

  /** Calls `handler` when the connection is lost, but not for our own `close`. */
  onEnd(handler: (reason: string) => void): void {
    this.#onEnd = handler
  }

  /** RTP packets that have arrived so far, of picture and sound. */
  async packetsReceived(): Promise<number> {
    const producers = [this.video, this.audio].filter((producer) => producer !== undefined)
    const counters = await Promise.all(producers.map(producerCounters))
    return counters.reduce((sum, stream) => sum + (stream?.packets ?? 0), 0)
  }

  /** Lets a player's data reach the runner; the consumer's stream id is what the runner opens. */
  async consumeInput(producer: DataProducer): Promise<DataConsumer> {
    // mediasoup numbers streams in the order of the calls, and closing one closes it in both directions. A paused
    // consumer takes the echo's id for good, or the player who got it would close the echo by leaving.
    const echo = this.#inputStreams++ === ECHO_STREAM_ID ? this.echo : undefined
    const [, consumer] = await Promise.all([
      echo && this.transport.consumeData({ dataProducerId: echo.id, paused: true }),
      this.transport.consumeData({ dataProducerId: producer.id }),
    ])
    return consumer
  }

  close(): void {
    this.#onEnd = undefined
    this.transport.close()
  }

  async #produce(section: IngestOffer['sections'][number] & { use: 'media' }): Promise<void> {
    const { kind, rtpParameters } = section
    this[kind] = await this.transport.produce({
      kind,
      // The worker pairs the renditions by their CNAME, so no two connections may have the same.
      rtpParameters: { ...rtpParameters, rtcp: { ...rtpParameters.rtcp, cname: this.transport.id } },
      ...(kind === 'video' ? { keyFrameRequestDelay: KEY_FRAME_REQUEST_DELAY_MS } : {}),
    })
  }

  /** The stream has no mid of its own, so it is recognised by its SSRC alone. */
  async #produceSecond(ssrc: number): Promise<void> {
    if (this.video === undefined) return
    const { mid: _, ...parameters } = this.video.rtpParameters
    this.second = await this.transport.produce({
      kind: 'video',
      rtpParameters: { ...parameters, encodings: [{ ssrc }] },
      keyFrameRequestDelay: KEY_FRAME_REQUEST_DELAY_MS,
    })
  }

  async #produceEcho(): Promise<void> {
    this.echo = await this.transport.produceData({
      // In any order, but whole: text that was copied in the room comes here, too.
      sctpStreamParameters: { streamId: ECHO_STREAM_ID, ordered: false },
      label: 'echo',
    })
  }

  #watch(): void {
    const end = (reason: string): void => {
      const handler = this.#onEnd
      this.#onEnd = undefined
      handler?.(reason)
    }
    this.transport.on('dtlsstatechange', (state) => {
      if (state === 'failed') end("the encryption (DTLS) of the runner's media connection failed")
      if (state === 'closed') end('the media connection of the runner was closed')
    })
    this.transport.on('icestatechange', (state) => {
      if (state === 'disconnected') end('the media connection of the runner was lost')
    })
    this.transport.on('routerclose', () => end('the media worker of the room died'))
    this.transport.on('listenserverclose', () => end('the media worker of the room died'))
  }
}
