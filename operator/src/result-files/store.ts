// SPDX-License-Identifier: Apache-2.0
// The portal's store of testers' files on a cluster. It asks the operator for a pod on their volume, and keeps that pod
// while it is used, because a start takes seconds and `nestri results` reads many files.

import type { ContentRange } from '@nestri/protocol/library'
import { ResultsClient, ResultsRefusal } from './http.ts'

const LINGER_MS = 120_000
/** The pod's own deadline is twice as long. */
const MAX_AGE_MS = 600_000

/** Resolves when `use` has, and then lets the pod go. */
export type WithPod = (
  signal: AbortSignal,
  use: (pod: ConstructorParameters<typeof ResultsClient>[0]) => Promise<void>,
) => Promise<void>

interface Lease {
  client: Promise<ResultsClient>
  end: () => void
  users: number
  startedMs: number
  timer?: NodeJS.Timeout
}

export class ClusterResultStore implements Disposable {
  readonly #withPod: WithPod
  readonly #closed = new AbortController()
  #lease: Lease | undefined

  constructor(withPod: WithPod) {
    this.#withPod = withPod
  }

  async put(session: string, content: () => AsyncIterable<Buffer>): Promise<void> {
    await this.#use(async (client) => await client.put(session, content))
  }

  async read(range: ContentRange, use: (chunks: AsyncIterable<Buffer>) => Promise<void>): Promise<boolean> {
    // What has begun to reach the reader cannot be repeated, and their leaving says nothing about the pod.
    const useOnce = async (chunks: AsyncIterable<Buffer>): Promise<void> =>
      await use(chunks).catch((cause: unknown) => {
        throw new ResultsRefusal('the download was interrupted', { cause })
      })
    return await this.#use(async (client) => await client.read(range, useOnce))
  }

  async retain(sessions: readonly string[]): Promise<string[]> {
    return await this.#use(async (client) => await client.retain(sessions))
  }

  [Symbol.dispose](): void {
    this.#closed.abort(new Error('the portal is shutting down'))
    this.#lease?.end()
  }

  /** A pod that was evicted meanwhile is replaced once. */
  async #use<T>(work: (client: ResultsClient) => Promise<T>, mayRetry = true): Promise<T> {
    this.#closed.signal.throwIfAborted()
    if (this.#lease && performance.now() - this.#lease.startedMs > MAX_AGE_MS) this.#retire(this.#lease)
    const lease = (this.#lease ??= this.#open())
    let hasStarted = false
    lease.users++
    clearTimeout(lease.timer)
    try {
      const client = await lease.client
      hasStarted = true
      return await work(client)
    } catch (error) {
      if (error instanceof ResultsRefusal) throw error
      this.#retire(lease)
      if (!hasStarted || !mayRetry) throw error
    } finally {
      lease.users--
      if (lease !== this.#lease) this.#retire(lease)
      else if (lease.users === 0) lease.timer = setTimeout(() => this.#retire(lease), LINGER_MS).unref()
    }
    return await this.#use(work, false)
  }

  #open(): Lease {
    const [client, end] = [Promise.withResolvers<ResultsClient>(), Promise.withResolvers<void>()]
    this.#withPod(this.#closed.signal, async (pod) => {
      client.resolve(new ResultsClient(pod))
      await end.promise
    }).catch(client.reject)
    return { client: client.promise, end: end.resolve, users: 0, startedMs: performance.now() }
  }

  /** It gets no new users, and ends with its last one. */
  #retire(lease: Lease): void {
    if (this.#lease === lease) this.#lease = undefined
    if (lease.users === 0) lease.end()
  }
}
