// SPDX-License-Identifier: Apache-2.0
// The part of a viewer's session that carries media on its WebSocket, while the viewer has turned that on (ADR 74).

import { decodeSocketMessage, MAX_INPUT_BYTES, NestriError } from '@nestri/protocol'
import type { MediaSource } from '../sfu/media-source.ts'
import type { SocketMedia } from '../sfu/socket-media.ts'
import type { SocketPlaces } from '../socket/socket-places.ts'
import type { BinarySocket } from '../socket/socket-sender.ts'
import type { Joined } from './viewer-source.ts'

/** The session's queue runs its asynchronous methods one at a time. */
export class SocketPath {
  readonly #socket: BinarySocket & { readonly closed: boolean }
  readonly #places: SocketPlaces
  #media: SocketMedia | undefined
  /** Defined while the path is on. */
  #leavePlace: (() => void) | undefined

  constructor(socket: BinarySocket & { readonly closed: boolean }, places: SocketPlaces) {
    this.#socket = socket
    this.#places = places
  }

  get isOn(): boolean {
    return this.#leavePlace !== undefined
  }

  get media(): SocketMedia | undefined {
    return this.#media
  }

  /** @throws {NestriError} ERR_SOCKET_VIEWERS */
  turnOn({ room, viewer }: Joined): void {
    // A phone that is only a gamepad gets no video, so it needs no place.
    this.#leavePlace ??= viewer.traits?.inputOnly === true ? () => undefined : this.#places.take(room.name, viewer.role)
  }

  turnOff(): void {
    this.#leavePlace?.()
    this.#leavePlace = undefined
    this.#media?.close()
    this.#media = undefined
  }

  /** Sends `source` from now on, if the path is on. */
  async follow(joined: Joined, source: MediaSource): Promise<void> {
    if (!this.isOn) return
    const media = await this.open(joined)
    if (media.closed || media.attached === source) return
    await media.attach(source).catch((error: unknown) => {
      // The room has announced the end of the source, and that step waits in the queue.
      if (!source.closed && !media.closed) throw error
    })
    joined.pass.onMedia('video')
  }

  /**
   * Takes a binary message. Input and marks are ignored while the path is off, because they may have been under way.
   * @throws {NestriError} ERR_MESSAGE_FORMAT or ERR_MESSAGE_SIZE
   */
  onBinary(bytes: Buffer): void {
    const message = decodeSocketMessage(bytes)
    if (message?.type === 'mark') return this.#media?.onMark(message.sentAtMs)
    if (message?.type !== 'input' && message?.type !== 'motion') {
      throw new NestriError('ERR_MESSAGE_FORMAT', { detail: 'it is neither input nor a mark' })
    }
    const size = message.data.length
    if (size > MAX_INPUT_BYTES) throw new NestriError('ERR_MESSAGE_SIZE', { size, limit: MAX_INPUT_BYTES })
    if (size > 0) this.#media?.onInput(message.type, message.data)
  }

  /** Returns the open media. It is opened anew after its media worker has died. */
  async open({ room, viewer }: Joined): Promise<SocketMedia> {
    if (this.#media?.closed === false) return this.#media
    const options = { player: viewer.role === 'player', inputOnly: viewer.traits?.inputOnly === true }
    const media = await room.media.openSocket({ ...options, socket: this.#socket })
    this.#media = media
    if (this.#socket.closed) media.close()
    await media.setSeated(room.seatOf(viewer.id) !== undefined)
    if (!media.closed) room.addMedia(viewer, media)
    return media
  }
}
