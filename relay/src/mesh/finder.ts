// SPDX-License-Identifier: Apache-2.0
// Dials configured, remembered and discovered relays until each is connected, and redials after a disconnect.

import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { peerOf } from './addresses.ts'
import { afterFailure, afterSuccess, freshTarget, isDue } from './targets.ts'
import type { Target } from './targets.ts'

/** Where we heard of a relay: how long it is worth looking for it. */
const SOURCES: Readonly<Record<'configured' | 'known' | 'found', Pick<Target, 'maxWaitMs' | 'maxFailures'>>> = {
  /** By a setting or a name of the cluster: it must be there some day. */
  configured: { maxWaitMs: 15_000, maxFailures: Number.POSITIVE_INFINITY },
  /** It was connected once. */
  known: { maxWaitMs: 60_000, maxFailures: Number.POSITIVE_INFINITY },
  /** It answered on the network, or another relay spoke of it. */
  found: { maxWaitMs: 15_000, maxFailures: 8 },
}

const POLL_MS = 250
/**
 * Two relays that hear of each other, or lose each other, at the same moment would both dial. The one with the greater peer
 * id gives the other so many ms, so that one connection comes of it.
 */
const DIAL_DELAY_MS = 1_500
const DIAL_MS = 10_000
const MAX_DIALS = 16
const MAX_TARGETS = 256
const MAX_ADDRESSES = 16

export interface FinderOptions {
  /** Our peer id. */
  self: string
  /** Connects to whoever answers at one of `addresses`; resolves with its peer id, which may be our own. */
  dial: (addresses: readonly string[], signal: AbortSignal) => Promise<string>
  /** Whether relay `peer` needs no dialling: it is connected, or it is us. */
  isThere: (peer: string) => boolean
  /** Whether `error` says that one of both ends is no member. */
  isRefusal: (error: unknown) => boolean
  log: Logger
}

export class Finder implements Disposable {
  readonly #options: FinderOptions
  readonly #targets = new Map<string, Target>()
  readonly #dialling = new Set<string>()
  readonly #closing = new AbortController()
  readonly #timer: NodeJS.Timeout

  constructor(options: FinderOptions) {
    this.#options = options
    this.#timer = setInterval(() => this.#poll(), POLL_MS)
  }

  /** Looks for a relay from now on. `key` names it: addresses that are added under the same key come before older ones. */
  want(key: string, addresses: readonly string[], source: keyof typeof SOURCES): void {
    const before = this.#targets.get(key)
    if (addresses.length === 0 || (before === undefined && this.#targets.size >= MAX_TARGETS)) return
    const peer = addresses.map(peerOf).find((id) => id !== undefined)
    const all = [...new Set([...addresses, ...(before?.addresses ?? [])])].slice(0, MAX_ADDRESSES)
    const dueMs = source === 'found' ? this.#dialDelay(peer) : 0
    this.#targets.set(key, freshTarget({ addresses: all, peer, dueMs, ...SOURCES[source] }, before))
  }

  /** Notes that relay `peer` is at `addresses`: a place of a setting or a name may be one of them. */
  met(peer: string, addresses: readonly string[]): void {
    const endpoints = new Set(addresses.map((address) => address.replace(/\/p2p\/\w+$/, '')))
    for (const [key, target] of this.#targets) {
      const isThere = target.peer === undefined && target.addresses.some((address) => endpoints.has(address))
      if (isThere) this.#targets.set(key, afterSuccess(target, peer))
    }
  }

  /** Notes that the last connection to relay `peer` is gone. */
  lost(peer: string): void {
    const dueMs = this.#dialDelay(peer)
    for (const [key, target] of this.#targets) if (target.peer === peer) this.#targets.set(key, { ...target, dueMs })
  }

  /** Looks no longer for the relay of `key`. */
  forget(key: string): void {
    this.#targets.delete(key)
  }

  /** Addresses under which relay `peer` may be. */
  addressesOf(peer: string): string[] {
    return [...this.#targets.values()].filter((target) => target.peer === peer).flatMap(({ addresses }) => addresses)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    this.#closing.abort()
  }

  #dialDelay(peer: string | undefined): number {
    return peer !== undefined && this.#options.self > peer ? performance.now() + DIAL_DELAY_MS : 0
  }

  #poll(): void {
    const nowMs = performance.now()
    for (const [key, target] of this.#targets) {
      if (this.#dialling.size >= MAX_DIALS) return
      if (!this.#dialling.has(key) && isDue(target, this.#options.isThere, nowMs)) void this.#dial(key, target)
    }
  }

  async #dial(key: string, target: Target): Promise<void> {
    const { dial, isRefusal, log } = this.#options
    const { addresses } = target
    this.#dialling.add(key)
    try {
      const peer = await dial(addresses, AbortSignal.any([this.#closing.signal, AbortSignal.timeout(DIAL_MS)]))
      this.#change(key, (current) => afterSuccess(current, peer))
    } catch (error) {
      log.debug({ addresses, reason: messageOf(error) }, 'relay could not be reached')
      this.#change(key, (current) => afterFailure(current, isRefusal(error), performance.now(), Math.random()))
    } finally {
      this.#dialling.delete(key)
    }
  }

  /** Changes a target that may have been replaced or forgotten meanwhile. */
  #change(key: string, change: (target: Target) => Target | undefined): void {
    const current = this.#targets.get(key)
    const next = current && change(current)
    if (next === undefined) this.#targets.delete(key)
    else this.#targets.set(key, next)
  }
}
