// SPDX-License-Identifier: Apache-2.0
// Manages the page's media connections. Applies offers in order, switches to a new connection only after its first
// frame (make before break), and requests a new one from the relay when the connection is lost. While WebRTC does not
// connect, the signalling socket carries the media, and WebRTC is retried in the background.

import { decoderOfOffer } from '@nestri/protocol'
import type { DecoderName, Refusal, RelayToViewer } from '@nestri/protocol'
import { DecoderReport, type Person } from '@nestri/viewer'
import { knownDecoders, probeDecoders } from '../../shared/decoders.ts'
import type { Connection, EchoHandlers } from './connection.ts'
import { DecoderWatch } from './decoder-watch.ts'
import { MediaConnection, type Offer } from './media.ts'
import { SocketFallback } from './socket-fallback.ts'
import type { SocketLink } from './socket-media.ts'
import { loadSoundWorker } from './sound-transform.ts'

/** State of the media connection, for the status screens. */
export type MediaState =
  | { kind: 'none' }
  | { kind: 'connecting' }
  | { kind: 'connected' }
  /** No path for media was found; `untilMs` = next try, and `socket` says why the WebSocket is none. */
  | { kind: 'no-path'; untilMs: number; socket: string }
  /** The browser has no decoder for the room's codec. */
  | { kind: 'undecodable'; codec: string }
  /** The browser has no WebRTC, or forbids it. */
  | { kind: 'unsupported'; reason: string; socket: string }

/** After this long without a WebRTC connection, the socket is asked for media. */
const FALLBACK_AFTER_MS = 2_000
/** The runner forgets a player when the socket's input ends. By this time, the relay has linked that of WebRTC. */
const INPUT_MOVE_MS = 300
/** ICE and DTLS take well under a second on a path that works; the relay gives up after 15 s. */
const CONNECT_TIMEOUT_MS = 8_000
/** `disconnected` often heals by itself; a player should not wait for the browser's own verdict (15 s and more). */
const DISCONNECTED_GRACE_MS = 2_000
/** Pauses before the relay is asked for another connection, by number of failures in a row. */
const RESTART_PAUSES_MS: readonly number[] = [0, 2_000, 5_000, 10_000, 15_000]
/** The same while the socket carries the media, and nobody waits. */
const BACKGROUND_PAUSES_MS: readonly number[] = [2_000, 2_000, 5_000, 10_000, 20_000, 40_000, 60_000]
/** From this many failures in a row on, the page says that there is no path; from the first on where there never was one. */
const NO_PATH_FAILURES = 2
/** A still picture is sent twice a second. After a longer silence, the decoder's counters are read. */
const SUSPECT_AFTER_MS = 1_000

export interface MediaPathHandlers extends EchoHandlers {
  /** Tracks of a connection; the caller shows them and calls `promote` with it at their first picture. */
  onTracks(connection: Connection, video: MediaStreamTrack, audio?: MediaStreamTrack): void
  onNote(text: string): void
  onState(): void
  /** Whether input can be sent changed; false means that everything held must count as released. */
  onInputChannels(open: boolean): void
  /** Input goes on over another connection, and the room needs the gamepads' state again. Held keys repeat anyway. */
  onInputMoved(): void
}

export interface MediaPathOptions {
  /** The page is only a gamepad. */
  isInputOnly: boolean
  link: SocketLink
  /** How loud the sound that belongs to this video track is now, 0..1. */
  volumeOf: (track: MediaStreamTrack) => number
  handlers: MediaPathHandlers
}

/** The page's media connections: one in use, and at times a newer one that takes over. */
export class MediaPath {
  readonly decoders: DecoderReport
  readonly #options: MediaPathOptions
  readonly #watch = new DecoderWatch()
  readonly #fallback: SocketFallback
  #welcome: Extract<RelayToViewer, { type: 'welcome' }> | undefined
  /** What the newest offer needs. */
  #decoder: DecoderName | undefined
  /** The codec of the newest offer, if the browser has turned it down. */
  #refusedCodec: string | undefined
  #isReading = false
  /** Its picture is shown. */
  #current: MediaConnection | undefined
  /** Newer, and without a picture yet. */
  #next: MediaConnection | undefined
  #queue: Promise<void> = Promise.resolve()
  #state: MediaState = { kind: 'none' }
  #failures = 0
  #everConnected = false
  #deadline: ReturnType<typeof setTimeout> | undefined
  #restart: ReturnType<typeof setTimeout> | undefined
  #fallbackTimer: ReturnType<typeof setTimeout> | undefined

