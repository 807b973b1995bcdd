// SPDX-License-Identifier: Apache-2.0
// The commands by which the gateway and a person pair a Moonlight app.

import { NestriError } from '@nestri/protocol'
import { DEFAULT_APP_NAME } from '@nestri/protocol/library'
import type { CommandBody, CommandResult, PairingCommand } from '@nestri/protocol/library'
import { confirmedBy } from '../core/creators.ts'
import { addDevice, callerOf, forgetToken } from '../core/devices.ts'
import { newPassId, refusal } from '../core/facts.ts'
import { personOf } from '../core/people.ts'
import type { Confirmation } from '../sign-in/pairings.ts'
import { applyChange, authorize } from './context.ts'
import type { Context } from './context.ts'

type Handlers = {
  [C in PairingCommand]: (body: CommandBody<C>, context: Context) => CommandResult<C> | Promise<CommandResult<C>>
}

export const PAIRING_HANDLERS: Handlers = {
  'offer-pairing': (_, { pairings, exchange }) => ({ id: pairings.offer(exchange.address) }),
  'await-pin': async ({ id }, { pairings }) => {
    const pin = await pairings.awaitPin(id)
    return pin === undefined ? {} : { pin }
  },
  'finish-pairing': async ({ id, token }, context) => {
    if (token === undefined) cancel(id, context)
    else await context.pairings.finish(id, async (confirmation) => await addApp(token, confirmation, context))
    return {}
  },

  'list-pairings': (_, { pairings, exchange, settings, backend }) => {
    const gatewayAddress = settings.gatewayAddress || backend.gatewayAddress?.()
    return { pairings: pairings.list(exchange.address), ...(gatewayAddress && { gatewayAddress }) }
  },
  'confirm-pairing': ({ id, pin, name = DEFAULT_APP_NAME }, context) => {
    const { person, token } = authorize(context)
    const address = context.pairings.confirm(id, { handle: person.handle, token, pin, name })
    context.exchange.target = `${name} at ${address}`
    return {}
  },
  'read-pairing': ({ id }, context) => ({ isPaired: context.pairings.isPaired(id, authorize(context).person.handle) }),
}

/** Anybody can make and cancel requests, so only confirmed ones reach the audit log. */
function cancel(id: string, { pairings, exchange }: Context): void {
  const confirmation = pairings.cancel(id)
  if (confirmation === undefined) return
  exchange.actor = confirmation.handle
  exchange.target = confirmation.name
  exchange.result = 'ERR_PAIRING_FAILED'
}

async function addApp(appToken: string, { handle, token, name }: Confirmation, context: Context): Promise<void> {
  const { library, exchange } = context
  exchange.actor = handle
  exchange.target = name
  await applyChange(context, ({ accounts }, facts) => {
    const confirmer = callerOf(library.state.accounts, token, facts.nowMs)
    if (confirmer === undefined) throw refusal('the device that entered the PIN is no longer signed in')
    if (confirmer.person.role === 'waiting') throw new NestriError('ERR_NOT_ADMITTED')
    forgetToken(accounts, appToken)
    const device = { name, id: newPassId(facts), ...confirmedBy(library.state.accounts, confirmer) }
    addDevice(personOf(accounts, handle), device, facts, appToken)
  })
}
