// SPDX-License-Identifier: Apache-2.0
// A room that this relay carries: its state, seats, viewers, runner and media. It applies the decisions of
// room-state.ts and seats.ts. Viewers connected through other relays are treated like local ones.

import { NestriError } from '@nestri/protocol'
import type {
  BitrateCap,
  Decoders,
  EncoderInfo,
  Moderation,
  RelayToViewer,
  RoomInfo,
  RunnerClaims,
  SeatAction,
  SeatInfo,
  StreamStats,
} from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { AccessList } from '../auth/access-list.ts'
import { RoomFormats } from '../formats/room-formats.ts'
import { readIngestOffer } from '../sdp/runner-offer.ts'
import type { Ingest } from '../sfu/ingest.ts'
import type { LineMedia, PlayerMedia } from '../sfu/player-media.ts'
import type { RoomMedia } from '../sfu/room-media.ts'
import { gameChange } from './game-change.ts'
import { IdleNotifier } from './idle-notifier.ts'
import { DEFAULT_RANGE } from '../lines/bitrate-control.ts'
import type { BitrateRange } from '../lines/bitrate-control.ts'
import { BitrateLoop } from '../lines/bitrate-loop.ts'
import { InputLinks } from './input-links.ts'
import { WaitStatus } from './wait-status.ts'
import type { Departed, End, RoomEdge, RoomOptions, RoomRunner, RoomViewer, RunnerTraits, ViewerRoom } from './peers.ts'
import { countByRole } from './peers.ts'
import { moderate } from './removal.ts'
import { assertAdmits, codeOf, isSameState, statusOf, newRoom, nextRoom, ownerOf, stateOf } from './room-state.ts'
import type { RoomEvent, RoomLife } from './room-state.ts'
import { RoomPointer } from './room-pointer.ts'
import { RoomSeats } from './room-seats.ts'
import { answerRunner } from './runner-answer.ts'
import type { SeatClaim } from './seats.ts'

/** How long a runner whose media ended may take to offer again before its control connection is ended too, in ms. */
const REOFFER_MS = 5_000

