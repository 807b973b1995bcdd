// SPDX-License-Identifier: Apache-2.0
// The seats of one room: applies the decisions of seats.ts, expires reservations, and stores the players' display
// names.

import type { RelayToViewer, SeatAction, SeatInfo } from '@nestri/protocol'
import type { End, RoomViewer } from './peers.ts'
import {
  actOnSeats,
  changedSeats,
  connectedHolder,
  expireSeats,
  isTaken,
  joinSeats,
  keptSeats,
  leaveSeat,
  loseConnection,
  nextExpiryMs,
  resizeSeats,
  seatStatusOf,
  seatOf,
} from './seats.ts'
import type { SeatClaim, Seats } from './seats.ts'

export interface RoomSeatsOptions {
  /** Who sat where before this relay carried the room. */
  kept: readonly SeatInfo[]
  count: number
  /** Seats have another holder, connection or right. */
  onChanged: (changed: readonly SeatInfo[]) => void
  /** A viewer has another seat, or none. */
  onMoved: (viewer: string, seat: number | undefined) => void
  /** What viewers are told has changed. */
  onChange: (message: SeatsMessage) => void
}

type SeatsMessage = Extract<RelayToViewer, { type: 'seats' }>

export class RoomSeats implements Disposable {
  readonly #options: RoomSeatsOptions
  readonly #names = new Map<string, string>()
  #state: Seats
  #timer: NodeJS.Timeout | undefined

  constructor(options: RoomSeatsOptions) {
    this.#options = options
    this.#state = keptSeats(options.kept, options.count, performance.now())
    for (const { holder, name } of options.kept) {
      if (holder !== null && name !== undefined) this.#names.set(holder, name)
    }
    this.#scheduleExpiry()
  }

  get status(): SeatInfo[] {
    return seatStatusOf(this.#state).map((seat) => ({ ...seat, ...this.#nameOf(seat.holder) }))
  }

  get message(): SeatsMessage {
    const asks = this.#state.asks.map((ask) => ({ ...ask, ...this.#nameOf(ask.viewer) }))
    return { type: 'seats', seats: this.status, asks, canRemove: true, canBeAway: true }
  }

  of(viewer: string): number | undefined {
    return seatOf(this.#state, viewer)
  }

  /** The viewer that sends input in a seat right now. */
  playerOf(seat: number): string | undefined {
    return connectedHolder(this.#state, seat)
  }

  isTaken(seat: number): boolean {
    return isTaken(this.#state, seat)
  }

  /** A player has joined the room. */
  join({ id, name, takesSeat }: RoomViewer, claim: SeatClaim | undefined): void {
    if (name === undefined) this.#names.delete(id)
    else this.#names.set(id, name)
    this.#use(joinSeats(this.#state, id, claim, takesSeat))
  }

  leave(viewer: string, end: End): void {
    const part = end === 'closed' ? leaveSeat : loseConnection
    this.#use(part(this.#state, viewer, performance.now()))
    if (this.of(viewer) === undefined) this.#names.delete(viewer)
  }

  /** @throws {NestriError} ERR_SEAT */
  act(viewer: string, action: SeatAction): void {
    this.#use(actOnSeats(this.#state, viewer, { action, nowMs: performance.now() }))
  }

  resize(count: number): void {
    this.#use(resizeSeats(this.#state, count))
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
  }

  #nameOf(viewer: string | null): { name?: string } {
    const name = viewer === null ? undefined : this.#names.get(viewer)
    return name === undefined ? {} : { name }
  }

  #use(next: Seats): void {
    const before = this.#state
    const previousStatus = seatStatusOf(before)
    this.#state = next
    const changed = changedSeats(previousStatus, seatStatusOf(next))
    if (changed.length > 0) this.#options.onChanged(changed)
    const affected = new Set(changed.flatMap(({ seat, holder }) => [holder, previousStatus[seat]?.holder ?? null]))
    for (const id of affected) if (id !== null) this.#options.onMoved(id, seatOf(next, id))
    if (changed.length > 0 || before.asks !== next.asks) this.#options.onChange(this.message)
    this.#scheduleExpiry()
  }

  #scheduleExpiry(): void {
    clearTimeout(this.#timer)
    const at = nextExpiryMs(this.#state)
    if (at === undefined) return
    const expire = (): void => this.#use(expireSeats(this.#state, performance.now() + 1))
    this.#timer = setTimeout(expire, Math.max(0, at - performance.now()))
    this.#timer.unref()
  }
}
