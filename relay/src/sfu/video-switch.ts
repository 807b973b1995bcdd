// SPDX-License-Identifier: Apache-2.0
// Pauses a viewer's video, moves it between the renditions and pads its line, by relay/worker/patches/10-renditions.patch.
// The consumer stays the same, so the viewer sees one stream whose size changes at a key frame.

import type { Rendition } from '@nestri/protocol'
import type { Consumer, Producer, WebRtcTransport } from 'mediasoup/types'
import { SerialQueue } from '../flow/serial-queue.ts'
import type { Outlet } from './dialects.ts'
import type { VideoControl } from './player-media.ts'

const LAYERS = { first: 0, second: 1 } as const
/** mediasoup's score of a stream that has lost nothing. */
const PERFECT_SCORE = 10
/** mediasoup refuses lower bitrates. */
const MIN_PADDED_KBPS = 30

export class VideoSwitch implements VideoControl {
  shown: Rendition = 'first'
  canSwitch = true
  canPad = false
  isLossy = false
  readonly #transport: WebRtcTransport
  readonly #outlet: Outlet
  readonly #queue: SerialQueue
  #video: { consumer: Consumer; second: Producer | undefined; isAccepted: boolean } | undefined
  #paddedKbps = 0

  constructor(transport: WebRtcTransport, outlet: Outlet, onError: (error: unknown) => void) {
    this.#transport = transport
    this.#outlet = outlet
    this.#queue = new SerialQueue((error) => {
      if (this.#video?.consumer.closed === false) onError(error)
    })
  }

  /** Takes a new consumer of the first rendition. It stays paused until `play`. */
  use(consumer: Consumer | undefined, second: Producer | undefined): void {
    this.#video = consumer && { consumer, second, isAccepted: false }
    this.canPad = consumer?.rtpParameters.encodings?.[0]?.rtx !== undefined
    consumer?.on('score', ({ score }) => {
      this.isLossy = score < PERFECT_SCORE
    })
  }

  /** The viewer can decode the consumer's stream from now on. Resolves when the worker knows that. */
  async play(): Promise<void> {
    if (this.#video === undefined) return
    this.#video.isAccepted = true
    await new Promise<void>((resolve) => void this.#queue.add(() => this.#apply().finally(resolve)))
  }

  show(rendition: Rendition): void {
    if (rendition === this.shown) return
    this.shown = rendition
    this.#queue.add(() => this.#apply())
  }

  padTo(kbps: number): void {
    if (kbps === this.#paddedKbps || this.#transport.closed) return
    this.#paddedKbps = kbps
    const bitrate = kbps < MIN_PADDED_KBPS ? 0 : Math.round(kbps * 1_000)
    this.#queue.add(() => this.#transport.setMinOutgoingBitrate(bitrate))
  }

  async #apply(): Promise<void> {
    if (this.#video?.isAccepted !== true || this.#video.consumer.closed) return
    const { consumer, second } = this.#video
    if (this.shown === 'none') return await consumer.pause()
    const spatialLayer = LAYERS[this.shown]
    if (second !== undefined && spatialLayer !== (consumer.preferredLayers?.spatialLayer ?? LAYERS.first)) {
      await consumer.pause()
      await this.#outlet.bring(second)
      await consumer.setPreferredLayers({ spatialLayer })
      // Upstream's worker ignores the request.
      this.canSwitch = consumer.preferredLayers !== undefined
    }
    if (consumer.paused) await consumer.resume()
  }
}