  constructor(options: MediaPathOptions) {
    this.#options = options
    this.decoders = new DecoderReport((message) => options.link.send(message))
    const onOpen = (): void => this.#onSocketOpen()
    this.#fallback = new SocketFallback({ ...options, ...options.handlers, decoders: this.decoders, onOpen })
  }

  get state(): MediaState {
    const state = this.#state
    if (this.#socket !== undefined) return { kind: 'connected' }
    if (state.kind !== 'no-path' && state.kind !== 'unsupported') return state
    const socket = this.#fallback.problem
    return socket === undefined ? { kind: 'connecting' } : { ...state, socket }
  }

  /** The connection whose picture is shown, or the first one on its way there. */
  get connection(): Connection | undefined {
    return this.#fallback.isInUse ? this.#fallback.media : (this.#current ?? this.#next)
  }

  /** The connection on which the relay takes input. */
  get inputConnection(): Connection | undefined {
    return [this.#socket, this.#next, this.#current].find((connection) => connection?.inputOpen === true)
  }

  /** Set while the relay has media on the socket. */
  get #socket(): Connection | undefined {
    return this.#fallback.media?.inputOpen === true ? this.#fallback.media : undefined
  }

  /**
   * Asks the browser for its decoders, and loads the sound worker. Call it while the socket opens: both take a moment.
   * A spectator uses no worker, and the relay ignores its hardware.
   */
  prepare({ isSpectator }: { isSpectator: boolean }): void {
    if (!isSpectator) void loadSoundWorker()
    const claim = (): void => this.decoders.claim(knownDecoders())
    claim()
    if (!isSpectator) probeDecoders(claim)
  }

  forHello(): Pick<Person, 'decoders'> {
    return { decoders: this.decoders.forHello() }
  }

  /** Follows what the relay says. Offers are applied one after the other. */
  onMessage(message: RelayToViewer): void {
    this.decoders.onMessage(message)
    this.#fallback.onMessage(message)
    if (message.type === 'offer') this.#queue = this.#queue.then(() => this.#apply(message))
    if (message.type === 'room-state') this.#awaitOtherCodec()
    if (message.type !== 'welcome') return
    this.#welcome = message
    // The relay will offer a new connection if there is something to see.
    this.#refusedCodec = undefined
    clearTimeout(this.#deadline)
    clearTimeout(this.#restart)
    clearTimeout(this.#fallbackTimer)
    this.#failures = 0
  }

  onBinary(bytes: Uint8Array<ArrayBuffer>): void {
    this.#fallback.media?.onBinary(bytes)
  }

  /** Takes a refusal that does not end the connection. False if it is not about media. */
  onNotice(refusal: Refusal): boolean {
    if (refusal.code === 'ERR_SOCKET_VIEWERS') {
      this.#fallback.media?.onRefused(refusal)
      this.#leaveSocket()
    } else if (refusal.code === 'ERR_CONNECT_TIMEOUT') this.#fail(refusal.message)
    else return this.decoders.onNotice(refusal)
    return true
  }

  /** Reports a decoder that makes no frames of what arrives. `silenceMs` = how long frames have been due in vain. */
  async checkDecoder(silenceMs: number): Promise<void> {
    const connection = this.#next ?? this.#current
    const track = connection?.videoTrack
    // Phones take the decoder away from a hidden page.
    const isSuspect = silenceMs > SUSPECT_AFTER_MS && this.decoders.expectsChange && !document.hidden
    if (!isSuspect || connection === undefined || track === undefined) return void this.#watch.add(undefined)
    if (this.#isReading) return
    this.#isReading = true
    const decoder = this.#decoder
    const reading = await connection.read(track)
    this.#isReading = false
    if (this.#watch.add(reading)) this.decoders.fail(decoder)
  }

  /** The first picture of `connection` is shown: it takes over, an older one is closed. */
  promote(connection: Connection): void {
    const isSocket = connection === this.#fallback.media
    if (!isSocket && this.#next !== connection) return
    this.#fallback.isInUse = isSocket
    this.#current?.close()
    this.#current = isSocket ? undefined : this.#next
    if (isSocket) return
    this.#next = undefined
    this.#leaveSocket()
  }

  /** Asks the relay for new media at once, because no picture comes or the user wants it. */
  restart(reason: string): void {
    this.#fallback.media?.restart()
    this.#restartWebRtc(reason)
  }

  #restartWebRtc(reason: string): void {
    clearTimeout(this.#restart)
    this.#options.link.send({ type: 'restart', reason: reason.slice(0, 500) })
    if (this.#state.kind === 'no-path') this.#setState({ kind: 'connecting' })
  }

  /** Closes everything: the room ended or the relay refused us. */
  close(): void {
    clearTimeout(this.#deadline)
    clearTimeout(this.#restart)
    clearTimeout(this.#fallbackTimer)
    this.#fallback.stop()
    this.#next?.close()
    this.#current?.close()
    this.#next = undefined
    this.#current = undefined
    this.#setState({ kind: 'none' })
  }

  /** The relay gave up on the path, or the browser did. */
  #fail(reason: string): void {
    clearTimeout(this.#deadline)
    if (this.#refusedCodec !== undefined) this.undecodable(this.#refusedCodec)
    if (this.#state.kind === 'undecodable' || this.#state.kind === 'unsupported') return
    this.#failures = Math.max(this.#failures + 1, this.#everConnected ? 0 : NO_PATH_FAILURES)
    this.#useSocket()
    const pausesMs = this.#socket === undefined ? RESTART_PAUSES_MS : BACKGROUND_PAUSES_MS
    const pauseMs = pausesMs[Math.min(this.#failures, pausesMs.length) - 1] ?? 0
    const untilMs = performance.now() + pauseMs
    this.#setState(
      this.#failures >= NO_PATH_FAILURES ? { kind: 'no-path', untilMs, socket: '' } : { kind: 'connecting' },
    )
    clearTimeout(this.#restart)
    this.#restart = setTimeout(() => this.#restartWebRtc(reason), pauseMs)
  }

  /** The relay or the browser says that the codec cannot be decoded here. */
  undecodable(codec: string): void {
    clearTimeout(this.#deadline)
    clearTimeout(this.#fallbackTimer)
    this.#setState({ kind: 'undecodable', codec })
  }

  async #apply(offer: Offer): Promise<void> {
    const newest = this.#next ?? this.#current
    const fresh = offer.fresh || newest === undefined
    let connection: MediaConnection | undefined
    this.#refusedCodec = undefined
    this.#decoder = decoderOfOffer(offer.sdp)
    this.#watch.add(undefined)
    try {
      connection = fresh ? this.#begin() : newest
      const answered = await connection.answer(offer)
      // Left without an answer the relay lets the offer lapse, and offers again when the room's codec has changed.
      if ('refusedCodec' in answered) this.#onRefused(answered.refusedCodec)
      else this.#options.link.send({ type: 'answer', negotiation: offer.negotiation, sdp: answered.sdp })
    } catch (error) {
      console.warn('offer not applied', error)
      if (connection === undefined) {
        this.#useSocket()
        this.#setState({ kind: 'unsupported', reason: String(error), socket: '' })
      } else if (this.#isNewest(connection)) this.#fail(`the offer could not be applied: ${String(error)}`)
    }
  }

  #onRefused(codec: string): void {
    this.#refusedCodec = codec
    this.decoders.fail(this.#decoder)
    this.#awaitOtherCodec()
  }

  #awaitOtherCodec(): void {
    if (this.#refusedCodec === undefined) return
    if (!this.decoders.expectsChange) return this.undecodable(this.#refusedCodec)
    clearTimeout(this.#deadline)
    clearTimeout(this.#fallbackTimer)
    this.#setState({ kind: 'connecting' })
  }

  #begin(): MediaConnection {
    const { handlers } = this.#options
    // While the socket has the input, it also brings these.
    const own = (): MediaPathHandlers | undefined => (this.#socket === undefined ? handlers : undefined)
    const connection: MediaConnection = new MediaConnection({
      player: this.#welcome?.role === 'player',
      iceServers: this.#welcome?.iceServers ?? [],
      handlers: {
        onTracks: () => {
          if (this.#isNewest(connection)) this.#show(connection)
        },
        onPath: (state) => {
          if (this.#isNewest(connection)) this.#onPath(connection, state)
        },
        onEcho: (echo, atMs) => own()?.onEcho(echo, atMs),
        onRumble: (rumble) => own()?.onRumble(rumble),
        onCopied: (text) => own()?.onCopied(text),
        onInputChannels: () => {
          own()?.onInputChannels(this.inputConnection !== undefined)
          this.#leaveSocket()
        },
      },
    })
    this.#next?.close()
    this.#next = connection
    this.#setState({ kind: 'connecting' })
    clearTimeout(this.#restart)
    this.#await(CONNECT_TIMEOUT_MS, 'no connection to the media ports')
    clearTimeout(this.#fallbackTimer)
    this.#fallbackTimer = setTimeout(() => this.#useSocket(), FALLBACK_AFTER_MS)
    return connection
  }

  /** A connection that is only being tried must not push the socket's video out of the player. */
  #show(connection: MediaConnection): void {
    const { videoTrack, audioTrack, pc } = connection
    if (videoTrack === undefined || (this.#fallback.media !== undefined && pc.connectionState !== 'connected')) return
    this.#options.handlers.onTracks(connection, videoTrack, audioTrack)
  }

  #useSocket(): void {
    this.#fallback.start()
    if (this.#socket !== undefined) this.#showSocket()
  }

  #onSocketOpen(): void {
    this.#showSocket()
    this.#options.handlers.onInputChannels(true)
    this.#options.handlers.onState()
  }

  #showSocket(): void {
    const { media, isInUse } = this.#fallback
    if (media === undefined || isInUse) return
    if (media.videoTrack === undefined) this.promote(media)
    else this.#options.handlers.onTracks(media, media.videoTrack)
  }

  /** Turns the socket's media off once WebRTC has delivered a frame, and can take the input. */
  #leaveSocket(): void {
    const { media, isAsking } = this.#fallback
    if (media === undefined || isAsking || this.#next !== undefined || this.#current?.isReady !== true) return
    this.#onEstablished()
    setTimeout(() => this.#options.handlers.onInputMoved(), INPUT_MOVE_MS)
  }

  #onEstablished(): void {
    clearTimeout(this.#deadline)
    // A connection that came after its deadline must not be replaced minutes later.
    if (this.#fallback.media !== undefined) clearTimeout(this.#restart)
    this.#fallback.stop()
    this.#failures = 0
    this.#everConnected = true
  }

  #onPath(connection: MediaConnection, state: RTCPeerConnectionState): void {
    switch (state) {
      case 'connected':
        clearTimeout(this.#fallbackTimer)
        if (this.#fallback.isInUse || this.#fallback.isAsking)
          this.#await(CONNECT_TIMEOUT_MS, 'the media connection delivered nothing')
        else this.#onEstablished()
        this.#show(connection)
        if (this.#state.kind !== 'undecodable') this.#setState({ kind: 'connected' })
        // Without video there is no first picture to wait for.
        if (connection.videoTrack === undefined) this.promote(connection)
        return
      case 'disconnected':
        this.#await(DISCONNECTED_GRACE_MS, 'the media connection was lost')
        return
      case 'failed':
        this.#fail('the media connection failed')
        return
      case 'new':
      case 'connecting':
      case 'closed':
    }
  }

  #await(ms: number, reason: string): void {
    clearTimeout(this.#deadline)
    this.#deadline = setTimeout(() => this.#fail(reason), ms)
  }

  #isNewest(connection: MediaConnection): boolean {
    return connection === (this.#next ?? this.#current)
  }

  #setState(state: MediaState): void {
    this.#state = state
    this.#options.handlers.onState()
  }
}
