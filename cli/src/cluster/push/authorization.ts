// SPDX-License-Identifier: Apache-2.0
// Answers a registry's challenge (RFC 7235): with the password itself, or with a token from the registry's token service.

import type { Credentials } from './credentials.ts'
import type { Reply, Request } from './http-client.ts'

export interface Challenged {
  /** The header WWW-Authenticate. */
  challenge: string
  repository: string
  credentials: Credentials | undefined
  send: (url: URL, request: Request) => Promise<Reply>
}

/**
 * The value for the header Authorization, or the reply of a token service that gives no token. Undefined if the registry
 * wants a password and we have none.
 */
export async function authorize(challenged: Challenged): Promise<string | Reply | undefined> {
  const { challenge, repository, credentials, send } = challenged
  const basic =
    credentials && 'username' in credentials
      ? `Basic ${Buffer.from(`${credentials.username}:${credentials.password}`).toString('base64')}`
      : undefined
  if (!/^bearer\b/i.test(challenge)) return basic
  const parameter = (name: string): string => new RegExp(`\\b${name}="?([^",]*)`, 'i').exec(challenge)?.[1] ?? ''
  const realm = URL.parse(parameter('realm'))
  if (realm === null) throw new Error('the registry names no address for its tokens')
  const query = { service: parameter('service'), scope: `repository:${repository}:pull,push` }
  const reply =
    credentials && 'refreshToken' in credentials
      ? await send(realm, refreshRequest(credentials.refreshToken, query))
      : await send(withQuery(realm, query), { method: 'GET', headers: basic ? { authorization: basic } : {} })
  if (reply.status !== 200) return reply
  const token = tokenIn(reply.text)
  if (token === undefined) throw new Error(`the token service ${realm.host} gave no token`)
  return `Bearer ${token}`
}

/** Keeps the query that the URL has, because registries sign theirs. */
export function withQuery(url: URL, query: Record<string, string>): URL {
  const result = new URL(url)
  result.search += `${url.search === '' ? '' : '&'}${new URLSearchParams(query).toString()}`
  return result
}

function refreshRequest(token: string, query: Record<string, string>): Request {
  const form = { grant_type: 'refresh_token', refresh_token: token, client_id: 'nestri', ...query }
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  return { method: 'POST', headers, body: new URLSearchParams(form).toString(), isSecret: true }
}

function tokenIn(json: string): string | undefined {
  try {
    const { token, access_token: accessToken } = JSON.parse(json) as Record<string, unknown>
    return [token, accessToken].find((one): one is string => typeof one === 'string' && one !== '')
  } catch {
    return undefined
  }
}
