// SPDX-License-Identifier: Apache-2.0
// What request handlers work with, and how they learn who calls.

import { NestriError } from '@nestri/protocol'
import type { PortalSettings, Role } from '@nestri/protocol'
import type { Pass } from '@nestri/protocol/library'
import { expiry } from '@nestri/room'
import type { Logger } from '@nestri/runtime'
import type { Backend } from '../backend.ts'
import { callerOf } from '../core/devices.ts'
import type { Caller } from '../core/devices.ts'
import type { DeviceCodes } from '../sign-in/codes.ts'
import type { Oidc } from '../sign-in/oidc.ts'
import type { Audit } from '../state/audit.ts'
import type { Library } from '../state/library.ts'
import type { PortalMetrics } from '../state/metrics.ts'
import type { Exchange } from './exchange.ts'
import type { Rates } from './rates.ts'

const PASS_SECONDS = 60

export interface Services {
  backend: Backend
  library: Library
  settings: PortalSettings
  audit: Audit
  metrics: PortalMetrics
  rates: Rates
  codes: DeviceCodes
  oidc: Oidc | undefined
  now: () => number
  log: Logger
  /** Takes a failure that is not the caller's fault. */
  onError: (error: unknown) => void
}

export interface Context extends Services {
  exchange: Exchange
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

/** Makes the token's person the current one of this browser. Tokens that we do not know may be those of a library on another port. */
export function signIn(context: Context, token: string): void {
  const { exchange, library, now } = context
  const handleOf = (one: string): string | undefined => callerOf(library.state.accounts, one, now())?.person.handle
  exchange.keepTokens([token, ...exchange.tokens.filter((other) => handleOf(other) !== handleOf(token))])
}

export interface Admission {
  room: string
  title: string
  role: Role
  link: string[]
  viewer?: string
  name?: string
}

export async function signPass({ backend, now }: Context, { title, ...claims }: Admission): Promise<Pass> {
  const room = `${backend.roomPrefix}${claims.room}`
  const token = await backend.sign({ ...claims, use: 'pass', room, exp: expiry(now(), PASS_SECONDS) })
  return { room, token, role: claims.role, title }
}
