// SPDX-License-Identifier: Apache-2.0
// Finds the client's address behind reverse proxies. Any client can forge X-Forwarded-For, so only entries from trusted
// proxies count. Pure.

import type { IncomingMessage } from 'node:http'
import { isIP } from 'node:net'
import type { BlockList } from 'node:net'
import { isInNetworks, plainAddress } from '@nestri/runtime'

/**
 * IP address that a request comes from. Each proxy adds the one that it was asked from at the end, so the header is read
 * from there for as long as who wrote is one of `trusted`; empty = the connection is gone.
 */
export function clientAddress(
  {
    socket,
    headers,
  }: { socket: Pick<IncomingMessage['socket'], 'remoteAddress'>; headers: IncomingMessage['headers'] },
  trusted: BlockList,
): string {
  const said = [headers['x-forwarded-for'] ?? []].flat().join().split(',')
  let address = plainAddress(socket.remoteAddress ?? '')
  while (isInNetworks(trusted, address)) {
    const before = withoutPort(said.pop() ?? '')
    if (isIP(before) === 0) break
    address = before
  }
  return address
}

/** Some proxies write the port as well: `192.0.2.7:50000`, `[2001:db8::7]:50000`. */
function withoutPort(text: string): string {
  const [, v6, v4] = /^(?:\[([^\]]+)\](?::\d+)?|([\d.]+):\d+)$/.exec(text.trim()) ?? []
  return plainAddress(v6 ?? v4 ?? text.trim())
}
