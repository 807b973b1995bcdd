// SPDX-License-Identifier: Apache-2.0
// Tokens for playtests, with which a studio's scripts manage links for testers and read their records (ADR 72).

import { NestriError } from '@nestri/protocol'
import type { CommandResult, TestTokenView } from '@nestri/protocol/library'
import { hashOf } from '@nestri/runtime'
import type { Accounts, TestLink, TestToken } from '../core/documents.ts'
import { newPassId, newSecret, refusal } from '../core/facts.ts'
import type { Facts } from '../core/facts.ts'
import { isOpen } from '../core/test-links.ts'

/** It keeps a token apart from that of a device, and lets scanners for secrets find it. */
export const TOKEN_PREFIX = 'nestri_playtest_'
const MAX_TOKENS = 20

/**
 * @param creators as in creators.ts
 * @throws {NestriError} ERR_LIBRARY_STATE or ERR_LIBRARY_FULL
 */
export function addToken(
  accounts: Accounts,
  name: string,
  facts: Facts,
  creators: string[],
): CommandResult<'add-test-token'> {
  const tokens = (accounts.testTokens ??= [])
  if (tokens.some((token) => token.name === name)) throw refusal('there is already a token with this name')
  if (tokens.length >= MAX_TOKENS) throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_TOKENS} tokens` })
  const [id, token] = [newPassId(facts), `${TOKEN_PREFIX}${newSecret(facts, 32)}`]
  tokens.push({ id, hash: hashOf(token), name, createdAt: facts.nowMs, creators })
  return { id, token }
}

/** Its links end too, because whoever has stolen it may have made them. Returns its name. */
export function revokeToken(accounts: Accounts, id: string): string {
  const tokens = accounts.testTokens ?? []
  const [token] = tokens.filter((one) => one.id === id)
  if (token === undefined) throw refusal('there is no such token')
  for (const link of linksOf(accounts, token)) link.ended ??= 'revoked'
  accounts.testTokens = tokens.filter((one) => one.id !== id)
  return token.name
}

/** @throws {NestriError} ERR_PLAYTEST_TOKEN */
export function findToken({ testTokens = [] }: Accounts, text: string): TestToken {
  const wanted = hashOf(text)
  const token = testTokens.find(({ hash }) => hash === wanted)
  if (token === undefined) throw new NestriError('ERR_PLAYTEST_TOKEN')
  return token
}

/** The record of a link that this token makes. The link also ends with whoever made the token. */
export function tokenCreators(token: TestToken): string[] {
  return [keyOf(token), ...token.creators]
}

export function tokenViews(accounts: Accounts, nowMs: number): TestTokenView[] {
  return (accounts.testTokens ?? []).map((token) => ({
    id: token.id,
    name: token.name,
    createdUnixMs: token.createdAt,
    links: linksOf(accounts, token).filter((link) => isOpen(link, nowMs)).length,
  }))
}

function linksOf({ testLinks = [] }: Accounts, token: TestToken): TestLink[] {
  return testLinks.filter(({ creators }) => creators?.includes(keyOf(token)))
}

function keyOf({ id }: TestToken): string {
  return `token:${id}`
}
