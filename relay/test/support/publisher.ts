// SPDX-License-Identifier: Apache-2.0
// A runner as the relay sees it: announces on `WS /runner`, offers with libdatachannel, sends a made-up VP8 stream at the
// bitrate that the relay asks for, and receives input on the negotiated channels that the relay names.

import {
  codecOfFormat,
  ECHO_STREAM_ID,
  HEADER_EXTENSIONS,
  INGEST_VERSION,
  parseMessage,
  relayToRunner,
  VIDEO_CODECS,
} from '@nestri/protocol'
import type { FormatChoice, RelayToRunner, RunnerMessage, StreamStats, VideoCodec, VideoFormat } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { buildRtp, countKeyFrameRequests, vp8Payload } from '@nestri/testing'
import '@nestri/testing/end-process'
import { Audio, PeerConnection, Video } from 'node-datachannel'
import type { DataChannel, Track } from 'node-datachannel'
import { WebSocket } from 'ws'
import { InputStreams } from './input-streams.ts'
import type { ReceivedInput } from './input-streams.ts'

const SSRC = 0x1234_5678
const AUDIO_SSRC = 0x2345_6789
const MTU = 1_100
const ENCODER = { name: 'test', type: 'software', memory: 'system', fallbackReason: '', rejected: [] as [] } as const

/** Figures of a second, for tests that send some. */
export const STATS: StreamStats = {
  framesPerSecond: 30,
  bitrateKbps: 2_000,
  targetBitrateKbps: 2_000,
  encodeMsP50: 3,
  encodeMsP99: 9,
  captureToSendMsP50: 5,
  captureToSendMsP99: 12,
  framesCaptured: 100,
  framesEncoded: 100,
  drops: { capture: 0, queue: 0, encoder: 0, send: 0 },
  keyFrames: { start: 1, join: 0, pli: 1, drop: 0, request: 0, unasked: 0 },
  audioPackets: 0,
  inputEvents: 0,
  inputRejected: 0,
}

export interface PublisherOptions {
  url: string
  room: string
  token?: string
  epoch?: number
  framerateFps?: number
  bitrate?: { minKbps: number; startKbps: number; maxKbps: number }
  /** Follow `target-bitrate` (default), or always send `startKbps`. */
  follow?: boolean
  /** Whether it wants to know if anybody looks. */
  rests?: boolean
  roams?: boolean
  audio?: boolean
  /** An offer that is made first and never connected, as by an encoder that has to start twice. */
  abandoned?: string
  /** With these it follows `format`, in VP8, H.264 and H.265. */
  formats?: readonly FormatChoice[]
}

export interface Publisher extends Disposable {
  messages: RelayToRunner[]
  inputs: ReceivedInput[]
  socket: WebSocket
  /** Bitrate that is sent now, in kbit/s. */
  bitrateKbps: number
  framesSent: number
  keyFramesSent: number
  /** PLI and FIR received. */
  keyFrameRequests: number
  /** It takes this one off its list when it is asked for it. */
  failingFormat: VideoFormat | undefined
  send: (message: RunnerMessage) => void
  message: <T extends RelayToRunner['type']>(
    type: T,
    deadlineMs?: number,
  ) => Promise<Extract<RelayToRunner, { type: T }>>
  /** A new offer on a new connection. */
  offer: () => void
  /** Waits until media goes out. */
  flowing: () => Promise<void>
  /** Sends a frame echo. */
  echo: (bytes: Uint8Array) => void
  closed: Promise<number>
  /** Stops heartbeats, so that the relay hears nothing any more. */
  fallSilent: () => void
}

/** Announces a room and publishes it. */
export function startPublisher(options: PublisherOptions): Publisher {
  return new TestPublisher(options)
}

class TestPublisher implements Publisher {
  readonly messages: RelayToRunner[] = []
  readonly inputs: ReceivedInput[] = []
  readonly socket: WebSocket
  readonly closed: Promise<number>
  bitrateKbps: number
  framesSent = 0
  keyFramesSent = 0
  keyFrameRequests = 0
  failingFormat: VideoFormat | undefined
  #format: VideoFormat = 'vp8'
  /** Connections of earlier formats. The relay closes them. */
  readonly #replaced: PeerConnection[] = []
  readonly #options: PublisherOptions
  #peer: PeerConnection | undefined
  #video: Track | undefined
  #audio: Track | undefined
  #echo: DataChannel | undefined
  #inputStreams: InputStreams | undefined
  readonly #heartbeat: NodeJS.Timeout
  #media: NodeJS.Timeout | undefined
  #negotiation = 0
  #sequence = 0
  #audioSequence = 0
  #keyFrameWanted = true
  #owedBytes = 0

