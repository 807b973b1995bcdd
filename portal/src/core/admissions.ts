// SPDX-License-Identifier: Apache-2.0
// What the pass of an owner, a friend or a guest says.

import { NestriError } from '@nestri/protocol'
import type { TokenClaims } from '@nestri/protocol'
import type { CommandBody, KeyboardLayout, Pass } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import { deviceId } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Session, State, Visitor } from './documents.ts'
import type { Facts } from './facts.ts'
import { wantedPlayer } from './group.ts'
import { isOwnPhone } from './phones.ts'
import { testerName } from './test-links.ts'
import { devicePassId, guestName, guestOf, join, keepVisitors, outsideOf } from './visitors.ts'

export type Admission = Pick<Pass, 'title' | 'system' | 'description'> &
  Omit<Extract<TokenClaims, { use: 'pass' }>, 'use' | 'exp'>

/**
 * Admits a signed-in person. An owner's device that was a phone becomes the screen, and plays there.
 * @throws {NestriError} ERR_NO_SESSION
 */
export function admitMember(
  session: Session,
  caller: Caller,
  { codecs, keyboardLayout }: CommandBody<'pass'>,
  facts: Facts,
): Admission {
  const { person, device } = caller
  const identity = (id: string): Pick<Admission, 'link' | 'viewer' | 'name' | 'keyboardLayout'> => ({
    link: [id, devicePassId(id, device)],
    viewer: id,
    name: person.name,
    ...layoutClaim(session, keyboardLayout, facts),
  })
  if (session.person !== person.handle) {
    const visitor = join(session, caller, facts)
    if (codecs !== undefined && codecs.join() !== visitor.codecs?.join()) visitor.codecs = codecs
    return { ...placeOf(session, visitor, facts), ...identity(visitor.id), role: visitor.role }
  }
  if (session.visitors.some((visitor) => isOwnPhone(visitor, device))) {
    keepVisitors(session, (visitor) => !isOwnPhone(visitor, device))
    session.screen = { device: deviceId(device), isOnly: false }
  }
  return {
    ...placeOf(session, session, facts),
    ...identity(session.pass),
    role: 'player',
    owner: true,
  }
}

/**
 * Several people may share a guest link, so each tab is a viewer. The hash keeps them from taking each other's seats.
 * @throws {NestriError} ERR_GUEST_LINK, or ERR_NO_SESSION in the queue, where the game may yet lose its sandbox, and for
 * somebody who has no access to this game
 */
export function admitGuest(
  state: State,
  { secret, tab, keyboardLayout }: CommandBody<'guest-pass'>,
  facts: Facts,
): Admission {
  const { session, visitor } = guestOf(state, secret)
  const { id, role, phone, guest } = visitor
  if (session.startedAt === undefined || outsideOf(session, visitor, facts) !== undefined)
    throw new NestriError('ERR_NO_SESSION')
  return {
    ...placeOf(session, visitor, facts),
    role,
    link: [id],
    name: guestName(state.accounts, session, visitor),
    ...layoutClaim(session, keyboardLayout, facts),
    ...(tab !== undefined && { viewer: hashOf(`${id} ${tab}`) }),
    ...(phone && { viewer: id, inputOnly: true }),
    ...(guest && { viewer: id }),
  }
}

/** @throws {NestriError} ERR_NO_SESSION unless it is a tester's session that has left the queue */
export function admitTester(
  session: Session | undefined,
  { keyboardLayout }: CommandBody<'test-pass'>,
  facts: Facts,
): Admission {
  if (session?.test === undefined || session.startedAt === undefined) throw new NestriError('ERR_NO_SESSION')
  return {
    ...placeOf(session, session, facts),
    ...layoutClaim(session, keyboardLayout, facts),
    link: [session.pass],
    viewer: session.pass,
    name: testerName(session.test),
    role: 'player',
    owner: true,
  }
}

/** The runner switches to this layout while the device has the keyboard. Empty if the game's layout must stay. */
function layoutClaim(
  session: Session,
  keyboardLayout: KeyboardLayout | undefined,
  { games }: Facts,
): Pick<Admission, 'keyboardLayout'> {
  const isFixed = games.get(session.game)?.hasFixedLayout !== false || (session.gamepadPreset ?? 'none') !== 'none'
  return isFixed || keyboardLayout === undefined ? {} : { keyboardLayout }
}

function placeOf(
  session: Session,
  member: Session | Visitor,
  facts: Facts,
): Pick<Admission, 'room' | 'title' | 'system' | 'description' | 'player' | 'borrowsKeys'> {
  const game = facts.games.get(session.game)
  const { isEmulated, system, description } = game ?? {}
  // A game runs on after it has left the catalog, and may be an emulator.
  const hasEmulatorMenu = game === undefined || game.hasEmulatorMenu === true
  const player = wantedPlayer(session, member, facts)
  return {
    room: session.room,
    title: session.title,
    ...(isEmulated === true && { system: system ?? '' }),
    ...(description && { description }),
    // The keyboard opens an emulator's menu, which can reset the owner's game.
    ...(hasEmulatorMenu && member !== session && { borrowsKeys: true }),
    ...(player !== undefined && { player }),
  }
}
