// SPDX-License-Identifier: Apache-2.0
// Which paths a relay with a certificate also serves without TLS: those that programs inside a cluster use, but no
// pages.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { NestriError } from '@nestri/protocol'
import { GATEWAY_SECRET_HEADER, PORTAL_PATH } from '@nestri/protocol/library'
import { parseMediaPath } from './media-path.ts'
import { COMMON_HEADERS } from './replies.ts'

/** NESTRI_PLAIN of a relay with a certificate; undefined = there is no certificate. */
export type PlainMode = 'allow' | 'deny' | undefined

/**
 * Whether a request may be served as it came: over TLS, where there is no certificate, or by what programs inside a cluster
 * use without TLS.
 * @param program whether the path is one of programs, not of pages
 */
export function mayBePlain({ socket }: Pick<IncomingMessage, 'socket'>, plain: PlainMode, program: boolean): boolean {
  return plain === undefined || 'encrypted' in socket || (plain === 'allow' && program)
}

/** Whether programs, not pages, ask for `path`. */
export function isProgramPath(path: string): boolean {
  return ['/health', '/readyz'].includes(path) || path.startsWith('/api/') || parseMediaPath(path)?.kind === 'whip'
}

/**
 * Whether the Moonlight gateway asks for one of its paths. The header's value does not matter here: it only shows that this
 * is no browser, which would give its cookie or link away without TLS.
 */
export function isGatewayRequest({ headers }: Pick<IncomingMessage, 'headers'>, path: string): boolean {
  return GATEWAY_SECRET_HEADER in headers && (path === '/signal' || path.startsWith(PORTAL_PATH))
}

/**
 * A page is sent on to HTTPS, which keeps the fragment with its token.
 * @param publicUrl origin of the page, taken where the request has no usable Host
 * @throws {NestriError} ERR_PLAIN for everything else
 */
export function refusePlain(request: IncomingMessage, response: ServerResponse, publicUrl: string): void {
  const { url = '/', method = '', headers } = request
  const location = httpsLocation(url, headers.host ?? '', publicUrl)
  const [path = '/'] = url.split('?', 1)
  const isPage = !isProgramPath(path) && !isGatewayRequest(request, path) && ['GET', 'HEAD'].includes(method)
  if (!isPage || location === undefined) throw new NestriError('ERR_PLAIN', { path: path.slice(0, 100) })
  response.writeHead(308, { ...COMMON_HEADERS, location, 'content-length': 0 }).end()
}

/** Where a page is over HTTPS, or undefined where neither the request nor the configuration says it. Pure. */
export function httpsLocation(url: string, host: string, publicUrl: string): string | undefined {
  const path = url.startsWith('/') ? url : '/'
  if (/^[\w.-]+(:\d{1,5})?$|^\[[0-9A-Fa-f:]+\](:\d{1,5})?$/.test(host)) return `https://${host}${path}`
  return publicUrl.startsWith('https://') ? `${publicUrl}${path}` : undefined
}
