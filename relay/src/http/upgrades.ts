// SPDX-License-Identifier: Apache-2.0
// Decides which requests may upgrade to WebSockets. A refusal is reported twice: in the response to the upgrade, which
// browsers hide from the page, and when the page asks afterwards (lost-sockets.ts).

import type { IncomingMessage } from 'node:http'
import type { BlockList } from 'node:net'
import { NestriError } from '@nestri/protocol'
import { TUNNEL_PATH } from '@nestri/protocol/library'
import { ADMITTED } from '../sessions/message-socket.ts'
import { clientAddress } from './client-address.ts'
import { isAllowedOrigin } from './origin.ts'
import { isGatewayRequest, mayBePlain } from './plain.ts'
import type { PlainMode } from './plain.ts'
import { ROUTES } from './route-table.ts'

export interface UpgradesOptions {
  allowedOrigins: () => readonly string[]
  isClosing: () => boolean
  unready: () => NestriError | undefined
  plain: PlainMode
  /** Reverse proxies whose X-Forwarded-For is believed. */
  trustedProxies: BlockList
}

/** As much of a WebSocket as is counted. */
interface Counted {
  once: (event: string, listener: () => void) => unknown
  off: (event: string, listener: () => void) => unknown
}

/**
 * WebSockets of all, and those of one address that have not shown a token yet. Who has is not counted by address: behind a
 * proxy that is not trusted everybody has the same.
 */
const LIMITS = { sockets: 8_192, unauthenticatedPerAddress: 512 }

export class Upgrades {
  readonly #options: UpgradesOptions
  readonly #limits: typeof LIMITS
  readonly #unauthenticated = new Map<string, number>()
  #open = 0

  constructor(options: UpgradesOptions, limits: typeof LIMITS = LIMITS) {
    this.#options = options
    this.#limits = limits
  }

  /** IP address that a request comes from; that of a proxy where there is one that is not trusted. */
  addressOf(request: Pick<IncomingMessage, 'headers' | 'socket'>): string {
    return clientAddress(request, this.#options.trustedProxies)
  }

  /** Why a request to one of our paths gets no WebSocket; undefined = it may have one. */
  refusalOf(request: Pick<IncomingMessage, 'headers' | 'socket'>, path: string): NestriError | undefined {
    const { allowedOrigins, isClosing, unready, plain } = this.#options
    const { origin, host } = request.headers
    if (!isAllowedOrigin(origin, host, allowedOrigins())) {
      return new NestriError('ERR_ORIGIN', { origin: String(origin).slice(0, 100) })
    }
    if (isClosing()) return new NestriError('ERR_DRAINING')
    // Relays encrypt what they say themselves.
    const mode = ROUTES.meshSocket.paths.includes(path) ? undefined : plain
    if (!mayBePlain(request, mode, path === '/runner' || path === TUNNEL_PATH || isGatewayRequest(request, path)))
      return new NestriError('ERR_PLAIN', { path })
    const problem = unready()
    if (problem?.code === 'ERR_EXPOSURE') return problem
    return this.#isFull(this.addressOf(request)) ? new NestriError('ERR_RELAY_FULL') : undefined
  }

  /** Counts a WebSocket until it is closed, and as a stranger's until it has shown a token. */
  add(socket: Counted, address: string): void {
    this.#open++
    this.#unauthenticated.set(address, (this.#unauthenticated.get(address) ?? 0) + 1)
    const forget = (): void => {
      socket.off(ADMITTED, forget)
      socket.off('close', forget)
      const left = (this.#unauthenticated.get(address) ?? 1) - 1
      if (left <= 0) this.#unauthenticated.delete(address)
      else this.#unauthenticated.set(address, left)
    }
    socket.once(ADMITTED, forget)
    socket.once('close', forget)
    socket.once('close', () => this.#open--)
  }

  #isFull(address: string): boolean {
    const { sockets, unauthenticatedPerAddress } = this.#limits
    return this.#open >= sockets || (this.#unauthenticated.get(address) ?? 0) >= unauthenticatedPerAddress
  }
}
