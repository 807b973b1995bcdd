// SPDX-License-Identifier: Apache-2.0
// Checks a request against the route table, runs it, and logs and counts its outcome.

import { ERRORS, NestriError, parseMessage } from '@nestri/protocol'
import {
  accountCommands,
  collectorCommands,
  gatewayCommands,
  hostCommands,
  playerCommands,
  PORTAL_PATH,
  publicCommands,
  testerCommands,
} from '@nestri/protocol/library'
import type { Command, GetPath, Greeting } from '@nestri/protocol/library'
import { isHost } from '../core/devices.ts'
import { DAY_MS } from '../core/facts.ts'
import { findPerson } from '../core/people.ts'
import type { Circumstances } from '../state/audit.ts'
import {
  authorize,
  authorizePlaytest,
  callersOf,
  currentCaller,
  hasPlaytestToken,
  lockProfiles,
  rateKey,
} from './context.ts'
import type { Context, Services } from './context.ts'
import { COVER_HANDLERS } from './cover-commands.ts'
import { serveCover } from './covers.ts'
import type { Exchange } from './exchange.ts'
import { gameDetails } from './game-details.ts'
import { HOME_HANDLERS } from './home-commands.ts'
import { runMemberCommand } from './member-commands.ts'
import { PAIRING_HANDLERS } from './pairing-commands.ts'
import { PLAYTEST_HANDLERS } from './playtest-commands.ts'
import { PROGRAM_HANDLERS } from './program-commands.ts'
import { PROVIDER_ROUTES } from './provider-routes.ts'
import { PUBLIC_HANDLERS } from './public-commands.ts'
import { addResultFiles, authorizeCollector, serveResultFile } from './result-file-routes.ts'
import { findRoute, needsSignIn, ROUTES } from './route-table.ts'
import type { RoutePath } from './route-table.ts'
import { SAVES_HANDLERS, serveSavesFile } from './saves-commands.ts'
import type { Streams } from './streams.ts'
import { TESTER_HANDLERS } from './tester-commands.ts'

const SCHEMAS = {
  ...publicCommands,
  ...testerCommands,
  ...playerCommands,
  ...accountCommands,
  ...hostCommands,
  ...gatewayCommands,
  ...collectorCommands,
}
/** Refusals with these codes stay out of the audit log, because they say nothing about a person or a secret. */
const UNAUDITED_CODES = /^ERR_(TOO_OFTEN|SIGNED_OUT|PROFILE_LOCKED|PORTAL_ORIGIN|PAIRING_GONE|MESSAGE_)/
/** Limits how much of a client's path an error quotes. */
const MAX_QUOTED_CHARS = 100

const GET_HANDLERS: Record<GetPath, (context: Context, url: URL, streams: Streams) => Promise<void> | void> = {
  ...PROVIDER_ROUTES,
  me: (context) => context.exchange.json(200, greeting(context)),
  game: (context, { searchParams }) => context.exchange.json(200, gameDetails(context, searchParams.get('id') ?? '')),
  'covers/:id': async (context, { pathname }) =>
    await serveCover(context, pathname.slice(`${PORTAL_PATH}covers/`.length)),
  'saves-file': (context, { searchParams }) => serveSavesFile(context, searchParams.get('job') ?? ''),
  'result-file': serveResultFile,
  events: (context, { searchParams }, streams) => {
    renewDevice(context)
    const { request, response } = context.exchange
    const pollAfter = searchParams.has('poll') ? String(request.headers['last-event-id'] ?? '') : undefined
    streams.add(currentCaller(context), response, searchParams.has('host'), pollAfter)
  },
}

/** Answers one request. Never rejects: an error becomes the response. */
export async function handle(services: Services, exchange: Exchange, streams: Streams): Promise<void> {
  const url = URL.parse(exchange.request.url, 'http://portal') ?? new URL('http://portal')
  const path = findRoute(exchange.request.method, url.pathname.slice(PORTAL_PATH.length))
  if (path === undefined)
    return refuse(exchange, new NestriError('ERR_NOT_FOUND', { path: url.pathname.slice(0, MAX_QUOTED_CHARS) }))
  const route = ROUTES[path]
  const context = { ...services, exchange, route }
  const before = services.library.state
  try {
    assertAllowed(context)
    if (route.caller === 'collector') await authorizeCollector(context)
    if (isKeyOf(GET_HANDLERS, path)) await GET_HANDLERS[path](context, url, streams)
    else exchange.json(200, await runCommand(context, path))
    if (exchange.target !== undefined) recordOutcome(context, path, exchange.result, { before })
  } catch (error) {
    const refusal = error instanceof NestriError ? error : new NestriError('ERR_INTERNAL')
    if (['ERR_INTERNAL', 'ERR_PORTAL_STORAGE', 'ERR_PORTAL_DOCUMENT'].includes(refusal.code)) services.onError(error)
    if (!UNAUDITED_CODES.test(refusal.code) && !route.isQuiet)
      recordOutcome(context, path, refusal.code, { problem: refusal.message })
    refuse(exchange, refusal, route.isNavigation)
  }
}

