// SPDX-License-Identifier: Apache-2.0
// Keeps a sink equal to what the API server holds: the initial state by a streaming list (KEP-3157) or by pages, then a
// watch that is opened again from where it ended, and a new list where the server no longer remembers that place.

import { pause, systemClock } from '@nestri/runtime'
import type { Clock, Logger } from '@nestri/runtime'
import type { PagingClient, Selection } from './client.ts'
import { ApiError, ConnectionError, isExpired } from './errors.ts'
import type { KubeMetrics } from './metrics.ts'
import { keyOf, keyText } from './objects.ts'
import type { KubeObject, ResourceType } from './objects.ts'
import { collectionPath, withQuery } from './paths.ts'
import type { Transport } from './transport.ts'
import { Slice, watchEvents } from './watch-stream.ts'
import type { WatchEvent } from './watch-stream.ts'

/** Where the state goes. */
export interface ReflectorSink<T extends KubeObject> {
  /** Makes of an object what is kept of it, as soon as it is read: the rest then dies young. */
  prepare: (object: T) => T
  /** The whole state, by key text. Awaited before anything else is told. */
  replace: (objects: ReadonlyMap<string, T>) => Promise<void>
  /** An object was added or changed. */
  set: (object: T) => void
  /** An object is gone; this was its last state. */
  delete: (object: T) => void
  /** The cluster does not serve this resource now, or not to this user. */
  notServed: () => void
}

export interface ReflectorOptions<T extends KubeObject> extends Selection {
  type: ResourceType<T>
  client: PagingClient
  transport: Transport
  metrics: KubeMetrics
  log: Logger
  sink: ReflectorSink<T>
  /** Ask for the initial state as a stream; false = by pages. */
  streamingList?: boolean
  /** Longest silence of a watch, in ms. The server sends a bookmark about every minute. */
  idleMs?: number
  clock?: Clock
  random?: () => number
}

const IDLE_MS = 150_000
const HEADERS_TIMEOUT_MS = 30_000
/** The server ends a watch after a random time in this range, so that watches spread over its replicas again. */
const WATCH_SECONDS = { min: 300, max: 600 }
const BACKOFF = { baseMs: 800, maxMs: 30_000, resetMs: 120_000 }
/** How often a resource is asked for that the cluster does not serve. */
const NOT_SERVED_MS = 60_000
/** A watch that ends sooner than this has failed: opening it again at once would not end. */
const SHORT_WATCH_MS = 1_000
const INITIAL_EVENTS_END = 'k8s.io/initial-events-end'

/** One list-and-watch loop. */
export class Reflector<T extends KubeObject> {
  readonly #options: ReflectorOptions<T>
  readonly #clock: Clock
  readonly #random: () => number
  readonly #resource: string
  /** Where to go on watching; undefined = the state must be listed first. */
  #resourceVersion: string | undefined
  #streamingList: boolean
  /** The last streaming list failed, for whatever reason: the next list is by pages. */
  #hasStreamFailed = false
  #failures = 0
  #lastFailureMs = -Infinity

  constructor(options: ReflectorOptions<T>) {
    this.#options = options
    this.#clock = options.clock ?? systemClock
    this.#random = options.random ?? Math.random
    this.#resource = options.type.plural
    this.#streamingList = options.streamingList ?? true
  }

  /** Runs until `signal` aborts; whatever fails is tried again. */
  async run(signal: AbortSignal): Promise<void> {
    const { metrics } = this.#options
    const resource = this.#resource
    metrics.watchConnected.inc({ resource }, 0)
    while (!signal.aborted) {
      try {
        await this.#listAndWatch(signal)
      } catch (error) {
        if (signal.aborted) break
        await pause(this.#waitAfter(error), signal)
      }
      metrics.watchReconnects.inc({ resource })
    }
  }

  async #listAndWatch(signal: AbortSignal): Promise<void> {
    if (this.#resourceVersion === undefined && (!this.#streamingList || this.#hasStreamFailed)) {
      await this.#listByPages(signal)
      this.#hasStreamFailed = false
    }
    try {
      await this.#watch(signal, this.#resourceVersion === undefined)
    } catch (error) {
      // A server whose etcd cannot stream a list answers 500, and relies on clients to fall back after any error.
      this.#hasStreamFailed = this.#resourceVersion === undefined
      throw error
    }
  }

  async #listByPages(signal: AbortSignal): Promise<void> {
    const { client, type, sink } = this.#options
    const objects = new Map<string, T>()
    const slice = new Slice()
    let next = ''
    let resourceVersion = ''
    do {
      const page = await client.listPage(type, this.#options, { next, signal })
      for (const object of page.items) objects.set(keyText(keyOf(object)), sink.prepare(object))
      resourceVersion = page.resourceVersion
      next = page.next
      await slice.pauseWhenLong()
    } while (next !== '')
    await sink.replace(objects)
    this.#resourceVersion = resourceVersion
  }

