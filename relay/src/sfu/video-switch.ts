// SPDX-License-Identifier: Apache-2.0
// Pauses a viewer's video, moves it between the renditions and pads its line.
// The consumer stays the same, so the viewer sees one stream whose size changes at a key frame.

import type { Rendition } from '@nestri/protocol'
import type { Consumer, Producer } from 'mediasoup/types'
import { SerialQueue } from '../flow/serial-queue.ts'
import type { Outlet } from './dialects.ts'
import type { VideoControl } from './player-media.ts'
import type { ViewerLink } from './viewer-link.ts'

/** mediasoup's score of a stream that has lost nothing. */
const PERFECT_SCORE = 10

interface SwitchEvents {
  /** The consumer now waits for the other rendition. */
  onMoved: () => void
  onError: (error: unknown) => void
}

export class VideoSwitch implements VideoControl {
  shown: Rendition = 'first'
  readonly canSwitch: boolean
  canPad = false
  isLossy = false
  readonly #link: ViewerLink | undefined
  readonly #outlet: Outlet
  readonly #queue: SerialQueue
  readonly #onMoved: () => void
  #video: { consumer: Consumer; second: Producer | undefined; takes: Rendition; isAccepted: boolean } | undefined
  #paddedKbps = 0

  constructor(link: ViewerLink | undefined, outlet: Outlet, { onMoved, onError }: SwitchEvents) {
    this.#onMoved = onMoved
    this.#link = link
    this.canSwitch = link !== undefined
    this.#outlet = outlet
    this.#queue = new SerialQueue((error) => {
      if (this.#video?.consumer.closed === false) onError(error)
    })
  }

  /** Takes a new consumer of the first rendition. It stays paused until `play`. */
  use(consumer: Consumer | undefined, second: Producer | undefined): void {
    this.#video = consumer && { consumer, second, takes: 'first', isAccepted: false }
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
    if (kbps === this.#paddedKbps) return
    this.#paddedKbps = kbps
    this.#queue.add(async () => await this.#link?.padTo(kbps))
  }

  async #apply(): Promise<void> {
    const video = this.#video
    if (video?.isAccepted !== true || video.consumer.closed) return
    const { consumer, second } = video
    const { shown } = this
    if (shown === 'none') return await consumer.pause()
    if (this.#link !== undefined && second !== undefined && shown !== video.takes) {
      await consumer.pause()
      const secondId = shown === 'second' ? await this.#outlet.bring(second) : undefined
      await this.#link.move(consumer, secondId ?? consumer.producerId)
      video.takes = shown
      await consumer.resume()
      this.#onMoved()
    } else if (consumer.paused) await consumer.resume()
  }
}
