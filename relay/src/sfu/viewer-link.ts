// SPDX-License-Identifier: Apache-2.0
// The messages that our media worker adds to mediasoup's channel: controls for a viewer's transport, and reports about
// its link. relay/worker/overlay/fbs/viewerLink.fbs defines them.

import type { EventEmitter } from 'node:events'
import { createRequire } from 'node:module'
import type { LinkReport } from '@nestri/protocol'
import type { Builder, ByteBuffer } from 'flatbuffers'
import { NotFoundError } from 'mediasoup/errors'
import type { Consumer, Transport } from 'mediasoup/types'

/** The fields of the schema's tables, and the values of its enum, in their order. */
export const SCHEMA = {
  Reports: ['none', 'sparse', 'all'],
  Control: ['reports', 'paddedKbps', 'consumerId', 'fecPercent', 'producerId'],
  Report: ['delayMs', 'arrivedMs', 'ageMs', 'receivedBytes', 'lostBytes', 'inFlightBytes', 'mediaBytes'],
} as const

/** The type of the request's body (relay/worker/patches/07-viewer-link.patch). */
const VIEWERLINK_CONTROL = 200
// The package does not export the types of its requests.
const load = createRequire(import.meta.resolve('mediasoup'))
const { ChannelRequestBody } = load('./fbs/channel/channel-request-body.js') as {
  ChannelRequestBody: { TransportDump: number }
}

type Reports = (typeof SCHEMA.Reports)[number]

interface Control {
  reports?: Reports
  paddedKbps?: number
  consumerId?: string
  fecPercent?: number
  producerId?: string
}

/** mediasoup does not export this class. Its events are named by the id of their sender. */
interface Channel extends Pick<EventEmitter, 'on' | 'off' | 'removeAllListeners'> {
  /** Reading it clears the builder. */
  readonly bufferBuilder: Builder
  request: (bodyType: number, body: number, handlerId: string) => Promise<unknown>
}

interface Notification {
  body: (table: object) => { bb: ByteBuffer; bb_pos: number }
}

/** Each request rejects if the transport, or what the request names, has been closed. */
export class ViewerLink {
  readonly #channel: Channel
  readonly #id: string

  private constructor(transport: Transport) {
    this.#channel = (transport as unknown as { channel: Channel }).channel
    this.#id = `${transport.id}/link`
    transport.observer.once('close', () => this.#channel.removeAllListeners(this.#id))
  }

  /** Returns the transport's link, or undefined with upstream's worker, which has none. */
  static async of(transport: Transport): Promise<ViewerLink | undefined> {
    const link = new ViewerLink(transport)
    try {
      // Upstream's worker says that an address is unknown only if it knows the request, so this is one of its own.
      const empty = writeControl(link.#channel.bufferBuilder, {})
      await link.#channel.request(ChannelRequestBody.TransportDump, empty, link.#id)
      return link
    } catch (error) {
      if (error instanceof NotFoundError) return undefined
      throw error
    }
  }

  /** Calls `handler` with each report that `setReports` asks for, until the returned function is called. */
  onReport(handler: (report: LinkReport) => void): () => void {
    const listener = (notification: Notification): void => handler(readReport(notification))
    this.#channel.on(this.#id, listener)
    return () => void this.#channel.off(this.#id, listener)
  }

  /** With `sparse`, a link without a queue or heavy loss is reported only once in 5 s. */
  async setReports(reports: Reports): Promise<void> {
    await this.#send({ reports })
  }

  /** Fills the link with padding up to `kbps`; 0 stops. */
  async padTo(kbps: number): Promise<void> {
    await this.#send({ paddedKbps: Math.round(kbps) })
  }

  /** Adds `percent` bytes of FEC to 100 bytes of video; 0 stops. Any other value sends each audio packet twice. */
  async setFec(consumer: Consumer, percent: number): Promise<void> {
    await this.#send({ consumerId: consumer.id, fecPercent: percent })
  }

  /** Moves a paused consumer to another producer of its router. It resumes at a key frame, as the same stream. */
  async move(consumer: Consumer, producerId: string): Promise<void> {
    await this.#send({ consumerId: consumer.id, producerId })
  }

  async #send(control: Control): Promise<void> {
    const body = writeControl(this.#channel.bufferBuilder, control)
    await this.#channel.request(VIEWERLINK_CONTROL, body, this.#id)
  }
}

function writeControl(builder: Builder, { reports, paddedKbps, consumerId, fecPercent, producerId }: Control): number {
  const slot = (name: keyof Control): number => SCHEMA.Control.indexOf(name)
  const consumer = builder.createString(consumerId)
  const producer = builder.createString(producerId)
  builder.startObject(SCHEMA.Control.length)
  if (reports !== undefined) builder.addFieldInt8(slot('reports'), SCHEMA.Reports.indexOf(reports), null)
  if (paddedKbps !== undefined) builder.addFieldInt32(slot('paddedKbps'), paddedKbps, null)
  if (fecPercent !== undefined) builder.addFieldInt8(slot('fecPercent'), fecPercent, null)
  builder.addFieldOffset(slot('consumerId'), consumer, 0)
  builder.addFieldOffset(slot('producerId'), producer, 0)
  return builder.endObject()
}

function readReport(notification: Notification): LinkReport {
  const { bb: bytes, bb_pos: start } = notification.body({})
  const fields = SCHEMA.Report.map((name, slot) => {
    // A vtable has a header of 4 bytes, then 2 bytes for each field. Fields with the value 0 are left out.
    const offset = bytes.__offset(start, 4 + 2 * slot)
    return [name, offset === 0 ? 0 : bytes.readFloat64(start + offset)]
  })
  return Object.fromEntries(fields) as Record<(typeof SCHEMA.Report)[number], number>
}
