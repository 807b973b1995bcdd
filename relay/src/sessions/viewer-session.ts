// SPDX-License-Identifier: Apache-2.0
// One viewer on `WS /signal`: admits it, renegotiates whenever the room's media changes, and forwards its seat requests
// to the room. A queue handles the viewer's messages and the media changes one at a time.

import {
  CONNECT_TIMEOUT_MS,
  isSeatAction,
  NestriError,
  QuietMove,
  SIGNALING_VERSION,
  SUPERSEDED_GRACE_MS,
  VIEWER_PING_MS,
  VIEWER_SILENCE_MS,
  viewerMessage,
} from '@nestri/protocol'
import type { Moderation, RelayToViewer, SeatAction, ViewerMessage } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { WebSocket } from 'ws'
import type { Admission, ViewerGrant } from '../auth/admission.ts'
import type { KeyFolder } from '../auth/key-folder.ts'
import { assertMayAsk } from '../auth/viewer-tokens.ts'
import { CLOSE, MessageSocket } from './message-socket.ts'
import type { IceServers } from '../exposure/ice-servers.ts'
import { SerialQueue } from '../flow/serial-queue.ts'
import { OfferGate } from '../formats/offer-gate.ts'
import type { End, RoomViewer, ViewerRoom } from '../rooms/peers.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'
import { SocketPath } from './socket-path.ts'
import { ViewerPass } from './viewer-pass.ts'
import { profileOf } from './viewer-profile.ts'
import type { Joined } from './viewer-source.ts'
import { welcomeOf } from './viewer-welcome.ts'
import { WebRtcPath } from './webrtc-path.ts'

/** How often a connected viewer gets a new resume token. */
const RESUME_RENEW_MS = 240_000

export interface ViewerSessionDeps {
  /** IP address that the connection comes from. */
  address: string
  admission: Admission
  keys: KeyFolder
  registry: RoomRegistry
  log: Logger
  onRefused: (code: string) => void
  /** The STUN and TURN servers to send to viewers. */
  ice: IceServers
  /** The URLs of other relays that the viewer can move to, best first. */
  otherRelays: () => string[]
  /** Called when media connects, with the ms since the socket opened, and the IP addresses of socket and media. */
  onJoined: (ms: number, address: string, mediaAddress: string) => void
}

type Hello = Extract<ViewerMessage, { type: 'hello' }>

/** Serves one viewer's WebSocket, from its `hello` until the socket closes. */
export class ViewerSession {
  readonly #deps: ViewerSessionDeps
  readonly #socket: MessageSocket<typeof viewerMessage, RelayToViewer>
  readonly #queue: SerialQueue
  readonly #openedAtMs: number = performance.now()
  #hasHello = false
  #drawsPointer = false
  #playerNumber: number | undefined
  #joined: Joined | undefined
  #unwatchAccess: (() => void) | undefined
  readonly #webRtc: WebRtcPath
  readonly #socketPath: SocketPath
  readonly #quietMove = new QuietMove()
  readonly #offerGate = new OfferGate()
  #timers: Partial<Record<'resume' | 'superseded', NodeJS.Timeout>> = {}

