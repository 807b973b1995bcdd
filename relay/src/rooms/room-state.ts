// SPDX-License-Identifier: Apache-2.0
// The room state machine: waiting for a runner, live, ended. Pure: maps a state and an event to the next state or a
// refusal.

import { NestriError } from '@nestri/protocol'
import type { RoomCode, RoomInfo, RoomState, RunnerClaims } from '@nestri/protocol'

/** Where a room stands. `runner` is the id of the control connection that owns it. */
export type RoomPhase =
  | { state: 'waiting'; code: RoomCode; reason: string; runner: string | undefined }
  | { state: 'live'; runner: string }
  | { state: 'ended'; reason: string }

/** What a room is, over all its runners. */
export interface RoomLife {
  readonly room: string
  readonly phase: RoomPhase
  /** uid of the NestriRoom; undefined before the first runner. */
  readonly uid: string | undefined
  /** Highest epoch that was admitted; -1 before the first runner. */
  readonly epoch: number
  /** Access generation of the runner's token. */
  readonly generation: number
  readonly public: boolean
  readonly seats: number
  readonly maxViewers: number
}

export type RoomEvent =
  /** A runner with good claims wants the room. */
  | { type: 'announced'; runner: string; claims: RunnerClaims }
  /** Its token was replaced. */
  | { type: 'renewed'; runner: string; claims: RunnerClaims }
  /** Its media connection is up. */
  | { type: 'flowing'; runner: string }
  /** No picture for now. */
  | { type: 'interrupted'; runner: string; reason: string; code?: 'interrupted' | 'stalled' | 'media-lost' }
  | { type: 'runner-gone'; runner: string; reason: string; code?: 'runner-lost' | 'runner-left' }
  | { type: 'closed'; reason: string }

/** What a viewer reads before the first runner came. */
const NOT_STARTED = 'the room has not started yet'
/** Limits before a runner's token says them. */
const DEFAULT_MAX_VIEWERS = 100

/** What a viewer reads when the relay that carried the room is gone, and the runner has not found another one. */
const RELAY_LOST = 'the relay that carried the room is gone; the game goes on as soon as it has found another one'

/** A room that nobody has announced on this relay yet; `lost` = another relay carried it, which is gone. */
export function newRoom(room: string, lost = false): RoomLife {
  return {
    room,
    phase: { state: 'waiting', code: 'not-announced', reason: lost ? RELAY_LOST : NOT_STARTED, runner: undefined },
    uid: undefined,
    epoch: -1,
    generation: 0,
    public: false,
    seats: 1,
    maxViewers: DEFAULT_MAX_VIEWERS,
  }
}

/**
 * The life after an event. Events of a runner that does not own the room any more change nothing.
 * @throws {NestriError} ERR_ROOM_TAKEN or ERR_ROOM_CLOSED for an announce, ERR_TOKEN_ROOM for a renewal with other claims
 */
export function nextRoom(life: RoomLife, event: RoomEvent): RoomLife {
  const { phase } = life
  if (event.type === 'announced') return announced(life, event.runner, event.claims)
  if (phase.state === 'ended') return life
  if (event.type === 'closed') return { ...life, phase: { state: 'ended', reason: event.reason } }
  if (phase.runner !== event.runner) return life
  switch (event.type) {
    case 'flowing':
      return { ...life, phase: { state: 'live', runner: event.runner } }
    case 'interrupted': {
      const { code = 'interrupted', reason, runner } = event
      return { ...life, phase: { state: 'waiting', code, reason, runner } }
    }
    case 'runner-gone': {
      const { code = 'runner-lost', reason } = event
      return { ...life, phase: { state: 'waiting', code, reason, runner: undefined } }
    }
    case 'renewed':
      return renewed(life, event.claims)
  }
}

/** State and reason as viewers and the room list are told. */
export function stateOf({ phase }: RoomLife): { state: RoomState; reason: string } {
  return { state: phase.state, reason: phase.state === 'live' ? '' : phase.reason }
}

/** The stable word for why the room is in its state. */
export function codeOf({ phase }: RoomLife): RoomCode {
  if (phase.state === 'waiting') return phase.code
  return phase.state === 'live' ? 'live' : 'closed'
}

/** Whether viewers and the room list would be told the same about both. */
export function isSameState(a: RoomLife, b: RoomLife): boolean {
  return a.phase.state === b.phase.state && stateOf(a).reason === stateOf(b).reason && codeOf(a) === codeOf(b)
}

/** What the room list shows of a life. */
export function statusOf(life: RoomLife): Pick<RoomInfo, 'room' | 'epoch' | 'state' | 'reason' | 'code' | 'public'> {
  return { room: life.room, epoch: Math.max(0, life.epoch), ...stateOf(life), code: codeOf(life), public: life.public }
}

/** The control connection that owns the room, or undefined. */
export function ownerOf({ phase }: RoomLife): string | undefined {
  return phase.state === 'ended' ? undefined : phase.runner
}

/**
 * Lets a viewer into the room when it is open and not full.
 * @param taken places that are taken
 * @throws {NestriError} ERR_ROOM_CLOSED or ERR_ROOM_FULL
 */
export function assertAdmits({ room, phase, maxViewers }: RoomLife, taken: number): void {
  if (phase.state === 'ended') throw new NestriError('ERR_ROOM_CLOSED', { room })
  if (taken >= maxViewers) throw new NestriError('ERR_ROOM_FULL', { room, limit: maxViewers })
}

function announced(life: RoomLife, runner: string, claims: RunnerClaims): RoomLife {
  const { room, phase, uid, epoch } = life
  const sameObject = uid === undefined || uid === claims.uid
  if (phase.state === 'ended') throw new NestriError('ERR_ROOM_CLOSED', { room })
  // A NestriRoom that was deleted and made again counts its epochs anew; it has to wait until the old runner is gone.
  const taken = sameObject ? claims.epoch < epoch : phase.runner !== undefined
  if (taken) throw new NestriError('ERR_ROOM_TAKEN', { room, epoch })
  const reason = phase.state === 'waiting' && phase.reason !== NOT_STARTED ? phase.reason : 'the room is starting'
  return {
    ...life,
    ...grants(claims),
    uid: claims.uid,
    epoch: claims.epoch,
    phase: { state: 'waiting', code: 'starting', reason, runner },
  }
}

function renewed(life: RoomLife, claims: RunnerClaims): RoomLife {
  if (claims.uid !== life.uid || claims.epoch !== life.epoch) {
    throw new NestriError('ERR_TOKEN_ROOM', {
      granted: `${claims.room} in epoch ${claims.epoch}`,
      asked: `${life.room} in epoch ${life.epoch}`,
    })
  }
  return { ...life, ...grants(claims) }
}

function grants(claims: RunnerClaims): Pick<RoomLife, 'generation' | 'public' | 'seats' | 'maxViewers'> {
  return { generation: claims.generation, public: claims.public, seats: claims.seats, maxViewers: claims.maxViewers }
}
