// SPDX-License-Identifier: Apache-2.0
// The rooms of this relay, by name. A room is created for its first runner or viewer and removed when it is empty. It
// is carried here or by another relay (room-locations.ts). Watchers are notified of changes.

import { isSwitchOff, NestriError } from '@nestri/protocol'
import type { JoinResult, ReachInfo, RoomInfo, RoomList, RoomWaitStatus, RunnerClaims } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import { ulid } from 'ulid'
import type { AccessList } from '../auth/access-list.ts'
import type { Caller, ViewerGrant } from '../auth/admission.ts'
import { isOfHome, isSession, isSessionOf } from '../auth/tokens.ts'
import type { MediaWorkers } from '../sfu/media-workers.ts'
import type { RoomMedia } from '../sfu/room-media.ts'
import { SocketPlaces } from '../socket/socket-places.ts'
import { EdgeRoom } from './edge-room.ts'
import { countByRole } from './peers.ts'
import type { RoomRunner, RoomViewer, RunnerTraits, ViewerRoom } from './peers.ts'
import { RoomLocations } from './room-locations.ts'
import type { Mesh } from './room-locations.ts'
import { Refusals } from './refusals.ts'
import { codeOf } from './room-state.ts'
import type { Room } from './room.ts'
import { checkRunner } from './runner-access.ts'

/** Watchers hear of them within 100 ms, so few are enough. */
const MAX_JOINS = 32

export interface RoomRegistryOptions {
  workers: MediaWorkers
  access: AccessList
  log: Logger
  /** 0 sets no limit. */
  maxRooms: number
  /** Viewers of all rooms together; 0 sets no limit. */
  maxViewers: number
  /** Whether everybody sees every room (NESTRI_AUTH=open). */
  open: boolean
  /** How the relay is reached; undefined = not known yet. */
  reach: () => ReachInfo | undefined
}

export class RoomRegistry implements Disposable {
  readonly access: AccessList
  readonly socketPlaces: SocketPlaces = new SocketPlaces()
  readonly #options: RoomRegistryOptions
  readonly #unwatchAccess: () => void
  readonly #locations: RoomLocations
  readonly #watchers = new Set<() => void>()
  readonly #refusals = new Refusals()
  #joins: readonly JoinResult[] = []
  #draining = false
  #ending = false

  constructor(options: RoomRegistryOptions) {
    this.#options = options
    this.access = options.access
    this.#unwatchAccess = options.access.onChange((room) => this.#onAccessChange(room))
    this.#locations = new RoomLocations({ ...options, onChange: () => this.#changed() })
  }

  /** From now on rooms may be carried by other relays, and ours be seen by them. */
  joinMesh(mesh: Mesh): void {
    this.#locations.joinMesh(mesh)
  }

  /** Rooms that are carried here. */
  get rooms(): Room[] {
    return this.#locations.carried
  }

  /** Every room that has somebody here, also those of other relays. */
  get localRooms(): (Room | EdgeRoom)[] {
    return this.#locations.all
  }

  /** Rooms and seats that went from one relay to another under their viewers here. */
  get moves(): { rooms: number; seats: number } {
    return this.#locations.moves
  }

  /** What is shown on this relay, of whatever room. */
  get media(): RoomMedia[] {
    return this.#locations.all.map(({ media }) => media)
  }

