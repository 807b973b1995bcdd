// SPDX-License-Identifier: Apache-2.0
// What each caller is shown of the state.

import type {
  DeviceView,
  Ending,
  FriendView,
  GraphicsView,
  GuestView,
  LibraryState,
  Named,
  PersonView,
  SessionView,
  ViewerPath,
  VisitorView,
} from '@nestri/protocol/library'
import { deviceId, isValid } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Accounts, Person, Session, State, Visitor } from './documents.ts'
import { MINUTE_MS } from './facts.ts'
import type { Facts } from './facts.ts'
import { mustWait } from './group.ts'
import { abandonedAtMs, isWanted, untouchedAtMs } from './idle.ts'
import { leftMs, leftTodayMs, playedTodayMs } from './minutes.ts'
import { isAbsent, isGamePaused } from './pauses.ts'
import { findPerson, maySee } from './people.ts'
import { showingDevice } from './phones.ts'
import { maxSessions, sessionOf } from './sessions.ts'
import { ownerOf, testerName } from './test-links.ts'
import { accessOf, departureOf, findVisitor, guestName, openParty, outsideOf } from './visitors.ts'

/** How long before a session ends by itself its visitors are told. */
const WARNING_MS = 2 * MINUTE_MS

export function libraryState(state: State, caller: Caller, facts: Facts): LibraryState {
  const { person, device } = caller
  const { handle, name, role, recent, savesChanged, favourites } = person
  const session = sessionOf(state.play, handle)
  const ended = state.play.ended.find((one) => one.person === handle)
  const left = Math.max(0, Math.ceil(leftTodayMs(state.accounts.limits, person, session, facts.nowMs) / MINUTE_MS))
  const playsOnly = device.by === 'code'
  const { closed } = state.accounts
  const party = openParty(person, facts.nowMs)
  const departure = departureOf(state.play, handle)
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
    ...(savesChanged && { savesChanged }),
    ...(favourites && { favourites }),
    ...(party && { party: { id: party.id, expiresUnixMs: party.until } }),
    ...(session && { session: sessionView(state, session, facts) }),
    ...(ended && { ended }),
    ...(departure && { departure }),
    ...(closed && { closed: { message: closed.message, endsUnixMs: closed.endsAt } }),
    friends: [...state.play.sessions, ...state.play.queue]
      .filter((one) => one !== session && one.test === undefined)
      .flatMap((one) => friendView(state, one, caller, facts) ?? []),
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
  const { room, game, title, isOpen, phoneCode, screen } = session
  const { codec, otherCodecs = [] } = facts.videoOf(room)
  const shownOn = showingDevice(session, findPerson(state.accounts, session.person), facts)
  const endsUnixMs = Math.min(endMs(state, session, facts), state.accounts.closed?.endsAt ?? Infinity)
  const { pauseSeconds } = facts.games.get(game) ?? {}
  return {
    ...{ id: room, game, title, isOpen },
    ...progressOf(state, session, facts),
    sinceUnixMs: session.readyAt ?? session.askedAt,
    ...(endsUnixMs < Infinity && { endsUnixMs }),
    ...(isWanted(state, session, facts) && { isWanted: true }),
    ...stoppedOf(session, facts),
    ...(pauseSeconds !== undefined && { pauseSeconds }),
    ...endingOf(state, session, facts),
    ...(codec && { codec }),
    ...(otherCodecs.length > 0 && { otherCodecs }),
    ...(phoneCode && { phoneCode: phoneCode.id }),
    ...(shownOn && { shownOn }),
    ...(screen && { screen }),
    ...peopleOf(state.accounts, session, facts),
  }
}

function stoppedOf(session: Session, facts: Facts): Pick<SessionView, 'isPaused' | 'isAbsent'> {
  return {
    ...(isGamePaused(session, facts) && { isPaused: true }),
    ...(session.readyAt !== undefined && isAbsent(session, facts) && { isAbsent: true }),
  }
}

function peopleOf(accounts: Accounts, session: Session, facts: Facts): Pick<SessionView, 'visitors' | 'excluded'> {
  const { visitors, excluded = [] } = session
  const view = (visitor: Visitor): VisitorView => visitorView(accounts, session, visitor, facts)
  // A friend who was refused would look like somebody who may watch.
  const isListed = ({ id, isRemoved, request }: Visitor): boolean =>
    isRemoved !== true && (request !== 'declined' || facts.isPassConnected(id))
  return {
    visitors: visitors.filter(isListed).map(view),
    ...(excluded.some(isListed) && { excluded: excluded.filter(isListed).map(view) }),
  }
}

/** What a guest link or a phone may know of its session. */
export function guestView(state: State, session: Session, visitor: Visitor, facts: Facts): GuestView {
  const name = guestName(state.accounts, session, visitor)
  const outside = outsideOf(session, visitor, facts)
  if (outside !== undefined) return { sessionId: '', title: '', name, nowUnixMs: facts.nowMs, isWaiting: true, outside }
  return { title: session.title, name, nowUnixMs: facts.nowMs, ...visitView(state, session, visitor, facts) }
}

/** What draws and encodes a session, once its runner has reported that. For hosts. */
export function graphicsOf(room: string, rooms: Facts['rooms']): { graphics?: GraphicsView } {
  const status = rooms.get(room)
  return status?.step !== 'ended' && status?.graphics ? { graphics: status.graphics } : {}
}

/** Who gets a session's video, and by which path. For hosts. */
export function pathsOf(accounts: Accounts, session: Session, facts: Facts): { paths?: ViewerPath[] } {
  const visitors = session.visitors.flatMap((one) => {
    const name = one.person === undefined ? guestName(accounts, session, one) : named(accounts, one.person).name
    return one.phone === undefined ? { id: one.id, name } : []
  })
  const paths = [{ id: session.pass, name: namedOwner(accounts, session).name }, ...visitors]
    .filter(({ id }) => facts.hasVideo(id) === true)
    .map(({ id, name }): ViewerPath => ({ name, path: facts.isOnSocket(id) ? 'WebSocket' : 'WebRTC' }))
  return paths.length === 0 ? {} : { paths }
}

