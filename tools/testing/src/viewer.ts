// SPDX-License-Identifier: Apache-2.0
// A viewer without a browser: speaks `WS /signal`, answers with libdatachannel, decrypts and counts packets, or
// takes media on its socket. A test that uses it also imports `@nestri/testing/end-process`.

import {
  decodeSocketMessage,
  encodeSocketMessage,
  INPUT_STREAM_ID,
  MOTION_LIFETIME_MS,
  MOTION_STREAM_ID,
  parseMessage,
  relayToViewer,
  SIGNALING_VERSION,
} from '@nestri/protocol'
import type { Decoders, RelayToViewer, SocketMessage, ViewerMessage } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { PeerConnection, RtcpReceivingSession } from 'node-datachannel'
import type { DataChannel, Track } from 'node-datachannel'
import { WebSocket } from 'ws'
import { beginsKeyFrame, parseRtp } from './rtp.ts'
import type { RtpPacket } from './rtp.ts'

export interface ViewerOptions {
  url: string
  room: string
  token?: string
  resume?: string
  role?: 'player' | 'spectator'
  maxKbps?: number
  decoders?: Decoders
  /**
   * Default true; `requestKeyFrame` needs it. libdatachannel's receiver reports sometimes claim thousands of lost packets
   * on a clean connection, and the relay then lowers the bitrate.
   */
  sendsRtcp?: boolean
  /** What a proxy in front of the relay would add. */
  headers?: Readonly<Record<string, string>>
  /** Rewrites each offer, e.g. to lead the media through a proxy. */
  mapOffer?: (sdp: string) => string
  /** Gets every packet, also probes and padding, with the offer that describes it. */
  onPacket?: (kind: string, packet: RtpPacket, offer: string) => void
  onVideo?: (packet: RtpPacket) => void
  /** Asks for media on the socket after the welcome, and answers no offer until `answerOffer`. */
  onSocket?: boolean
  inputOnly?: boolean
}

export class TestViewer implements Disposable {
  readonly messages: RelayToViewer[] = []
  readonly echoes: Uint8Array[] = []
  /** The frames that came on the socket. */
  readonly frames: Extract<SocketMessage, { type: 'video' }>[] = []
  readonly socket: WebSocket
  readonly closed: Promise<number>
  videoPackets = 0
  /** What the newest offer calls the payload type of the newest video packet, such as `H264`. */
  receivedCodec: string | undefined
  audioPackets = 0
  keyFrames = 0
  withPlayoutDelay = 0
  withCaptureTime = 0
  /** Number of peer connections that were made. */
  connections = 0
  readonly #options: ViewerOptions
  #peer: PeerConnection | undefined
  #video: Track | undefined
  /** Tracks and channels without a reference are collected and closed. */
  #tracks: Track[] = []
  #echo: DataChannel | undefined
  #input: DataChannel | undefined
  #motion: DataChannel | undefined
  #offer = ''
  #isOnSocket = false

