// SPDX-License-Identifier: Apache-2.0
// Settings from the relay that apply to every encoder of a session, including those that start later. Pure.

import { isDeepStrictEqual } from 'node:util'
import { MAX_SEATS, type RelayToRunner } from '@nestri/protocol'
import type { SeatedPlayer } from '../addon/options.ts'
import type { CommandBody } from '../encoder/contract.ts'

type SeatMessage = Extract<RelayToRunner, { type: 'seat' }>
type TakenSeat = SeatMessage & { holder: string }

export interface EncoderOverrides {
  /** Whether anybody looks at the room, as far as the relay tells it. */
  readonly watched: boolean
  /** The seats that are taken, in their order. */
  readonly seats: readonly TakenSeat[]
  /** That of the last device that brought one to the keyboard; undefined = the room's own. */
  readonly keyboardLayout?: string | undefined
  /** Whether the player wants half the frames, and those sharper. */
  readonly halved: boolean
  /** Whether the relay wants the pointer in messages instead of the video. */
  readonly sendsPointer: boolean
}

/** What an encoder does that was told nothing. */
export const NO_OVERRIDES: EncoderOverrides = { watched: true, seats: [], halved: false, sendsPointer: false }

/** The commands that take an encoder from some orders to others. */
export function commandsFor(overrides: EncoderOverrides, before: EncoderOverrides = NO_OVERRIDES): CommandBody[] {
  const { watched, seats, halved, sendsPointer, keyboardLayout: layout } = overrides
  const commands: CommandBody[] = []
  if (watched !== before.watched) commands.push({ type: 'watched', watched })
  const [viewers, players] = [withoutKeys(seats), playersIn(seats)]
  if (!isDeepStrictEqual(viewers, withoutKeys(before.seats))) commands.push({ type: 'pads-only', viewers })
  if (!isDeepStrictEqual(players, playersIn(before.seats)) || seats.length !== before.seats.length)
    commands.push({ type: 'seats', players })
  if (layout !== undefined && layout !== before.keyboardLayout) commands.push({ type: 'keyboard-layout', layout })
  if (halved !== before.halved) commands.push({ type: 'halved', halved })
  if (sendsPointer !== before.sendsPointer) commands.push({ type: 'send-pointer', on: sendsPointer })
  return commands
}

/** The overrides after the relay has reported a seat. */
export function withSeat(overrides: EncoderOverrides, message: SeatMessage): EncoderOverrides {
  const { seat, holder } = message
  if (seat >= MAX_SEATS) return overrides
  const others = overrides.seats.filter((one) => one.seat !== seat && one.holder !== holder)
  const seats = holder === null ? others : [...others, { ...message, holder }].toSorted((a, b) => a.seat - b.seat)
  return { ...overrides, seats, keyboardLayout: leadingSeat(seats)?.keyboardLayout ?? overrides.keyboardLayout }
}

/** The first seat that is more than a gamepad. Keyboard layout and screen size follow its device. */
export function leadingSeat(seats: readonly TakenSeat[]): TakenSeat | undefined {
  return seats.find(({ inputOnly }) => inputOnly !== true)
}

function withoutKeys(seats: readonly TakenSeat[]): string[] {
  return seats.filter(({ keys }) => keys === false).map(({ holder }) => holder)
}

function playersIn(seats: readonly TakenSeat[]): SeatedPlayer[] {
  return seats
    .filter(({ screenOnly }) => screenOnly !== true)
    .map(({ holder, seat, player = seat, fixedPlayer = false }) => ({ viewer: holder, player, isFixed: fixedPlayer }))
}
