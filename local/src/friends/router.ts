// SPDX-License-Identifier: Apache-2.0
// Keeps the relay's ports open in the home's router, and finds the address at which friends reach them.

import { isIPv4 } from 'node:net'
import { NestriError } from '@nestri/protocol'
import { messageOf, privateNetworkOf } from '@nestri/runtime'
import { openGateway } from './gateway.ts'
import { PortTaken } from './mapping.ts'
import type { Gateway, Lease, Mapping } from './mapping.ts'

/** Where friends reach a relay. */
export interface PublicAddress {
  address: string
  pagePort: number
  mediaPort: number
}

export interface RouterOptions {
  /** On this machine. */
  pagePort: number
  mediaPort: number
  /** Whether to ask for 443, which every network lets out, before the page's own number. */
  prefers443: boolean
  /** The public address or name, if the host knows it. It may then have forwarded the ports by hand. */
  address: () => string | undefined
}

type Use = 'page' | 'media' | 'challenge' | 'pair-tcp' | 'pair-udp'

/** A further port that needs one outside number for TCP and UDP. Each refresh of the router updates it. */
export interface PortPair {
  readonly inside: number
  outside?: number | undefined
  /** Why the router has not mapped it. */
  problem?: string | undefined
}

const PAIR: readonly Use[] = ['pair-tcp', 'pair-udp']

/** Another machine of the home may have a port already. The order is fixed, so that links stay the same. */
const OFFSETS = [0, 10, 20, 30]

export class Router implements AsyncDisposable {
  /** Whether the ports are mapped, and not forwarded by hand. */
  hasMapped = false
  /** If the router refuses it, the relay's ports still work. */
  pair: PortPair | undefined
  readonly #options: RouterOptions
  readonly #mapped = new Map<Use, Lease>()
  #pending: Promise<unknown> = Promise.resolve()
  #isBusy = false
  #isClosed = false

  constructor(options: RouterOptions) {
    this.#options = options
  }

  /** The ports as a person would forward them. */
  get ports(): string {
    return `${this.#options.pagePort}/tcp and ${this.#options.mediaPort}/udp`
  }

  /** Whether the ports would stay open after a crash. */
  get isPermanent(): boolean {
    return [...this.#mapped.values()].some(({ isPermanent }) => isPermanent)
  }

  /**
   * Maps the ports, or renews them. A router that has restarted has forgotten them, and may have a new address.
   * @throws {NestriError} ERR_CARRIER_NAT or ERR_NO_ROUTER
   */
  async refresh(): Promise<PublicAddress> {
    const { pagePort, mediaPort } = this.#options
    try {
      const mapped = await this.#talk(async (gateway) => await this.#mapAll(gateway))
      this.hasMapped = true
      return mapped
    } catch (error) {
      const address = this.#options.address()
      // A router that has mapped before is only away.
      if (address !== undefined && !this.hasMapped) return { address, pagePort, mediaPort }
      if (error instanceof NestriError) throw error
      throw new NestriError('ERR_NO_ROUTER', { detail: messageOf(error), ports: this.ports }, { cause: error })
    }
  }

  /** Maps port 80 until the result is disposed of. Rejects if the router refuses. */
  async open80(inside: number): Promise<AsyncDisposable | undefined> {
    if (!this.hasMapped) return undefined
    await this.#talk(async (gateway) => await this.#map(gateway, 'challenge', { protocol: 'tcp', inside }, [80]))
    return { [Symbol.asyncDispose]: async () => await this.#unmap(['challenge']) }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const unmapped = this.#unmap(['page', 'media', 'challenge', ...PAIR])
    this.#isClosed = true
    await unmapped
  }

  /** One conversation at a time, so that nothing is mapped after the last removal. */
  async #talk<T>(work: (gateway: Gateway) => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new Error('the room has ended')
    const result = this.#pending.then(async () => {
      await using gateway = await openGateway()
      if (gateway === undefined) throw new Error('none answers UPnP or NAT-PMP')
      return await work(gateway)
    })
    this.#pending = result.catch(() => undefined)
    this.#isBusy = true
    return await result.finally(() => (this.#isBusy = false))
  }

  async #mapAll(gateway: Gateway): Promise<PublicAddress> {
    const { pagePort, mediaPort, prefers443 } = this.#options
    const known = this.#options.address()
    const isPublic = isIPv4(gateway.address) && privateNetworkOf(gateway.address) === undefined
    if (!isPublic && known === undefined)
      throw this.hasMapped ? new Error('the router has lost its public address') : new NestriError('ERR_CARRIER_NAT')
    const near = (port: number): number[] => OFFSETS.map((offset) => port + offset)
    const forPage = [...(prefers443 ? [443] : []), ...near(pagePort)]
    const reached = {
      address: known ?? gateway.address,
      pagePort: await this.#map(gateway, 'page', { protocol: 'tcp', inside: pagePort }, forPage),
      mediaPort: await this.#map(gateway, 'media', { protocol: 'udp', inside: mediaPort }, near(mediaPort)),
    }
    if (this.pair !== undefined) await this.#mapPair(gateway, this.pair)
    return reached
  }

