// SPDX-License-Identifier: Apache-2.0
// The seats of one room: applies the decisions of lineup.ts, expires reservations, stores the players' display names,
// and knows which player has paused the emulator.

import { EMULATOR_PAUSE_MS, MAX_LISTED_WAITING } from '@nestri/protocol'
import type { EmulatorRequest, GamepadPlayer, RelayToViewer, SeatAction, SeatInfo } from '@nestri/protocol'
import type { End, RoomViewer } from './peers.ts'
import { askEmulator, type EmulatedRoom } from './emulator-requests.ts'
import { Lineup } from './lineup.ts'
import { PlayerReports } from './player-reports.ts'
import { changedSeats, connectedHolder, isTaken, nextExpiryMs, seatOf } from './seats.ts'
import type { SeatClaim, Seats } from './seats.ts'

export interface RoomSeatsOptions {
  /** Who sat where before this relay carried the room. */
  kept: readonly SeatInfo[]
  /** Seats have another holder, connection or right. */
  onChanged: (changed: readonly SeatInfo[]) => void
  /** A viewer has another seat, or none. */
  onMoved: (viewer: string, seat: number | undefined) => void
  /** What viewers are told has changed. */
  onChange: (message: SeatsMessage) => void
}

type SeatsMessage = Extract<RelayToViewer, { type: 'seats' }>

function listed({ waiting }: Seats): string[] {
  return waiting.slice(0, MAX_LISTED_WAITING)
}

export class RoomSeats implements Disposable {
  readonly #options: RoomSeatsOptions
  readonly #names = new Map<string, string>()
  readonly #lineup: Lineup
  readonly #reports = new PlayerReports()
  #timer: NodeJS.Timeout | undefined
  #pausedBy: string | undefined
  #pauseTimer: NodeJS.Timeout | undefined

  constructor(options: RoomSeatsOptions) {
    this.#options = options
    this.#lineup = new Lineup(options.kept, performance.now())
    for (const { holder, name } of options.kept) {
      if (holder !== null && name !== undefined) this.#names.set(holder, name)
    }
    this.#scheduleExpiry()
  }

  get status(): SeatInfo[] {
    return this.#lineup.status.map((seat) => ({ ...seat, ...this.#nameOf(seat.holder) }))
  }

  get message(): SeatsMessage {
    const { borrowers, inputOnly } = this.#lineup.seats
    const asks = this.#lineup.seats.asks.map((ask) => ({
      ...ask,
      ...this.#nameOf(ask.viewer),
      ...(borrowers.includes(ask.viewer) && !inputOnly.includes(ask.viewer) && { borrowsKeys: true }),
    }))
    return {
      type: 'seats',
      seats: this.status,
      asks,
      waiting: listed(this.#lineup.seats).map((viewer) => ({ viewer, ...this.#nameOf(viewer) })),
      ...(this.#pausedBy !== undefined && { pausedBy: this.#pausedBy }),
      canDecline: true,
      canRemove: true,
      canBeAway: true,
      canSwap: true,
      canAskEmulator: true,
      canReport: true,
    }
  }

  /** What `room-stats` says about the seats. */
  get forStats(): { wantsReports?: true } {
    return this.#reports.isWanted(performance.now()) ? { wantsReports: true } : {}
  }

  of(viewer: string): number | undefined {
    return seatOf(this.#lineup.seats, viewer)
  }

  /** The viewer that sends input in a seat right now. */
  playerOf(seat: number): string | undefined {
    return connectedHolder(this.#lineup.seats, seat)
  }

  isTaken(seat: number): boolean {
    return isTaken(this.#lineup.seats, seat)
  }

  /** A player has joined the room. */
  join(viewer: RoomViewer, claim: SeatClaim | undefined): void {
    const { id, name } = viewer
    if (name === undefined) this.#names.delete(id)
    else this.#names.set(id, name)
    this.#change(() => this.#lineup.join(viewer, claim))
  }

  leave(viewer: string, end: End): void {
    this.#change(() => this.#lineup.leave(viewer, end, performance.now()))
    if (this.of(viewer) === undefined) this.#names.delete(viewer)
    this.#reports.leave(viewer)
  }

  /** @throws {NestriError} ERR_SEAT */
  act(viewer: Pick<RoomViewer, 'id' | 'send'>, action: SeatAction): void {
    if (action.type === 'seat-watch' || action.type === 'seat-report')
      this.#reports.take(viewer, action, this.of(viewer.id) !== undefined, performance.now())
    else {
      const news = action.type === 'seat-decline' ? { declined: action.to } : {}
      this.#change(() => this.#lineup.act(viewer.id, action, performance.now()), news)
    }
  }

  /** Passes a request on to the emulator. A pause is announced, because the others see only that their game stands still. */
  askEmulator(room: EmulatedRoom, viewer: Pick<RoomViewer, 'id' | 'send'>, request: EmulatorRequest): void {
    const { command } = request
    askEmulator(room, viewer, request)
    const hasKeys = this.status.some(({ holder, keys }) => holder === viewer.id && keys === true)
    if (hasKeys && command.action === 'pause') this.#setPausedBy(command.isOn ? viewer.id : undefined)
  }

  resize(count: number): void {
    this.#change(() => this.#lineup.resize(count))
  }

  setGamepads(reported: readonly GamepadPlayer[] = []): void {
    this.#change(() => this.#lineup.setGamepads(reported))
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer)
    clearTimeout(this.#pauseTimer)
  }

  /** Like the runner's pause, it ends unless it is renewed. */
  #setPausedBy(viewer: string | undefined): void {
    clearTimeout(this.#pauseTimer)
    if (viewer !== undefined)
      this.#pauseTimer = setTimeout(() => this.#setPausedBy(undefined), EMULATOR_PAUSE_MS).unref()
    if (viewer === this.#pausedBy) return
    this.#pausedBy = viewer
    this.#options.onChange(this.message)
  }

  #nameOf(viewer: string | null): { name?: string } {
    const name = viewer === null ? undefined : this.#names.get(viewer)
    return name === undefined ? {} : { name }
  }

  #change(apply: () => void, news: Pick<SeatsMessage, 'declined'> = {}): void {
    const { seats: before, status: previousStatus } = this.#lineup
    apply()
    const { seats: next, status } = this.#lineup
    const changed = changedSeats(previousStatus, status)
    if (changed.length > 0) this.#options.onChanged(changed)
    const affected = new Set(changed.flatMap(({ seat, holder }) => [holder, previousStatus[seat]?.holder ?? null]))
    for (const id of affected) if (id !== null) this.#options.onMoved(id, seatOf(next, id))
    const hasOtherQueue = before.asks !== next.asks || listed(before).join() !== listed(next).join()
    if (changed.length > 0 || hasOtherQueue) this.#options.onChange({ ...this.message, ...news })
    this.#scheduleExpiry()
  }

  #scheduleExpiry(): void {
    clearTimeout(this.#timer)
    const at = nextExpiryMs(this.#lineup.seats)
    if (at === undefined) return
    const expire = (): void => this.#change(() => this.#lineup.expire(performance.now() + 1))
    this.#timer = setTimeout(expire, Math.max(0, at - performance.now()))
    this.#timer.unref()
  }
}
