// SPDX-License-Identifier: Apache-2.0
// Resolves the relay's external host names to IP addresses. ICE candidates must not contain names (RFC 8839 §5.1), and
// only Chromium resolves them. The lookup repeats because load balancers and home routers change their addresses.

import { isIP } from 'node:net'
import { DeadlineError, messageOf, withDeadline } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { systemLookUp } from './dns-watch.ts'
import type { LookUp } from './dns-watch.ts'

/** How often names are looked up again, in ms: what changes its address is seldom remembered for less than a minute. */
const REFRESH_MS = 30_000
/** How long is waited for the first answers, in ms; a resolver that is away takes much longer to say so. */
const FIRST_ANSWERS_MS = 3_000

/** Who names an address: the environment, or the exposure file. */
export type NameSource = 'settings' | 'file'

interface KnownName {
  /** Its newest addresses; empty while it has never been looked up with success. */
  addresses: readonly string[]
  /** Why the last look failed; empty = it did not. */
  problem: string
}

export interface OutsideNamesOptions {
  log: Logger
  lookUp?: LookUp
  refreshMs?: number
  firstAnswersMs?: number
}

/** Knows the addresses of names that it is told to follow. */
export class OutsideNames implements Disposable {
  readonly #log: Logger
  readonly #lookUp: LookUp
  readonly #firstAnswersMs: number
  readonly #timer: NodeJS.Timeout
  readonly #wanted = new Map<NameSource, readonly string[]>()
  readonly #known = new Map<string, KnownName>()
  readonly #pending = new Map<string, Promise<void>>()

  constructor(options: OutsideNamesOptions) {
    const { log, lookUp = systemLookUp, refreshMs = REFRESH_MS, firstAnswersMs = FIRST_ANSWERS_MS } = options
    this.#log = log
    this.#lookUp = lookUp
    this.#firstAnswersMs = firstAnswersMs
    this.#timer = setInterval(() => {
      for (const name of this.#names()) void this.#resolve(name)
    }, refreshMs)
    this.#timer.unref()
  }

  /**
   * Follows the names among `addresses` from now on, instead of those that `source` had before. Resolves when each has been
   * looked up, or has not been for too long.
   */
  async follow(source: NameSource, addresses: readonly string[]): Promise<void> {
    this.#wanted.set(
      source,
      addresses.filter((address) => isIP(address) === 0),
    )
    const names = this.#names()
    for (const name of this.#known.keys()) if (!names.has(name)) this.#known.delete(name)
    const lookups = [...names].filter((name) => !this.#known.has(name)).map(async (name) => await this.#resolve(name))
    await withDeadline(Promise.all(lookups), this.#firstAnswersMs, 'the addresses of names').catch((error: unknown) => {
      if (!(error instanceof DeadlineError)) throw error
    })
  }

  /**
   * `addresses` with the IP addresses of names in their places. A name that we cannot look up stays as it is: who does not
   * understand it ignores it, and a browser may know more than we do, e.g. names that end in .local.
   */
  toIpAddresses(addresses: readonly string[]): string[] {
    return addresses.flatMap((address) => {
      const found = this.#known.get(address)?.addresses ?? []
      return found.length > 0 ? found : [address]
    })
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    this.#wanted.clear()
  }

  #names(): Set<string> {
    return new Set([...this.#wanted.values()].flat())
  }

  /** One look at a time: a resolver that is away is not asked more and more. */
  async #resolve(name: string): Promise<void> {
    const pending = this.#pending.get(name) ?? this.#resolveNow(name).finally(() => this.#pending.delete(name))
    this.#pending.set(name, pending)
    await pending
  }

  async #resolveNow(name: string): Promise<void> {
    const before = this.#known.get(name) ?? { addresses: [], problem: '' }
    try {
      const addresses = await this.#lookUp(name)
      if (!this.#names().has(name)) return
      this.#known.set(name, { addresses, problem: '' })
      if (addresses.join() !== before.addresses.join()) this.#log.info({ name, addresses }, 'name resolved')
    } catch (error) {
      if (!this.#names().has(name)) return
      const problem = messageOf(error)
      this.#known.set(name, { ...before, problem })
      // The same problem is told once, not twice a minute.
      if (problem === before.problem) return
      const then =
        before.addresses.length > 0 ? 'keeping its previous addresses' : 'only Chromium may be able to use it'
      this.#log.warn({ name, reason: problem }, `name cannot be resolved; ${then}`)
    }
  }
}