  constructor(socket: WebSocket, deps: ViewerSessionDeps) {
    this.#deps = deps
    this.#queue = new SerialQueue((error) => this.#onError(error))
    this.#socket = new MessageSocket(socket, {
      schema: viewerMessage,
      pingMs: VIEWER_PING_MS,
      silenceMs: VIEWER_SILENCE_MS,
      log: deps.log,
      onMessage: (message) => this.#onMessage(message),
      onBinary: (bytes) => {
        if (this.#joined === undefined) throw new NestriError('ERR_MESSAGE_FORMAT', { detail: 'it is not text' })
        this.#socketPath.onBinary(bytes)
      },
      onClosed: (_, end) => this.#onClosed(end),
      onRefused: ({ code }) => deps.onRefused(code),
    })
    this.#socketPath = new SocketPath(this.#socket, deps.registry.socketPlaces)
    this.#webRtc = new WebRtcPath({
      address: deps.address,
      socket: this.#socket,
      onOpened: () => {
        if (!this.#socketPath.isOn) this.#addMedia()
      },
      onConnected: (mediaAddress) => deps.onJoined(performance.now() - this.#openedAtMs, deps.address, mediaAddress),
      onLost: (media, reason) => this.#queue.add(() => this.#onMediaLost(media, reason)),
      onTimeout: () => this.#onConnectTimeout(),
    })
  }

  /** Closes the connection because the relay shuts down. The error is not final, so the viewer reconnects. */
  close(error: NestriError, closeCode: number): void {
    this.#socket.refuse(error, { final: false, closeCode })
  }

  #onMessage(message: ViewerMessage): void {
    if (message.type === 'ping') return void this.#socket.send({ type: 'pong', at: message.at })
    // `hello` must be the first message, and must not be repeated.
    if ((message.type === 'hello') === this.#hasHello) {
      throw new NestriError('ERR_MESSAGE_ORDER', { type: message.type })
    }
    this.#hasHello = true
    this.#drawsPointer ||= message.type === 'draw-pointer'
    if (!this.#queue.add(() => this.#handle(message))) throw new NestriError('ERR_RATE', { limit: 'fewer' })
  }

  async #handle(message: Exclude<ViewerMessage, { type: 'ping' }>): Promise<void> {
    switch (message.type) {
      case 'hello':
        return await this.#onHello(message)
      case 'answer':
        if (await this.#webRtc.onAnswer(message)) await this.#negotiate()
        return
      case 'socket-media':
        return await this.#setSocketMedia(message.on)
      case 'key-frame':
        return await this.#socketPath.media?.requestKeyFrame()
      case 'restart':
        this.#deps.log.info({ viewer: this.#joined?.viewer.id, reason: message.reason }, 'viewer restarts its media')
        this.#webRtc.drop()
        return await this.#negotiate()
      case 'new-links':
        this.#joined?.pass.onLinkGiven()
        return await this.#renewResume()
      case 'decoders':
        return this.#joined?.room.setDecoders(this.#joined.viewer, message.decoders)
      case 'cap-bitrate':
        return this.#joined?.room.capBitrate(this.#joined.viewer, message)
      default:
        this.#forwardToRoom(message)
    }
  }

  async #onHello(hello: Hello): Promise<void> {
    if (hello.version !== SIGNALING_VERSION) {
      throw new NestriError('ERR_PROTOCOL_VERSION', { version: hello.version, supported: SIGNALING_VERSION })
    }
    const grant = await this.#deps.admission.viewer({ ...hello, room: this.#deps.admission.roomOf(hello) })
    this.#socket.admit()
    if (this.#socket.closed) return
    if (hello.originOnly === true && this.#deps.registry.carried(grant.room) === undefined)
      throw new NestriError('ERR_ROOM_MOVED', { room: grant.room })
    const viewer = this.#asRoomViewer(grant, hello)
    // `welcome` must be the first message, so buffer what the room sends while the viewer joins.
    const beforeWelcome: RelayToViewer[] = []
    let welcomed = false
    const roomViewer: RoomViewer = {
      ...viewer,
      send: (message) => {
        if (message.type === 'seats')
          this.#setPlayerNumber(message.seats.find(({ holder }) => holder === viewer.id)?.player)
        if (this.#offerGate.onMessage(message)) viewer.mediaChanged()
        if (welcomed) viewer.send(message)
        else beforeWelcome.push(message)
      },
    }
    this.#unwatchAccess = this.#deps.registry.access.watch(grant.room, grant, (error) => this.#onRevoked(error))
    const room = this.#deps.registry.join(roomViewer, grant)
    this.#joined = { grant, room, viewer: roomViewer, pass: new ViewerPass(this.#deps, grant, hello.name) }
    const tokens = await this.#joined.pass.tokens(room.seatOf(viewer.id), this.#playerNumber)
    const iceServers = await this.#deps.ice.for(viewer.id)
    if (this.#socket.closed) return
    this.#socket.send(welcomeOf(grant, tokens, iceServers))
    welcomed = true
    for (const message of beforeWelcome) this.#socket.send(message)
    this.#timers.resume = setInterval(() => this.#queue.add(() => this.#renewResume()), RESUME_RENEW_MS)
    await this.#negotiate()
  }

  #asRoomViewer(grant: ViewerGrant, hello: Hello): RoomViewer {
    return {
      ...profileOf(grant, hello),
      sinceMs: this.#openedAtMs,
      player: () => this.#playerNumber,
      hasVideo: () => this.#webRtc.hasVideo || this.#socketPath.media?.attached?.closed === false,
      isOnSocket: () => this.#socketPath.isOn,
      renditionChanged: (rendition) => {
        if (hello.renditions === true) this.#socket.send({ type: 'rendition', rendition })
      },
      send: (message) => this.#send(message),
      mediaChanged: () => void this.#queue.add(() => this.#negotiate()),
      seatChanged: (seat) => void this.#queue.add(() => this.#seatChanged(seat)),
      moved: (room) => this.#onMoved(room),
      end: (error) => this.#end(error),
    }
  }

  /** Ends the session. A viewer that has rejoined elsewhere keeps this video briefly, until its new video arrives. */
  #end(error: NestriError): void {
    if (error.code !== 'ERR_SUPERSEDED') return this.#socket.refuse(error, { final: true })
    this.#timers.superseded = setTimeout(() => this.#socket.refuse(error, { final: true }), SUPERSEDED_GRACE_MS)
  }

  /** Disconnects a revoked viewer. It leaves as `closed`, so that the room does not reserve its seat. */
  #onRevoked(error: NestriError): void {
    this.#joined?.room.leave(this.#joined.viewer, 'closed')
    this.#socket.refuse(error, { final: true })
  }

  /** Follows the room to or from this relay. The media connection is kept, and later gets the room's new media. */
  #onMoved(room: ViewerRoom): void {
    if (this.#joined === undefined) return
    this.#joined.room = room
    this.#quietMove.begin()
    this.#queue.add(async () => {
      this.#addMedia()
      await this.#negotiate()
    })
  }

  #send(message: RelayToViewer): void {
    // An edge passes the pointer to all of its viewers.
    if (message.type === 'pointer' && !this.#drawsPointer) return
    if (message.type === 'room-state') this.#quietMove.pass(message.state, () => this.#socket.send(message))
    else this.#socket.send(message)
  }

  /** Passes a viewer's request to the room. If it is refused, the viewer gets the error and stays connected. */
  #forwardToRoom(message: SeatAction | Moderation | { type: 'wake' }): void {
    if (this.#joined === undefined) return
    const { grant, room, viewer } = this.#joined
    try {
      assertMayAsk(grant, message.type)
      if (message.type === 'wake') room.wake(viewer)
      else if (isSeatAction(message)) room.seatAction(viewer, message)
      else room.moderate(viewer, message)
    } catch (error) {
      if (!(error instanceof NestriError)) throw error
      this.#socket.refuse(error, { final: false })
    }
  }

  async #seatChanged(seat: number | undefined): Promise<void> {
    for (const { media } of [this.#webRtc, this.#socketPath]) await media?.setSeated(seat !== undefined)
    await this.#renewResume()
  }

  #setPlayerNumber(player: number | undefined): void {
    if (player !== this.#playerNumber) this.#queue.add(() => this.#renewResume())
    this.#playerNumber = player
  }

  async #renewResume(): Promise<void> {
    if (this.#joined === undefined) return
    const { pass, room, viewer } = this.#joined
    this.#socket.send({ type: 'resume-token', ...(await pass.tokens(room.seatOf(viewer.id), this.#playerNumber)) })
  }

  /** Brings the room's current media to the viewer. */
  async #negotiate(): Promise<void> {
    const joined = this.#joined
    if (joined === undefined || this.#socket.closed) return
    const { source } = joined.room.media
    if (source === undefined || source.closed || !this.#offerGate.admits(source, joined.viewer)) return
    await this.#socketPath.follow(joined, source)
    await this.#webRtc.follow(joined, source)
  }

  async #setSocketMedia(on: boolean): Promise<void> {
    const joined = this.#joined
    // A viewer that has rejoined elsewhere would take the input from its newer session.
    if (joined === undefined || this.#timers.superseded !== undefined) return
    if (on !== this.#socketPath.isOn) this.#deps.log.info({ viewer: joined.viewer.id, on }, 'media on the WebSocket')
    if (!on) {
      if (!this.#socketPath.isOn) return
      this.#socketPath.turnOff()
      this.#addMedia()
      return this.#deps.registry.reportVideo(joined.grant.room)
    }
    const wasOn = this.#socketPath.isOn
    try {
      this.#socketPath.turnOn(joined)
    } catch (error) {
      if (!(error instanceof NestriError)) throw error
      return this.#socket.refuse(error, { final: false })
    }
    // The room has this connection's input, so its later end would release the keys that are held on the socket.
    if (!wasOn) this.#webRtc.drop(false)
    await this.#socketPath.open(joined)
    this.#socket.send({ type: 'socket-media', on })
    await this.#negotiate()
  }

  /** Gives the room the connection that carries the viewer's input and sets its bitrate. */
  #addMedia(): void {
    const media = this.#socketPath.media ?? this.#webRtc.media
    if (media !== undefined) this.#joined?.room.addMedia(this.#joined.viewer, media)
  }

  async #onMediaLost(media: ViewerMedia, reason: string): Promise<void> {
    if (this.#webRtc.media !== media) return
    this.#deps.log.info({ viewer: this.#joined?.viewer.id, reason }, 'viewer media connection lost')
    this.#webRtc.drop()
    // If the viewer has rejoined elsewhere, a new media connection here would take the input from its newer session.
    if (this.#timers.superseded === undefined) await this.#negotiate()
  }

  #onConnectTimeout(): void {
    if (this.#socketPath.isOn) return
    const error = new NestriError('ERR_CONNECT_TIMEOUT', { seconds: CONNECT_TIMEOUT_MS / 1_000 })
    this.#socket.refuse(error, { final: false })
  }

  #onError(error: unknown): void {
    if (error instanceof NestriError) {
      const draining = error.code === 'ERR_DRAINING'
      if (draining) this.#socket.send({ type: 'relays', urls: this.#deps.otherRelays() })
      this.#socket.refuse(error, draining ? { final: false, closeCode: CLOSE.goingAway } : { final: true })
      return
    }
    // The step may have failed because a media worker died. #onMediaLost then opens a new connection, so do nothing.
    if (this.#webRtc.media?.closed === true || this.#socketPath.media?.closed === true) return
    this.#deps.log.error({ err: error, viewer: this.#joined?.viewer.id }, 'viewer session failed: internal error')
    this.#socket.refuse(new NestriError('ERR_INTERNAL'), { final: false, closeCode: CLOSE.tryAgain })
  }

  #onClosed(end: End): void {
    this.#queue.close()
    this.#unwatchAccess?.()
    clearInterval(this.#timers.resume)
    clearTimeout(this.#timers.superseded)
    this.#quietMove.drop()
    this.#webRtc.close()
    this.#socketPath.turnOff()
    if (this.#joined !== undefined) this.#joined.room.leave(this.#joined.viewer, end)
  }
}
