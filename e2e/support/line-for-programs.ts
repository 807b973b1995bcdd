// SPDX-License-Identifier: Apache-2.0
// A bad line for a runner, or a viewer that is no page: its link leads to a proxy that names the media proxies in each SDP.

import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { WebSocket, WebSocketServer } from 'ws'
import type { MediaProxies } from './media-proxies.ts'
import type { Relay } from './programs.ts'

export async function linkThrough(
  line: MediaProxies,
  relay: Relay,
  link: string,
): Promise<{ href: string } & Disposable> {
  const server = new WebSocketServer({ host: '127.0.0.1', port: 0 })
  const redirect = (text: string): string =>
    text
      .replaceAll(/a=candidate:\S+ 1 (?!udp \d+ 127\.0\.0\.1 ).*?\\n/g, '')
      .replaceAll(/\d+(?= typ host)/g, (port) => String(line.all[Number(port) - relay.mediaPort]?.port))
  server.on('connection', (front, { url }) => {
    const back = new WebSocket(`ws://127.0.0.1:${relay.port}${url}`)
    front.pause()
    back.on('open', () => front.resume())
    front.on('message', (data: Buffer) => back.send(data.toString()))
    back.on('message', (data: Buffer) => front.send(redirect(data.toString())))
    front.on('close', () => back.terminate())
    back.on('error', () => front.terminate())
  })
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return { href: link.replace(`:${relay.port}`, `:${port}`), [Symbol.dispose]: () => server.close() }
}
