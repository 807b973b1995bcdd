// SPDX-License-Identifier: Apache-2.0
// Video, sound and input on the signalling socket, for a page that WebRTC does not reach (ADR 74). media-path.ts decides
// when it is used.

import { DECODER_TITLES, decodeSocketMessage, encodeSocketMessage } from '@nestri/protocol'
import type { DecoderName, Refusal, RelayToViewer } from '@nestri/protocol'
import type { SignalLink } from '@nestri/viewer'
import type { FrameTimes } from '../stats/latency.ts'
import type { Reading, StatsEntry } from '../stats/sample.ts'
import { type Connection, type EchoHandlers, echoReader, type InputChannel, MAX_BACKLOG_BYTES } from './connection.ts'
import { SocketSound } from './socket-sound.ts'
import { SocketVideo } from './socket-video.ts'

/** Pause before a relay that is at its limit of such viewers is asked again. */
const ASK_AGAIN_MS = 4_000

export type SocketLink = Pick<SignalLink, 'send' | 'sendBinary' | 'backlogBytes' | 'rttMs'>

export interface SocketMediaOptions extends EchoHandlers {
  link: SocketLink
  /** A gamepad gets no video. */
  isInputOnly: boolean
  /** How loud the sound that belongs to this video track is now, 0..1. */
  volumeOf(track: MediaStreamTrack): number
  /** The relay has agreed, so input can pass. */
  onOpen(): void
  onUndecodable(name: DecoderName): void
}

/** One period of media on the socket. It outlasts a reconnection, so that the picture stays. */
export class SocketMedia implements Connection {
  readonly path = 'websocket'
  inputOpen = false
  /** Why the relay does not agree at the moment. */
  refusal: Refusal | undefined
  readonly #options: SocketMediaOptions
  readonly #video: SocketVideo | undefined
  readonly #sound = new SocketSound()
  readonly #readEcho: (bytes: Uint8Array) => void
  #marks: Uint8Array<ArrayBuffer>[] = []
  /** The last mark's times, in the form of an RTCP sender report. */
  #clocks: StatsEntry | undefined
  #retry: ReturnType<typeof setTimeout> | undefined

  constructor(options: SocketMediaOptions) {
    this.#options = options
    this.#readEcho = echoReader(options)
    if (options.isInputOnly) return
    this.#video = new SocketVideo({
      onProgress: () => this.#returnMarks(),
      onNeedsKeyFrame: () => options.link.send({ type: 'key-frame' }),
      onUndecodable: (name) => options.onUndecodable(name),
    })
  }

  get videoTrack(): MediaStreamTrack | undefined {
    return this.#video?.track
  }

  get backlogBytes(): number {
    return this.#options.link.backlogBytes
  }

  /** Asks the relay for media. Call it again after each welcome. */
  request(): void {
    clearTimeout(this.#retry)
    this.inputOpen = false
    this.#marks = []
    this.#options.link.send({ type: 'socket-media', on: true })
  }

  onMessage(message: RelayToViewer): void {
    if (message.type !== 'socket-media' || !message.on || this.inputOpen) return
    this.inputOpen = true
    this.refusal = undefined
    this.#options.onOpen()
  }

  onRefused(refusal: Refusal): void {
    this.refusal = refusal
    clearTimeout(this.#retry)
    this.#retry = setTimeout(() => this.request(), ASK_AGAIN_MS)
  }

  onBinary(bytes: Uint8Array<ArrayBuffer>): void {
    const message = decodeSocketMessage(bytes)
    if (message?.type === 'video') this.#video?.decode(message)
    if (message?.type === 'echo') this.#readEcho(message.data)
    if (message?.type === 'audio' && this.#video !== undefined)
      this.#sound.play(message.data, this.#options.volumeOf(this.#video.track))
    if (message?.type !== 'mark') return
    this.#clocks = { remoteTimestamp: message.sentAtMs, timestamp: performance.timeOrigin + performance.now() }
    this.#marks.push(bytes)
    this.#returnMarks()
  }

  send(channel: InputChannel, data: Uint8Array): boolean {
    if (!this.inputOpen || this.backlogBytes > MAX_BACKLOG_BYTES[channel]) return false
    return this.#options.link.sendBinary(encodeSocketMessage({ type: channel, data }))
  }

  async roundTripMs(): Promise<number | undefined> {
    return this.#options.link.rttMs
  }

  async read(track: MediaStreamTrack): Promise<Reading | undefined> {
    const [video, { rttMs }] = [this.#video, this.#options.link]
    if (video?.name === undefined) return undefined
    return {
      atMs: performance.now(),
      streamId: track.id,
      video: { ...video.counters, decoderImplementation: 'WebCodecs' },
      audio: { ...this.#sound.counters },
      playout: undefined,
      codec: { mimeType: DECODER_TITLES[video.name] },
      pair: { currentRoundTripTime: rttMs === undefined ? undefined : rttMs / 1_000 },
      local: { protocol: this.path },
      remote: this.#clocks,
    }
  }

  timesOf(_: MediaStreamTrack, metadata: VideoFrameCallbackMetadata): FrameTimes {
    return this.#video?.timesOf(metadata) ?? { captures: [] }
  }

  /** Starts again with a new decoder, because the picture stands still. */
  restart(): void {
    this.#video?.reset()
    if (this.inputOpen) this.#options.link.send({ type: 'key-frame' })
  }

  /** Stops decoding. The track stays live, so that its last frame is shown until another stream replaces it. */
  close(): void {
    clearTimeout(this.#retry)
    this.#marks = []
    this.#video?.reset()
    this.#sound.close()
  }

  /** Marks wait while the decoder is behind. The relay sees a slow connection then, and sends less. */
  #returnMarks(): void {
    if (this.#video?.isBehind === true && !document.hidden) return
    for (const mark of this.#marks.splice(0)) this.#options.link.sendBinary(mark)
  }
}
