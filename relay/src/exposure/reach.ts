// SPDX-License-Identifier: Apache-2.0
// Records the source addresses of viewers, from which the operator decides whether the relay is reachable from outside.
// The relay cannot decide that, because it does not know which machines belong to its cluster.

import type { ReachInfo } from '@nestri/protocol'
import { plainAddress } from '@nestri/runtime'
import type { Exposure } from './exposure.ts'

/** Addresses that are remembered. */
const MAX_VIEWERS = 16
/** Addresses that names may stand for. */
const MAX_FOUND = 64

export interface ReachOptions {
  /** How the relay is reached at the moment; undefined = not known yet. */
  exposure: () => Exposure | undefined
  /** Looks names among addresses up. */
  toIpAddresses: (addresses: readonly string[]) => string[]
}

export class Reach {
  readonly #options: ReachOptions
  /** Newest first, since the relay is exposed as `#exposure` says. */
  #viewers: readonly string[] = []
  #exposure: Exposure | undefined

  constructor(options: ReachOptions) {
    this.#options = options
  }

  /** The media of a viewer connected, whose page or whose media came from these IP addresses; empty = not known. */
  saw(...addresses: readonly string[]): void {
    this.#follow()
    const seen = addresses.map(plainAddress).filter((address) => address !== '')
    this.#viewers = [...new Set([...seen, ...this.#viewers])].slice(0, MAX_VIEWERS)
  }

  /** What operators are told; undefined while the relay does not know how it is exposed. */
  get status(): ReachInfo | undefined {
    this.#follow()
    if (this.#exposure === undefined) return undefined
    const { addresses, ports } = this.#exposure
    return {
      addresses: [...addresses],
      ports: Object.fromEntries(ports),
      found: this.#options.toIpAddresses(addresses).slice(0, MAX_FOUND),
      viewers: [...this.#viewers],
    }
  }

  /** Who came another way says nothing about the one of now. */
  #follow(): void {
    const now = this.#options.exposure()
    if (now !== this.#exposure) this.#viewers = []
    this.#exposure = now
  }
}