export class Room implements ViewerRoom, Disposable {
  /** ULID of this life of the room on this relay. */
  readonly id: string = ulid()
  readonly name: string
  readonly media: RoomMedia
  readonly access: AccessList
  readonly bitrate: BitrateLoop
  readonly createdUnixMs: number = Date.now()
  /** What the room waits for while it has no runner. */
  readonly waitStatus: WaitStatus = new WaitStatus(() => this.#broadcastState())
  readonly formats: RoomFormats
  readonly pointer: RoomPointer = new RoomPointer(this)
  range: BitrateRange = DEFAULT_RANGE
  stats: StreamStats | null = null
  readonly #options: RoomOptions
  readonly #log: Logger
  readonly #viewers = new Map<string, RoomViewer>()
  readonly #edges = new Set<RoomEdge>()
  readonly #links: InputLinks
  readonly #idleNotifier = new IdleNotifier(() => this.viewers.some(({ traits }) => traits?.inputOnly !== true))
  #encoder: EncoderInfo | null = null
  #life: RoomLife
  readonly #seats: RoomSeats
  #runner: RoomRunner | undefined
  #sinceUnixMs = Date.now()
  #emptySinceMs: number = performance.now()
  #reofferTimer: NodeJS.Timeout | undefined

  constructor(options: RoomOptions) {
    this.#options = options
    this.name = options.room
    this.#log = options.log.child({ room: options.room, id: this.id })
    this.#life = newRoom(options.room, options.seats !== undefined)
    this.#seats = new RoomSeats({
      kept: options.seats ?? [],
      onChanged: (changed) => {
        for (const { name: _, ...seat } of changed) this.#runner?.send({ type: 'seat', ...seat })
        this.bitrate.update()
        options.onChange()
      },
      onMoved: (viewer, seat) => this.#viewers.get(viewer)?.seatChanged(seat),
      onChange: (message) => this.broadcast(message),
    })
    this.media = options.media
    this.access = options.access
    this.#links = new InputLinks(this.#log)
    this.bitrate = new BitrateLoop({ log: this.#log, seats: this.#seats, send: (target) => this.#runner?.send(target) })
    this.formats = new RoomFormats(this, this.#log, () => this.#broadcastState())
  }

  get life(): RoomLife {
    return this.#life
  }

  /** Viewers of all relays. */
  get viewers(): RoomViewer[] {
    return [...this.#viewers.values()]
  }

  /** Viewers that are connected to this relay. */
  get localViewers(): RoomViewer[] {
    return this.viewers.filter(({ edge }) => edge === undefined)
  }

  get seats(): SeatInfo[] {
    return this.#seats.status
  }

  has(viewer: string): boolean {
    return this.#viewers.has(viewer)
  }

  /** Monotonic ms since which nobody is here; undefined while somebody is. */
  get emptySinceMs(): number | undefined {
    return this.#viewers.size === 0 && this.#runner === undefined ? this.#emptySinceMs : undefined
  }

  /** Who publishes the room, as long as its control connection is there. */
  get runner(): RoomRunner | undefined {
    return this.#runner
  }

  get encoder(): EncoderInfo | null {
    return this.#encoder
  }

  /** The runner's encoder was chosen or replaced. */
  set encoder(encoder: EncoderInfo) {
    this.#encoder = encoder
    this.#options.onChange()
  }

  seatOf(viewer: string): number | undefined {
    return this.#seats.of(viewer)
  }

  /**
   * Takes a viewer in. Of two connections with the same id the younger one stays.
   * @throws {NestriError} ERR_ROOM_CLOSED, ERR_ROOM_FULL or ERR_FORMAT_*
   */
  join(viewer: RoomViewer, claim: SeatClaim | undefined): void {
    const previous = this.#viewers.get(viewer.id)
    assertAdmits(this.#life, previous === undefined ? this.#viewers.size : 0) // Who is here already needs no place.
    if (previous !== undefined && previous.sinceMs > viewer.sinceMs)
      return viewer.end(new NestriError('ERR_SUPERSEDED'))
    if (previous !== undefined) this.formats.assertReplaces(previous, viewer)
    this.#viewers.set(viewer.id, viewer)
    previous?.end(new NestriError('ERR_SUPERSEDED'))
    this.#log.info({ viewer: viewer.id, role: viewer.role, viewers: this.#viewers.size }, 'viewer joined')
    this.#idleNotifier.check()
    this.pointer.update()
    this.formats.update(() => viewer.send(this.#state))
    if (viewer.role === 'player') this.#seats.join(viewer, claim)
    viewer.send(this.#seats.message)
    this.#options.onChange()
  }

  leave(viewer: RoomViewer, end: End): void {
    if (this.#viewers.get(viewer.id) !== viewer) return
    this.#viewers.delete(viewer.id)
    this.#emptySinceMs = performance.now()
    this.#idleNotifier.check()
    this.#seats.leave(viewer.id, end)
    this.formats.onLeave(viewer, end)
    this.pointer.update()
    this.#log.info({ viewer: viewer.id, viewers: this.#viewers.size, end }, 'viewer left')
    this.#options.onChange()
  }

  capBitrate(viewer: RoomViewer, cap: BitrateCap): void {
    this.bitrate.lines.cap(viewer, cap)
  }

  setDecoders(viewer: RoomViewer, decoders: Decoders): void {
    if (this.#viewers.get(viewer.id) === viewer) this.formats.setDecoders(viewer, decoders)
  }

  addMedia(viewer: RoomViewer, media: LineMedia & PlayerMedia): void {
    this.linkInput(viewer, media)
    if (viewer.traits?.inputOnly !== true) this.bitrate.lines.add(viewer, media)
  }

  /** For a player whose line another relay looks after. */
  linkInput(viewer: RoomViewer, media: PlayerMedia): void {
    this.#links.add(viewer.id, media)
  }

  /** Another relay has viewers of this room. Returns the undo. */
  addEdge(edge: RoomEdge): () => void {
    this.#edges.add(edge)
    return () => this.#edges.delete(edge)
  }

  seatAction(viewer: RoomViewer, action: SeatAction): void {
    if (viewer.role !== 'player') throw new NestriError('ERR_ROLE', { role: viewer.role })
    this.#seats.act(viewer, action)
  }

  wake({ role }: RoomViewer): void {
    if (role !== 'player') throw new NestriError('ERR_ROLE', { role })
    this.waitStatus.requestWake()
  }

  moderate(viewer: RoomViewer, request: Moderation): void {
    if (request.type === 'emulator') this.#seats.askEmulator(this, viewer, request)
    else if (request.type === 'draw-pointer') this.pointer.onRequest(viewer, request)
    else moderate(this, viewer, request)
  }

  /**
   * Admits a runner. The one that had the room is superseded; viewers stay.
   * @throws {NestriError} ERR_ROOM_TAKEN or ERR_ROOM_CLOSED
   */
  announce(runner: RoomRunner, claims: RunnerClaims, { bitrate, encoder, formats }: RunnerTraits): void {
    const previous = this.#runner
    this.#transition({ type: 'announced', runner: runner.id, claims })
    this.#runner = runner
    this.range = bitrate
    this.#encoder = encoder
    this.stats = null
    // What another relay still shows of the room goes on until this runner's media is there.
    if (previous !== undefined) this.#dropMedia()
    previous?.end(new NestriError('ERR_SUPERSEDED'), { final: true })
    this.#log.info({ epoch: claims.epoch, runner: runner.id }, 'runner admitted')
    runner.send({ type: 'admitted', room: this.name, id: this.id })
    this.formats.useRunner(formats, encoder)
    this.access.addRunner(claims)
    this.#idleNotifier.use(runner)
    this.pointer.update()
    this.#seats.resize(this.#life.seats)
    for (const { name: _, ...seat } of this.seats) runner.send({ type: 'seat', ...seat })
    this.#options.onChange()
  }

  /** @throws {NestriError} ERR_TOKEN_ROOM */
  renew(runner: RoomRunner, claims: RunnerClaims): void {
    this.#transition({ type: 'renewed', runner: runner.id, claims })
    if (this.#runner === runner) this.access.addRunner(claims)
    this.#seats.resize(this.#life.seats)
  }

  /**
   * Answers a runner's offer, unless another runner came meanwhile. The media becomes the room's when it is connected.
   * @throws {NestriError} ERR_SDP
   */
  async offer(runner: RoomRunner, negotiation: number, sdp: string): Promise<Ingest | undefined> {
    const offer = readIngestOffer(sdp)
    const ingest = await this.media.openIngest(offer, runner.isOutside === true ? 'viewer' : 'runner')
    if (ownerOf(this.#life) !== runner.id) {
      ingest.close()
      return undefined
    }
    clearTimeout(this.#reofferTimer)
    this.media.expect(ingest)
    answerRunner(runner, negotiation, offer, ingest)
    ingest.onEnd((reason) => this.#onIngestEnd(runner, ingest, reason))
    ingest.onConnected(() => {
      if (ownerOf(this.#life) !== runner.id || ingest.closed) return
      this.media.use(ingest)
      this.formats.setSource(ingest)
      this.#links.use({ ingest, runner })
      this.bitrate.start(this.range, ingest.second !== undefined)
      this.#transition({ type: 'flowing', runner: runner.id })
      for (const peer of [...this.localViewers, ...this.#edges]) peer.mediaChanged()
    })
    return ingest
  }

  /** The runner says why there is no picture; its media stays, it may go on or be replaced. */
  interrupted(runner: RoomRunner, reason: string, stalled: boolean): void {
    clearTimeout(this.#reofferTimer)
    this.#transition({ type: 'interrupted', runner: runner.id, reason, code: stalled ? 'stalled' : 'interrupted' })
  }

  /** The runner's figures of the last second. Frames on the media that is still there end an interruption. */
  report(runner: RoomRunner, stats: StreamStats, hasNewHealth: boolean): void {
    const change = gameChange(this.stats, stats)
    this.stats = stats
    this.#seats.setGamepads(stats.gamepadPlayers)
    this.pointer.update()
    if (change !== undefined) this.broadcastStats()
    if (change === 'state' || hasNewHealth) this.#options.onChange()
    if (stats.framesPerSecond < 1 || this.media.source?.connected !== true) return
    this.#transition({ type: 'flowing', runner: runner.id })
  }

  /** The runner's control connection ended: its media ends with it. */
  runnerGone(runner: RoomRunner, reason: string, code: 'runner-lost' | 'runner-left'): void {
    if (this.#runner !== runner) return
    this.#runner = undefined
    this.#emptySinceMs = performance.now()
    this.#dropMedia()
    this.#log.info({ runner: runner.id, reason }, 'runner gone')
    this.#transition({ type: 'runner-gone', runner: runner.id, reason, code })
    this.formats.useRunner()
  }

  /** Ends the room for good. */
  close(reason: string): void {
    this.#transition({ type: 'closed', reason })
    this.#runner?.send({ type: 'close', reason })
    for (const viewer of this.#viewers.values()) viewer.end(new NestriError('ERR_ROOM_CLOSED', { room: this.name }))
    this.#dropMedia()
    this.#log.info({ reason }, 'room closed')
  }

  /** Tells viewers how the room does, while it is live. */
  broadcastStats(): void {
    if (this.#life.phase.state !== 'live') return
    const viewers = { ...countByRole(this.viewers), ...this.#seats.forStats }
    this.broadcast({ type: 'room-stats', ...viewers, encoder: this.#encoder, stats: this.stats })
  }

  /** Tells all viewers; another relay is told once for all of its own. */
  broadcast(message: RelayToViewer): void {
    for (const peer of [...this.localViewers, ...this.#edges]) peer.send(message)
  }

  /** Another relay carries the room now: tells the runner why, and returns our viewers. What they see stays for the moment. */
  depart(reason: NestriError): Departed[] {
    const runner = this.#runner
    this.#runner = undefined
    this.pointer.update()
    runner?.end(reason, { final: true })
    this.#links.use(undefined)
    this.bitrate[Symbol.dispose]()
    for (const edge of this.#edges) edge.gone(reason)
    const departed = this.localViewers.map((viewer) => ({ viewer, seat: this.seatOf(viewer.id) }))
    this.#viewers.clear()
    return departed
  }

  status(): RoomInfo {
    const { id, life, seats, encoder, stats } = this
    const video = { encoder, ...this.formats.forStatus, stats }
    return { id, ...statusOf(life), sinceUnixMs: this.#sinceUnixMs, ...countByRole(this.viewers), seats, ...video }
  }

  [Symbol.dispose](): void {
    this.#seats[Symbol.dispose]()
    this.waitStatus[Symbol.dispose]()
    this.formats[Symbol.dispose]()
    clearTimeout(this.#reofferTimer)
    this.#idleNotifier[Symbol.dispose]()
    this.bitrate[Symbol.dispose]()
    this.#links.use(undefined)
  }

  #transition(event: RoomEvent): void {
    const before = this.#life
    this.#life = nextRoom(before, event)
    if (event.type === 'announced' || event.type === 'closed') this.waitStatus.clear()
    if (isSameState(before, this.#life)) return
    this.#sinceUnixMs = Date.now()
    this.#log.info({ ...stateOf(this.#life), code: codeOf(this.#life) }, 'room state')
    this.#broadcastState()
  }

  get #state(): RelayToViewer {
    const video = { layout: this.#encoder?.layout, ...this.formats.forViewers }
    return { type: 'room-state', ...stateOf(this.#life), ...this.waitStatus.forViewers, ...video }
  }

  #broadcastState(): void {
    this.broadcast(this.#state)
    this.#options.onChange()
  }

  #dropMedia(): void {
    clearTimeout(this.#reofferTimer)
    this.#links.use(undefined)
    this.bitrate.stop()
    if (this.media.source === undefined) return
    this.media.use(undefined)
    this.formats.setSource(undefined)
    for (const edge of this.#edges) edge.mediaChanged()
  }

  #onIngestEnd(runner: RoomRunner, ingest: Ingest, reason: string): void {
    const workerDied = ingest.transport.closed
    ingest.close()
    if (this.#runner !== runner || (this.media.source !== undefined && this.media.source !== ingest)) return
    this.#dropMedia()
    this.#transition({ type: 'interrupted', runner: runner.id, reason, code: 'media-lost' })
    const end = (): void => runner.end(new NestriError('ERR_MEDIA_LOST', { reason }), { final: false })
    if (workerDied) end()
    else this.#reofferTimer = setTimeout(end, REOFFER_MS)
  }
}
