// SPDX-License-Identifier: Apache-2.0
// The commands that need no sign-in. A wrong secret is refused before it takes a turn among the changes.

import { NestriError } from '@nestri/protocol'
import type { CommandBody, CommandResult, publicCommands } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import { admitGuest } from '../core/admissions.ts'
import { deviceId, removeDevice } from '../core/devices.ts'
import { isTimeZone } from '../core/documents.ts'
import type { Person } from '../core/documents.ts'
import { joinParty, leaveParty, partyOf } from '../core/party.ts'
import { acceptInvite, invitedPerson, personOf } from '../core/people.ts'
import { joinOwnPhone, joinPhone, readPhoneCode } from '../core/phones.ts'
import { unlock } from '../core/pins.ts'
import { guestView } from '../core/views.ts'
import { departureOf, guestOf } from '../core/visitors.ts'
import { applyChange, callersOf, currentCaller, guess, lockProfiles, signIn, signPass } from './context.ts'
import type { Context } from './context.ts'

type Handlers = {
  [C in keyof typeof publicCommands]: (
    body: CommandBody<C>,
    context: Context,
  ) => CommandResult<C> | Promise<CommandResult<C>>
}

function invited(secret: string, context: Context): Person {
  const { library, now } = context
  return guess(context, () => invitedPerson(library.state.accounts, secret, now()))
}

export const PUBLIC_HANDLERS: Handlers = {
  'read-invite': ({ secret }, context) => {
    const { name, role } = invited(secret, context)
    return { name, role }
  },
  'accept-invite': async ({ secret, timeZone = '' }, context) => {
    const { exchange } = context
    exchange.actor = invited(secret, context).handle
    exchange.target = exchange.deviceName
    const token = await applyChange(context, ({ accounts }, facts) => {
      const person = invitedPerson(accounts, secret, facts.nowMs)
      if (person.role === 'host' && isTimeZone(timeZone)) accounts.limits.timeZone ||= timeZone
      return acceptInvite(person, exchange.deviceName, facts)
    })
    signIn(context, token)
    return {}
  },
  'new-code': ({ device }, { codes, exchange }) => codes.add(device ?? exchange.deviceName, exchange.address),
  'poll-code': ({ secret, bearer }, context) => {
    const token = context.codes.poll(secret)
    if (token === undefined) return { isConfirmed: false }
    if (bearer === true) return { isConfirmed: true, token }
    signIn(context, token)
    return { isConfirmed: true }
  },
  'guest-pass': async (body, context) => {
    const { rates, exchange, library } = context
    const { session, visitor } = guess(context, () => guestOf(library.state, body.secret))
    rates.take('guest joins', visitor.id)
    exchange.target = session.person
    return await signPass(context, admitGuest(library.state, body, library.facts()))
  },
  'read-guest': ({ secret, explains }, context) => {
    const { library, now } = context
    // A page of 0.4.0 waits for the refusal.
    const departure = explains === true ? departureOf(library.state.play, hashOf(secret))?.reason : undefined
    if (departure !== undefined) return { sessionId: '', title: '', name: '', nowUnixMs: now(), departure }
    const { session, visitor } = guess(context, () => guestOf(library.state, secret))
    return guestView(library.state, session, visitor, library.facts())
  },
  'join-phone': async (body, context) => {
    const { rates, exchange, library } = context
    const { room, person } = guess(context, () => readPhoneCode(library.state, body.code)).session
    rates.take('guest joins', room)
    exchange.target = person
    const secret = await applyChange(context, (state, facts) => {
      const [caller] = callersOf(context)
      if (caller?.person.handle !== person || caller.device.lock !== undefined) return joinPhone(state, body, facts)
      return joinOwnPhone(readPhoneCode(state, body.code).session, caller, facts)
    })
    return { secret }
  },
  'read-party': ({ secret }, context) => {
    const { owner, session } = guess(context, () => partyOf(context.library.state, secret, context.library.facts()))
    return session === undefined ? {} : { owner: owner.name }
  },
  'join-party': async (body, context) => {
    const { rates, exchange, library } = context
    const { owner, link } = guess(context, () => partyOf(library.state, body.secret, library.facts()))
    rates.take('party requests', link)
    exchange.target = owner.handle
    return { secret: await applyChange(context, (state, facts) => joinParty(state, body, facts)) }
  },
  'leave-party': async ({ secret }, context) => {
    if (guess(context, () => guestOf(context.library.state, secret)).visitor.guest === undefined) return {}
    await applyChange(context, (state) => leaveParty(state, secret))
    return {}
  },
  switch: async ({ person, pin }, context) => {
    const caller = callersOf(context).find((one) => one.person.handle === person)
    if (caller === undefined) throw new NestriError('ERR_SIGNED_OUT')
    if (caller.device.lock !== undefined) {
      if (pin === undefined) throw new NestriError('ERR_PROFILE_LOCKED')
      context.rates.take('PIN attempts', person)
      context.exchange.target = person
      if (!(await applyChange(context, ({ accounts }) => unlock(accounts, caller, pin))))
        throw new NestriError('ERR_WRONG_PIN')
    }
    signIn(context, caller.token)
    return {}
  },
  lock: (_, context) => {
    lockProfiles(context)
    return {}
  },
  'sign-out': async (_, context) => {
    const { exchange } = context
    const { person, device, token } = currentCaller(context)
    exchange.target = device.name
    await applyChange(context, ({ accounts }) => removeDevice(personOf(accounts, person.handle), deviceId(device)))
    exchange.keepTokens(exchange.tokens.filter((other) => other !== token))
    return {}
  },
}
