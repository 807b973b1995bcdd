// SPDX-License-Identifier: Apache-2.0
// A WHEP session, which the room treats as a spectator. It has no signalling socket, so room messages are dropped and
// media cannot be renegotiated. It waits for the room's own format, because on an upgrade it would lock others out.

import { CONNECT_TIMEOUT_MS, DECODER_NAMES, NestriError } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import type { ViewerGrant } from '../auth/admission.ts'
import type { RoomViewer, ViewerRoom } from '../rooms/peers.ts'
import type { RoomRegistry } from '../rooms/registry.ts'
import { SerialQueue } from '../flow/serial-queue.ts'
import { CHANGE_TIMEOUT_MS } from '../formats/format-plan.ts'
import { OfferGate } from '../formats/offer-gate.ts'
import { restartIce } from '../sfu/ice-restart.ts'
import type { MediaSource } from '../sfu/media-source.ts'
import type { TransportDescription } from '../sfu/media-types.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'
import { readViewerAnswer, writeViewerOffer } from '../sdp/viewer-offer.ts'
import type { ViewerSection } from '../sdp/viewer-offer.ts'
import { dialectOf, readPlayOffer, writePlayAnswer } from '../sdp/play-offer.ts'
import type { PlayOffer } from '../sdp/play-offer.ts'
import type { HttpSession } from './http-session.ts'

export interface PlayerOptions {
  grant: ViewerGrant
  registry: RoomRegistry
  /** Whether a page asked. Browsers follow to streams that no answer named, and libraries may not. */
  isPage: boolean
  /** Called once when the player is gone, for whatever reason. */
  onClosed: (reason: string) => void
  /** Time from the request to connected media, in ms, and the IP address that the media comes from. */
  onJoined: (ms: number, mediaAddress: string) => void
}

/** How long a request waits for the room's picture: a relay that carries the room elsewhere is asked meanwhile. */
const VIDEO_TIMEOUT_MS = 3_000
/** How long an offer of ours may be answered (draft-ietf-wish-whep). */
const OFFER_MS = 30_000
/** How long a player may take to report on a new picture; some report only every five to eight seconds. */
const FOLLOW_MS = 12_000

export class Player implements HttpSession {
  sdp = ''
  type: 'answer' | 'offer' = 'offer'
  readonly #options: PlayerOptions
  readonly #viewer: RoomViewer
  readonly #queue: SerialQueue
  readonly #gate = new OfferGate()
  readonly #openedAtMs: number = performance.now()
  #room: ViewerRoom | undefined
  #media: ViewerMedia | undefined
  #transport: TransportDescription | undefined
  #sections: ViewerSection[] = []
  #timer: NodeJS.Timeout | undefined
  #refusal: NestriError | undefined
  #unwatchAccess: (() => void) | undefined
  #closed = false

