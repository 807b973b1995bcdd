// SPDX-License-Identifier: Apache-2.0
// A room's numbered seats, which decide who may send input. Pure: each function returns the seats after an event. A
// viewer holds at most one seat. A lost connection keeps its seat for a while, and a closed page frees it. Free seats
// go to waiting viewers, first to those who requested one.

import { isDeepStrictEqual } from 'node:util'
import { NestriError, SEAT_GRACE_MS } from '@nestri/protocol'
import type { ReportAction, SeatAction, SeatInfo } from '@nestri/protocol'
import type { TokenSeat } from '../auth/admission.ts'

interface Seat {
  holder: string | null
  /** When the reservation of a lost holder ends, in monotonic ms; null while it is connected. */
  reservedUntilMs: number | null
  /** Given because it was free, not asked for, granted or claimed with a token. */
  automatic: boolean
  /** Its holder's page is hidden. A new holder or connection ends that. */
  away?: boolean
}

export interface Seats {
  readonly seats: readonly Seat[]
  /** Viewers that asked the holder of a seat for it, in order. */
  readonly asks: readonly { seat: number; viewer: string }[]
  /** Connected players without a seat that would take a free one, in order of arrival. */
  readonly waiting: readonly string[]
  /** Seats whose holder closed its page, and until when it may come back into them: it was a reload then. Monotonic ms. */
  readonly left: readonly { seat: number; viewer: string; untilMs: number }[]
  /** Viewers to whom the first player lends keyboard and mouse. */
  readonly lent: readonly string[]
  /** Viewers that are only gamepads, and so never have keyboard and mouse. */
  readonly inputOnly: readonly string[]
  /** Viewers that have keyboard and mouse only while these are lent. */
  readonly borrowers: readonly string[]
}

/** A place that a viewer had on an earlier connection. */
export interface SeatClaim {
  seat: number
  player?: number | undefined
  /** The claim is from an earlier life of this room's record (a relay that was restarted). */
  fromEarlierLife: boolean
}

/** The claim of a token that was issued at `issuedAt` (Unix seconds), for a room whose record began at `createdUnixMs`. */
export function seatClaim(claim: TokenSeat | null | undefined, createdUnixMs: number): SeatClaim | undefined {
  if (!claim) return undefined
  return {
    seat: claim.seat,
    player: claim.player,
    fromEarlierLife: claim.issuedAt <= Math.floor(createdUnixMs / 1_000),
  }
}

/** More asks than this are forgotten, oldest first. */
const MAX_ASKS = 64
/** A page that is loaded again is back by then, also on a slow device. */
export const RELOAD_MS = 15_000

const FREE: Seat = { holder: null, reservedUntilMs: null, automatic: true }

/** `count` free seats. */
export function freeSeats(count: number): Seats {
  return keptSeats([], count, 0)
}

/** The seats of a room that comes from another relay: who had one is taken back into it until `SEAT_GRACE_MS` from `nowMs`. */
export function keptSeats(status: readonly SeatInfo[], count: number, nowMs: number): Seats {
  const seats = Array.from({ length: Math.max(count, status.length) }, (_, index): Seat => {
    const holder = status[index]?.holder ?? null
    const keptMs = status[index]?.screenOnly === true ? Infinity : SEAT_GRACE_MS
    return holder === null ? FREE : { holder, reservedUntilMs: nowMs + keptMs, automatic: false }
  })
  const inputOnly = status.flatMap((one) => (one.holder !== null && one.inputOnly === true ? [one.holder] : []))
  return { seats, asks: [], waiting: [], left: [], lent: [], inputOnly, borrowers: [] }
}

/** The same seats, more or fewer of them. Holders of seats that go wait for another one. */
export function resizeSeats(state: Seats, count: number): Seats {
  const seats = Array.from({ length: count }, (_, index) => state.seats[index] ?? FREE)
  const asks = state.asks.filter(({ seat }) => seat < count)
  const left = state.left.filter(({ seat }) => seat < count)
  return reseat({ ...state, seats, asks, left }, state.seats.slice(count))
}

/** If every seat is taken, moves a viewer to the last one, so that it has to wait when that seat goes. */
export function seatLast(state: Seats, viewer: string): Seats {
  const [own, last] = [seatOf(state, viewer), state.seats.length - 1]
  if (own === undefined || state.seats.some(({ holder }) => holder === null)) return state
  return { ...state, seats: state.seats.with(own, at(state, last)).with(last, at(state, own)) }
}

