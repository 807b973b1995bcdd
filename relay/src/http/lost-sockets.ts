// SPDX-License-Identifier: Apache-2.0
// Answers plain HTTP requests on the WebSocket paths. Browsers hide why a WebSocket failed, so the page asks here. If
// the relay would have accepted the socket, a proxy in front of it is the cause, and that is also logged.

import type { IncomingMessage } from 'node:http'
import { NestriError } from '@nestri/protocol'
import type { Logger } from '@nestri/runtime'
import type { Upgrades } from './upgrades.ts'
import { ROUTES } from './route-table.ts'

/** Different causes that are logged; each is logged once. */
const MAX_LOGGED = 20

export class LostSockets {
  readonly #upgrades: Pick<Upgrades, 'refusalOf'>
  readonly #log: Pick<Logger, 'warn'>
  readonly #logged = new Set<string>()

  constructor(upgrades: Pick<Upgrades, 'refusalOf'>, log: Pick<Logger, 'warn'>) {
    this.#upgrades = upgrades
    this.#log = log
  }

  /** Why no WebSocket opens at `path`; undefined = none is expected there. */
  why(request: IncomingMessage, path: string): NestriError | undefined {
    if (!ROUTES.lostSocket.paths.includes(path)) return undefined
    const refusal = this.#upgrades.refusalOf(request, path)
    if (refusal === undefined) {
      this.#logOnce('a proxy in front of the relay does not pass WebSockets on', { path })
      return new NestriError('ERR_WEBSOCKET', { path })
    }
    if (refusal.code === 'ERR_ORIGIN') {
      this.#logOnce('pages cannot connect: a proxy replaces their Host header, or they come from another origin', {
        page: String(refusal.values['origin']),
        host: (request.headers.host ?? '').slice(0, 100),
      })
    }
    return refusal
  }

  #logOnce(message: string, values: Readonly<Record<string, string>>): void {
    const cause = JSON.stringify([message, values])
    if (this.#logged.has(cause) || this.#logged.size >= MAX_LOGGED) return
    this.#logged.add(cause)
    this.#log.warn(values, message)
  }
}