/** Throws unless the request has the origin and the rights that its route needs, and is within its rate limit. */
function assertAllowed(context: Context): void {
  const { route, exchange, rates } = context
  if (route.method === 'POST') exchange.assertFromOurPage()
  if (route.caller === 'gateway' && !exchange.isFromGateway) throw new NestriError('ERR_GATEWAY_SECRET')
  if (hasPlaytestToken(context)) {
    authorizePlaytest(context)
    return rates.take('requests of a token', exchange.actor)
  }
  // Lock this browser's other profiles that have a PIN. Do so on every request, because a PIN may have been set on
  // another device while this browser was in use.
  lockProfiles(context, exchange.tokens[0])
  const isFromHost = needsSignIn(route) && isHost(authorize(context))
  if (route.rate === 'unlimited' || (route.rate === 'commands' && isFromHost)) return
  rates.take(route.rate, rateKey(context))
}

function refuse(exchange: Exchange, { code, message, hint }: NestriError, isNavigation = false): void {
  exchange.request.resume()
  if (exchange.response.headersSent) exchange.response.destroy()
  else if (isNavigation) exchange.redirect(`../#problem=${code}`)
  else exchange.json(ERRORS[code].status ?? 500, { code, message, hint })
}

async function runCommand(context: Context, command: Command): Promise<object> {
  const { maxBodyChars } = context.route
  const body = parseMessage(SCHEMAS[command], await context.exchange.body(maxBodyChars), maxBodyChars) as never
  if (isKeyOf(SAVES_HANDLERS, command)) return await SAVES_HANDLERS[command](body, context)
  if (isKeyOf(HOME_HANDLERS, command)) return await HOME_HANDLERS[command](body, context)
  if (isKeyOf(PAIRING_HANDLERS, command)) return await PAIRING_HANDLERS[command](body, context)
  if (isKeyOf(PROGRAM_HANDLERS, command)) return await PROGRAM_HANDLERS[command](body, context)
  if (isKeyOf(COVER_HANDLERS, command)) return COVER_HANDLERS[command](context)
  if (isKeyOf(PUBLIC_HANDLERS, command)) return await PUBLIC_HANDLERS[command](body, context)
  if (isKeyOf(TESTER_HANDLERS, command)) return await TESTER_HANDLERS[command](body, context)
  if (isKeyOf(PLAYTEST_HANDLERS, command)) return await PLAYTEST_HANDLERS[command](body, context)
  if (command === 'add-result-files') return await addResultFiles(body, context)
  return await runMemberCommand(command, body, context)
}

function greeting(context: Context): Greeting {
  const { oidc, settings } = context
  const callers = callersOf(context)
  const people = callers.map(({ person: { handle, name, pin } }) => ({
    handle,
    name,
    ...(pin && { hasPin: true as const }),
  }))
  return {
    people,
    proxy: settings.proxySecret !== '',
    ...(oidc && { oidc: oidc.name }),
    ...(callers[0]?.device.lock && { isLocked: true }),
  }
}

/** Renews the device's sign-in and its cookie, at most once a day to limit writes. */
function renewDevice(context: Context): void {
  const { library, exchange, now, onError } = context
  const { person, device } = currentCaller(context)
  if (now() - device.usedAt < DAY_MS) return
  exchange.keepTokens(exchange.tokens)
  library
    .updateNow(({ accounts }, { nowMs }) => {
      for (const stored of findPerson(accounts, person.handle)?.devices ?? [])
        if (stored.hash === device.hash) stored.usedAt = nowMs
    })
    .catch(onError)
}

/** Counts a sign-in attempt, and writes the request's result to the audit log. */
function recordOutcome(
  { audit, metrics, exchange, route, rates }: Context,
  action: RoutePath,
  result: string,
  circumstances: Circumstances,
): void {
  const { actor, target = '', address } = exchange
  const method = route.signIn
  if (method !== undefined) metrics.signIns.inc({ method, result: result === 'ok' ? 'ok' : 'refused' })
  // Logged refusals are rate-limited, so that they cannot push other entries out of the log. All anonymous callers
  // share one limit, so using many addresses does not help.
  if (result === 'ok' || rates.tryTake('logged refusals', actor))
    audit.record({ actor, action, target, address, result }, circumstances)
}

function isKeyOf<T extends object>(table: T, key: string): key is string & keyof T {
  return Object.hasOwn(table, key)
}
