// SPDX-License-Identifier: Apache-2.0
// Verifies tokens and signs resume tokens (RFC 7515, RFC 8037). There is one algorithm, keys are selected by id, and
// each refusal has an error code. OpenSSL compares the signatures; no secret is compared here. Tokens are never logged.

import {
  MAX_TOKEN_CHARS,
  NestriError,
  TOKEN_AUDIENCE,
  TOKEN_ISSUER,
  TOKEN_SKEW_SECONDS,
  tokenClaims,
} from '@nestri/protocol'
import type { GuestClaims, PlayAlongClaims, RelayClaims, ResumeClaims, TokenClaims, TokenUse } from '@nestri/protocol'
import { SESSION_ROOM } from '@nestri/protocol/library'
import { decodeProtectedHeader, errors, jwtVerify, SignJWT } from 'jose'
import type { JWTPayload } from 'jose'
import * as v from 'valibot'
import type { KeyFolder, KeyUse, VerifyKey } from './key-folder.ts'

/** Both names of Ed25519 signatures: RFC 8037's and RFC 9864's. */
const ALGORITHMS = ['EdDSA', 'Ed25519']

/** Which kind of key vouches for which kind of token: a relay's own key cannot make invites. */
const KEY_USE: Readonly<Record<TokenUse, readonly KeyUse[]>> = {
  invite: ['invite'],
  runner: ['invite'],
  operator: ['invite', 'portal'],
  pass: ['invite', 'portal'],
  guest: ['mesh'],
  'play-along': ['mesh'],
  resume: ['mesh'],
  relay: ['mesh'],
}

/** Claims that are accepted, and when the token was issued (Unix seconds, 0 = it does not say). */
export interface Verified<U extends TokenUse> {
  claims: Extract<TokenClaims, { use: U }>
  issuedAt: number
  key: VerifyKey
}

/**
 * Checks signature, times and shape of a token that must have one of `uses`.
 * @throws {NestriError} ERR_TOKEN_MALFORMED, ERR_TOKEN_KEY, ERR_TOKEN_EXPIRED or ERR_TOKEN_USE
 */
export async function verifyToken<U extends TokenUse>(
  keys: KeyFolder,
  token: string,
  uses: readonly U[],
): Promise<Verified<U>> {
  const { isExpired, ...verified } = await readToken(keys, token, uses)
  if (isExpired) throw new NestriError('ERR_TOKEN_EXPIRED')
  return verified
}

/**
 * Like verifyToken, but leaves the decision about an expired token to the caller.
 * @throws {NestriError} ERR_TOKEN_MALFORMED, ERR_TOKEN_KEY or ERR_TOKEN_USE
 */
export async function readToken<U extends TokenUse>(
  keys: KeyFolder,
  token: string,
  uses: readonly U[],
): Promise<Verified<U> & { isExpired: boolean }> {
  const key = await keyOf(keys, token)
  const { payload, isExpired } = await verifySignature(token, key)
  const parsed = v.safeParse(tokenClaims, payload)
  if (!parsed.success) throw new NestriError('ERR_TOKEN_MALFORMED')
  const claims = parsed.output
  if (!KEY_USE[claims.use].includes(key.use)) throw new NestriError('ERR_TOKEN_KEY')
  if (!isOneOf(claims, uses)) throw new NestriError('ERR_TOKEN_USE', { use: claims.use })
  if ('room' in parsed.output) assertCovers(key, parsed.output.room)
  return { claims, issuedAt: payload.iat ?? 0, isExpired, key }
}

export function isOfHome(home: string, room: string): boolean {
  return room.startsWith(`${home}.`)
}

/** Whether a room is a session of a library, with or without a namespace or home before its name. */
export function isSession(room: string): boolean {
  return SESSION_ROOM.test(room.slice(room.indexOf('.') + 1))
}

export function isSessionOf(namespace: string, room: string): boolean {
  return isOfHome(namespace, room) && isSession(room)
}

/** @throws {NestriError} ERR_TOKEN_HOME or ERR_TOKEN_ROOM if the key is for other rooms */
export function assertCovers({ home, namespace }: VerifyKey, room: string): void {
  if (home !== undefined && !isOfHome(home, room)) throw new NestriError('ERR_TOKEN_HOME', { home })
  if (namespace !== undefined && !isSessionOf(namespace, room)) {
    throw new NestriError('ERR_TOKEN_ROOM', { granted: `${namespace}.portal-*`, asked: room || '*' })
  }
}

/** Signs a resume token with the newest mesh key. */
export async function signResume(keys: KeyFolder, claims: ResumeClaims): Promise<string> {
  return await signWithMeshKey(keys, claims)
}

/** Signs a token with which a player's friend may watch or play, with the newest mesh key. */
export async function signGuest(keys: KeyFolder, claims: GuestClaims | PlayAlongClaims): Promise<string> {
  return await signWithMeshKey(keys, claims)
}

/** Signs a relay's proof that it belongs to the mesh with the newest mesh key. */
export async function signRelayProof(keys: KeyFolder, claims: RelayClaims): Promise<string> {
  return await signWithMeshKey(keys, claims)
}

async function signWithMeshKey(keys: KeyFolder, claims: TokenClaims): Promise<string> {
  const key = keys.signingKey('mesh')
  if (key === undefined) throw new Error('there is no mesh key')
  return await new SignJWT({ ...claims })
    .setProtectedHeader({ alg: 'EdDSA', kid: key.kid })
    .setIssuer(TOKEN_ISSUER)
    .setAudience(TOKEN_AUDIENCE)
    .setIssuedAt()
    .sign(key.privateKey)
}

function isOneOf<U extends TokenUse>(
  claims: TokenClaims,
  uses: readonly U[],
): claims is Extract<TokenClaims, { use: U }> {
  return uses.some((use) => use === claims.use)
}

async function keyOf(keys: KeyFolder, token: string): Promise<VerifyKey> {
  if (token.length > MAX_TOKEN_CHARS || !/^[\w-]+\.[\w-]+\.[\w-]+$/.test(token)) {
    throw new NestriError('ERR_TOKEN_MALFORMED')
  }
  let header: { alg?: string; kid?: string }
  try {
    header = decodeProtectedHeader(token)
  } catch {
    throw new NestriError('ERR_TOKEN_MALFORMED')
  }
  const { alg, kid } = header
  if (typeof kid !== 'string' || !ALGORITHMS.includes(alg ?? '')) throw new NestriError('ERR_TOKEN_MALFORMED')
  const key = await keys.find(kid)
  if (key === undefined) throw new NestriError('ERR_TOKEN_KEY')
  return key
}

async function verifySignature(
  token: string,
  { publicKey }: VerifyKey,
): Promise<{ payload: JWTPayload; isExpired: boolean }> {
  try {
    const { payload } = await jwtVerify(token, publicKey, {
      issuer: TOKEN_ISSUER,
      audience: TOKEN_AUDIENCE,
      algorithms: ALGORITHMS,
      clockTolerance: TOKEN_SKEW_SECONDS,
    })
    return { payload, isExpired: false }
  } catch (error) {
    // jose checks the expiry last, after signature, issuer and audience.
    if (error instanceof errors.JWTExpired) return { payload: error.payload, isExpired: true }
    if (error instanceof errors.JWSSignatureVerificationFailed) throw new NestriError('ERR_TOKEN_KEY')
    throw new NestriError('ERR_TOKEN_MALFORMED', {}, { cause: error })
  }
}
