// SPDX-License-Identifier: Apache-2.0
// What each caller is shown of the state.

import type {
  DeviceView,
  FriendView,
  GraphicsView,
  LibraryState,
  Named,
  PersonView,
  SessionView,
} from '@nestri/protocol/library'
import { isWanted } from './decide.ts'
import { deviceId, isValid } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Accounts, Person, Session, State } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { Facts } from './facts.ts'
import { leftMs, leftTodayMs, playedTodayMs } from './minutes.ts'
import { findPerson, maySee } from './people.ts'
import { maxSessions, sessionOf } from './sessions.ts'
import { accessOf, findVisitor } from './visitors.ts'

export function libraryState(state: State, caller: Caller, facts: Facts): LibraryState {
  const { person, device } = caller
  const { handle, name, role, recent, favourites } = person
  const session = sessionOf(state.play, handle)
  const ended = state.play.ended.find((one) => one.person === handle)
  const left = Math.max(0, Math.ceil(leftTodayMs(state.accounts.limits, person, session, facts.nowMs) / MINUTE_MS))
  const playsOnly = device.by === 'code'
  return {
    me: {
      handle,
      name,
      role,
      device: deviceId(device),
      playsOnly,
      ...(left < Infinity && { minutesLeftToday: left }),
      ...(person.pin && { hasPin: true }),
    },
    devices: playsOnly ? [] : deviceViews(person, facts),
    recent,
    ...(favourites && { favourites }),
    ...(session && { session: sessionView(state, session, facts) }),
    ...(ended && { ended }),
    friends: state.play.sessions
      .filter(
        (one) =>
          one !== session && one.readyAt !== undefined && maySee(state.accounts, person, facts.games.get(one.game)),
      )
      .map((one) => friendView(state.accounts, one, caller)),
  }
}

export function personViews({ accounts, play }: State, facts: Facts): PersonView[] {
  return accounts.people.map((person) => {
    const { handle, name, role, groups, limits, invite, pin, login } = person
    const todayMs = playedTodayMs(accounts.limits, person, sessionOf(play, handle), facts.nowMs)
    return {
      ...{ handle, name, role, groups, limits },
      ...(pin && { hasPin: true }),
      ...(login !== undefined && { login }),
      minutesToday: Math.floor(todayMs / MINUTE_MS),
      devices: deviceViews(person, facts),
      ...(invite !== undefined && invite.until > facts.nowMs && { invitedUntilUnixMs: invite.until }),
    }
  })
}

export function sessionView(state: State, session: Session, facts: Facts): SessionView {
  const { room, game, title, isOpen } = session
  const endsUnixMs = endMs(state, session, facts)
  const { pauseSeconds } = facts.games.get(game) ?? {}
  return {
    ...{ id: room, game, title, isOpen },
    ...progressOf(state, session, facts),
    sinceUnixMs: session.readyAt ?? session.askedAt,
    ...(endsUnixMs < Infinity && { endsUnixMs }),
    ...(isWanted(state, session, facts) && { isWanted: true }),
    ...(session.pausedAt !== undefined && { isPaused: true }),
    ...(pauseSeconds !== undefined && { pauseSeconds }),
    visitors: session.visitors
      .filter(({ isRemoved }) => isRemoved !== true)
      .map(({ id, person, role, request }) => ({
        ...{ id, role, isHere: facts.passSeenMs(id) === Infinity, asks: request === 'asked' },
        ...(person !== undefined && { name: named(state.accounts, person).name }),
      })),
  }
}

/** What draws and encodes a session, once its runner has reported that. For hosts. */
export function graphicsOf(room: string, rooms: Facts['rooms']): { graphics?: GraphicsView } {
  const status = rooms.get(room)
  return status?.step !== 'ended' && status?.graphics ? { graphics: status.graphics } : {}
}

/** What keeps a session from starting, with the names of volumes and machines. For hosts. */
export function hintOf(room: string, rooms: Facts['rooms']): { hint?: string } {
  const hint = rooms.get(room)?.hint
  return hint === undefined ? {} : { hint }
}

export function named(accounts: Accounts, handle: string): Named {
  return { handle, name: findPerson(accounts, handle)?.name ?? handle }
}

function progressOf(
  state: State,
  session: Session,
  facts: Facts,
): Pick<SessionView, 'step' | 'heading' | 'detail' | 'position' | 'latestUnixMs'> {
  const { queue, sessions, closing } = state.play
  const position = queue.indexOf(session) + 1
  if (position === 0) {
    const status = facts.rooms.get(session.room)
    if (status === undefined || status.step === 'ended') return { step: 'node' }
    const { graphics: _graphics, hint: _hint, ...progress } = status
    return progress
  }
  if (closing.some(({ person }) => person === session.person))
    return { step: 'queue', detail: 'Your last game is still saving.' }
  if (facts.games.get(session.game)?.home.of === 'host' && sessions.some(({ usesHostHome }) => usesHostHome))
    return { step: 'queue', position, detail: "One person at a time can play from the host's own games." }
  const ends = sessions.map((one) => endMs(state, one, facts)).sort((a, b) => a - b)
  const latestUnixMs = ends[sessions.length - maxSessions(state, facts) + position - 1] ?? Infinity
  return { step: 'queue', position, ...(latestUnixMs < Infinity && { latestUnixMs }) }
}

function endMs({ accounts }: State, session: Session, { nowMs }: Facts): number {
  const isCounted = session.seconds > 0 && session.readyAt !== undefined && session.pausedAt === undefined
  const owner = isCounted ? findPerson(accounts, session.person) : undefined
  return owner === undefined ? Infinity : nowMs + leftMs(accounts.limits, owner, session, nowMs)
}

function friendView(accounts: Accounts, session: Session, caller: Caller): FriendView {
  const access = accessOf(session, caller)
  const { request } = findVisitor(session, caller) ?? {}
  return {
    ...named(accounts, session.person),
    ...(access && { access, game: session.game }),
    ...(request && { request }),
  }
}

function deviceViews({ devices }: Person, { nowMs }: Facts): DeviceView[] {
  return devices
    .filter((device) => isValid(device, nowMs))
    .map((device) => ({
      id: deviceId(device),
      name: device.name,
      usedUnixMs: device.usedAt,
      playsOnly: device.by === 'code',
    }))
}