  constructor(options: PublisherOptions) {
    this.#options = options
    this.bitrateKbps = options.bitrate?.startKbps ?? 2_000
    this.socket = new WebSocket(`${options.url.replace(/^http/, 'ws')}/runner`, { rejectUnauthorized: false })
    this.closed = new Promise((resolve) => this.socket.once('close', (code) => resolve(code)))
    this.socket.on('error', () => undefined)
    this.socket.on('open', () => this.#announce())
    this.socket.on('message', (data: Buffer) => this.#onMessage(parseMessage(relayToRunner, data.toString())))
    this.#heartbeat = setInterval(() => this.send({ type: 'heartbeat' }), 500)
  }

  send(message: RunnerMessage): void {
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message))
  }

  async message<T extends RelayToRunner['type']>(
    type: T,
    deadlineMs = 10_000,
  ): Promise<Extract<RelayToRunner, { type: T }>> {
    const find = (): RelayToRunner | undefined => this.messages.findLast((message) => message.type === type)
    return (await waitFor(find, { what: `message ${type}`, deadlineMs, everyMs: 10 })) as Extract<
      RelayToRunner,
      { type: T }
    >
  }

  async flowing(): Promise<void> {
    await waitFor(() => this.framesSent > 0, { what: 'the first frame', deadlineMs: 20_000, everyMs: 10 })
  }

  echo(bytes: Uint8Array): void {
    this.#echo?.sendMessageBinary(bytes)
  }

