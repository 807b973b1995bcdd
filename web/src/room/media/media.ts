// SPDX-License-Identifier: Apache-2.0
// One RTCPeerConnection: answers the relay's offers, opens the negotiated data channels, and reports tracks, frame
// echoes and connection state. media-path.ts decides which connection is in use and when to request a new one.

import { INPUT_STREAM_ID, MOTION_LIFETIME_MS, MOTION_STREAM_ID } from '@nestri/protocol'
import type { IceServer, RelayToViewer } from '@nestri/protocol'
import type { CaptureReport, FrameTimes } from '../stats/latency.ts'
import { type Reading, readReport, type StatsEntry } from '../stats/sample.ts'
import { type Connection, type EchoHandlers, echoReader, type InputChannel, MAX_BACKLOG_BYTES } from './connection.ts'
import { hasDataChannels, hasSound, refusedVideoCodec, withStereo } from './sdp.ts'
import { attachSoundWorker, loadSoundWorker } from './sound-transform.ts'
import { surroundEdit } from './surround.ts'

export type Offer = Extract<RelayToViewer, { type: 'offer' }>

export interface MediaHandlers extends EchoHandlers {
  /** An offer was applied, so the tracks may have changed. */
  onTracks(): void
  onPath(state: RTCPeerConnectionState): void
  /** Both input channels are open, or one of them closed. */
  onInputChannels(open: boolean): void
}

export interface MediaOptions {
  /** Players get input and echo channels. */
  player: boolean
  /** STUN and TURN servers that the relay names. */
  iceServers: readonly IceServer[]
  handlers: MediaHandlers
}

/** What applying an offer gave: an answer, or the name of the codec that this browser cannot decode. */
export type Answered = { sdp: string } | { refusedCodec: string }

/** One media connection to the relay. */
export class MediaConnection implements Connection {
  readonly path = 'webrtc'
  readonly pc: RTCPeerConnection
  readonly #options: MediaOptions
  #input: RTCDataChannel | undefined
  #motion: RTCDataChannel | undefined
  #echo: RTCDataChannel | undefined
  #closed = false