/** What keeps a session from starting, with the names of volumes and machines. For hosts. */
export function hintOf(room: string, rooms: Facts['rooms']): { hint?: string } {
  const hint = rooms.get(room)?.hint
  return hint === undefined ? {} : { hint }
}

function named(accounts: Accounts, handle: string): Named {
  return { handle, name: findPerson(accounts, handle)?.name ?? handle }
}

/** Also for a tester, who has no account. */
export function namedOwner(accounts: Accounts, { person, test }: Session): Named {
  return test === undefined ? named(accounts, person) : { handle: person, name: testerName(test) }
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
    // The other fields are for hosts, or for the portal alone.
    const { step, heading, detail, position: place, latestUnixMs } = status
    return {
      step,
      ...(heading !== undefined && { heading }),
      ...(detail !== undefined && { detail }),
      ...(place !== undefined && { position: place }),
      ...(latestUnixMs !== undefined && { latestUnixMs }),
    }
  }
  if (closing.some(({ person }) => person === session.person)) return { step: 'queue', detail: closingText(session) }
  if (facts.games.get(session.game)?.home.of === 'host' && sessions.some(({ usesHostHome }) => usesHostHome))
    return { step: 'queue', position, detail: "One person at a time can play from the host's own games." }
  // Members may still go ahead of a tester, so no time can be promised.
  if (session.test !== undefined) return { step: 'queue', position }
  const ends = sessions.map((one) => endMs(state, one, facts)).sort((a, b) => a - b)
  const latestUnixMs = ends[sessions.length - maxSessions(state, facts) + position - 1] ?? Infinity
  return { step: 'queue', position, ...(latestUnixMs < Infinity && { latestUnixMs }) }
}

function closingText({ test }: Session): string {
  return `Your last game is still ${test === undefined ? 'saving' : 'closing'}.`
}

function endMs({ accounts }: State, session: Session, { nowMs }: Facts): number {
  const isCounted = session.seconds > 0 && session.readyAt !== undefined && session.pausedAt === undefined
  const owner = isCounted ? ownerOf(accounts, session) : undefined
  return owner === undefined ? Infinity : nowMs + leftMs(accounts.limits, owner, session, nowMs)
}

function endingOf(state: State, session: Session, facts: Facts): { ending?: Ending } {
  const endings: Ending[] = [
    { reason: 'idle', atUnixMs: abandonedAtMs(state, session, facts) },
    { reason: 'untouched', atUnixMs: untouchedAtMs(session, facts) },
    { reason: 'time', atUnixMs: endMs(state, session, facts) },
  ]
  const ending = endings.reduce((first, other) => (other.atUnixMs < first.atUnixMs ? other : first))
  const isSoon = session.readyAt !== undefined && ending.atUnixMs - facts.nowMs <= WARNING_MS
  const { closed } = state.accounts
  if (closed === undefined || (isSoon && ending.atUnixMs < closed.endsAt)) return isSoon ? { ending } : {}
  return { ending: { reason: 'time', atUnixMs: closed.endsAt, closedMessage: closed.message } }
}

function visitorView(accounts: Accounts, session: Session, visitor: Visitor, facts: Facts): VisitorView {
  const { id, person, role, request, phone, device, codecs, guest, isInvited } = visitor
  const player = facts.playerOf(session.room, id)
  const isHere = facts.isPassConnected(id)
  const { codec, otherCodecs = [] } = facts.videoOf(session.room)
  // The room changes its codec when they arrive. If they are here and it has not, the relay has refused.
  const offered = isHere ? [codec] : [codec, ...otherCodecs]
  const lacksCodec = codec !== undefined && codecs?.some((one) => offered.includes(one)) === false
  return {
    id,
    role,
    isHere,
    asks: request === 'asked',
    ...(person === undefined ? { guestName: guestName(accounts, session, visitor) } : named(accounts, person)),
    ...(phone && { phone: phone.isOwn && device !== undefined ? { ownDevice: device } : {} }),
    ...(player !== undefined && { player }),
    ...(lacksCodec && { lacksCodec }),
    ...(guest && { isGuest: true }),
    ...(isInvited && { isInvited }),
  }
}

function visitView(
  state: State,
  session: Session,
  visitor: Visitor | undefined,
  facts: Facts,
): Pick<GuestView, 'sessionId' | 'isWaiting' | 'ending'> {
  return {
    sessionId: session.room,
    ...(visitor !== undefined && mustWait(session, visitor, facts) && { isWaiting: true }),
    ...endingOf(state, session, facts),
  }
}

/** Undefined if the caller may not know of the session. */
function friendView(state: State, session: Session, caller: Caller, facts: Facts): FriendView | undefined {
  const owner = named(state.accounts, session.person)
  const visitor = findVisitor(session, caller)
  if (!maySee(state.accounts, caller.person, facts.games.get(session.game))) {
    const excluded = session.excluded?.find(({ person }) => person === caller.person.handle)
    return excluded && { ...owner, isExcluded: true, ...(excluded.request && { request: excluded.request }) }
  }
  if (session.readyAt === undefined && visitor?.hasFollowed !== true) return undefined
  const access = accessOf(session, caller)
  return {
    ...owner,
    ...(visitor?.isInvited && { isInvited: true }),
    ...(access && { access, game: session.game, ...visitView(state, session, visitor, facts) }),
    ...(visitor?.request && { request: visitor.request }),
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
