// SPDX-License-Identifier: Apache-2.0
// What controllers are written against: a client, caches, a queue with workers, and events. The implementations beside
// this file follow client-go and controller-runtime; tests may stand in with anything that fits.

import type { Logger } from '@nestri/runtime'
import type { KubeObject, ObjectKey, ResourceType } from './objects.ts'

/** What is sent in a server-side apply: identity, and the fields that the manager owns. Status is sent apart. */
export type Applied = { apiVersion: string; kind: string; metadata: { name: string; namespace?: string } } & object

export interface DeleteOptions {
  /** Delete only this incarnation; another uid is 409. */
  uid?: string
  /** Delete only this state; another one is 409. */
  resourceVersion?: string
  gracePeriodSeconds?: number
  propagation?: 'Background' | 'Foreground' | 'Orphan'
  signal?: AbortSignal
}

/** Requests to the API server. Refusals are ApiError; 429 and 5xx are repeated within the verb's deadline. */
export interface KubeClient {
  /** The object, or undefined where there is none. */
  get: <T extends KubeObject>(type: ResourceType<T>, key: ObjectKey, signal?: AbortSignal) => Promise<T | undefined>
  /** All objects of a namespace ('' = of all), page by page. */
  list: <T extends KubeObject>(
    type: ResourceType<T>,
    options?: { namespace?: string; labelSelector?: string; fieldSelector?: string; signal?: AbortSignal },
  ) => Promise<T[]>
  /** With `dryRun`, it stores nothing, and returns what the API server would have stored. */
  create: <T extends KubeObject>(
    type: ResourceType<T>,
    object: Applied,
    signal?: AbortSignal,
    query?: { dryRun: 'All' },
  ) => Promise<T>
  /** Server-side apply as `nestri-operator`, with force (KEP-555). */
  apply: <T extends KubeObject>(type: ResourceType<T>, object: Applied, signal?: AbortSignal) => Promise<T>
  /** Server-side apply of /status as `nestri-operator-status`, with force. */
  applyStatus: <T extends KubeObject>(
    type: ResourceType<T>,
    object: Applied & { status: object },
    signal?: AbortSignal,
  ) => Promise<T>
  /** JSON merge patch (RFC 7386); with `metadata.resourceVersion` inside it is an optimistic lock. */
  mergePatch: <T extends KubeObject>(
    type: ResourceType<T>,
    key: ObjectKey,
    patch: object,
    signal?: AbortSignal,
  ) => Promise<T>
  /** Deletes; an absent object is fine. */
  delete: (type: ResourceType, key: ObjectKey, options?: DeleteOptions) => Promise<void>
  /** Plural names of the resources of a group version, or undefined where the cluster does not serve it. */
  discover: (groupVersion: string, signal?: AbortSignal) => Promise<readonly string[] | undefined>
}

/** Called with what was and what is; undefined = not there. Must only enqueue: it never throws and never waits. */
export type ChangeHandler<T> = (before: T | undefined, now: T | undefined) => void

/** Derives the index values of an object. */
export type Indexer<T> = (object: T) => readonly string[]

/** A cache of one resource, kept by list and watch. Objects in it are frozen: copy before changing. */
export interface Informer<T extends KubeObject> {
  readonly type: ResourceType<T>
  /** True once the first list is complete. */
  readonly hasSynced: boolean
  get: (key: ObjectKey) => T | undefined
  list: () => Iterable<T>
  /** Number of objects. */
  readonly size: number
  /** Objects whose index `index` has `value`. The index must have been named when the informer was made. */
  byIndex: (index: string, value: string) => readonly T[]
  /** How many these are, in constant time. */
  countByIndex: (index: string, value: string) => number
  /** A handler that comes late is told of everything that is there. */
  onChange: (handler: ChangeHandler<T>) => void
}

/** Asks for another reconcile after a time; undefined = when something changes. */
export type ReconcileResult = { requeueAfterMs: number } | undefined

export interface ReconcileContext {
  signal: AbortSignal
  log: Logger
}

/** Reconciles one object. If it throws, it is retried with back-off. */
export type Reconcile = (key: ObjectKey, context: ReconcileContext) => Promise<ReconcileResult>

/** What a watch wants of a controller. */
export interface Enqueue {
  /**
   * Wants `key` reconciled.
   * @param options.priority higher first; 0 = something changed, -100 = it was only listed at the start
   * @param options.afterMs not before this time
   */
  enqueue: (key: ObjectKey, options?: { priority?: number; afterMs?: number }) => void
}

/** What is told to the user in `kubectl describe`; aggregated and rate-limited like client-go's. */
export interface EventRecorder {
  record: (regarding: KubeObject, event: RecordedEvent) => void
}

export interface RecordedEvent {
  type: 'Normal' | 'Warning'
  /** CamelCase, stable. */
  reason: string
  /** What the operator did or tried, CamelCase. */
  action: string
  /** One sentence, at most 1 KiB. */
  note: string
}