  async #mapPair(gateway: Gateway, pair: PortPair): Promise<void> {
    const { inside } = pair
    for (const offset of OFFSETS) {
      try {
        const outside = await this.#map(gateway, 'pair-tcp', { protocol: 'tcp', inside }, [inside + offset])
        if ((await this.#map(gateway, 'pair-udp', { protocol: 'udp', inside }, [outside])) === outside) {
          pair.outside = outside
          pair.problem = undefined
          return
        }
        pair.problem = 'it grants TCP and UDP only under different numbers'
      } catch (error) {
        pair.problem = messageOf(error)
        // Only a renewal has failed. Apps have stored the number, so it stays.
        if (PAIR.every((use) => this.#mapped.has(use))) return
      }
      pair.outside = undefined
      await this.#release(gateway, PAIR)
    }
  }

  async #map(gateway: Gateway, use: Use, port: Omit<Mapping, 'outside'>, choices: readonly number[]): Promise<number> {
    const kept = await this.#renew(gateway, use)
    if (kept !== undefined) return kept
    let reason = 'it grants only other ports'
    for (const wanted of choices) {
      try {
        const mapping = await gateway.map({ ...port, outside: wanted })
        // A port below 1024 is wanted for its number.
        if (mapping.outside === wanted || wanted >= 1024) {
          this.#mapped.set(use, mapping)
          return mapping.outside
        }
        await gateway.unmap(mapping)
      } catch (error) {
        reason = messageOf(error)
      }
    }
    throw new Error(`it refuses port ${choices.at(0)} (${reason})`)
  }

  /** Another port breaks the links, so one is given up only if somebody else has it. */
  async #renew(gateway: Gateway, use: Use): Promise<number | undefined> {
    const held = this.#mapped.get(use)
    if (held === undefined) return undefined
    try {
      const lease = await gateway.map(held)
      if (lease.outside === held.outside) {
        this.#mapped.set(use, lease)
        return lease.outside
      }
      await gateway.unmap(lease)
    } catch (error) {
      if (!(error instanceof PortTaken))
        throw new Error(`it refuses port ${held.outside} (${messageOf(error)})`, { cause: error })
    }
    this.#mapped.delete(use)
    return undefined
  }

  async #release(gateway: Gateway, uses: readonly Use[]): Promise<void> {
    for (const [use, mapping] of this.#mapped) {
      if (uses.includes(use) && this.#mapped.delete(use)) await gateway.unmap(mapping).catch(() => undefined)
    }
  }

  /** If the router is away, the leases run out. */
  async #unmap(uses: readonly Use[]): Promise<void> {
    const remove = async (gateway: Gateway): Promise<void> => await this.#release(gateway, uses)
    if (this.#mapped.size > 0 || this.#isBusy) await this.#talk(remove).catch(() => undefined)
  }
}