  constructor(options: MediaOptions) {
    this.#options = options
    // The relay is ICE-lite with public candidates in its offer: it needs no server to be found, some networks do.
    const iceServers = [...options.iceServers]
    this.pc = new RTCPeerConnection({ bundlePolicy: 'max-bundle', rtcpMuxPolicy: 'require', iceServers })
    // Spectators do not react to the sound, so they keep a longer buffer and fewer gaps.
    if (options.player) this.pc.ontrack = attachSoundWorker
    this.pc.onconnectionstatechange = () => {
      if (!this.#closed) options.handlers.onPath(this.pc.connectionState)
    }
  }

  /** The video track that is received now. */
  get videoTrack(): MediaStreamTrack | undefined {
    return this.#track('video')
  }

  get audioTrack(): MediaStreamTrack | undefined {
    return this.#track('audio')
  }

  /** Whether it is connected, with all channels that it has. */
  get isReady(): boolean {
    return this.pc.connectionState === 'connected' && (this.#input === undefined || this.inputOpen)
  }

  get backlogBytes(): number {
    return (this.#input?.bufferedAmount ?? 0) + (this.#motion?.bufferedAmount ?? 0)
  }

  get inputOpen(): boolean {
    return this.#input?.readyState === 'open' && this.#motion?.readyState === 'open'
  }

  /** Applies an offer and returns the answer. Offers are applied one after the other by the caller. */
  async answer(offer: Offer): Promise<Answered> {
    const edit = await surroundEdit(offer.sdp)
    if (this.#options.player && hasSound(offer.sdp)) await loadSoundWorker()
    await this.pc.setRemoteDescription({ type: 'offer', sdp: edit(offer.sdp) })
    if (this.#options.player && hasDataChannels(offer.sdp)) this.#openChannels(offer.echoStreamId)
    const answer = await this.pc.createAnswer()
    const sdp = edit(withStereo(answer.sdp ?? ''))
    const refusedCodec = refusedVideoCodec(offer.sdp, sdp)
    if (refusedCodec !== undefined) return { refusedCodec }
    await this.pc.setLocalDescription({ type: 'answer', sdp })
    for (const receiver of this.pc.getReceivers()) setLowDelay(receiver)
    this.#options.handlers.onTracks()
    return { sdp }
  }

  send(channel: InputChannel, bytes: Uint8Array<ArrayBuffer>): boolean {
    const target = channel === 'input' ? this.#input : this.#motion
    if (target?.readyState !== 'open' || target.bufferedAmount > MAX_BACKLOG_BYTES[channel]) return false
    target.send(bytes)
    return true
  }

  async roundTripMs(): Promise<number | undefined> {
    const entries = [...(await this.pc.getStats()).values()] as RTCIceCandidatePairStats[]
    const seconds = entries.find(({ type, nominated }) => type === 'candidate-pair' && nominated)?.currentRoundTripTime
    return seconds === undefined ? undefined : seconds * 1_000
  }

  async read(track: MediaStreamTrack): Promise<Reading | undefined> {
    const entries: StatsEntry[] = []
    const report = await this.pc.getStats().catch(() => undefined)
    report?.forEach((entry: StatsEntry) => entries.push(entry))
    return readReport(entries, { trackId: track.id, atMs: performance.now() })
  }

  timesOf(track: MediaStreamTrack, { rtpTimestamp }: VideoFrameCallbackMetadata): FrameTimes {
    const receiver = this.pc.getReceivers().find((one) => one.track === track)
    const sources: Partial<CaptureReport>[] = receiver?.getSynchronizationSources() ?? []
    return { rtpTimestamp, captures: sources.filter((one): one is CaptureReport => one.captureTimestamp !== undefined) }
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    this.pc.close()
  }

  #openChannels(echoStreamId: number | null): void {
    const { handlers } = this.#options
    const watch = (channel: RTCDataChannel): RTCDataChannel => {
      channel.onopen = () => {
        if (!this.#closed && this.inputOpen) handlers.onInputChannels(true)
      }
      channel.onclose = () => {
        if (!this.#closed) handlers.onInputChannels(false)
      }
      return channel
    }
    this.#input ??= watch(this.pc.createDataChannel('input', { negotiated: true, id: INPUT_STREAM_ID, ordered: true }))
    this.#motion ??= watch(
      this.pc.createDataChannel('motion', {
        negotiated: true,
        id: MOTION_STREAM_ID,
        ordered: false,
        maxPacketLifeTime: MOTION_LIFETIME_MS,
      }),
    )
    if (echoStreamId === null || this.#echo?.id === echoStreamId) return
    this.#echo?.close()
    this.#echo = this.pc.createDataChannel('echo', { negotiated: true, id: echoStreamId })
    this.#echo.binaryType = 'arraybuffer'
    const readEcho = echoReader(handlers)
    this.#echo.onmessage = (event) => {
      if (event.data instanceof ArrayBuffer) readEcho(new Uint8Array(event.data))
    }
  }

  /** The newest live track of a kind: a replaced producer leaves its old section inactive. */
  #track(kind: 'video' | 'audio'): MediaStreamTrack | undefined {
    return this.pc
      .getTransceivers()
      .filter(({ currentDirection }) => currentDirection === 'recvonly' || currentDirection === 'sendrecv')
      .map(({ receiver }) => receiver.track)
      .findLast((track) => track.kind === kind && track.readyState === 'live')
  }
}

/** A lower bound of 0: a browser that would buffer for smoothness is asked not to. */
function setLowDelay(receiver: RTCRtpReceiver): void {
  if ('jitterBufferTarget' in receiver) receiver.jitterBufferTarget = 0
}
