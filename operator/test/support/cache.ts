// SPDX-License-Identifier: Apache-2.0
// A cache that a test fills by hand, with the store and the indexes of the real one.

import type { ChangeHandler, Indexer, Informer } from '../../src/kube/contract.ts'
import type { KubeObject, ObjectKey, ResourceType } from '../../src/kube/objects.ts'
import { Store } from '../../src/kube/store.ts'
import type { Change } from '../../src/kube/store.ts'

export class TestCache<T extends KubeObject> implements Informer<T> {
  readonly type: ResourceType<T>
  readonly hasSynced = true
  readonly #store: Store<T>
  readonly #handlers: ChangeHandler<T>[] = []
  #versions = 0

  constructor(type: ResourceType<T>, indexers: Readonly<Record<string, Indexer<T>>> = {}) {
    this.type = type
    this.#store = new Store(indexers)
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

  /** The object was made, or changed. */
  set(object: T): void {
    this.#versions += 1
    const metadata = { ...object.metadata, resourceVersion: String(this.#versions) }
    this.#notify(this.#store.set({ ...object, metadata }))
  }

  delete(object: T): void {
    this.#notify(this.#store.delete(object))
  }

  #notify(changes: readonly Change<T>[]): void {
    for (const { before, now } of changes) for (const handler of this.#handlers) handler(before, now)
  }
}