  /** Viewers that are connected to this relay, by role. */
  get viewers(): { players: number; spectators: number } {
    return countByRole(this.#locations.all.flatMap(({ localViewers }) => localViewers))
  }

  /** Whether nobody new is taken in: rooms that were here go on, their runners and viewers may come back. */
  get draining(): boolean {
    return this.#draining
  }

  set draining(draining: boolean) {
    if (this.#draining === draining || this.#ending) return
    this.#draining = draining
    this.#options.log.info({ draining, ...this.counts() }, draining ? 'relay is draining' : 'relay accepts rooms again')
    this.#changed()
  }

  /** Drains and cannot be told otherwise any more: the relay ends. */
  drainPermanently(): void {
    this.draining = true
    this.#ending = true
  }

  /** Rooms that have somebody in them, and viewers of all rooms. */
  counts(): { rooms: number; viewers: number } {
    const rooms = this.rooms.filter(({ emptySinceMs }) => emptySinceMs === undefined).length
    return { rooms, viewers: this.#viewerCount }
  }

  /** Rooms worth waiting for at the end: somebody is in them, and their runner has not said goodbye. */
  get unfinished(): number {
    return this.rooms.filter(({ emptySinceMs, life }) => {
      const code = codeOf(life)
      return emptySinceMs === undefined && code !== 'runner-left' && code !== 'closed'
    }).length
  }

  /** Viewers here of rooms that other relays carry: they are about to follow while this relay drains. */
  get followers(): number {
    return this.localRooms.reduce((sum, local) => sum + (local instanceof EdgeRoom ? local.localViewers.length : 0), 0)
  }

  /** A runner was refused: operators are told. */
  refuse(room: string, epoch: number, error: NestriError): void {
    this.#refusals.add(room, epoch, error, Date.now())
    this.#changed()
  }

  /** Tells the room's host whether a viewer got video. */
  reportJoin(join: Omit<JoinResult, 'id'>): void {
    this.#joins = [...this.#joins, { id: ulid(), ...join }].slice(-MAX_JOINS)
    this.#changed()
  }

  /** Tells the host of a session that a viewer has got or lost video. */
  reportVideo(room: string): void {
    if (isSession(room)) this.#changed()
  }

  /** Ends the rooms and links of a home whose key was revoked. */
  revokeHome(home: string): void {
    const { shortLinks } = this.access
    for (const { name } of this.rooms)
      if (isOfHome(home, name)) this.close(name, "the relay has revoked the host's key")
    for (const { room } of shortLinks.all) if (isOfHome(home, room)) shortLinks.list(room, { generation: 0, links: [] })
  }

  /**
   * Takes a viewer into its room, which may be carried elsewhere or still be waiting for its runner.
   * @throws {NestriError} ERR_RELAY_FULL, ERR_DRAINING and what Room.join throws
   */
  join(viewer: RoomViewer, { room: name, claim, resumed, pass }: ViewerGrant): ViewerRoom {
    const { maxViewers } = this.#options
    const known = this.#locations.get(name)
    // A page with a pass keeps no resume token over a reload.
    const returns = resumed || pass !== undefined
    if (this.#draining && !(returns && known !== undefined)) throw new NestriError('ERR_DRAINING')
    const isBack = known?.has(viewer.id) === true
    if (maxViewers > 0 && this.#viewerCount >= maxViewers && !isBack) throw new NestriError('ERR_RELAY_FULL')
    return this.#locations.join(name, viewer, claim)
  }

  /**
   * Gives a runner its room.
   * @throws {NestriError} ERR_RELAY_FULL, ERR_DRAINING, ERR_ROOM_TAKEN, ERR_ROOM_CLOSED or ERR_TOKEN_GENERATION
   */
  announce(runner: RoomRunner, claims: RunnerClaims, traits: RunnerTraits): Room {
    // A room that only viewers wait for has never been on this relay: its runner may go elsewhere.
    if (this.#draining && !this.rooms.some(({ name, life }) => name === claims.room && life.epoch >= 0)) {
      throw new NestriError('ERR_DRAINING')
    }
    const life = this.carried(claims.room)?.life
    // A runner that hears this ends without an error.
    if (life?.phase.state === 'ended' && life.uid === claims.uid && claims.epoch <= life.epoch) {
      throw new NestriError('ERR_ROOM_CLOSED', { room: claims.room })
    }
    this.access.assertAdmitsRunner(claims)
    const room = this.#locations.take(claims)
    room.announce(runner, claims, traits)
    this.#locations.claim(room, claims)
    this.#refusals.clear(claims.room)
    return room
  }

  /** The room of this name, where it is carried here. */
  carried(name: string): Room | undefined {
    return this.#locations.carriedHere(name)
  }

  /**
   * The room of this name, also if only viewers wait for it, unless another relay carries it.
   * @throws {NestriError} ERR_NOT_FOUND
   */
  here(name: string): Room {
    const room = this.rooms.find((one) => one.name === name)
    if (room === undefined) throw new NestriError('ERR_NOT_FOUND', { path: name })
    return room
  }

  /** What `caller` may know: an operator the rooms of this relay and who was refused, others rooms of the whole mesh. */
  list(caller: Caller): RoomList {
    const joins = this.#joins.filter(({ room }) => isHost(caller, room))
    const withVideo = this.localRooms
      .filter(({ name }) => isSession(name) && isHost(caller, name))
      .flatMap(({ localViewers }) => localViewers.filter(({ hasVideo }) => hasVideo?.() !== false))
    const passesWithVideo = withVideo.flatMap(({ link }) => link)
    const passesOnSocket = withVideo.flatMap(({ link, isOnSocket }) => (isOnSocket?.() === true ? link : []))
    const isOfHost = caller.kind === 'portal' || caller.kind === 'home' || caller.kind === 'operator'
    const list = {
      rooms: this.#status(caller),
      draining: this.#draining,
      ...(joins.length > 0 && { joins }),
      ...(isOfHost && { passesWithVideo }),
      ...(passesOnSocket.length > 0 && { passesOnSocket }),
    }
    if (caller.kind !== 'operator') return { ...list, refusals: [] }
    const mesh = this.#locations.meshStatus()
    const reach = this.#options.reach()
    const refusals = this.#refusals.list(Date.now())
    const removals = this.access.all
      // The name of a session is never used again.
      .filter(({ room, removedLinks }) => removedLinks.length > 0 && (!isSession(room) || this.carried(room)))
      .map(({ room, removedLinks }) => ({ room, links: removedLinks }))
    return { ...list, refusals, removals, ...(mesh !== undefined && { mesh }), ...(reach !== undefined && { reach }) }
  }

  #status(caller: Caller): RoomInfo[] {
    const isOperator = caller.kind === 'operator'
    const here = this.rooms.map((room) => {
      const { uid } = room.life
      const status = room.status()
      if (isSession(room.name) && isHost(caller, room.name))
        status.passes = [...new Set(room.viewers.flatMap(({ link }) => link))]
      if (!isOperator) return status
      const health = room.runner?.health
      return { ...status, ...room.waitStatus.forOperator, ...(uid !== undefined && { uid }), ...(health && { health }) }
    })
    const elsewhere = isOperator ? [] : this.#locations.remoteRoomStatuses()
    return [...here, ...elsewhere]
      .filter((status) => this.#visible(status, caller))
      .sort((a, b) => (a.room < b.room ? -1 : 1))
  }

  /**
   * Ends a room for good.
   * @throws {NestriError} ERR_NOT_FOUND
   */
  close(name: string, reason: string): void {
    const room = this.here(name)
    room.close(reason)
    // The operator closes the room of a deleted NestriRoom, and sends no further update about it.
    const { managed, uid } = this.access.get(name)
    if (managed && uid === room.life.uid) this.access.merge({ room: name, epoch: room.life.epoch + 1 })
  }

  /** Disconnects the viewers whose pass has this id, and refuses them from now on. */
  removePass(room: string, id: string): void {
    this.access.merge({ room, removedLinks: [{ id, generation: 0 }] })
    // The record holds a limited number of ids.
    for (const viewer of this.#locations.get(room)?.localViewers ?? [])
      if (viewer.link.includes(id)) viewer.end(new NestriError('ERR_TOKEN_REMOVED'))
  }

  /**
   * Takes in what a room waits for; while a runner is there, that is nothing.
   * @throws {NestriError} ERR_NOT_FOUND
   */
  setWaitStatus(name: string, outlook: RoomWaitStatus): void {
    const room = this.here(name)
    this.access.merge({ room: name, generation: outlook.generation })
    const isWaiting = room.runner === undefined && room.life.phase.state === 'waiting'
    // A host who switches off says so while the runner still lets the game save.
    if (isWaiting || isSwitchOff(outlook.cause)) room.waitStatus.update(outlook)
  }

  /** Callers that watch the list. */
  get watcherCount(): number {
    return this.#watchers.size
  }

  /** Calls `handler` after every change of any room. Returns the undo. */
  watch(handler: () => void): () => void {
    this.#watchers.add(handler)
    return () => this.#watchers.delete(handler)
  }

  [Symbol.dispose](): void {
    this.#unwatchAccess()
    this.#locations[Symbol.dispose]()
  }

  get #viewerCount(): number {
    const { players, spectators } = this.viewers
    return players + spectators
  }

  #onAccessChange(name: string): void {
    const room = this.carried(name)
    if (room !== undefined) checkRunner(room)
    this.#changed()
  }

  #visible(status: RoomInfo, caller: Caller): boolean {
    if (isHost(caller, status.room)) return true
    if (status.public || this.#options.open) return true
    return caller.kind === 'room' && caller.room === status.room
  }

  #changed(): void {
    for (const handler of this.#watchers) handler()
  }
}

function isHost(caller: Caller, room: string): boolean {
  if (caller.kind === 'portal') return isSessionOf(caller.namespace, room)
  return caller.kind === 'operator' || (caller.kind === 'home' && isOfHome(caller.home, room))
}
