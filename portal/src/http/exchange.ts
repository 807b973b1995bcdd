// SPDX-License-Identifier: Apache-2.0
// One request from a relay and its response: cookies, the Origin check, and JSON in both directions.

import type { Http2ServerRequest, Http2ServerResponse } from 'node:http2'
import { isIP } from 'node:net'
import { NestriError } from '@nestri/protocol'
import { ADDRESS_HEADER, GATEWAY_CLIENT_HEADER, GATEWAY_SECRET_HEADER, ORIGIN_HEADER } from '@nestri/protocol/library'
import { hashOf, plainAddress } from '@nestri/runtime'
import { parseCookie, stringifySetCookie } from 'cookie'
import { DEVICE_MS } from '../core/devices.ts'
import { deviceName } from '../sign-in/names.ts'

/** People on one device, such as a TV. */
const MAX_TOKENS = 8

export class Exchange {
  readonly request: Http2ServerRequest
  readonly response: Http2ServerResponse
  readonly isFromGateway: boolean
  /** The client's, also behind the gateway. */
  readonly address: string
  /** Ours, as the client sees it. */
  readonly origin: string
  /** What the audit log says about it. A request that sets no target is logged only if it is refused. */
  actor = ''
  target: string | undefined
  result = 'ok'

  constructor(request: Http2ServerRequest, response: Http2ServerResponse, gatewaySecret: string) {
    this.request = request
    this.response = response
    const { [GATEWAY_SECRET_HEADER]: secret = '', [GATEWAY_CLIENT_HEADER]: client = '' } = request.headers
    // Comparing hashes tells nothing about the secret by its time.
    this.isFromGateway = secret !== '' && hashOf(String(secret)) === hashOf(gatewaySecret)
    const hasClient = this.isFromGateway && isIP(String(client)) !== 0
    this.address = hasClient ? plainAddress(String(client)) : String(request.headers[ADDRESS_HEADER])
    this.origin = String(request.headers[ORIGIN_HEADER])
    response.setHeader('cache-control', 'no-store')
  }

  get deviceName(): string {
    return deviceName(this.request.headers['user-agent'] ?? '')
  }

  /** Of the header Authorization; empty without one. */
  get bearer(): string {
    return /^Bearer (\S+)$/i.exec(this.request.headers.authorization ?? '')?.[1] ?? ''
  }

  /** The tokens of everybody on this device, the current person's first. */
  get tokens(): string[] {
    // A proxy in front may add a bearer token of its own, so the cookie counts first.
    const text = this.cookie('nestri') || this.bearer
    return text.split('.', MAX_TOKENS).filter((token) => /^[\w-]{43}$/.test(token))
  }

  keepTokens(tokens: readonly string[]): void {
    this.setCookie('nestri', [...new Set(tokens)].slice(0, MAX_TOKENS).join('.'), DEVICE_MS / 1_000)
  }

  cookie(name: string): string {
    // Behind a proxy that does not say that it ends TLS, only requests with an Origin are known to be secure.
    const names = this.#isSecure ? [`__Host-${name}`] : [`__Host-${name}`, name]
    const cookies = parseCookie(this.request.headers.cookie ?? '')
    return names.map((one) => cookies[one]).find(Boolean) ?? ''
  }

  /** An empty value deletes it. */
  setCookie(name: string, value: string, seconds: number): void {
    const secure = this.#isSecure || this.request.headers.cookie?.includes('__Host-nestri') === true
    const cookie = { name: secure ? `__Host-${name}` : name, value, secure, maxAge: value === '' ? 0 : seconds }
    this.response.appendHeader(
      'set-cookie',
      stringifySetCookie({ ...cookie, path: '/', httpOnly: true, sameSite: 'lax' }),
    )
  }

  /**
   * SameSite does not stop a page on another port of our host. Programs send neither Origin nor cookie.
   * @throws {NestriError} ERR_PORTAL_ORIGIN
   */
  assertFromOurPage(): void {
    const { origin, cookie, 'content-type': type = '' } = this.request.headers
    const isOurs = origin === undefined ? cookie === undefined : origin === this.origin
    if (!isOurs || !/^application\/json *(;|$)/i.test(type)) throw new NestriError('ERR_PORTAL_ORIGIN')
  }

  /** @throws {NestriError} ERR_MESSAGE_SIZE */
  async body(limit: number): Promise<string> {
    let text = ''
    for await (const chunk of this.request.setEncoding('utf8').iterator({ destroyOnReturn: false })) {
      text += String(chunk)
      if (text.length > limit) throw new NestriError('ERR_MESSAGE_SIZE', { size: text.length, limit })
    }
    return text
  }

  json(status: number, body: unknown): void {
    this.response.writeHead(status, { 'content-type': 'application/json; charset=utf-8' }).end(JSON.stringify(body))
  }

  redirect(location: string): void {
    this.response.writeHead(303, { location }).end()
  }

  get #isSecure(): boolean {
    return this.origin.startsWith('https:')
  }
}
