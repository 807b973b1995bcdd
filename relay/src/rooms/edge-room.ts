// SPDX-License-Identifier: Apache-2.0
// The local proxy of a room that another relay carries. The origin relay decides admission, seats and room state. If
// the link to the origin is lost, viewers stay connected and are notified.

import { MESH_PROTOCOLS, NestriError, unpackFailure } from '@nestri/protocol'
import type {
  BitrateCap,
  Decoders,
  Moderation,
  RelayToViewer,
  Renditions,
  SeatAction,
  SeatInfo,
} from '@nestri/protocol'
import { backoffMs, messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { TokenSeat } from '../auth/admission.ts'
import type { MeshHost } from '../mesh/contract.ts'
import type { LineMedia, PlayerMedia } from '../sfu/player-media.ts'
import type { RoomMedia } from '../sfu/room-media.ts'
import { DEFAULT_RANGE } from '../lines/bitrate-control.ts'
import type { BitrateRange } from '../lines/bitrate-control.ts'
import { ViewerLines } from '../lines/viewer-lines.ts'
import { OriginLink } from './origin-link.ts'
import type { RoomUpdate } from './origin-link.ts'
import type { Departed, End, RoomViewer, ViewerRoom } from './peers.ts'

export interface EdgeRoomOptions {
  room: string
  media: RoomMedia
  /** Peer id of the relay that carries the room. */
  origin: string
  mesh: Pick<MeshHost, 'open'>
  log: Logger
  /** Viewers came or went. */
  onChange: () => void
  /** Nobody has been here for a while. */
  onIdle: () => void
}

/** A viewer of ours in the room. */
interface Member {
  viewer: RoomViewer
  seat: number | undefined
  /** Place that it had on an earlier connection: the Unix second says when. */
  claim: TokenSeat | null
  media: PlayerMedia | undefined
}

/** The origin is asked again after so long: it may be back at once. */
const BACKOFF = { baseMs: 100, maxMs: 2_000 }
const CONNECT_MS = 5_000
/** Nothing is sent to a relay whose last viewer left so long ago; the way there stays open for longer. */
const LINGER_MS = 5_000
const IDLE_MS = 30_000

export class EdgeRoom implements ViewerRoom, Disposable {
  readonly name: string
  readonly media: RoomMedia
  readonly origin: string
  range: BitrateRange = DEFAULT_RANGE
  readonly #options: EdgeRoomOptions
  readonly #log: Logger
  readonly #members = new Map<string, Member>()
  readonly #lines: ViewerLines
  readonly #closing = new AbortController()
  #link: OriginLink | undefined
  /** Whether the origin takes viewers in on this link. */
  #open = false
  /** The room is somewhere else: what is shown is not ours to change any more. */
  #departed = false
  #failures = 0
  /** What viewers are told while the origin does not take them in. */
  #trouble: string = 'connecting to the relay that carries the room'
  /** Why the origin refused the last link, where viewers can do something about it. */
  #refusal: string | undefined
  #retry: NodeJS.Timeout | undefined
  #idle: NodeJS.Timeout | undefined
  #seats: SeatInfo[] = []

  constructor(options: EdgeRoomOptions) {
    this.#options = options
    this.name = options.room
    this.media = options.media
    this.origin = options.origin
    this.#log = options.log.child({ room: options.room, origin: options.origin })
    this.#lines = new ViewerLines({
      log: this.#log,
      seatOf: (viewer) => this.seatOf(viewer),
      onDemand: (demand) => {
        if (this.#open) this.#link?.send({ type: 'demand', demand })
      },
    })
    this.#connect()
  }

  get localViewers(): RoomViewer[] {
    return [...this.#members.values()].map(({ viewer }) => viewer)
  }

  /** Who sits where, as the origin last told. */
  get seats(): SeatInfo[] {
    return this.#seats
  }

  has(viewer: string): boolean {
    return this.#members.has(viewer)
  }

  /** Takes a viewer in; a refusal of the origin ends it later. One with the same id is superseded. */
  join(viewer: RoomViewer, claim: TokenSeat | null): void {
    const previous = this.#members.get(viewer.id)
    const member: Member = { viewer, seat: undefined, claim, media: undefined }
    this.#members.set(viewer.id, member)
    previous?.viewer.end(new NestriError('ERR_SUPERSEDED'))
    this.#stay()
    if (this.#open) this.#sendJoin(member)
    else viewer.send({ type: 'room-state', state: 'waiting', reason: this.#trouble })
    this.#options.onChange()
  }

  leave(viewer: RoomViewer, end: End): void {
    const member = this.#members.get(viewer.id)
    if (member?.viewer !== viewer) return
    const { seat } = member
    this.#forget(member)
    if (!this.#open) return
    // Without this word the origin takes the end for a lost connection and keeps the seat.
    if (end === 'closed' && seat !== undefined) this.seatAction(viewer, { type: 'seat-release', seat, leaving: true })
    this.#link?.send({ type: 'leave', viewer: viewer.id })
  }

  seatOf(viewer: string): number | undefined {
    return this.#members.get(viewer)?.seat
  }

  seatAction({ id: viewer }: RoomViewer, action: SeatAction): void {
    this.#link?.send({ type: 'seat-action', viewer, action })
  }

  wake({ id: viewer }: RoomViewer): void {
    this.#link?.send({ type: 'wake', viewer })
  }

  moderate({ id: viewer }: RoomViewer, request: Moderation): void {
    this.#link?.send({ type: 'moderate', viewer, request })
  }

  capBitrate(viewer: RoomViewer, cap: BitrateCap): void {
    this.#lines.cap(viewer, cap)
  }

  setDecoders(viewer: RoomViewer, decoders: Decoders): void {
    if (this.#members.get(viewer.id)?.viewer !== viewer) return
    viewer.decoders = decoders
    this.#link?.send({ type: 'decoders', viewer: viewer.id, decoders })
  }

  addMedia(viewer: RoomViewer, media: LineMedia & PlayerMedia): void {
    const member = this.#members.get(viewer.id)
    if (member === undefined) return
    if (viewer.traits?.inputOnly !== true) this.#lines.add(viewer, media)
    if (media.input === undefined) return
    member.media = media
    this.#linkInput(member)
  }

  /** The room is somewhere else from now on: our viewers are returned. */
  depart(): Departed[] {
    const departed = [...this.#members.values()].map(({ viewer, seat }) => ({ viewer, seat }))
    this.#members.clear()
    this.#lines[Symbol.dispose]()
    this.#departed = true
    clearTimeout(this.#retry)
    clearTimeout(this.#idle)
    return departed
  }

  [Symbol.dispose](): void {
    this.#closing.abort(new Error('the edge room is closed'))
    clearTimeout(this.#retry)
    clearTimeout(this.#idle)
    this.#lines[Symbol.dispose]()
    this.#link?.close()
  }

  #connect(): void {
    const { mesh, media, room } = this.#options
    const signal = AbortSignal.any([this.#closing.signal, AbortSignal.timeout(CONNECT_MS)])
    mesh.open(this.origin, MESH_PROTOCOLS.room, signal).then(
      (stream) => {
        if (this.#closing.signal.aborted) {
          stream.close()
          return
        }
        this.#link = new OriginLink({
          room,
          media,
          stream,
          log: this.#log,
          onOpen: () => this.#onOpen(),
          onUpdate: (update) => this.#onUpdate(update),
          onMedia: (source) => {
            if (this.#departed) return
            media.use(source)
            if (source !== undefined) for (const { viewer } of this.#members.values()) viewer.mediaChanged()
          },
          onLost: (reason) => this.#onLost(reason),
        })
      },
      (error: unknown) => this.#onLost(messageOf(error)),
    )
  }

  #onOpen(): void {
    this.#open = true
    this.#failures = 0
    this.#log.info({ viewers: this.#members.size }, 'joined the relay that carries the room')
    this.#link?.send({ type: 'demand', demand: this.#lines.demand })
    for (const member of this.#members.values()) {
      this.#sendJoin(member)
      this.#linkInput(member)
    }
    if (this.#members.size === 0) this.#link?.send({ type: 'flow', flowing: false })
  }

  #onLost(reason: string): void {
    const wasOpen = this.#open
    this.#open = false
    this.#link = undefined
    if (this.#closing.signal.aborted || this.#departed) return
    this.media.use(undefined)
    const trouble = this.#refusal ?? 'the relay that carries the room is unreachable at the moment'
    this.#refusal = undefined
    if (wasOpen || this.#trouble !== trouble) {
      this.#log.warn({ reason }, 'the relay that carries the room is unreachable')
      this.#trouble = trouble
      this.#all({ type: 'room-state', state: 'waiting', reason: trouble })
    }
    const waitMs = wasOpen ? 0 : backoffMs(this.#failures, BACKOFF)
    this.#failures += 1
    this.#retry = setTimeout(() => this.#connect(), waitMs)
  }

  #onUpdate(update: RoomUpdate): void {
    switch (update.type) {
      case 'range':
        this.range = { ...this.range, maxKbps: update.maxKbps }
        return
      case 'renditions':
        return this.#onRenditions(update.renditions)
      case 'all':
        this.#note(update.message)
        return this.#all(update.message)
      case 'one':
        this.#note(update.message)
        return this.#members.get(update.viewer)?.viewer.send(update.message)
      case 'seat':
        return this.#onSeat(update.viewer, update.seat ?? undefined)
      case 'end': {
        const member = this.#members.get(update.viewer)
        if (member === undefined) return
        this.#forget(member)
        return member.viewer.end(unpackFailure(update.failure))
      }
      case 'gone':
        if (update.failure.code === 'ERR_MESH_PATH') {
          this.#refusal = new NestriError('ERR_MESH_PATH', { peer: this.origin }).message
        }
        this.#log.info({ code: update.failure.code }, 'the relay no longer accepts viewers from this one')
    }
  }

  #note(message: RelayToViewer): void {
    if (message.type === 'seats') this.#seats = message.seats
  }

  #onRenditions(renditions: Renditions): void {
    const hadSecond = this.#lines.renditions?.hasSecond
    this.#lines.renditions = renditions
    if (hadSecond !== renditions.hasSecond) this.#lines.review()
  }

  #onSeat(viewer: string, seat: number | undefined): void {
    const member = this.#members.get(viewer)
    if (member === undefined) return
    member.seat = seat
    member.viewer.seatChanged(seat)
  }

  #sendJoin({ viewer, seat, claim }: Member): void {
    const { id, role, generation, link, takesSeat, name, quality, traits = {}, decoders } = viewer
    // A seat that was held here is held still, whatever the origin has forgotten.
    const held = seat === undefined ? claim : { seat, issuedAt: 0, player: viewer.player?.() }
    const ageMs = Math.round(performance.now() - viewer.sinceMs)
    const person = { takesSeat, quality, traits, ...(name !== undefined && { name }), ...(decoders && { decoders }) }
    this.#link?.send({ type: 'join', viewer: id, role, generation, link: [...link], claim: held, ageMs, ...person })
  }

  #linkInput(member: Member): void {
    if (!this.#open || member.media === undefined || member.media.closed) return
    this.#link?.linkInput(member.viewer.id, member.media)
  }

  #all(message: RelayToViewer): void {
    for (const { viewer } of this.#members.values()) viewer.send(message)
  }

  #forget(member: Member): void {
    this.#members.delete(member.viewer.id)
    if (this.#members.size === 0) this.#linger()
    this.#options.onChange()
  }

  #linger(): void {
    clearTimeout(this.#idle)
    this.#idle = setTimeout(() => {
      if (this.#open) this.#link?.send({ type: 'flow', flowing: false })
      this.#idle = setTimeout(() => this.#options.onIdle(), IDLE_MS - LINGER_MS)
    }, LINGER_MS)
  }

  /** Somebody is here again. */
  #stay(): void {
    clearTimeout(this.#idle)
    if (this.#open && this.media.hasReceivers) this.#link?.send({ type: 'flow', flowing: true })
  }
}
