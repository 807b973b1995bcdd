// SPDX-License-Identifier: Apache-2.0
// A player of a local room who is connected to another relay. Input arrives on the pipe from that relay. A relay
// of an earlier release also reports the first seat's link stats.

import type { LinkReport } from '@nestri/protocol'
import type { DataProducer } from '../sfu/media-types.ts'
import type { LinkStats, PlayerMedia } from '../sfu/player-media.ts'
import type { RelayPipe } from '../sfu/relay-pipe.ts'

export class RemotePlayer implements PlayerMedia {
  readonly input: DataProducer
  readonly motion: DataProducer
  readonly parityShare = 0
  readonly #pipe: RelayPipe
  readonly #onClosed: (() => void)[] = []
  readonly #onFeedback = new Set<(report: LinkReport | undefined) => void>()
  #stats: LinkStats | undefined
  #closed = false

  constructor(pipe: RelayPipe, { input, motion }: { input: DataProducer; motion: DataProducer }) {
    this.#pipe = pipe
    this.input = input
    this.motion = motion
  }

  get connected(): boolean {
    return !this.closed
  }

  get closed(): boolean {
    return this.#closed || this.#pipe.closed
  }

  /** Its relay has measured the link. */
  measured(stats: LinkStats): void {
    this.#stats = stats
    this.reported(undefined)
  }

  reported(report: LinkReport | undefined): void {
    for (const handler of this.#onFeedback) handler(report)
  }

  /** Each measurement is given once: the same counters twice would look like a link that stands still. */
  linkStats(): Promise<LinkStats | undefined> {
    const stats = this.#stats
    this.#stats = undefined
    return Promise.resolve(stats)
  }

  onFeedback(handler: (report: LinkReport | undefined) => void): () => void {
    this.#onFeedback.add(handler)
    return () => void this.#onFeedback.delete(handler)
  }

  async requestKeyFrame(): Promise<void> {
    await this.#pipe.requestKeyFrame()
  }

  onClosed(handler: () => void): void {
    this.#onClosed.push(handler)
  }

  async setSeated(seated: boolean): Promise<void> {
    for (const producer of [this.input, this.motion]) {
      if (!producer.closed && producer.paused === seated) await (seated ? producer.resume() : producer.pause())
    }
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.input.close()
    this.motion.close()
    for (const handler of this.#onClosed) handler()
  }
}
