// SPDX-License-Identifier: Apache-2.0
// The interfaces between a room and its viewers, edge relays and runner. The sessions own the connections behind them.

import type {
  BitrateCap,
  Decoders,
  GameHealth,
  Moderation,
  NestriError,
  RelayToRunner,
  RelayToViewer,
  Role,
  RunnerMessage,
  SeatAction,
  SeatInfo,
  SeatTraits,
} from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { AccessList } from '../auth/access-list.ts'
import type { Credentials } from '../auth/access-record.ts'
import type { LineMedia, PlayerMedia } from '../sfu/player-media.ts'
import type { RoomMedia } from '../sfu/room-media.ts'
import type { BitrateRange } from '../lines/bitrate-control.ts'
import type { LineViewer } from '../lines/viewer-line.ts'

/** What a room is made with. */
export interface RoomOptions {
  room: string
  /** What the room shows on this relay; it outlives this object when the room goes to another relay. */
  media: RoomMedia
  /** Who sat where while another relay carried the room: their seats are kept for a while. Undefined = none did. */
  seats: readonly SeatInfo[] | undefined
  access: AccessList
  log: Logger
  /** Called after anything that `facts()` shows has changed. */
  onChange: () => void
}

/** A viewer that joined. */
export interface RoomViewer extends Credentials, LineViewer {
  readonly role: Role
  /** When it connected, monotonic ms of this relay: of two connections of one viewer the younger one counts. */
  readonly sinceMs: number
  /** Whether it takes a free seat without asking for it. */
  readonly takesSeat: boolean
  /** What its pass and its hello say about it. `player` is the number that it prefers. */
  readonly traits?: SeatTraits
  /** What it calls itself. */
  readonly name: string | undefined
  /** What its device decodes; undefined if it has not said. Changed by `ViewerRoom.setDecoders`. */
  decoders?: Decoders | undefined
  /** The relay that it is connected to, where that is another one. */
  readonly edge?: RoomEdge
  /** Whether its media is connected, and has the room's video. Missing counts as yes. */
  hasVideo?: () => boolean
  /** Whether its media travels on its WebSocket. */
  isOnSocket?: () => boolean
  /** The player number that it was last told. */
  player?: () => number | undefined
  send: (message: RelayToViewer) => void
  /** The room's media was replaced: negotiate it. */
  mediaChanged: () => void
  /** The viewer has another seat, or none. */
  seatChanged: (seat: number | undefined) => void
  /** The room came to this relay or went to another one: `room` stands for it from now on. It joins there next. */
  moved: (room: ViewerRoom) => void
  /** Ends the connection for good. */
  end: (error: NestriError) => void
}

export function countByRole(viewers: readonly RoomViewer[]): { players: number; spectators: number } {
  const players = viewers.filter(({ role }) => role === 'player').length
  return { players, spectators: viewers.length - players }
}

/** Another relay with viewers of a room that is carried here: it passes on what all of them are told. */
export interface RoomEdge {
  send: (message: RelayToViewer) => void
  /** The room's media was replaced or ended. */
  mediaChanged: () => void
  /** The room is carried here no more. */
  gone: (reason: NestriError) => void
}

/** A viewer on its way to where the room is carried from now on. */
export interface Departed {
  viewer: RoomViewer
  seat: number | undefined
}

/** How a connection ended: `closed` = the peer said so, `lost` = it happened and the peer may want to come back. */
export type End = 'closed' | 'lost'

/** A room as its viewers' sessions on this relay see it, whichever relay carries it. */
export interface ViewerRoom {
  readonly name: string
  readonly media: RoomMedia
  /** What the encoder may be asked for. */
  readonly range: BitrateRange
  /** The seat that a viewer holds. */
  seatOf: (viewer: string) => number | undefined
  /** @throws {NestriError} ERR_ROLE or ERR_SEAT */
  seatAction: (viewer: RoomViewer, action: SeatAction) => void
  /**
   * A player wants the room to be woken.
   * @throws {NestriError} ERR_ROLE
   */
  wake: (viewer: RoomViewer) => void
  /** @throws {NestriError} ERR_SEAT or ERR_REMOVE */
  moderate: (viewer: RoomViewer, request: Moderation) => void
  /** A viewer's transport is open: its line is measured, and a player's input may go to the runner. */
  addMedia: (viewer: RoomViewer, media: LineMedia & PlayerMedia) => void
  capBitrate: (viewer: RoomViewer, cap: BitrateCap) => void
  setDecoders: (viewer: RoomViewer, decoders: Decoders) => void
  /** A viewer's connection ended. Its seat is free where it was closed, and kept for a while where it was lost. */
  leave: (viewer: RoomViewer, end: End) => void
}

/** What a runner says about itself when it is admitted. */
export type RunnerTraits = Pick<Extract<RunnerMessage, { type: 'announce' }>, 'bitrate' | 'encoder' | 'formats'>

/** A runner's control connection. `id` is new for each connection. */
export interface RoomRunner {
  readonly id: string
  /** Whether it can be sent to another relay. */
  readonly roams: boolean
  /** Whether it is told that nobody watches. */
  readonly rests: boolean
  /** Whether it comes from outside, as viewers do: some publishers try the first address alone. */
  readonly isOutside?: boolean
  /** What it has last reported about its game. */
  health?: GameHealth | undefined
  send: (message: RelayToRunner) => void
  /** Ends the connection; `final` = it must not come back with the same announce. */
  end: (error: NestriError, options: { final: boolean }) => void
}
