// SPDX-License-Identifier: Apache-2.0
// The interface of the room directory, which says which relay carries which room. Each relay publishes only its own
// rooms, so records cannot be forged. If two relays claim a room, all relays pick the same owner.

/** A room as the relay that carries it tells it. */
export interface RoomRecord {
  room: string
  /** Peer id of the relay that carries it. */
  owner: string
  /** uid of the NestriRoom; empty without a token. */
  uid: string
  /** Incarnation of the runner: the higher one has the room. */
  epoch: number
  /** Number of the claim: a runner that comes back to another relay in the same epoch gets a higher one. */
  seq: number
  state: 'waiting' | 'live'
  /** Whether callers without a token may see it in lists. */
  public: boolean
  players: number
  spectators: number
}

/** What a relay tells of itself, once a second. Never used for correctness. */
export interface RelayReport {
  /** Origin of its page as browsers reach it, e.g. `https://r0.example.org`; empty = not known. */
  publicUrl: string
  /** Address that runners use, e.g. `ws://10.0.0.7:8088`; empty = not known. */
  runnerUrl: string
  /** Takes in nobody new. */
  draining: boolean
  /** Packets that it sends per second, and how many it may be given. */
  packetsPerSecond: number
  packetBudget: number
}

export interface RelayRecord extends RelayReport {
  /** Peer id. */
  relay: string
}

export interface MeshDirectory extends AsyncDisposable {
  /** Our own peer id, as it stands in records. */
  readonly self: string
  /** The relay that carries a room, which may be ourselves; undefined = nobody who is alive. */
  ownerOf: (room: string) => RoomRecord | undefined
  /** One record for each room that somebody carries. */
  rooms: () => RoomRecord[]
  /** Highest epoch that was ever told of this room and uid, also by relays that are gone for less than 3 TTL; -1 = none. */
  highestEpoch: (room: string, uid: string) => number
  /** This relay carries the room from now on; its claim stands above all that are known for this uid and epoch. */
  claim: (room: string, claim: { uid: string; epoch: number }) => void
  /** What the record of a room that we carry says else. Unchanged facts cost nothing. */
  update: (room: string, status: Pick<RoomRecord, 'state' | 'public' | 'players' | 'spectators'>) => void
  /** This relay carries the room no more. */
  release: (room: string) => void
  /** Calls `handler` after the owner of a room has changed, or its record. Returns the undo. */
  onChange: (handler: (room: string) => void) => () => void
  /** Other relays that are alive, with their newest report where there is one. */
  relays: () => RelayRecord[]
  /** What `relays` of the others shows of us. */
  report: (report: RelayReport) => void
}
