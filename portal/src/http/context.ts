// SPDX-License-Identifier: Apache-2.0
// What request handlers work with, and how they learn who calls.

import { NestriError } from '@nestri/protocol'
import type { PortalSettings } from '@nestri/protocol'
import type { Pass } from '@nestri/protocol/library'
import { expiry } from '@nestri/room'
import type { Logger } from '@nestri/runtime'
import type { Backend } from '../backend.ts'
import type { Admission } from '../core/admissions.ts'
import { creatorsOf } from '../core/creators.ts'
import { callerOf, isHost } from '../core/devices.ts'
import type { Caller } from '../core/devices.ts'
import { lock } from '../core/pins.ts'
import type { SavesJobs } from '../saves/jobs.ts'
import type { DeviceCodes } from '../sign-in/codes.ts'
import { networkOf } from '../sign-in/networks.ts'
import type { Oidc } from '../sign-in/oidc.ts'
import type { Pairings } from '../sign-in/pairings.ts'
import type { Audit } from '../state/audit.ts'
import type { Change, Library } from '../state/library.ts'
import type { PortalMetrics } from '../state/metrics.ts'
import type { Turns } from '../state/turns.ts'
import type { Warnings } from '../state/warnings.ts'
import type { FileUploads } from '../testers/file-uploads.ts'
import type { ResultFiles } from '../testers/files.ts'
import type { Results } from '../testers/results.ts'
import { findToken, TOKEN_PREFIX, tokenCreators } from '../testers/tokens.ts'
import type { Exchange } from './exchange.ts'
import type { Rates } from './rates.ts'
import { needsSignIn } from './route-table.ts'
import type { Route } from './route-table.ts'

const PASS_SECONDS = 60

export interface Services {
  backend: Backend
  library: Library
  settings: PortalSettings
  audit: Audit
  warnings: Warnings
  metrics: PortalMetrics
  rates: Rates
  codes: DeviceCodes
  pairings: Pairings
  savesJobs: SavesJobs
  /** The testers whose Play is being stored. */
  testerTurns: Turns
  results: Results
  resultFiles: ResultFiles
  fileUploads: FileUploads
  oidc: Oidc | undefined
  now: () => number
  log: Logger
  /** Takes a failure that is not the caller's fault. */
  onError: (error: unknown) => void
}

export interface Context extends Services {
  exchange: Exchange
  route: Route
}

export type SignedIn = Caller & { token: string }

/** Everybody who is signed in on the device, the current person first. */
export function callersOf({ library, exchange, now }: Context): SignedIn[] {
  return exchange.tokens.flatMap((token) => {
    const caller = callerOf(library.state.accounts, token, now())
    return caller === undefined ? [] : { ...caller, token }
  })
}

/** @throws {NestriError} ERR_SIGNED_OUT */
export function currentCaller(context: Context): SignedIn {
  const [caller] = callersOf(context)
  if (caller === undefined) throw new NestriError('ERR_SIGNED_OUT')
  context.exchange.actor = caller.person.handle
  return caller
}

/**
 * Returns the signed-in caller, if they are of the kind that the route asks for.
 * @throws {NestriError} ERR_SIGNED_OUT, ERR_PROFILE_LOCKED, ERR_NOT_ADMITTED or ERR_NOT_ALLOWED
 */
export function authorize(context: Context): SignedIn {
  const kind = context.route.caller
  const caller = currentCaller(context)
  if (kind === 'device') return caller
  if (caller.device.lock !== undefined) throw new NestriError('ERR_PROFILE_LOCKED')
  if (kind === 'signed-in') return caller
  if (caller.person.role === 'waiting') throw new NestriError('ERR_NOT_ADMITTED')
  if (kind !== 'player' && caller.device.by === 'code')
    throw new NestriError('ERR_NOT_ALLOWED', { detail: 'a device that signed in by code can only play' })
  if ((kind === 'host' || kind === 'playtest') && !isHost(caller))
    throw new NestriError('ERR_NOT_ALLOWED', { detail: 'only a host can do this' })
  return caller
}

/** Whether the request brings a token for playtests to a route that takes one. It then counts instead of any cookie. */
export function hasPlaytestToken({ route, exchange }: Context): boolean {
  return route.caller === 'playtest' && exchange.bearer.startsWith(TOKEN_PREFIX)
}

/**
 * Admits a host or a token for playtests. Returns the record for what the caller creates, as in creators.ts.
 * @throws {NestriError} ERR_PLAYTEST_TOKEN, or what `authorize` throws
 */
export function authorizePlaytest(context: Context): string[] {
  const { library, exchange, rates } = context
  const { accounts } = library.state
  if (!hasPlaytestToken(context)) return creatorsOf(accounts, authorize(context))
  const token = rates.guess('wrong links', networkOf(exchange.address), () => findToken(accounts, exchange.bearer))
  exchange.actor = `token:${token.name}`
  return tokenCreators(token)
}

/** Changes the state: at once if the route works from memory, else once the change is stored. */
export async function applyChange<T>({ library, route }: Context, change: Change<T>): Promise<T> {
  return await (route.fromMemory ? library.updateNow(change) : library.update(change))
}

/** Whom the route's rates count. */
export function rateKey({ route, exchange }: Context): string {
  return needsSignIn(route) ? exchange.actor : networkOf(exchange.address)
}

/** Runs a lookup by a secret. If it throws, that counts against the route's `guesses`. */
export function guess<T>(context: Context, lookUp: () => T): T {
  const { guesses } = context.route
  if (guesses === undefined) throw new Error('a route that checks a secret needs a limit on guesses')
  return context.rates.guess(guesses, rateKey(context), lookUp)
}

/** Locks this browser's profiles that have a PIN, except the one with the token `keep`. It counts at once. */
export function lockProfiles(context: Context, keep?: string): void {
  for (const caller of callersOf(context)) {
    if (caller.token === keep || caller.person.pin === undefined || caller.device.lock !== undefined) continue
    context.library.updateNow(({ accounts }) => lock(accounts, caller)).catch(context.onError)
  }
}

/** Makes the token's person the current one of this browser. Tokens that we do not know may be those of a library on another port. */
export function signIn(context: Context, token: string): void {
  const { exchange, library, now } = context
  const handleOf = (one: string): string | undefined => callerOf(library.state.accounts, one, now())?.person.handle
  lockProfiles(context, token)
  exchange.keepTokens([token, ...exchange.tokens.filter((other) => handleOf(other) !== handleOf(token))])
}

export async function signPass(
  { backend, now }: Context,
  { title, system, description, ...claims }: Admission,
): Promise<Pass> {
  const room = `${backend.roomPrefix}${claims.room}`
  const token = await backend.sign({ ...claims, use: 'pass', room, exp: expiry(now(), PASS_SECONDS) })
  return {
    room,
    token,
    role: claims.role,
    title,
    ...(system !== undefined && { system }),
    ...(description && { description }),
  }
}
