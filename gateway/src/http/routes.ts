// SPDX-License-Identifier: Apache-2.0
// Answers the HTTP and HTTPS requests of apps. A refusal has HTTP status 200 too: apps read the XML's own status.

import type { IncomingMessage, ServerResponse } from 'node:http'
import { TLSSocket } from 'node:tls'
import { Refusal, refusalOf, STATUS } from '../refusal.ts'
import { outsideOf } from './context.ts'
import type { Context, Services } from './context.ts'
import { listApps, quit, readCover, startStream } from './play.ts'
import { serverInfo } from './server-info.ts'
import { formatXml } from './xml.ts'
import type { Elements } from './xml.ts'

interface Route {
  answer: (context: Context) => Elements | Promise<Elements>
  /** The elements beside a refusal's sentence. */
  refused?: Elements
}

const ROUTES = new Map<string, Route>(
  Object.entries<Route>({
    '/serverinfo': { answer: serverInfo },
    '/pair': {
      answer: async (context) => ({ paired: 1, ...(await context.pairings.step(context)) }),
      refused: { paired: 0 },
    },
    '/unpair': {
      answer: (context) => {
        context.pairings.cancel(context)
        return {}
      },
    },
    '/applist': { answer: listApps },
    '/launch': {
      answer: async (context) => ({ gamesession: 1, sessionUrl0: await startStream(context, 'launch') }),
      refused: { gamesession: 0 },
    },
    '/resume': {
      answer: async (context) => ({ resume: 1, sessionUrl0: await startStream(context, 'resume') }),
      refused: { resume: 0 },
    },
    '/cancel': { answer: quit, refused: { cancel: 0 } },
  }),
)
const XML = 'application/xml; charset=utf-8'

/** Never rejects. */
export async function serveRequest(
  services: Services,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const url = request.method === 'GET' ? URL.parse(request.url ?? '', 'http://gateway') : null
  const path = url?.pathname ?? ''
  const route = ROUTES.get(path)
  const send = (status: number, type: string, body: string | Buffer): void => {
    const headers = { 'content-type': type, 'content-length': Buffer.byteLength(body), connection: 'close' }
    response.writeHead(status, headers).end(body)
  }
  try {
    if (url === null) throw notForBrowsers()
    const context = contextOf(services, request, url.searchParams)
    if (route !== undefined) return send(200, XML, formatXml(await route.answer(context)))
    if (path !== '/appasset') throw notForBrowsers()
    const cover = await readCover(context)
    if (cover === undefined) throw new Refusal('This game has no cover.', STATUS.notFound)
    send(200, cover.type, cover.bytes)
  } catch (error) {
    const refusal = refusalOf(error)
    // Not the query, which has the stream's key.
    if (refusal.status === STATUS.internal) services.log.error({ err: error, path }, 'request failed')
    else services.log.debug({ path, reason: refusal.message }, 'request refused')
    // An app would keep any successful answer as the cover.
    send(route === undefined ? refusal.status : 200, XML, formatXml(route?.refused ?? {}, refusal))
  }
}

function notForBrowsers(): Refusal {
  return new Refusal('This port is for Moonlight apps. Add its address there.', STATUS.notFound)
}

function contextOf(services: Services, request: IncomingMessage, query: URLSearchParams): Context {
  const { socket } = request
  const isSecure = socket instanceof TLSSocket
  const closed = new AbortController()
  socket.once('close', () => closed.abort(new Refusal('The app has disconnected.')))
  return {
    ...services,
    query,
    address: socket.remoteAddress ?? '',
    isSecure,
    certificate: isSecure ? socket.getPeerX509Certificate() : undefined,
    signal: closed.signal,
    outside: outsideOf(request, services.settings.port),
  }
}
