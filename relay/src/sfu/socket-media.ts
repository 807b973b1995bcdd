// SPDX-License-Identifier: Apache-2.0
// A viewer's media and input on its WebSocket. To the room it is a media connection like a WebRTC one, so seats,
// congestion control and the choice of the rendition are the same.

import { encodeSocketMessage } from '@nestri/protocol'
import type { LinkReport, Rendition } from '@nestri/protocol'
import type { DataConsumer, DataProducer, DirectTransport, Producer, Router } from 'mediasoup/types'
import { decoderOfSource } from './source-decoder.ts'
import { SocketSender } from '../socket/socket-sender.ts'
import type { BinarySocket } from '../socket/socket-sender.ts'
import type { MediaSource } from './media-source.ts'
import type { MediaTaps, Tapped } from './media-taps.ts'
import type { LineMedia, PlayerMedia, VideoControl } from './player-media.ts'
import { throttled } from './throttled.ts'

/** One for each frame, and the pieces of a copied text. */
const ECHOES_PER_SECOND = 500
/** A piece of a copied text has 16 KiB and a header. */
const MAX_ECHO_BYTES = 17 * 1024

export interface SocketMediaOptions {
  socket: BinarySocket
  player: boolean
  /** A player that is sent nothing. */
  inputOnly: boolean
}

interface RoomParts {
  router: Router
  taps: MediaTaps
  /** Called when the viewer is ready for a key frame. */
  onReceiver: () => void
}

export class SocketMedia implements LineMedia, PlayerMedia, VideoControl {
  readonly video: VideoControl = this
  readonly canSwitch = true
  readonly canPad = false
  readonly isLossy = false
  readonly parityShare = 0
  shown: Rendition = 'first'
  input: DataProducer | undefined
  motion: DataProducer | undefined
  attached: MediaSource | undefined
  readonly #transport: DirectTransport
  readonly #room: RoomParts
  readonly #options: SocketMediaOptions
  readonly #sender: SocketSender
  readonly #onReport = new Set<(report: LinkReport) => void>()
  #video: Tapped | undefined
  #audio: Tapped | undefined
  #echo: DataConsumer | undefined

  private constructor(transport: DirectTransport, room: RoomParts, options: SocketMediaOptions) {
    this.#transport = transport
    this.#room = room
    this.#options = options
    this.#sender = new SocketSender(options.socket, () => this.#video?.requestKeyFrame())
    this.onClosed(() => {
      this.#video?.stop()
      this.#audio?.stop()
    })
  }

  static async open(room: RoomParts, options: SocketMediaOptions): Promise<SocketMedia> {
    const transport = await room.router.createDirectTransport()
    const media = new SocketMedia(transport, room, options)
    if (options.player) {
      media.input = await transport.produceData({ label: 'input', paused: true })
      media.motion = await transport.produceData({ label: 'motion', paused: true })
    }
    return media
  }

  get closed(): boolean {
    return this.#transport.closed
  }

  get connected(): boolean {
    return !this.closed
  }

  get inputOnly(): boolean {
    return this.#options.inputOnly
  }

  /** Sends what `source` sends from now on. */
  async attach(source: MediaSource): Promise<void> {
    this.attached = source
    const { socket, player, inputOnly } = this.#options
    if (inputOnly) return
    this.#audio?.stop()
    this.#audio = this.#listen(source.audio)
    this.#listenToVideo()
    this.#echo?.close()
    if (!player || source.echo === undefined) return
    this.#echo = await this.#transport.consumeData({ dataProducerId: source.echo.id })
    const onEcho = (data: Buffer): void => {
      if (data.length <= MAX_ECHO_BYTES) socket.sendBinary(encodeSocketMessage({ type: 'echo', data }))
    }
    this.#echo.on('message', throttled(this.#echo, ECHOES_PER_SECOND, onEcho))
  }

  /** Lets the player's input through, or stops it. */
  async setSeated(seated: boolean): Promise<void> {
    this.#sender.isSeated = seated
    for (const producer of [this.input, this.motion]) {
      if (producer === undefined || producer.closed || producer.paused === !seated) continue
      await (seated ? producer.resume() : producer.pause())
    }
  }

  /** Passes on one input message, if the viewer is a player with a seat. */
  onInput(channel: 'input' | 'motion', data: Uint8Array): void {
    const producer = this[channel]
    if (producer?.closed === false && !producer.paused) producer.send(Buffer.from(data))
  }

  onMark(sentAtMs: number): void {
    const report = this.#sender.onMark(sentAtMs)
    if (report !== undefined) for (const handler of this.#onReport) handler(report)
  }

  onFeedback(handler: (report: LinkReport) => void): () => void {
    this.#onReport.add(handler)
    return () => void this.#onReport.delete(handler)
  }

  /** The marks' reports say all that is known. */
  linkStats(): Promise<undefined> {
    return Promise.resolve(undefined)
  }

  /** The sender asks for it with the next frame, under its own throttle. */
  requestKeyFrame(): Promise<void> {
    return Promise.resolve(this.#sender.skipToKey())
  }

  show(rendition: Rendition): void {
    if (rendition === this.shown) return
    this.shown = rendition
    this.#listenToVideo()
  }

  padTo(): void {
    // `canPad` is false: padding would queue in TCP before the next frame.
  }

  onClosed(handler: () => void): void {
    this.#transport.observer.once('close', handler)
  }

  close(): void {
    this.#transport.close()
  }

  #listenToVideo(): void {
    const source = this.attached
    this.#video?.stop()
    this.#sender.skipToKey()
    this.#video = this.#listen({ first: source?.video, second: source?.second, none: undefined }[this.shown])
    if (this.#video !== undefined) this.#room.onReceiver()
  }

  #listen(producer: Producer | undefined): Tapped | undefined {
    if (producer === undefined || this.closed) return undefined
    const decoder = producer.kind === 'video' ? decoderOfSource(this.attached) : undefined
    // A publisher's H.264 Main has no name of its own, and every decoder of High takes it.
    const named = producer.kind === 'video' ? (decoder ?? 'h264-high') : undefined
    return this.#room.taps.listen(producer, named, (packet) => this.#sender.send(packet))
  }
}
