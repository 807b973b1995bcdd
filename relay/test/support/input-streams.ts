// SPDX-License-Identifier: Apache-2.0
// Receives players' input on one connection of the test publisher. Input can overtake the `input-stream` message that
// names its stream. A real runner drops such input, but libdatachannel resets a stream that has no channel, and the relay
// then closes that player's input for good. So the channels are opened before the relay names them.

import { ECHO_STREAM_ID } from '@nestri/protocol'
import type { RelayToRunner } from '@nestri/protocol'
import type { DataChannel, PeerConnection } from 'node-datachannel'

/** The relay numbers streams upwards from 0, two for each player, so this covers 16 players who join at once. */
const SPARE_STREAMS = 32

type InputStream = Extract<RelayToRunner, { type: 'input-stream' }>

export interface ReceivedInput {
  streamId: number
  viewer: string
  channel: string
  bytes: Uint8Array
}

export class InputStreams {
  readonly #peer: PeerConnection
  readonly #received: ReceivedInput[]
  readonly #named = new Map<number, InputStream>()
  /** Channels without a reference are collected and closed. */
  readonly #channels = new Map<number, DataChannel>()

  /** Appends the input of named streams to `received`. */
  constructor(peer: PeerConnection, received: ReceivedInput[]) {
    this.#peer = peer
    this.#received = received
    this.#openFrom(0)
  }

  add(stream: InputStream): void {
    this.#named.set(stream.streamId, stream)
    this.#openFrom(stream.streamId)
  }

  remove(streamId: number): void {
    this.#named.delete(streamId)
    this.#channels.get(streamId)?.close()
    this.#channels.delete(streamId)
  }

  #openFrom(first: number): void {
    const last = Math.min(first + SPARE_STREAMS, this.#peer.maxDataChannelId())
    for (let streamId = first; streamId <= last; streamId++) {
      if (streamId !== ECHO_STREAM_ID && !this.#channels.has(streamId)) this.#open(streamId)
    }
  }

  #open(streamId: number): void {
    const opened = this.#peer.createDataChannel('input', { negotiated: true, id: streamId })
    opened.onMessage((data) => {
      const stream = this.#named.get(streamId)
      if (stream === undefined) return
      const bytes = typeof data === 'string' ? Buffer.from(data) : new Uint8Array(data)
      this.#received.push({ streamId, viewer: stream.viewer, channel: stream.channel, bytes })
    })
    this.#channels.set(streamId, opened)
  }
}