  /** @param initial whether the stream shall begin with the whole state */
  async #watch(signal: AbortSignal, initial: boolean): Promise<void> {
    const { transport, metrics } = this.#options
    const resource = this.#resource
    const chunks = await transport.stream(
      {
        method: 'GET',
        path: this.#watchPath(initial),
        verb: 'watch',
        timeoutMs: HEADERS_TIMEOUT_MS,
        maxBytes: 1024 * 1024,
        signal,
      },
      this.#options.idleMs ?? IDLE_MS,
    )
    metrics.watchConnected.inc({ resource })
    try {
      await this.#readWatch(chunks, initial)
    } finally {
      metrics.watchConnected.dec({ resource })
    }
  }

  async #readWatch(chunks: AsyncIterable<Buffer>, initial: boolean): Promise<void> {
    const { metrics } = this.#options
    const resource = this.#resource
    const startMs = this.#clock.monotonicMs()
    let pending: Map<string, T> | undefined = initial ? new Map() : undefined
    for await (const event of watchEvents<T>(chunks)) {
      metrics.watchLastEvent.set({ resource }, this.#clock.unixMs() / 1000)
      if (pending === undefined) this.#take(event)
      else if (await this.#takeInitial(event, pending)) pending = undefined
    }
    if (pending !== undefined) throw cut('the stream ended before the initial list was complete')
    if (this.#clock.monotonicMs() - startMs < SHORT_WATCH_MS) throw cut('the watch ended immediately')
  }

  #watchPath(initial: boolean): string {
    const { type, namespace = '', labelSelector, fieldSelector } = this.#options
    const { min, max } = WATCH_SECONDS
    return withQuery(collectionPath(type, namespace), {
      watch: true,
      allowWatchBookmarks: true,
      labelSelector,
      fieldSelector,
      timeoutSeconds: Math.floor(min + (max - min) * this.#random()),
      resourceVersion: initial ? undefined : this.#resourceVersion,
      sendInitialEvents: initial ? true : undefined,
      resourceVersionMatch: initial ? 'NotOlderThan' : undefined,
    })
  }

  /** Returns true once the state is complete. */
  async #takeInitial({ type, object }: WatchEvent<T>, pending: Map<string, T>): Promise<boolean> {
    if (type === 'BOOKMARK') {
      if (object.metadata.annotations?.[INITIAL_EVENTS_END] !== 'true') return false
      await this.#options.sink.replace(pending)
      this.#resourceVersion = object.metadata.resourceVersion
      return true
    }
    const key = keyText(keyOf(object))
    if (type === 'DELETED') pending.delete(key)
    else pending.set(key, this.#options.sink.prepare(object))
    return false
  }

  #take({ type, object }: WatchEvent<T>): void {
    const { sink } = this.#options
    const { resourceVersion } = object.metadata
    if (resourceVersion === undefined) return
    if (!isNewer(resourceVersion, this.#resourceVersion)) {
      // A bookmark that goes back in time comes from a database that was restored: what is cached may never have been.
      if (type === 'BOOKMARK' && resourceVersion !== this.#resourceVersion) throw new ApiError(410, RESTORED)
      return
    }
    this.#resourceVersion = resourceVersion
    if (type === 'BOOKMARK') return
    if (type === 'DELETED') sink.delete(sink.prepare(object))
    else sink.set(sink.prepare(object))
  }

  /** Notes the failure and says how long to wait, in ms. */
  #waitAfter(error: unknown): number {
    const { log, sink } = this.#options
    const resource = this.#resource
    if (isExpired(error)) {
      log.info({ resource }, 'the watch is too old, listing again')
      const mayBeResumed = this.#resourceVersion !== undefined
      this.#resourceVersion = undefined
      const waitMs = this.#backoffMs(error)
      // A list costs the server much: one that is of no use either is not followed by another at once.
      return mayBeResumed && this.#failures === 1 ? 0 : waitMs
    }
    if (this.#refusesStreaming(error)) {
      log.info({ resource }, 'the server has no streaming list, listing by pages')
      this.#streamingList = false
      return 0
    }
    if (error instanceof ApiError && error.status === 404) {
      log.warn({ resource }, 'the cluster does not serve this resource')
      sink.notServed()
      return NOT_SERVED_MS * (0.5 + this.#random())
    }
    // Whoever can do without the resource goes on without it.
    if (error instanceof ApiError && error.status === 403) sink.notServed()
    const waitMs = this.#backoffMs(error)
    log.warn({ resource, err: error, waitMs: Math.round(waitMs) }, 'the watch failed')
    return waitMs
  }

  /** Whether the failure says that this server (before Kubernetes 1.32, or with the feature off) cannot stream a list. */
  #refusesStreaming(error: unknown): boolean {
    if (!this.#streamingList || this.#resourceVersion !== undefined) return false
    if (error instanceof ApiError) return error.status === 400 || error.status === 422
    return error instanceof ConnectionError && error.code === 'STALLED'
  }

  /** Exponential with full jitter, from the start again after a while without failures. */
  #backoffMs(error: unknown): number {
    const nowMs = this.#clock.monotonicMs()
    if (nowMs - this.#lastFailureMs > BACKOFF.resetMs) this.#failures = 0
    this.#lastFailureMs = nowMs
    const ceilingMs = Math.min(BACKOFF.maxMs, BACKOFF.baseMs * 2 ** Math.min(this.#failures, 10))
    this.#failures += 1
    const retryAfterMs = error instanceof ApiError ? (error.retryAfterSeconds ?? 0) * 1000 : 0
    return Math.max(retryAfterMs, ceilingMs * this.#random())
  }
}

/**
 * Whether a resourceVersion follows another in one stream. They are decimal numbers beyond the safe integers (KEP-5504);
 * what is not is taken as newer.
 */
export function isNewer(version: string, than: string | undefined): boolean {
  if (than === undefined || !DECIMAL.test(version) || !DECIMAL.test(than)) return version !== than
  return version.length === than.length ? version > than : version.length > than.length
}

const RESTORED = { reason: 'Expired', message: 'the server returned an older resource version' }
const DECIMAL = /^[1-9][0-9]*$/

function cut(what: string): ConnectionError {
  return new ConnectionError(what, { code: 'TRUNCATED', sent: true })
}
