// SPDX-License-Identifier: Apache-2.0
// Phones as gamepads. A session has one code, and each phone exchanges it for a secret of its own.

import { NestriError } from '@nestri/protocol'
import { hashOf } from '@nestri/runtime'
import { deviceId } from './devices.ts'
import type { Caller } from './devices.ts'
import type { Device, Person, Session, State, Visitor } from './documents.ts'
import { newPassId, newSecret } from './facts.ts'
import type { Facts } from './facts.ts'
import { addVisitor, devicePassId } from './visitors.ts'

/** Replaces the session's code. Phones that have joined stay. */
export function newPhoneCode(session: Session, device: Device, facts: Facts): { id: string; code: string } {
  const id = newPassId(facts)
  const code = newSecret(facts)
  session.phoneCode = { id, hash: hashOf(code), device: deviceId(device) }
  return { id, code }
}

/**
 * The session of a code, and the device that has made it.
 * @throws {NestriError} ERR_PHONE_CODE
 */
export function readPhoneCode({ play }: State, code: string): { session: Session; device: string } {
  const hash = hashOf(code)
  for (const session of play.sessions)
    if (session.phoneCode?.hash === hash) return { session, device: session.phoneCode.device }
  throw new NestriError('ERR_PHONE_CODE')
}

/**
 * Returns the secret of a phone that has scanned `code`. It is `earlier` if that still belongs to this session.
 * @throws {NestriError} ERR_PHONE_CODE or ERR_LIBRARY_FULL
 */
export function joinPhone(
  state: State,
  { code, earlier = '' }: { code: string; earlier?: string },
  facts: Facts,
): string {
  const { session, device } = readPhoneCode(state, code)
  if (session.visitors.some(({ phone }) => phone?.hash === hashOf(earlier))) return earlier
  // A phone that could not follow into this game joins anew, and must not be in the next one twice.
  if (session.excluded !== undefined)
    session.excluded = session.excluded.filter(({ phone }) => phone?.hash !== hashOf(earlier))
  return addPhone(session, { device, isOwn: false }, facts)
}

/**
 * Makes one of the owner's devices a phone, and returns its new secret. The device that shows the game becomes only the
 * screen, unless the owner has chosen otherwise.
 */
export function joinOwnPhone(session: Session, { person, device }: Caller, facts: Facts): string {
  const screen = showingDevice(session, person, facts)
  if (screen !== undefined && screen !== deviceId(device) && screen !== session.screen?.device)
    session.screen = { device: screen, isOnly: true }
  const { phone } = session.visitors.find((visitor) => isOwnPhone(visitor, device)) ?? {}
  if (phone === undefined) return addPhone(session, { device: deviceId(device), isOwn: true }, facts)
  const secret = newSecret(facts)
  phone.hash = hashOf(secret)
  return secret
}

/** The id of the owner's device that shows the game now. */
export function showingDevice({ pass }: Session, owner: Person | undefined, facts: Facts): string | undefined {
  const device = owner?.devices.find((one) => facts.isPassConnected(devicePassId(pass, one)))
  return device && deviceId(device)
}

/** Whether the visitor is this device of the session's owner. */
export function isOwnPhone(visitor: Visitor, device: Device): boolean {
  return visitor.phone?.isOwn === true && visitor.device === deviceId(device)
}

function addPhone(session: Session, { device, isOwn }: { device: string; isOwn: boolean }, facts: Facts): string {
  const secret = newSecret(facts)
  const phone = { hash: hashOf(secret), isOwn }
  addVisitor(session, { id: newPassId(facts), role: 'player', device, phone })
  return secret
}
