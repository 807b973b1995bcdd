// SPDX-License-Identifier: Apache-2.0
// Who sits where in a room, and who is which player. Adds to the rules of seats.ts those for a session's owner, for a
// screen and for gamepad-only devices. No I/O: times are monotonic ms, and passed in.

import { isDeepStrictEqual } from 'node:util'
import { MAX_SEATS, NestriError } from '@nestri/protocol'
import type { GamepadPlayer, ReportAction, SeatAction, SeatInfo, SeatTraits } from '@nestri/protocol'
import { furtherGamepads, moveDown, numberPlayers } from './player-numbers.ts'
import type { Candidate } from './player-numbers.ts'
import {
  actOnSeats,
  expireSeats,
  joinSeats,
  keptSeats,
  leaveSeat,
  loseConnection,
  ownerOfKeys,
  resizeSeats,
  seatLast,
  seatOf,
  seatStatusOf,
  takeFirstSeat,
} from './seats.ts'
import type { SeatClaim, Seats } from './seats.ts'
import type { End, RoomViewer } from './peers.ts'

export type LineupAction = Exclude<SeatAction, ReportAction>
type SeatChange = Extract<SeatAction, { type: 'seat-ask' | 'seat-grant' | 'seat-release' }>

/** A player who is connected, or may come back into a seat. */
interface Member {
  traits: Omit<SeatTraits, 'player'>
  isConnected: boolean
  former?: number | undefined
  preferred?: number | undefined
}

export class Lineup {
  readonly #members = new Map<string, Member>()
  #seats: Seats
  #numbers = new Map<string, number>()
  #further: readonly GamepadPlayer[] = []
  /** The game's seats; undefined until a runner has said it. */
  #count: number | undefined
  /** `hasYielded`: it gave the first seat away, and gets it back only by asking. */
  #owner: { viewer?: string; isScreen: boolean; hasYielded: boolean } = { isScreen: false, hasYielded: false }
  #wasSwapped = false

  /** @param kept who sat where before this relay carried the room */
  constructor(kept: readonly SeatInfo[], nowMs: number) {
    this.#seats = keptSeats(kept, 1, nowMs)
    for (const { holder, player, owner, inputOnly, screenOnly, borrowsKeys, fixedPlayer } of kept) {
      if (holder === null) continue
      const traits = {
        ...(owner && { owner }),
        ...(inputOnly && { inputOnly }),
        ...(screenOnly && { screenOnly }),
        ...(borrowsKeys && { borrowsKeys }),
      }
      this.#members.set(holder, { traits, isConnected: false, former: player })
      this.#wasSwapped ||= fixedPlayer === true
      if (owner === true) this.#owner = { viewer: holder, isScreen: screenOnly === true, hasYielded: false }
    }
    this.#use(this.#seats)
  }

  get seats(): Seats {
    return this.#seats
  }

  get status(): SeatInfo[] {
    return seatStatusOf(this.#seats).map((seat) => {
      if (seat.holder === null) return seat
      const player = this.#numbers.get(seat.holder)
      return {
        ...seat,
        ...this.#members.get(seat.holder)?.traits,
        ...(player !== undefined && { player }),
        ...(this.#wasSwapped && { fixedPlayer: true }),
      }
    })
  }

  join(viewer: Pick<RoomViewer, 'id' | 'takesSeat' | 'traits'>, claim?: SeatClaim): void {
    const { id, takesSeat, traits: { player: preferred, ...traits } = {} } = viewer
    const former = this.#members.get(id)?.former ?? claim?.player
    this.#members.set(id, { traits, isConnected: true, former, preferred })
    if (traits.owner === true) return this.#joinOwner(viewer, claim)
    // The relay before this one may have seen the owner hand the seat over.
    if (claim?.seat === 0 && claim.fromEarlierLife && traits.inputOnly !== true) this.#owner.hasYielded = true
    this.#use(joinSeats(this.#seats, id, claim, takesSeat))
  }

  leave(viewer: string, end: End, nowMs: number): void {
    const member = this.#members.get(viewer)
    if (member !== undefined) member.isConnected = false
    this.#vacate(viewer, end, nowMs)
  }

  /** @throws {NestriError} ERR_SEAT */
  act(viewer: string, action: LineupAction, nowMs: number): void {
    if (action.type === 'seat-swap') this.#swap(viewer, action)
    else if (action.type === 'seat-away' || action.type === 'seat-lend' || action.type === 'seat-decline')
      this.#use(actOnSeats(this.#seats, viewer, { action, nowMs }))
    else if (action.type === 'seat-release' && action.leaving === true) this.#vacate(viewer, 'closed', nowMs)
    else this.#changeSeats(viewer, action, nowMs)
  }

