// SPDX-License-Identifier: Apache-2.0
// A WHIP session, which the room treats as a runner. It has no control connection: it lasts as long as its media does,
// and the room's messages to it are dropped.

import { NestriError } from '@nestri/protocol'
import type { RelayToRunner, RunnerClaims } from '@nestri/protocol'
import { ulid } from 'ulid'
import { readIngestOffer } from '../sdp/runner-offer.ts'
import { DEFAULT_RANGE } from '../lines/bitrate-control.ts'
import type { RoomRunner } from '../rooms/peers.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import type { Room } from '../rooms/room.ts'
import { restartIce } from '../sfu/ice-restart.ts'
import type { Ingest } from '../sfu/ingest.ts'
import type { TransportDescription } from '../sfu/media-types.ts'
import type { HttpSession } from './http-session.ts'

export interface PublisherOptions {
  claims: RunnerClaims
  registry: RoomRegistry
  /** Called once when the publisher is gone, for whatever reason. */
  onClosed: () => void
}

const POLL_MS = 1_000
/** Without any packet for so long a publisher is gone. A still picture is sent once a second by those who save on frames. */
const SILENCE_MS = 5_000

export class Publisher implements HttpSession {
  readonly type = 'answer'
  sdp = ''
  readonly #options: PublisherOptions
  readonly #runner: RoomRunner
  #room: Room | undefined
  #ingest: Ingest | undefined
  #transport: TransportDescription | undefined
  #timer: NodeJS.Timeout | undefined
  #packets = 0
  #heardAtMs = 0
  #closed = false

  private constructor(options: PublisherOptions) {
    this.#options = options
    this.#runner = {
      id: ulid(),
      roams: false,
      rests: false,
      isOutside: true,
      send: (message) => this.#onMessage(message),
      // Media that the room has used is the room's to end: viewers may see it until there is something newer.
      end: ({ message }) => this.#end(message, 'runner-lost', this.#timer !== undefined),
    }
  }

  /**
   * Takes the room over and answers the offer.
   * @throws {NestriError} ERR_SDP, ERR_SUPERSEDED and what RoomRegistry.announce throws
   */
  static async open(offer: string, options: PublisherOptions): Promise<Publisher> {
    // What cannot be used must not end whoever publishes the room now.
    readIngestOffer(offer)
    const publisher = new Publisher(options)
    try {
      await publisher.#open(offer)
    } catch (error) {
      publisher.#end('the offer of the publisher was refused', 'runner-left')
      throw error
    }
    return publisher
  }

  get transport(): TransportDescription {
    if (this.#transport === undefined) throw new Error('the publisher has no transport yet')
    return this.#transport
  }

  async restartIce(): Promise<void> {
    if (this.#ingest === undefined) return
    this.#transport = await restartIce(this.#ingest)
  }

  async answer(): Promise<void> {
    throw new NestriError('ERR_MESSAGE_ORDER', { type: 'answer' })
  }

  close(reason: string): void {
    this.#end(reason, 'runner-left')
  }

  async #open(offer: string): Promise<void> {
    const { registry, claims } = this.#options
    this.#room = registry.announce(this.#runner, claims, { bitrate: DEFAULT_RANGE, encoder: null })
    const ingest = await this.#room.offer(this.#runner, 1, offer)
    if (ingest === undefined || this.#closed) {
      ingest?.close()
      throw new NestriError('ERR_SUPERSEDED')
    }
    this.#ingest = ingest
    this.#transport = ingest.description
    // Who ends its connection says so by DTLS, often before its DELETE arrives; it is heard before the room calls it lost.
    ingest.transport.prependListener('dtlsstatechange', (state) => {
      if (state === 'closed') this.#end('it closed its connection', 'runner-left')
      if (state === 'failed') this.#end('it was reached, but its encryption (DTLS) failed', 'runner-lost')
    })
    ingest.transport.observer.once('close', () => {
      const wasThere = this.#timer !== undefined
      this.#end(wasThere ? 'its media connection was lost' : 'no media connection was established', 'runner-lost')
    })
    ingest.onConnected(() => {
      this.#heardAtMs = performance.now()
      this.#timer ??= setInterval(() => this.#poll(ingest), POLL_MS)
    })
  }

  #onMessage(message: RelayToRunner): void {
    if (message.type === 'answer') this.sdp = message.sdp
    if (message.type === 'close') this.#end(message.reason, 'runner-left')
  }

  #poll(ingest: Ingest): void {
    ingest.packetsReceived().then(
      (packets) => {
        if (packets !== this.#packets) this.#heardAtMs = performance.now()
        this.#packets = packets
        if (performance.now() - this.#heardAtMs > SILENCE_MS) this.#end('it stopped sending media', 'runner-lost')
      },
      () => {
        // The transport was closed while it was asked: that is told by itself.
      },
    )
  }

  #end(reason: string, code: 'runner-lost' | 'runner-left', keepsMedia = false): void {
    if (this.#closed) return
    this.#closed = true
    clearInterval(this.#timer)
    if (!keepsMedia) this.#ingest?.close()
    // The room may be in the middle of telling us, as it would a socket: it hears of the end afterwards.
    queueMicrotask(() => this.#room?.runnerGone(this.#runner, `the publisher is gone: ${reason}`, code))
    this.#options.onClosed()
  }
}