  fallSilent(): void {
    clearInterval(this.#heartbeat)
  }

  offer(): void {
    this.#closePeer()
    const peer = new PeerConnection('publisher', { iceServers: [], disableAutoNegotiation: true })
    this.#peer = peer
    this.#video = peer.addTrack(videoSection(codecOfFormat(this.#format).codec))
    this.#video.onMessage((bytes) => {
      const requests = countKeyFrameRequests(bytes)
      this.keyFrameRequests += requests
      if (requests > 0) this.#keyFrameWanted = true
    })
    if (this.#options.audio === true) this.#audio = peer.addTrack(audioSection())
    this.#echo = peer.createDataChannel('echo', {
      negotiated: true,
      id: ECHO_STREAM_ID,
      unordered: true,
      maxRetransmits: 0,
    })
    this.#inputStreams = new InputStreams(peer, this.inputs)
    const negotiation = ++this.#negotiation
    peer.onLocalDescription((sdp) => this.send({ type: 'offer', negotiation, sdp }))
    peer.onStateChange((state) => {
      if (state === 'connected' && this.#peer === peer) this.#startMedia()
    })
    peer.setLocalDescription('offer')
  }

  [Symbol.dispose](): void {
    clearInterval(this.#heartbeat)
    this.#closePeer()
    for (const peer of this.#replaced) peer.close()
    this.socket.terminate()
  }

  #announce(): void {
    const {
      room,
      token,
      epoch = 1,
      rests,
      roams,
      formats,
      bitrate = { minKbps: 500, startKbps: 2_000, maxKbps: 2_000 },
    } = this.#options
    const announce = {
      type: 'announce',
      version: INGEST_VERSION,
      room,
      epoch,
      bitrate,
      encoder: null,
      ...(rests === true ? { rests } : {}),
      ...(roams === true ? { roams } : {}),
      ...(formats === undefined ? {} : { formats: [...formats] }),
    } as const
    this.send(token === undefined ? announce : { ...announce, token })
  }

  #onMessage(message: RelayToRunner): void {
    this.messages.push(message)
    if (message.type === 'format') this.#changeTo(message.format)
    if (message.type === 'admitted' && this.#options.formats === undefined) {
      const { abandoned: sdp } = this.#options
      if (sdp !== undefined) this.send({ type: 'offer', negotiation: ++this.#negotiation, sdp })
      this.offer()
    }
    if (message.type === 'answer' && message.negotiation === this.#negotiation)
      this.#peer?.setRemoteDescription(message.sdp, 'answer')
    if (message.type === 'target-bitrate' && this.#options.follow !== false) this.bitrateKbps = message.bitrateKbps
    if (message.type === 'input-stream') this.#inputStreams?.add(message)
    if (message.type === 'input-stream-closed') this.#inputStreams?.remove(message.streamId)
  }

  #changeTo(format: VideoFormat): void {
    if (format === this.failingFormat) {
      const formats = this.#options.formats?.filter((choice) => choice.format !== format) ?? []
      return this.send({ type: 'encoder', encoder: { ...ENCODER, codec: codecOfFormat(this.#format).codec }, formats })
    }
    if (format === this.#format && this.#peer !== undefined) return
    this.#format = format
    if (this.#peer !== undefined) this.#replaced.push(this.#peer)
    this.#peer = undefined
    this.offer()
  }

  #startMedia(): void {
    const fps = this.#options.framerateFps ?? 30
    const startedAtMs = performance.now()
    let frames = 0
    this.#keyFrameWanted = true
    clearInterval(this.#media)
    this.#media = setInterval(() => {
      const due = Math.floor(((performance.now() - startedAtMs) / 1_000) * fps)
      for (; frames < due; frames++) this.#sendFrame(fps)
    }, 5)
  }

  #sendFrame(fps: number): void {
    if (this.#video?.isOpen() !== true) return
    this.#owedBytes += (this.bitrateKbps * 125) / fps
    const key = this.#keyFrameWanted
    this.#keyFrameWanted = false
    const timestamp = Math.round((this.framesSent * 90_000) / fps)
    const bytes = Math.max(100, this.#owedBytes)
    const packets = Math.ceil(bytes / MTU)
    const { codec } = codecOfFormat(this.#format)
    for (let i = 0; i < packets; i++) {
      const payload = videoPayload(codec, { first: i === 0, key, bytes: bytes / packets })
      this.#owedBytes -= payload.length
      sendPacket(
        this.#video,
        buildRtp({
          payloadType: VIDEO_CODECS[codec].payloadType,
          sequence: this.#sequence++,
          timestamp,
          ssrc: SSRC,
          marker: i === packets - 1,
          extensions: [
            { id: HEADER_EXTENSIONS.playoutDelay.id, value: new Uint8Array(3) },
            { id: HEADER_EXTENSIONS.absCaptureTime.id, value: new Uint8Array(8) },
          ],
          payload,
        }),
      )
    }
    this.framesSent++
    if (key) this.keyFramesSent++
    this.#sendAudio()
  }

  #sendAudio(): void {
    if (this.#audio?.isOpen() !== true) return
    const sequence = this.#audioSequence++
    // Opus silence (RFC 6716 §2.1.9: a packet of one byte is a table of contents and nothing else).
    const payload = Uint8Array.of(0xf8, 0xff, 0xfe)
    const header = { payloadType: 111, sequence, timestamp: sequence * 960, ssrc: AUDIO_SSRC, marker: false }
    sendPacket(this.#audio, buildRtp({ ...header, extensions: [], payload }))
  }

  #closePeer(): void {
    clearInterval(this.#media)
    this.#inputStreams = undefined
    this.#peer?.close()
    this.#peer = undefined
  }
}

/** The relay may close the track at any time, also between a look at it and the next packet. */
export function sendPacket(track: Track, packet: Buffer): void {
  try {
    track.sendMessageBinary(packet)
  } catch (error) {
    if (track.isOpen()) throw error
  }
}

/** In H.264 and H.265, a key frame begins with a parameter set. */
function videoPayload(codec: VideoCodec, part: Parameters<typeof vp8Payload>[0]): Uint8Array {
  const payload = vp8Payload(part)
  const beginsKey = part.first && part.key
  if (codec === 'h264') payload.set([beginsKey ? 0x67 : 0x41])
  if (codec === 'h265') payload.set([beginsKey ? 0x40 : 0x02, 1])
  return payload
}

function videoSection(codec: VideoCodec): InstanceType<typeof Video> {
  const { payloadType, rtxPayloadType } = VIDEO_CODECS[codec]
  const video = new Video('video0', 'SendOnly')
  if (codec === 'h264') video.addH264Codec(payloadType)
  else if (codec === 'h265') video.addH265Codec(payloadType)
  else video.addVP8Codec(payloadType)
  video.addRTXCodec(rtxPayloadType, payloadType, 90_000)
  video.addSSRC(SSRC, 'publisher', 'publisher', 'video')
  for (const { id, uri } of [HEADER_EXTENSIONS.playoutDelay, HEADER_EXTENSIONS.absCaptureTime]) {
    video.parseSdpLine(`a=extmap:${id} ${uri}`)
  }
  return video
}

function audioSection(): InstanceType<typeof Audio> {
  const audio = new Audio('audio1', 'SendOnly')
  audio.addOpusCodec(111)
  audio.addSSRC(AUDIO_SSRC, 'publisher', 'publisher', 'audio')
  return audio
}
