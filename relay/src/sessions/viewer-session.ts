// SPDX-License-Identifier: Apache-2.0
// One viewer on `WS /signal`: admits it, renegotiates whenever the room's media changes, and forwards its seat requests
// to the room. A queue handles the viewer's messages and the media changes one at a time.

import {
  acceptsSurround,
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
import { filterCandidates } from '../exposure/candidate-filter.ts'
import { SerialQueue } from '../flow/serial-queue.ts'
import { OfferGate } from '../formats/offer-gate.ts'
import type { End, RoomViewer, ViewerRoom } from '../rooms/peers.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import type { MediaSource } from '../sfu/media-source.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'
import { acceptsParity } from '../sdp/parity.ts'
import { readViewerAnswer, writeViewerOffer } from '../sdp/viewer-offer.ts'
import type { ViewerSection } from '../sdp/viewer-offer.ts'
import { ViewerPass } from './viewer-pass.ts'
import { profileOf } from './viewer-profile.ts'
import { nextSections } from './viewer-sections.ts'
import { attach, isOtherFormat, isShowing } from './viewer-source.ts'
import { welcomeOf } from './viewer-welcome.ts'

/** How often a connected viewer gets a new resume token. */
const RESUME_RENEW_MS = 240_000
/** How long a replaced media connection stays open beside the new one. */
const CHANGE_OVER_MS = 2_000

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

interface Joined {
  grant: ViewerGrant
  /** Replaced when the room moves to or from this relay. */
  room: ViewerRoom
  viewer: RoomViewer
  pass: ViewerPass
}

/** Serves one viewer's WebSocket, from its `hello` until the socket closes. */
export class ViewerSession {
  readonly #deps: ViewerSessionDeps
  readonly #socket: MessageSocket<typeof viewerMessage, RelayToViewer>
  readonly #queue: SerialQueue
  readonly #openedAtMs: number = performance.now()
  #hasHello = false
  #playerNumber: number | undefined
  #joined: Joined | undefined
  #unwatchAccess: (() => void) | undefined
  #media: ViewerMedia | undefined
  /** The replaced media connection, which keeps the viewer's video going for CHANGE_OVER_MS. */
  #previousMedia: ViewerMedia | undefined
  #sections: ViewerSection[] = []
  #sdpSessionId = '0'
  #sdpVersion = 0
  #offerNumber = 0
  /** The number of the SDP offer that the viewer has not answered yet. */
  #pendingOffer: number | undefined
  /** Whether the room's media changed while an offer was pending, so that another offer must follow. */
  #needsNewOffer = false
  readonly #quietMove = new QuietMove()
  readonly #offerGate = new OfferGate()
  #timers: Partial<Record<'answer' | 'resume' | 'superseded', NodeJS.Timeout>> = {}

  constructor(socket: WebSocket, deps: ViewerSessionDeps) {
    this.#deps = deps
    this.#queue = new SerialQueue((error) => this.#onError(error))
    this.#socket = new MessageSocket(socket, {
      schema: viewerMessage,
      pingMs: VIEWER_PING_MS,
      silenceMs: VIEWER_SILENCE_MS,
      log: deps.log,
      onMessage: (message) => this.#onMessage(message),
      onClosed: (_, end) => this.#onClosed(end),
      onRefused: ({ code }) => deps.onRefused(code),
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
    if (!this.#queue.add(() => this.#handle(message))) throw new NestriError('ERR_RATE', { limit: 'fewer' })
  }

  async #handle(message: Exclude<ViewerMessage, { type: 'ping' }>): Promise<void> {
    switch (message.type) {
      case 'hello':
        return await this.#onHello(message)
      case 'answer':
        return await this.#onAnswer(message)
      case 'restart':
        this.#deps.log.info({ viewer: this.#joined?.viewer.id, reason: message.reason }, 'viewer restarts its media')
        this.#dropMedia()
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
      hasVideo: () => [this.#media, this.#previousMedia].some((media) => media !== undefined && isShowing(media)),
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
    const { viewer } = this.#joined
    this.#joined.room = room
    this.#quietMove.begin()
    this.#queue.add(async () => {
      if (this.#media !== undefined) room.addMedia(viewer, this.#media)
      await this.#negotiate()
    })
  }

  #send(message: RelayToViewer): void {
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
    await this.#media?.setSeated(seat !== undefined)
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

  /** Sends an SDP offer for the room's current media, and opens a media connection first if necessary. */
  async #negotiate(): Promise<void> {
    const joined = this.#joined
    if (joined === undefined || this.#socket.closed) return
    const { source } = joined.room.media
    if (source === undefined || source.closed || !this.#offerGate.admits(source, joined.viewer)) return
    // A page never answers an offer that it cannot decode, so drop a pending offer if the format has changed.
    if (this.#pendingOffer !== undefined && isOtherFormat(this.#media, source)) this.#dropMedia(false)
    await this.#offerSource(joined, source)
  }

  async #offerSource(joined: Joined, source: MediaSource): Promise<void> {
    const open = this.#media?.closed === false ? this.#media : undefined
    if (this.#pendingOffer !== undefined && open !== undefined) {
      this.#needsNewOffer = true
      return
    }
    if (open?.attached === source) return
    const fresh = open === undefined || isShowing(open)
    if (fresh) await this.#replaceMedia(joined, open)
    const media = this.#media
    if (media !== undefined && (await attach(media, source))) this.#offer(media, fresh)
  }

  /** Opens a new media connection. `old` stays open for CHANGE_OVER_MS, so that the video has no gap. */
  async #replaceMedia(joined: Joined, old: ViewerMedia | undefined): Promise<void> {
    await this.#openMedia(joined)
    if (old === undefined) return
    const timer = setTimeout(() => old.close(), CHANGE_OVER_MS)
    old.onClosed(() => clearTimeout(timer))
    this.#previousMedia = old
  }

  async #openMedia({ room, viewer, pass }: Joined): Promise<void> {
    const media = await room.media.openViewer(viewer.role, room.range.maxKbps, viewer.traits?.inputOnly)
    if (this.#socket.closed) {
      media.close()
      return
    }
    this.#media = media
    pass.onOffer()
    this.#sections = []
    this.#sdpSessionId = String(Date.now())
    this.#sdpVersion = 0
    await media.setSeated(room.seatOf(viewer.id) !== undefined)
    room.addMedia(viewer, media)
    media.onEnd((reason) => this.#queue.add(() => this.#onMediaLost(media, reason)))
    media.onConnected((mediaAddress) => {
      clearTimeout(this.#timers.answer)
      pass.onMedia('video')
      this.#deps.onJoined(performance.now() - this.#openedAtMs, this.#deps.address, mediaAddress)
    })
  }

  #offer(media: ViewerMedia, fresh: boolean): void {
    this.#sections = nextSections(this.#sections, media)
    this.#offerNumber++
    this.#sdpVersion++
    this.#pendingOffer = this.#offerNumber
    const transport = filterCandidates(this.#deps.address, media.description)
    const sdp = writeViewerOffer({
      sessionId: this.#sdpSessionId,
      version: this.#sdpVersion,
      transport,
      sections: this.#sections,
      streams: 'apart',
    })
    const echoStreamId = media.echo?.sctpStreamParameters?.streamId ?? null
    this.#socket.send({ type: 'offer', negotiation: this.#offerNumber, fresh, sdp, echoStreamId })
    clearTimeout(this.#timers.answer)
    this.#timers.answer = setTimeout(() => this.#onConnectTimeout(media), CONNECT_TIMEOUT_MS)
  }

  async #onAnswer({ negotiation, sdp }: Extract<ViewerMessage, { type: 'answer' }>): Promise<void> {
    const media = this.#media
    // Ignore the answer to a replaced offer. It is only late, so it is no protocol error.
    if (negotiation !== this.#pendingOffer || media === undefined || media.closed) return
    this.#pendingOffer = undefined
    if (media.connected) clearTimeout(this.#timers.answer)
    media.chooseSound(acceptsSurround(sdp) ? 'surround' : 'stereo')
    media.parity.isAccepted = acceptsParity(sdp)
    await media.accept(readViewerAnswer(sdp, this.#sections))
    if (!this.#needsNewOffer) return
    this.#needsNewOffer = false
    await this.#negotiate()
  }

  async #onMediaLost(media: ViewerMedia, reason: string): Promise<void> {
    if (this.#media !== media) return
    this.#deps.log.info({ viewer: this.#joined?.viewer.id, reason }, 'viewer media connection lost')
    this.#dropMedia()
    // If the viewer has rejoined elsewhere, a new media connection here would take the input from its newer session.
    if (this.#timers.superseded === undefined) await this.#negotiate()
  }

  #onConnectTimeout(media: ViewerMedia): void {
    if (this.#media !== media) return
    this.#dropMedia()
    this.#socket.refuse(new NestriError('ERR_CONNECT_TIMEOUT', { seconds: CONNECT_TIMEOUT_MS / 1_000 }), {
      final: false,
    })
  }

  /** Closes the current media connection. The previous one stays open, because it may carry the only video. */
  #dropMedia(hasFailed = true): void {
    if (this.#media !== undefined && hasFailed)
      this.#joined?.pass.onMedia(this.#pendingOffer === undefined ? 'unreachable' : 'unanswered')
    clearTimeout(this.#timers.answer)
    this.#media?.close()
    this.#media = undefined
    this.#pendingOffer = undefined
    this.#needsNewOffer = false
  }

  #onError(error: unknown): void {
    if (error instanceof NestriError) {
      const draining = error.code === 'ERR_DRAINING'
      if (draining) this.#socket.send({ type: 'relays', urls: this.#deps.otherRelays() })
      this.#socket.refuse(error, draining ? { final: false, closeCode: CLOSE.goingAway } : { final: true })
      return
    }
    // The step may have failed because a media worker died. #onMediaLost then opens a new connection, so do nothing.
    if (this.#media?.closed === true) return
    this.#deps.log.error({ err: error, viewer: this.#joined?.viewer.id }, 'viewer session failed: internal error')
    this.#socket.refuse(new NestriError('ERR_INTERNAL'), { final: false, closeCode: CLOSE.tryAgain })
  }

  #onClosed(end: End): void {
    this.#queue.close()
    this.#unwatchAccess?.()
    clearInterval(this.#timers.resume)
    clearTimeout(this.#timers.superseded)
    this.#quietMove.drop()
    this.#previousMedia?.close()
    this.#dropMedia()
    if (this.#joined !== undefined) this.#joined.room.leave(this.#joined.viewer, end)
  }
}
