// SPDX-License-Identifier: Apache-2.0
// A cache of one resource: a reflector fills the store, handlers are told what was and what is.

import type { Clock, Logger } from '@nestri/runtime'
import { unlessAborted } from './abort.ts'
import type { PagingClient, Selection } from './client.ts'
import type { ChangeHandler, Indexer, Informer } from './contract.ts'
import type { KubeMetrics } from './metrics.ts'
import type { KubeObject, ObjectKey, ResourceType } from './objects.ts'
import { Reflector } from './reflector.ts'
import { Store } from './store.ts'
import type { Change } from './store.ts'
import type { Transport } from './transport.ts'
import { Slice } from './watch-stream.ts'

export interface InformerOptions<T extends KubeObject> extends Selection {
  client: PagingClient
  transport: Transport
  metrics: KubeMetrics
  log: Logger
  type: ResourceType<T>
  indexers?: Readonly<Record<string, Indexer<T>>>
  /** Changes an object before it is stored, as to drop what nobody reads. May change it in place. */
  transform?: (object: T) => T
  /** The cluster may not serve the resource, or refuse it to this user: then it counts as synced and empty. */
  optional?: boolean
  /** Freeze objects to the last field instead of the first two levels: for tests, it costs a millisecond per hundred. */
  deepFreeze?: boolean
  streamingList?: boolean
  /** Longest silence of a watch, in ms. */
  idleMs?: number
  clock?: Clock
  random?: () => number
}

/** An informer that is run by a manager. */
export interface RunnableInformer<T extends KubeObject> extends Informer<T> {
  /** Keeps the cache until `signal` aborts. Call it once. */
  run: (signal: AbortSignal) => Promise<void>
  /** Resolves once `hasSynced`; rejects with the signal's reason. */
  untilSynced: (signal: AbortSignal) => Promise<void>
}

/** Makes an informer; nothing is asked of the server before `run`. */
export function createInformer<T extends KubeObject>(options: InformerOptions<T>): RunnableInformer<T> {
  return new WatchingInformer(options)
}

class WatchingInformer<T extends KubeObject> implements RunnableInformer<T> {
  readonly type: ResourceType<T>
  readonly #options: InformerOptions<T>
  readonly #store: Store<T>
  readonly #reflector: Reflector<T>
  readonly #handlers: ChangeHandler<T>[] = []
  readonly #synced: PromiseWithResolvers<void> = Promise.withResolvers<void>()
  #hasSynced = false

  constructor(options: InformerOptions<T>) {
    this.type = options.type
    this.#options = options
    this.#store = new Store(options.indexers)
    this.#reflector = new Reflector({
      ...options,
      sink: {
        prepare: (object) => this.#prepare(object),
        replace: async (objects) => await this.#replace(objects),
        set: (object) => this.#notifyAll(this.#store.set(object)),
        delete: (object) => this.#notifyAll(this.#store.delete(object)),
        notServed: () => {
          if (options.optional === true) this.#setSynced()
        },
      },
    })
  }

  get hasSynced(): boolean {
    return this.#hasSynced
  }

  get size(): number {
    return this.#store.size
  }

  get(key: ObjectKey): T | undefined {
    return this.#store.get(key)
  }

  list(): Iterable<T> {
    return this.#store.list()
  }

  byIndex(index: string, value: string): readonly T[] {
    return this.#store.byIndex(index, value)
  }

  countByIndex(index: string, value: string): number {
    return this.#store.countByIndex(index, value)
  }

  onChange(handler: ChangeHandler<T>): void {
    for (const object of this.#store.list()) handler(undefined, object)
    this.#handlers.push(handler)
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#reflector.run(signal)
  }

  async untilSynced(signal: AbortSignal): Promise<void> {
    await unlessAborted(this.#synced.promise, signal)
  }

  /** The store changes at once; telling ten thousand changes takes pauses. */
  async #replace(objects: ReadonlyMap<string, T>): Promise<void> {
    const slice = new Slice()
    for (const change of this.#store.replace(objects)) {
      this.#notify(change)
      await slice.pauseWhenLong()
    }
    this.#setSynced()
  }

  #setSynced(): void {
    this.#hasSynced = true
    this.#synced.resolve()
  }

  #prepare(object: T): T {
    const { transform, deepFreeze = false } = this.#options
    // A list by pages still has them. `delete` would turn the rest into a hash table.
    const { managedFields, ...metadata } = object.metadata
    if (managedFields !== undefined) object.metadata = metadata
    const stored = transform === undefined ? object : transform(object)
    return deepFreeze ? frozen(stored) : frozenOutside(stored)
  }

  #notifyAll(changes: readonly Change<T>[]): void {
    for (const change of changes) this.#notify(change)
  }

  #notify({ before, now }: Change<T>): void {
    for (const handler of this.#handlers) {
      try {
        handler(before, now)
      } catch (error) {
        this.#options.log.error({ resource: this.type.plural, err: error }, 'a change handler failed')
      }
    }
  }
}

/** Freezes the object and its first level: what a slip of a reconciler would hit, at a fraction of the cost. */
function frozenOutside<T extends KubeObject>(object: T): T {
  for (const value of Object.values(object)) {
    if (typeof value === 'object' && value !== null) Object.freeze(value)
  }
  return Object.freeze(object)
}

function frozen<T extends object>(object: T): T {
  for (const value of Object.values(object) as unknown[]) {
    if (typeof value === 'object' && value !== null) frozen(value)
  }
  return Object.freeze(object)
}
