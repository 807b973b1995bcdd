// SPDX-License-Identifier: Apache-2.0
// Routes a request, and logs and counts its outcome.

import { ERRORS, NestriError, parseMessage } from '@nestri/protocol'
import { accountCommands, hostCommands, playerCommands, PORTAL_PATH, publicCommands } from '@nestri/protocol/library'
import type { Greeting } from '@nestri/protocol/library'
import { DAY_MS } from '../core/facts.ts'
import { findPerson } from '../core/people.ts'
import type { SignInMethod } from '../state/metrics.ts'
import { callersOf, currentCaller } from './context.ts'
import type { Context } from './context.ts'
import { serveCover } from './covers.ts'
import { authorize, runMemberCommand } from './member-commands.ts'
import { PROVIDER_ROUTES } from './provider-routes.ts'
import { PUBLIC_HANDLERS } from './public-commands.ts'
import type { Streams } from './streams.ts'

const MEMBER_COMMANDS = { ...playerCommands, ...accountCommands, ...hostCommands }
const MAX_BODY_CHARS = { usual: 4_096, share: 512 * 1024 }
/** The `read-` commands and `oidc-login` count only when they fail. */
const SIGN_INS = new Map<string, SignInMethod>([
  ['read-invite', 'invite'],
  ['accept-invite', 'invite'],
  ['read-code', 'code'],
  ['confirm-code', 'code'],
  ['oidc-login', 'oidc'],
  ['oidc-callback', 'oidc'],
  ['proxy-login', 'proxy'],
])
/** A stranger can cause these without limit, and could flush the audit log with them. */
const UNLOGGED = /^ERR_(TOO_OFTEN|SIGNED_OUT|NOT_FOUND|PORTAL_ORIGIN|MESSAGE_)/

/** Never rejects. */
export async function handle(context: Context, streams: Streams): Promise<void> {
  const { exchange, onError } = context
  const url = URL.parse(exchange.request.url, 'http://portal') ?? new URL('http://portal')
  const action = url.pathname.slice(PORTAL_PATH.length)
  const { method } = exchange.request
  try {
    if (method === 'POST') exchange.json(200, await runCommand(context, action))
    else if (method === 'GET') await get(context, streams, action, url)
    else throw notFound(action)
    if (exchange.target !== undefined) record(context, action, 'ok')
  } catch (error) {
    const { code, message, hint } = error instanceof NestriError ? error : new NestriError('ERR_INTERNAL')
    if (['ERR_INTERNAL', 'ERR_PORTAL_STORAGE', 'ERR_PORTAL_DOCUMENT'].includes(code)) onError(error)
    if (!UNLOGGED.test(code) && !/^(poll-code|covers\/)/.test(action)) record(context, action, code)
    exchange.request.resume()
    if (exchange.response.headersSent) exchange.response.destroy()
    else if (isKeyOf(PROVIDER_ROUTES, action)) exchange.redirect(`../#problem=${code}`)
    else exchange.json(ERRORS[code].status ?? 500, { code, message, hint })
  }
}

async function runCommand(context: Context, command: string): Promise<object> {
  const { exchange } = context
  const limit = command === 'share' ? MAX_BODY_CHARS.share : MAX_BODY_CHARS.usual
  exchange.assertFromOurPage()
  if (isKeyOf(publicCommands, command))
    return await PUBLIC_HANDLERS[command](
      parseMessage(publicCommands[command], await exchange.body(limit)) as never,
      context,
    )
  if (!isKeyOf(MEMBER_COMMANDS, command)) throw notFound(command)
  authorize(command, context)
  return await runMemberCommand(
    command,
    parseMessage(MEMBER_COMMANDS[command], await exchange.body(limit), limit),
    context,
  )
}

async function get(context: Context, streams: Streams, path: string, url: URL): Promise<void> {
  const { exchange } = context
  if (path === 'me') return exchange.json(200, greeting(context))
  if (path.startsWith('covers/')) return await serveCover(context, path.slice('covers/'.length))
  if (Object.hasOwn(PROVIDER_ROUTES, path)) return await PROVIDER_ROUTES[path]?.(context, url)
  if (path !== 'events') throw notFound(path)
  touch(context)
  streams.add(currentCaller(context), exchange.response, url.searchParams.has('host'))
}

function greeting(context: Context): Greeting {
  const { oidc, settings } = context
  const people = callersOf(context).map(({ person: { handle, name } }) => ({ handle, name }))
  return { people, proxy: settings.proxySecret !== '', ...(oidc && { oidc: oidc.name }) }
}

/** Extends the life of the device and its cookie, with at most one write a day. */
function touch(context: Context): void {
  const { library, exchange, now, onError } = context
  const { person, device } = currentCaller(context)
  if (now() - device.usedAt < DAY_MS) return
  exchange.keepTokens(exchange.tokens)
  library
    .update(({ accounts }, { nowMs }) => {
      for (const one of findPerson(accounts, person.handle)?.devices ?? [])
        if (one.hash === device.hash) one.usedAt = nowMs
    })
    .catch(onError)
}

function record({ audit, metrics, exchange }: Context, action: string, result: string): void {
  const { actor, target = '', address } = exchange
  const method = SIGN_INS.get(action)
  if (method !== undefined) metrics.signIns.inc({ method, result: result === 'ok' ? 'ok' : 'refused' })
  audit.record({ actor, action, target, address, result })
}

function isKeyOf<T extends object>(table: T, key: string): key is string & keyof T {
  return Object.hasOwn(table, key)
}

function notFound(path: string): NestriError {
  return new NestriError('ERR_NOT_FOUND', { path: `${PORTAL_PATH}${path.slice(0, 100)}` })
}