/** Puts a session's owner into the first seat. Whoever had it gets another one, or waits. */
export function takeFirstSeat(state: Seats, viewer: string): Seats {
  const own = seatOf(state, viewer)
  const vacated = own === undefined ? state : put(state, own, FREE)
  const left = state.left.filter((one) => one.seat !== 0 && one.viewer !== viewer)
  return reseat(put({ ...vacated, left }, 0, { holder: viewer, reservedUntilMs: null, automatic: false }), [
    at(vacated, 0),
  ])
}

/**
 * A player is here: it gets its own seat back, also after a reload, else the one it claims, else a free one, else it waits.
 * Who `takes` none gets only what it had.
 */
export function joinSeats(state: Seats, viewer: string, claim?: SeatClaim, takes: boolean = true): Seats {
  const own = seatOf(state, viewer)
  if (own !== undefined) return put(state, own, { holder: viewer, reservedUntilMs: null, automatic: false })
  const reloaded = state.left.find((one) => one.viewer === viewer)
  if (reloaded !== undefined) return takeBack(state, viewer, reloaded.seat)
  const claimed = claim === undefined ? undefined : state.seats[claim.seat]
  if (claim !== undefined && claimed !== undefined) {
    const taken: Seat = { holder: viewer, reservedUntilMs: null, automatic: false }
    if (claimed.holder === null) return put(state, claim.seat, taken)
    // After a restart the first to come back must not sit in another one's seat for good.
    if (claim.fromEarlierLife && claimed.automatic) {
      const after = put(state, claim.seat, taken)
      return fill({ ...after, waiting: [claimed.holder, ...after.waiting] })
    }
  }
  // A restarted relay knows only one seat until the runner is back.
  const waits = takes || (claim?.fromEarlierLife === true && claimed === undefined)
  return waits ? fill({ ...state, waiting: [...without(state.waiting, viewer), viewer] }) : state
}

/** A player's connection is lost: its seat is kept for `keptMs` from `nowMs`. */
export function loseConnection(state: Seats, viewer: string, nowMs: number, keptMs: number = SEAT_GRACE_MS): Seats {
  const forgotten = forget(state, viewer)
  const own = seatOf(state, viewer)
  const seat = own === undefined ? undefined : state.seats[own]
  if (own === undefined || seat === undefined) return forgotten
  return put(forgotten, own, { ...seat, reservedUntilMs: nowMs + keptMs })
}

/**
 * A player's page was closed: its seat is free at once. For `RELOAD_MS` from `nowMs` the same page may take it back from
 * whoever got it meanwhile, because nobody can tell a reload from an end before the page is there again.
 */
export function leaveSeat(state: Seats, viewer: string, nowMs: number): Seats {
  const forgotten = forget(state, viewer)
  const own = seatOf(state, viewer)
  if (own === undefined) return forgotten
  const left = [...state.left.filter(({ seat }) => seat !== own), { seat: own, viewer, untilMs: nowMs + RELOAD_MS }]
  return fill({ ...put(forgotten, own, FREE), left })
}

/** Frees the seats whose reservation ended before `nowMs`, and forgets whose page has not come back by then. */
export function expireSeats(state: Seats, nowMs: number): Seats {
  const late = ({ reservedUntilMs }: Seat): boolean => reservedUntilMs !== null && reservedUntilMs <= nowMs
  const left = state.left.filter(({ untilMs }) => untilMs > nowMs)
  const known = left.length === state.left.length ? state : { ...state, left }
  if (!state.seats.some(late)) return known
  return fill({ ...known, seats: state.seats.map((seat) => (late(seat) ? FREE : seat)) })
}

/**
 * The seats after what a player asked for.
 * @throws {NestriError} ERR_SEAT
 */
export function actOnSeats(
  state: Seats,
  viewer: string,
  { action, nowMs }: { action: Exclude<SeatAction, { type: 'seat-swap' } | ReportAction>; nowMs: number },
): Seats {
  switch (action.type) {
    case 'seat-ask':
      return askSeat(state, viewer, action.seat)
    case 'seat-grant':
      return grantSeat(state, viewer, action)
    case 'seat-decline':
      return declineAsk(state, viewer, action)
    case 'seat-release':
      return action.leaving === true ? leaveSeat(state, viewer, nowMs) : releaseSeat(state, viewer, action.seat)
    case 'seat-lend':
      return lendKeys(state, viewer, action)
    case 'seat-away': {
      // The message may have crossed the loss of the seat.
      const own = seatOf(state, viewer)
      return own === undefined ? state : put(state, own, { ...at(state, own), away: action.away })
    }
  }
}