  constructor(options: ViewerOptions) {
    this.#options = options
    const { url, headers = {} } = options
    this.socket = new WebSocket(`${url.replace(/^http/, 'ws')}/signal`, { rejectUnauthorized: false, headers })
    this.closed = new Promise((resolve) => this.socket.once('close', (code) => resolve(code)))
    this.socket.on('error', () => undefined)
    this.socket.on('open', () => {
      const { room, token, resume, role, maxKbps, decoders, inputOnly } = options
      const hello = { type: 'hello', version: SIGNALING_VERSION, room } as const
      this.send({
        ...hello,
        ...(token === undefined ? {} : { token }),
        ...(resume === undefined ? {} : { resume }),
        ...(role === undefined ? {} : { role }),
        ...(maxKbps === undefined ? {} : { maxKbps }),
        ...(decoders === undefined ? {} : { decoders }),
        ...(inputOnly === undefined ? {} : { inputOnly }),
      })
    })
    this.socket.on('message', (data: Buffer, isBinary) => {
      if (isBinary) return this.#onBinary(data)
      const message = parseMessage(relayToViewer, data.toString())
      this.messages.push(message)
      if (message.type === 'welcome' && options.onSocket === true) this.useSocket(true)
      if (message.type === 'offer' && !this.#isOnSocket) this.#onOffer(message)
    })
  }

  send(message: ViewerMessage): void {
    this.socket.send(JSON.stringify(message))
  }

  /** Moves input to the socket or away from it, and tells the relay. */
  useSocket(on: boolean): void {
    this.#isOnSocket = on
    this.send({ type: 'socket-media', on })
  }

  async answerOffer(): Promise<void> {
    this.#onOffer(await this.message('offer'))
  }

  /** The newest message of a type that satisfies `fits`. */
  async message<T extends RelayToViewer['type']>(
    type: T,
    fits: (message: Extract<RelayToViewer, { type: T }>) => boolean = () => true,
    deadlineMs = 10_000,
  ): Promise<Extract<RelayToViewer, { type: T }>> {
    type Wanted = Extract<RelayToViewer, { type: T }>
    const find = (): Wanted | undefined =>
      this.messages.findLast((message): message is Wanted => message.type === type && fits(message as Wanted))
    try {
      return (await waitFor(find, { what: `message ${type}`, deadlineMs, everyMs: 10 })) as Wanted
    } catch (error) {
      const seen = this.messages.map((message) => JSON.stringify({ ...message, sdp: undefined, resume: undefined }))
      throw new Error(`${String(error)}; got:\n${seen.join('\n')}`)
    }
  }

  /** Waits for `packets` more video packets. */
  async playing(packets = 10, deadlineMs = 20_000): Promise<void> {
    const from = this.videoPackets
    await waitFor(() => this.videoPackets >= from + packets, { what: 'video packets', deadlineMs, everyMs: 10 })
  }

  requestKeyFrame(): void {
    this.#video?.requestKeyframe()
  }

  /** Encrypts and sends any RTCP packet. */
  sendRtcp(packet: Buffer): void {
    this.#video?.sendMessageBinary(packet)
  }

  /** Sends on the reliable or the motion channel; waits until it is open. */
  async input(channel: 'input' | 'motion', bytes: Uint8Array): Promise<void> {
    if (this.#isOnSocket) return this.socket.send(encodeSocketMessage({ type: channel, data: bytes }))
    const open = (): DataChannel | undefined => {
      const found = channel === 'input' ? this.#input : this.#motion
      return found?.isOpen() === true ? found : undefined
    }
    const found = await waitFor(open, { what: `channel ${channel}`, deadlineMs: 10_000, everyMs: 10 })
    found.sendMessageBinary(bytes)
  }

  /** Sends on the reliable channel if it is still open. */
  press(bytes: Uint8Array): void {
    if (this.#input?.isOpen() === true) this.#input.sendMessageBinary(bytes)
  }

  /** Ends the media connection without telling the relay over the socket. */
  dropMedia(): void {
    this.#peer?.close()
  }

  [Symbol.dispose](): void {
    this.#peer?.close()
    this.socket.terminate()
  }

  #onBinary(bytes: Buffer): void {
    const message = decodeSocketMessage(bytes)
    if (message?.type === 'mark') this.socket.send(bytes)
    if (message?.type === 'video') this.frames.push(message)
    if (message?.type === 'audio') this.audioPackets++
    if (message?.type === 'echo') this.echoes.push(message.data)
  }

  #onOffer({ sdp, fresh, negotiation, echoStreamId }: Extract<RelayToViewer, { type: 'offer' }>): void {
    this.#offer = this.#options.mapOffer?.(sdp) ?? sdp
    if (fresh || this.#peer === undefined) this.#open(negotiation, echoStreamId)
    const peer = this.#peer
    peer?.onLocalDescription((answer) => this.send({ type: 'answer', negotiation, sdp: answer }))
    peer?.setRemoteDescription(this.#offer, 'offer')
    peer?.setLocalDescription('answer')
  }

  #open(_negotiation: number, echoStreamId: number | null): void {
    this.#peer?.close()
    this.#tracks = []
    this.connections++
    const peer = new PeerConnection('viewer', { iceServers: [], disableAutoNegotiation: true })
    this.#peer = peer
    peer.onTrack((track) => this.#onTrack(track))
    if (!this.#offer.includes('m=application')) return
    this.#input = peer.createDataChannel('input', { negotiated: true, id: INPUT_STREAM_ID })
    this.#motion = peer.createDataChannel('motion', {
      negotiated: true,
      id: MOTION_STREAM_ID,
      unordered: true,
      maxPacketLifeTime: MOTION_LIFETIME_MS,
    })
    if (echoStreamId === null) return
    this.#echo = peer.createDataChannel('echo', { negotiated: true, id: echoStreamId })
    this.#echo.onMessage((data) =>
      this.echoes.push(typeof data === 'string' ? Buffer.from(data) : new Uint8Array(data)),
    )
  }

  #onTrack(track: Track): void {
    this.#tracks.push(track)
    if (this.#options.sendsRtcp !== false) track.setMediaHandler(new RtcpReceivingSession())
    const kind = track.type()
    if (kind === 'video') this.#video = track
    const playoutDelay = this.#extension('playout-delay')
    const captureTime = this.#extension('abs-capture-time')
    let payloadType: number | undefined
    track.onMessage((bytes) => {
      const packet = parseRtp(bytes)
      if (packet === undefined) return
      this.#options.onPacket?.(kind, packet, this.#offer)
      // Probes for bandwidth are made of padding and have their own payload type.
      if (packet.payload.length < 3 || packet.payloadType === 127) return
      if (kind === 'audio') {
        this.audioPackets++
        return
      }
      this.videoPackets++
      if (packet.payloadType !== payloadType) this.receivedCodec = this.#codecOf(packet.payloadType)
      payloadType = packet.payloadType
      if (packet.extensions.has(playoutDelay)) this.withPlayoutDelay++
      if (packet.extensions.has(captureTime)) this.withCaptureTime++
      if (beginsKeyFrame('vp8', packet.payload)) this.keyFrames++
      this.#options.onVideo?.(packet)
    })
  }

  #codecOf(payloadType: number): string | undefined {
    return new RegExp(`a=rtpmap:${payloadType} (\\w+)`).exec(this.#offer)?.[1]
  }

  #extension(name: string): number {
    return Number(new RegExp(`a=extmap:(\\d+) \\S+${name}`).exec(this.#offer)?.[1] ?? -1)
  }
}