  private constructor(options: PlayerOptions) {
    this.#options = options
    this.#queue = new SerialQueue((error) => this.#end(String(error)))
    this.#viewer = {
      id: options.grant.viewer,
      role: 'spectator',
      generation: options.grant.generation,
      link: options.grant.link,
      sinceMs: performance.now(),
      takesSeat: false,
      name: undefined,
      quality: 'automatic',
      send: (message) => void this.#gate.onMessage(message),
      seatChanged: () => undefined,
      mediaChanged: () => void this.#queue.add(() => this.#follow()),
      moved: (room) => {
        this.#room = room
        this.#queue.add(() => this.#media && room.addMedia(this.#viewer, this.#media))
        this.#queue.add(() => this.#follow())
      },
      end: (error) => {
        this.#refusal = error
        this.#end(error.message)
      },
    }
  }

  /**
   * Joins the room and answers the player's offer, or makes one where there is none or it cannot be served.
   * @throws {NestriError} ERR_SDP, ERR_ROOM_WAITING where the room shows nothing, and what RoomRegistry.join throws
   */
  static async open(offer: string, options: PlayerOptions): Promise<Player> {
    const read = offer === '' ? undefined : readPlayOffer(offer)
    const player = new Player(options)
    try {
      await player.#open(read)
    } catch (error) {
      player.#end('it was refused')
      throw error
    }
    return player
  }

  get transport(): TransportDescription {
    if (this.#transport === undefined) throw new Error('the player has no transport yet')
    return this.#transport
  }

  async restartIce(): Promise<void> {
    if (this.#media === undefined) return
    const { transport } = this.#media
    this.#transport = await restartIce({ transport, description: this.transport })
  }

  async answer(sdp: string): Promise<void> {
    const media = this.#media
    if (media === undefined || this.type !== 'offer') throw new NestriError('ERR_MESSAGE_ORDER', { type: 'answer' })
    const remote = readViewerAnswer(sdp, this.#sections)
    this.#expect(CONNECT_TIMEOUT_MS)
    this.#pinFormat()
    await media.accept(remote)
  }

  close(reason: string): void {
    this.#end(reason)
  }

  async #open(offer: PlayOffer | undefined): Promise<void> {
    const { registry, grant } = this.#options
    this.#unwatchAccess = registry.access.watch(grant.room, grant, this.#viewer.end)
    this.#room = registry.join(this.#viewer, grant)
    const source = await this.#waitForVideo()
    if (offer !== undefined && (await this.#answerOffer(offer, source))) return
    await this.#use(await this.#room.media.openViewer('spectator', this.#room.range.maxKbps), source)
    this.#makeOffer()
  }

  /** Takes part in the player's own payload types; false = that is not possible. */
  async #answerOffer(offer: PlayOffer, source: MediaSource): Promise<boolean> {
    const room = this.#room
    const video = source.video?.rtpParameters.codecs[0]
    const dialect = video === undefined ? undefined : dialectOf(offer, video)
    if (room === undefined || video === undefined || dialect === undefined) return false
    const media = await room.media.openDialect(dialect, room.range.maxKbps)
    if (media === undefined) return false
    await this.#use(media, source)
    const { transport } = this
    this.type = 'answer'
    const named = this.#options.isPage ? [] : media.sent
    this.sdp = writePlayAnswer(offer, { dialect, video, transport, sessionId: String(Date.now()), named })
    this.#expect(CONNECT_TIMEOUT_MS)
    this.#pinFormat()
    await media.accept(offer.remote)
    return true
  }

  /** It has agreed to the room's format, whichever that is, and can follow no other. */
  #pinFormat(): void {
    this.#room?.setDecoders(this.#viewer, { formats: [...DECODER_NAMES], hardware: [], isFixed: true })
  }

  async #use(media: ViewerMedia, source: MediaSource): Promise<void> {
    if (this.#closed) {
      media.close()
      throw this.#refusal ?? new NestriError('ERR_SUPERSEDED')
    }
    this.#media = media
    this.#transport = media.description
    this.#room?.addMedia(this.#viewer, media)
    media.onEnd((reason) => this.#end(reason))
    media.onConnected((mediaAddress) => {
      clearTimeout(this.#timer)
      this.#options.onJoined(performance.now() - this.#openedAtMs, mediaAddress)
    })
    await media.attach(source)
  }

  #makeOffer(): void {
    const sent = this.#media?.sent ?? []
    const sections = sent.map(({ kind, mid, parameters }): ViewerSection => {
      return { use: 'media', kind, mid, parameters, active: true }
    })
    this.#sections = sections
    const { transport } = this
    this.sdp = writeViewerOffer({ sessionId: String(Date.now()), version: 1, transport, sections, streams: 'one' })
    this.#expect(OFFER_MS)
  }

  /** What the room shows, as soon as it does. */
  async #waitForVideo(): Promise<MediaSource> {
    const find = (): MediaSource | undefined => {
      if (this.#refusal !== undefined) throw this.#refusal
      const source = this.#room?.media.source
      return source?.closed === false ? source : undefined
    }
    const settled = (): MediaSource | undefined => {
      const source = find()
      return source !== undefined && this.#gate.admits(source, this.#viewer) ? source : undefined
    }
    try {
      await waitFor(find, { what: 'a picture', deadlineMs: VIDEO_TIMEOUT_MS, everyMs: 20 })
      return await waitFor(settled, { what: 'a change of format', deadlineMs: CHANGE_TIMEOUT_MS, everyMs: 20 })
    } catch (error) {
      if (error instanceof NestriError) throw error
      throw new NestriError('ERR_ROOM_WAITING', { room: this.#options.grant.room })
    }
  }

  /**
   * The room shows something else. Who got an answer may follow to its streams; an offer is read more strictly, and the
   * player has to ask again.
   */
  async #follow(): Promise<void> {
    const source = this.#room?.media.source
    const media = this.#media
    if (media === undefined || source === undefined || source.closed || media.attached === source) return
    if (this.type === 'offer') {
      this.#end('the video stream was replaced')
      return
    }
    await media.attach(source)
    media.play()
    if (this.#options.isPage || !media.connected) return
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => void this.#queue.add(() => this.#expectReports()), FOLLOW_MS)
  }

  /** A player that took only the streams of its answer shows nothing now, and would wait for ever. */
  async #expectReports(): Promise<void> {
    const stats = await this.#media?.linkStats()
    if (stats !== undefined && !stats.rttMs) this.#end('the player did not switch to the new video stream')
  }

  #expect(ms: number): void {
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#end('no media connection was established'), ms)
  }

  #end(reason: string): void {
    if (this.#closed) return
    this.#closed = true
    clearTimeout(this.#timer)
    this.#queue.close()
    this.#unwatchAccess?.()
    this.#media?.close()
    this.#room?.leave(this.#viewer, 'closed')
    this.#options.onClosed(reason)
  }
}