/**
 * A player asks for a seat: a free one is given at once, else its holder will see the ask.
 * @throws {NestriError} ERR_SEAT when there is no such seat
 */
export function askSeat(state: Seats, viewer: string, seat: number): Seats {
  const wanted = at(state, seat)
  if (wanted.holder === viewer) return state
  if (wanted.holder === null) return move(state, viewer, seat)
  const others = state.asks.filter((ask) => ask.viewer !== viewer)
  return { ...state, asks: [...others, { seat, viewer }].slice(-MAX_ASKS) }
}

/**
 * The holder hands its seat to a viewer that asked for it, or passes it to one that waits and then waits itself. With `lent`,
 * the owner of keyboard and mouse lends these too, which it can no longer do without a seat.
 * @throws {NestriError} ERR_SEAT when `holder` does not hold it, or `to` neither asks nor waits
 */
export function grantSeat(
  state: Seats,
  holder: string,
  { seat, to, lent }: { seat: number; to: string; lent?: boolean },
): Seats {
  const hasAsked = state.asks.some((ask) => ask.seat === seat && ask.viewer === to)
  if (at(state, seat).holder !== holder || !(hasAsked || state.waiting.includes(to)))
    throw new NestriError('ERR_SEAT', { seat })
  const moved = move(put(state, seat, FREE), to, seat)
  const granted = hasAsked ? moved : fill({ ...moved, waiting: [...moved.waiting, holder] })
  return lent === true && ownerOfKeys(state) === holder
    ? { ...granted, lent: [...without(state.lent, to), to] }
    : granted
}

/**
 * The holder says no. The viewer keeps its place among those who wait for a free seat.
 * @throws {NestriError} ERR_SEAT when `holder` does not hold it, or `to` does not ask for it
 */
function declineAsk(state: Seats, holder: string, { seat, to }: { seat: number; to: string }): Seats {
  const asks = state.asks.filter((ask) => ask.seat !== seat || ask.viewer !== to)
  if (at(state, seat).holder !== holder || asks.length === state.asks.length)
    throw new NestriError('ERR_SEAT', { seat })
  return { ...state, asks }
}

/**
 * The holder gives its seat up; it goes to the first that waits.
 * @throws {NestriError} ERR_SEAT when `holder` does not hold it
 */
export function releaseSeat(state: Seats, holder: string, seat: number): Seats {
  if (at(state, seat).holder !== holder) throw new NestriError('ERR_SEAT', { seat })
  return fill(put(state, seat, FREE))
}

/**
 * The first player lends keyboard and mouse to the player of `seat`, or takes them back; he keeps them in any case.
 * @throws {NestriError} ERR_SEAT when they are not his, or nobody sits there
 */
function lendKeys(state: Seats, owner: string, { seat, lent }: { seat: number; lent: boolean }): Seats {
  const { holder } = at(state, seat)
  if (ownerOfKeys(state) !== owner || holder === null || holder === owner || state.inputOnly.includes(holder))
    throw new NestriError('ERR_SEAT', { seat })
  const seated = state.lent.filter((one) => one !== holder && seatOf(state, one) !== undefined)
  return { ...state, lent: lent ? [...seated, holder] : seated }
}

/** Keyboard and mouse belong to the first seat that is taken by more than a gamepad or a borrower. */
export function ownerOfKeys({ seats, inputOnly, borrowers }: Seats): string | undefined {
  const others = [...inputOnly, ...borrowers]
  return seats.find(({ holder }) => holder !== null && !others.includes(holder))?.holder ?? undefined
}

/** The seat that a viewer holds. */
export function seatOf({ seats }: Seats, viewer: string): number | undefined {
  const index = seats.findIndex(({ holder }) => holder === viewer)
  return index < 0 ? undefined : index
}

/** The viewer that sends input in a seat right now. */
export function connectedHolder({ seats }: Seats, seat: number): string | undefined {
  const found = seats[seat]
  return found?.reservedUntilMs === null && found.holder !== null ? found.holder : undefined
}

