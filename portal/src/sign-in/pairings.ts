// SPDX-License-Identifier: Apache-2.0
// The pairing requests of Moonlight apps, from the gateway's offer to the outcome. They live only in memory.

import { randomBytes } from 'node:crypto'
import { NestriError } from '@nestri/protocol'
import { AWAIT_PIN_MS } from '@nestri/protocol/library'
import type { PairingView } from '@nestri/protocol/library'
import { MINUTE_MS, newSecret } from '../core/facts.ts'
import { networkOf } from './networks.ts'

/** Each holds an `await-pin` open, and a relay allows the gateway 512 open requests for all of its apps. */
export const MAX_WAITING = 128
const LIFETIME_MS = 10 * MINUTE_MS
/** Longer than any request that showed the PIN can wait. */
const USED_PIN_MS = 3 * LIFETIME_MS
/** How long a request stays in each step. The gateway renews `waiting` by asking. */
const STEP_MS = {
  waiting: 2 * AWAIT_PIN_MS,
  confirmed: 2 * AWAIT_PIN_MS,
  proving: 30_000,
  finishing: LIFETIME_MS,
  finished: 2 * MINUTE_MS,
}

export interface Confirmation {
  handle: string
  /** Of the device that has confirmed. */
  token: string
  pin: string
  /** For the new device. */
  name: string
}

interface Request {
  id: string
  address: string
  offeredAtMs: number
  step: keyof typeof STEP_MS
  stepAtMs: number
  confirmation?: Confirmation
  failure?: NestriError | undefined
  /** Ends the gateway's wait. */
  wake?: () => void
}

export class Pairings {
  readonly #now: () => number
  /** Oldest first. */
  readonly #requests = new Map<string, Request>()
  /** When each was entered. There are only 10,000 PINs. */
  readonly #usedPins = new Map<string, number>()

  constructor(now: () => number) {
    this.#now = now
  }

  /** Returns the request's id. At the limit, the site with the most requests loses its oldest. */
  offer(address: string): string {
    const id = newSecret({ random: randomBytes })
    this.#requests.set(id, { id, address, offeredAtMs: this.#now(), step: 'waiting', stepAtMs: this.#now() })
    const waiting = this.#waiting()
    if (waiting.length > MAX_WAITING) {
      const bySite = Map.groupBy(waiting, (request) => networkOf(request.address, 48))
      const [oldest] = [...bySite.values()].reduce((most, site) => (site.length > most.length ? site : most))
      if (oldest !== undefined) this.#drop(oldest)
    }
    return id
  }

  /** The waiting requests: those from `ownAddress` first, then the newest. */
  list(ownAddress: string): PairingView[] {
    // A browser reaches localhost over IPv6, and the gateway has only IPv4.
    const own = ownAddress === '::1' ? '127.0.0.1' : ownAddress
    const waiting = this.#waiting()
    return waiting
      .map(({ id, address, offeredAtMs }) => ({
        id,
        // The last part tells a TV from a phone, but not where somebody lives.
        address: address === own ? address : address.replaceAll(/\w+(?=[.:])/g, '*'),
        isOwnAddress: address === own,
        ...(waiting.some((other) => other.address === address && other.id !== id) && {
          isSharedAddress: true as const,
        }),
        ageSeconds: Math.floor(this.#ageMs(offeredAtMs) / 1_000),
      }))
      .reverse()
      .sort((a, b) => Number(b.isOwnAddress) - Number(a.isOwnAddress))
  }

  /**
   * Spends the PIN, because the other side of an attempt can find it offline. Returns the app's address.
   * @throws {NestriError} ERR_PAIRING_GONE or ERR_PAIRING_PIN_USED
   */
  confirm(id: string, confirmation: Confirmation): string {
    const request = this.#find(id, 'waiting')
    if (this.#ageMs(this.#usedPins.get(confirmation.pin) ?? -Infinity) < USED_PIN_MS)
      throw new NestriError('ERR_PAIRING_PIN_USED')
    this.#usedPins.set(confirmation.pin, this.#now())
    request.confirmation = confirmation
    this.#enter(request, 'confirmed')
    return request.address
  }

  /**
   * Hands the PIN out once. Undefined = nobody has entered it within `AWAIT_PIN_MS`.
   * @throws {NestriError} ERR_PAIRING_GONE
   */
  async awaitPin(id: string): Promise<string | undefined> {
    const request = this.#find(id, 'waiting', 'confirmed')
    if (request.step === 'waiting') {
      this.#enter(request, 'waiting')
      const { promise, resolve } = Promise.withResolvers<void>()
      request.wake = resolve
      using _timer = setTimeout(resolve, AWAIT_PIN_MS).unref()
      await promise
    }
    if (this.#find(id, 'waiting', 'confirmed').step === 'waiting') return undefined
    this.#enter(request, 'proving')
    return request.confirmation?.pin
  }

  /**
   * Runs `addDevice` once for a request whose PIN was handed out, and keeps the outcome.
   * @throws {NestriError} ERR_PAIRING_GONE, or what `addDevice` throws
   */
  async finish(id: string, addDevice: (confirmation: Confirmation) => Promise<void>): Promise<void> {
    const request = this.#find(id, 'proving')
    this.#enter(request, 'finishing')
    try {
      await addDevice(request.confirmation as Confirmation)
    } catch (error) {
      request.failure = error instanceof NestriError ? error : new NestriError('ERR_INTERNAL')
      throw error
    } finally {
      this.#enter(request, 'finished')
    }
  }

  /** Ends an unfinished request, and returns its confirmation if it had one. Repeating it changes nothing. */
  cancel(id: string): Confirmation | undefined {
    const request = this.#open().get(id)
    if (request?.step === 'waiting') this.#drop(request)
    if (request?.step !== 'confirmed' && request?.step !== 'proving') return undefined
    request.failure = new NestriError('ERR_PAIRING_FAILED')
    this.#enter(request, 'finished')
    return request.confirmation
  }

  /**
   * For the person who has confirmed. False = it is still under way.
   * @throws {NestriError} ERR_PAIRING_GONE, or why it has failed
   */
  isPaired(id: string, handle: string): boolean {
    const request = this.#open().get(id)
    if (request?.confirmation?.handle !== handle) throw new NestriError('ERR_PAIRING_GONE')
    if (request.failure !== undefined) throw request.failure
    return request.step === 'finished'
  }

  #enter(request: Request, step: Request['step']): void {
    request.step = step
    request.stepAtMs = this.#now()
    request.wake?.()
  }

  #drop({ id, wake }: Request): void {
    this.#requests.delete(id)
    wake?.()
  }

  #find(id: string, ...steps: Request['step'][]): Request {
    const request = this.#open().get(id)
    if (request === undefined || !steps.includes(request.step)) throw new NestriError('ERR_PAIRING_GONE')
    return request
  }

  #waiting(): Request[] {
    return [...this.#open().values()].filter(({ step }) => step === 'waiting')
  }

  #open(): Map<string, Request> {
    for (const request of this.#requests.values()) {
      const isTooOld = request.step === 'waiting' && this.#ageMs(request.offeredAtMs) >= LIFETIME_MS
      if (isTooOld || this.#ageMs(request.stepAtMs) >= STEP_MS[request.step]) this.#drop(request)
    }
    return this.#requests
  }

  /** A clock that is set back must not keep anything alive. */
  #ageMs(sinceMs: number): number {
    return Math.abs(this.#now() - sinceMs)
  }
}