  /** Takes the number of the game's seats. */
  resize(count: number): void {
    if (count === this.#count) return
    this.#count = count
    for (const [viewer, player] of this.#numbers) {
      if (player >= count && player === this.#members.get(viewer)?.preferred) this.#renumber(viewer)
    }
    this.#use(resizeSeats(this.#seats, Math.min(MAX_SEATS, count + Number(this.#owner.isScreen))))
  }

  expire(nowMs: number): void {
    this.#use(expireSeats(this.#seats, nowMs))
  }

  /** Takes the runner's report, so that later seats leave further gamepads their numbers. */
  setGamepads(reported: readonly GamepadPlayer[]): void {
    const further = furtherGamepads(reported)
    if (isDeepStrictEqual(further, this.#further)) return
    this.#further = further
    this.#use(this.#seats)
  }

  #vacate(viewer: string, end: End, nowMs: number): void {
    // The screen's seat is not one of the game's, so nobody else may get it.
    if (this.#isScreen(viewer)) this.#use(loseConnection(this.#seats, viewer, nowMs, Infinity))
    else this.#use((end === 'closed' ? leaveSeat : loseConnection)(this.#seats, viewer, nowMs))
  }

  #changeSeats(viewer: string, action: SeatChange, nowMs: number): void {
    if (this.#isScreen(viewer)) throw new NestriError('ERR_SEAT', { seat: action.seat })
    const isOwner = viewer === this.#owner.viewer
    // Without a seat, an owner could neither save nor take lent keys back.
    const isLeftOut = this.#seats.seats.every(({ holder }) => holder !== null && holder !== viewer)
    const mayDisplace = isOwner && (!this.#owner.hasYielded || isLeftOut)
    if (mayDisplace && action.type === 'seat-ask') return this.#seatOwner(viewer)
    // The screen keeps seat 0, so a request for that seat counts for seat 1.
    const seat = action.type === 'seat-ask' && this.#owner.isScreen ? Math.max(1, action.seat) : action.seat
    const next = actOnSeats(this.#seats, viewer, { action: { ...action, seat }, nowMs })
    if (isOwner) this.#owner.hasYielded = true
    // Who changes seats on purpose becomes the player of the new seat.
    for (const id of this.#numbers.keys()) if (seatOf(next, id) !== seatOf(this.#seats, id)) this.#forgetWishes(id)
    if (action.type === 'seat-grant') this.#forgetWishes(action.to)
    this.#use(next)
  }

  #joinOwner({ id, takesSeat, traits }: Pick<RoomViewer, 'id' | 'takesSeat' | 'traits'>, claim?: SeatClaim): void {
    const before = this.#owner
    const isScreen = traits?.screenOnly === true
    this.#owner = { ...before, viewer: id, isScreen }
    if (isScreen !== before.isScreen) {
      const count = this.#count ?? this.#seats.seats.length - Number(before.isScreen)
      const seatCount = Math.min(MAX_SEATS, count + Number(isScreen))
      return before.viewer === undefined ? this.#seatOwner(id, seatCount) : this.#switchScreen(id, seatCount)
    }
    const joined = joinSeats(this.#seats, id, claim, takesSeat)
    const mayDisplace = takesSeat && !before.hasYielded && (claim?.seat ?? 0) === 0
    if (mayDisplace && seatOf(joined, id) !== 0) this.#seatOwner(id)
    else this.#use(joined)
  }

  /** Phones close the gap that the owner leaves, or make room again, in their order. Friends stay who they are. */
  #switchScreen(owner: string, seatCount: number): void {
    const rank = (viewer: string): number => this.#numbers.get(viewer) ?? Number.MAX_SAFE_INTEGER
    const [last] = [...this.#numbers.keys()].sort((a, b) => rank(b) - rank(a))
    if (last !== undefined && seatCount < this.#seats.seats.length) this.#seats = seatLast(this.#seats, last)
    // A waiting phone may have got the owner's seat while that page reconnected. It is still the last.
    const standIn = this.#seats.seats[0]?.holder ?? owner
    if (this.#seats.inputOnly.includes(standIn)) this.#numbers.delete(standIn)
    const phones = this.#seats.inputOnly.toSorted((a, b) => rank(a) - rank(b))
    for (const viewer of phones) {
      this.#numbers.delete(viewer)
      this.#forgetWishes(viewer)
    }
    this.#seatOwner(owner, seatCount)
    // They have got the lowest free numbers, but in the order of their seats.
    const seated = phones.filter((viewer) => this.#numbers.has(viewer))
    const numbers = seated.map(rank).sort((a, b) => a - b)
    for (const [at, viewer] of seated.entries()) this.#numbers.set(viewer, numbers[at] ?? at)
    this.#use(this.#seats)
  }

  #seatOwner(viewer: string, seatCount = this.#seats.seats.length): void {
    const member = this.#members.get(viewer)
    if (member !== undefined && !this.#owner.isScreen) {
      member.former ??= this.#inRange(member.preferred) ?? 0
      const standIn = this.#seats.seats[0]?.holder ?? viewer
      if (this.#numbers.get(standIn) === member.former && standIn !== viewer) this.#renumber(standIn)
    }
    this.#use(resizeSeats(takeFirstSeat(this.#seats, viewer), seatCount))
  }

  #swap(viewer: string, { seat, player }: { seat: number; player: number }): void {
    const holder = this.#seats.seats[seat]?.holder ?? ''
    const before = this.#numbers.get(holder)
    if (viewer !== (this.#owner.viewer ?? ownerOfKeys(this.#seats))) throw new NestriError('ERR_SEAT', { seat: 0 })
    if (before === undefined) throw new NestriError('ERR_SEAT', { seat })
    for (const [other, number] of this.#numbers) if (number === player) this.#numbers.set(other, before)
    this.#numbers.set(holder, player)
    this.#wasSwapped = true
    this.#use(this.#seats)
  }

  #isScreen(viewer: string): boolean {
    return this.#owner.isScreen && viewer === this.#owner.viewer
  }

  #inRange(player: number | undefined): number | undefined {
    return player !== undefined && player < (this.#count ?? Infinity) ? player : undefined
  }

  #renumber(viewer: string): void {
    this.#numbers.delete(viewer)
    const member = this.#members.get(viewer)
    if (member !== undefined) member.former = undefined
  }

  #forgetWishes(viewer: string): void {
    const member = this.#members.get(viewer)
    if (member !== undefined) Object.assign(member, { former: undefined, preferred: undefined })
  }

  #candidate(viewer: string, seat: number): Candidate {
    const { former, preferred, traits } = this.#members.get(viewer) ?? {}
    const predecessor = this.#seats.seats[seat]?.holder ?? ''
    const inherited = this.#numbers.get(predecessor)
    // A phone is the next player, wherever it sits.
    const usual = traits?.inputOnly === true ? undefined : seat - Number(this.#owner.isScreen)
    const current = predecessor === viewer ? inherited : undefined
    return { viewer, current, former, preferred: this.#inRange(preferred), ofSeat: inherited ?? usual }
  }

  #use(next: Seats): void {
    const mayReturn = (seats: Seats, viewer: string): boolean => seats.left.some((one) => one.viewer === viewer)
    const candidates = next.seats
      .flatMap(({ holder }, seat) => (holder === null || this.#isScreen(holder) ? [] : [this.#candidate(holder, seat)]))
      // A reloaded page comes before whoever had its seat meanwhile.
      .toSorted((a, b) => Number(mayReturn(this.#seats, b.viewer)) - Number(mayReturn(this.#seats, a.viewer)))
    const further = this.#further.filter(({ viewer }) => seatOf(next, viewer) !== undefined)
    this.#numbers = numberPlayers(
      candidates,
      further.map(({ player }) => player),
    )
    const returning = next.left.flatMap(({ viewer }) => this.#members.get(viewer)?.former ?? [])
    moveDown(this.#numbers, this.#count ?? Infinity, [...further.map(({ player }) => player), ...returning])
    const inputOnly: string[] = []
    for (const [viewer, member] of this.#members) {
      member.former = this.#numbers.get(viewer) ?? member.former
      if (member.traits.inputOnly === true) inputOnly.push(viewer)
      if (!member.isConnected && seatOf(next, viewer) === undefined && !mayReturn(next, viewer))
        this.#members.delete(viewer)
    }
    const borrowers = [...this.#members].flatMap(([viewer, { traits }]) => (traits.borrowsKeys === true ? viewer : []))
    // A friend has the same id when they join again, but the loan has ended.
    const lent = next.lent.filter((viewer) => seatOf(next, viewer) !== undefined || mayReturn(next, viewer))
    this.#seats = { ...next, inputOnly, borrowers, lent }
    if (this.#owner.viewer === next.seats[0]?.holder) this.#owner.hasYielded = false
  }
}