/** Whether somebody has the seat, or may be back in it in a moment. */
export function isTaken({ seats, left }: Seats, seat: number): boolean {
  return (seats[seat]?.holder ?? null) !== null || left.some((one) => one.seat === seat)
}

/** When the next reservation or right to come back ends, or undefined. */
export function nextExpiryMs({ seats, left }: Seats): number | undefined {
  const reserved = seats.flatMap(({ reservedUntilMs }) => (reservedUntilMs === null ? [] : [reservedUntilMs]))
  const times = [...reserved, ...left.map(({ untilMs }) => untilMs)].filter(Number.isFinite)
  return times.length === 0 ? undefined : Math.min(...times)
}

/** What everybody may know of the seats. */
export function seatStatusOf(state: Seats): SeatInfo[] {
  const owner = ownerOfKeys(state)
  return state.seats.map(({ holder, reservedUntilMs, away }, seat) => ({
    seat,
    holder,
    connected: holder !== null && reservedUntilMs === null,
    keys: holder !== null && (holder === owner || state.lent.includes(holder)) && !state.inputOnly.includes(holder),
    ...(away === true && { away }),
  }))
}

/** Seats that differ in anything; a seat that is gone has nobody. */
export function changedSeats(before: readonly SeatInfo[], after: readonly SeatInfo[]): SeatInfo[] {
  const gone = before.slice(after.length).map(({ seat }) => ({ seat, holder: null, connected: false, keys: false }))
  return [...after, ...gone].filter((one) => !isDeepStrictEqual(one, before[one.seat]))
}

function at({ seats }: Seats, seat: number): Seat {
  const found = seats[seat]
  if (found === undefined) throw new NestriError('ERR_SEAT', { seat })
  return found
}

/** Puts a viewer whose page is back into its seat. Who got it meanwhile waits for it, and asks where it had asked. */
function takeBack(state: Seats, viewer: string, index: number): Seats {
  const { holder, reservedUntilMs, automatic } = at(state, index)
  const left = state.left.filter(({ seat }) => seat !== index)
  const seated = put({ ...state, left }, index, { holder: viewer, reservedUntilMs: null, automatic: false })
  if (holder === null || reservedUntilMs !== null) return seated
  const asks = automatic ? seated.asks : [{ seat: index, viewer: holder }, ...seated.asks]
  return fill({ ...seated, asks, waiting: [holder, ...seated.waiting] })
}

/** Moves the holders of `displaced` to free seats. If there is none, those who are connected wait before all others. */
function reseat(state: Seats, displaced: readonly Seat[]): Seats {
  let next = state
  const unseated: string[] = []
  for (const seat of displaced) {
    if (seat.holder === null) continue
    const free = next.seats.findIndex(({ holder }) => holder === null)
    if (free >= 0) next = put(next, free, seat)
    else if (seat.reservedUntilMs === null) unseated.push(seat.holder)
  }
  return fill({ ...next, waiting: [...unseated, ...next.waiting] })
}

/** Gives free seats to those who asked for them, then to those who wait. */
function fill(state: Seats): Seats {
  let filled = state
  for (const [seat, { holder }] of state.seats.entries()) {
    if (holder !== null) continue
    const ask = filled.asks.find((each) => each.seat === seat)
    const [next] = filled.waiting
    if (ask !== undefined) filled = move(filled, ask.viewer, seat)
    else if (next !== undefined) filled = put(filled, seat, { holder: next, reservedUntilMs: null, automatic: true })
  }
  return filled
}

/** Puts a viewer that asked into a seat; the seat that it had before is free for others. */
function move(state: Seats, viewer: string, seat: number): Seats {
  const own = seatOf(state, viewer)
  const seated = put(state, seat, { holder: viewer, reservedUntilMs: null, automatic: false })
  return own === undefined || own === seat ? seated : fill(put(seated, own, FREE))
}

function put(state: Seats, index: number, seat: Seat): Seats {
  const seats = state.seats.map((old, i) => (i === index ? seat : old))
  return seat.holder === null ? { ...state, seats } : { ...forget(state, seat.holder), seats }
}

function forget(state: Seats, viewer: string): Seats {
  return {
    ...state,
    asks: state.asks.filter((ask) => ask.viewer !== viewer),
    waiting: without(state.waiting, viewer),
  }
}

function without(list: readonly string[], item: string): string[] {
  return list.filter((each) => each !== item)
}
