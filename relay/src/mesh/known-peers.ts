// SPDX-License-Identifier: Apache-2.0
// Stores previously connected relays and their working addresses in a file, so that the relay finds them after a
// restart. The file is only a cache: a corrupt one is ignored.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { messageOf, replaceFile } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'

const MAX_PEERS = 64
const MAX_ADDRESSES = 8
/** A relay that was not seen for so long is forgotten, in ms: 7 days. */
const FORGET_MS = 7 * 24 * 3_600_000
/** Changes are written together, at most so often, in ms. */
const WRITE_MS = 500

const knownPeer = v.object({
  id: v.pipe(v.string(), v.maxLength(128)),
  addresses: v.pipe(v.array(v.pipe(v.string(), v.maxLength(256))), v.maxLength(MAX_ADDRESSES)),
  seenAt: v.pipe(v.number(), v.integer(), v.minValue(0)),
})
const peerFile = v.object({ peers: v.pipe(v.array(knownPeer), v.maxLength(MAX_PEERS)) })

/** A relay that was connected once. */
export interface KnownPeer {
  readonly id: string
  /** Multiaddrs: those that worked, and those that it announced. */
  readonly addresses: readonly string[]
  /** When it was connected last, Unix ms. */
  readonly seenAt: number
}

/** `peers` with what is new about one of them, without those that were not seen for long. Pure. */
export function rememberPeer(peers: readonly KnownPeer[], update: KnownPeer): readonly KnownPeer[] {
  const before = peers.find(({ id }) => id === update.id)
  const addresses = [...new Set([...update.addresses, ...(before?.addresses ?? [])])].slice(0, MAX_ADDRESSES)
  return [{ ...update, addresses }, ...peers.filter(({ id }) => id !== update.id)]
    .filter(({ seenAt }) => update.seenAt - seenAt < FORGET_MS)
    .slice(0, MAX_PEERS)
}

export class KnownPeers implements AsyncDisposable {
  readonly #file: string
  readonly #log: Logger
  #peers: readonly KnownPeer[]
  #timer: NodeJS.Timeout | undefined
  #writing: Promise<void> = Promise.resolve()

  private constructor(file: string, peers: readonly KnownPeer[], log: Logger) {
    this.#file = file
    this.#peers = peers
    this.#log = log
  }

  static async open(folder: string, log: Logger): Promise<KnownPeers> {
    const file = join(folder, 'peerstore.json')
    return new KnownPeers(file, await readPeers(file, log), log)
  }

  get all(): readonly KnownPeer[] {
    return this.#peers
  }

  /** Notes that relay `id` is connected, and addresses under which it can be reached. */
  remember(id: string, addresses: readonly string[]): void {
    this.#peers = rememberPeer(this.#peers, { id, addresses: addresses.slice(0, MAX_ADDRESSES), seenAt: Date.now() })
    this.#timer ??= setTimeout(() => this.#write(), WRITE_MS)
  }

  /** Writes what is not written yet. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#timer !== undefined) this.#write()
    await this.#writing
  }

  #write(): void {
    clearTimeout(this.#timer)
    this.#timer = undefined
    const text = `${JSON.stringify({ peers: this.#peers })}\n`
    this.#writing = this.#writing
      .then(() => replaceFile(this.#file, text))
      .catch((error: unknown) => {
        this.#log.debug({ file: this.#file, reason: messageOf(error) }, 'the list of known relays could not be saved')
      })
  }
}

async function readPeers(file: string, log: Logger): Promise<readonly KnownPeer[]> {
  try {
    return v.parse(peerFile, JSON.parse(await readFile(file, 'utf8'))).peers
  } catch (error) {
    const missing = error instanceof Error && 'code' in error && error.code === 'ENOENT'
    if (!missing) log.warn({ file, reason: messageOf(error) }, 'the list of known relays is ignored')
    return []
  }
}
