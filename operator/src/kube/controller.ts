// SPDX-License-Identifier: Apache-2.0
// Workers that reconcile keys of a queue: time limits, failures kept apart, back-off, and a shutdown that lets what runs
// finish. Metrics have controller-runtime's names.

import { messageOf, systemClock, untilAborted } from '@nestri/runtime'
import type { Clock, Logger } from '@nestri/runtime'
import type { Enqueue, Informer, Reconcile, ReconcileResult } from './contract.ts'
import { FencedError, isConflict } from './errors.ts'
import type { KubeMetrics } from './metrics.ts'
import { keyOf, keyText } from './objects.ts'
import type { KubeObject, ObjectKey } from './objects.ts'
import { Slice } from './watch-stream.ts'
import { PRIORITY_CHANGE, PRIORITY_LISTED, WorkQueue } from './work-queue.ts'
import type { QueueObserver, Timers } from './work-queue.ts'

export interface ControllerOptions {
  /** Lower-case word: label of the metrics and of the log. */
  name: string
  reconcile: Reconcile
  metrics: KubeMetrics
  log: Logger
  /** Keys that are reconciled at once. */
  workers?: number
  /** After this the context's signal aborts, in ms. */
  reconcileTimeoutMs?: number
  /** At a shutdown: time for what runs, in ms. */
  drainMs?: number
  backoff?: { baseMs: number; maxMs: number }
  clock?: Clock
  timers?: Timers
}

/** Reconciles objects of one kind. */
export interface Controller extends Enqueue {
  readonly name: string
  /**
   * Wants the keys reconciled that a change of an object concerns; those of what there is when it begins to run come
   * behind changes.
   * @param toKeys keys by an object as it was or as it is; by default its own
   */
  watch: <T extends KubeObject>(informer: Informer<T>, toKeys?: (object: T) => Iterable<ObjectKey>) => void
  /**
   * Works until `signal` aborts and what then runs has finished, or `drainMs` are over. What was enqueued before is
   * forgotten: it begins with all that the watched caches hold.
   */
  run: (signal: AbortSignal) => Promise<void>
}

type Result = 'success' | 'error' | 'requeue_after'

const WORKERS = 4
const RECONCILE_TIMEOUT_MS = 60_000
const DRAIN_MS = 20_000

/** Makes a controller; it works once it is run. */
export function createController(options: ControllerOptions): Controller {
  return new QueueController(options)
}

class QueueController implements Controller {
  readonly name: string
  readonly #options: ControllerOptions
  readonly #queue: WorkQueue
  readonly #clock: Clock
  /** Aborts when a shutdown waits no longer. */
  readonly #abandon = new AbortController()
  /** Enqueue what the watched caches hold. */
  readonly #listings: (() => Promise<void>)[] = []
  #runs = false

  constructor(options: ControllerOptions) {
    const { name, metrics, clock = systemClock, timers, backoff } = options
    this.name = name
    this.#options = options
    this.#clock = clock
    this.#queue = new WorkQueue({
      clock,
      observer: queueObserver(name, metrics),
      ...(timers === undefined ? {} : { timers }),
      ...(backoff === undefined ? {} : { backoff }),
    })
    metrics.watchQueue(name, () => this.#queue.times())
    metrics.maxConcurrent.set({ controller: name }, options.workers ?? WORKERS)
    metrics.activeWorkers.set({ controller: name }, 0)
  }

  enqueue(key: ObjectKey, { priority, afterMs }: { priority?: number; afterMs?: number } = {}): void {
    // A replica that waits for its turn would otherwise remember every object that ever was.
    if (!this.#runs) return
    this.#queue.add(keyText(key), {
      ...(priority === undefined ? {} : { priority }),
      ...(afterMs === undefined ? {} : { afterMs }),
    })
  }

  watch<T extends KubeObject>(
    informer: Informer<T>,
    toKeys: (object: T) => Iterable<ObjectKey> = (object) => [keyOf(object)],
  ): void {
    informer.onChange((before, now) => {
      const priority = informer.hasSynced ? PRIORITY_CHANGE : PRIORITY_LISTED
      // What an object pointed at before is concerned as well.
      for (const object of [before, now]) {
        if (object !== undefined) for (const key of toKeys(object)) this.enqueue(key, { priority })
      }
    })
    this.#listings.push(async () => {
      const slice = new Slice()
      for (const object of informer.list()) {
        try {
          for (const key of toKeys(object)) this.enqueue(key, { priority: PRIORITY_LISTED })
        } catch (error) {
          // As in a handler of changes: one odd object must not keep the others waiting.
          this.#options.log.error({ controller: this.name, err: error }, 'cannot enqueue an object')
        }
        await slice.pauseWhenLong()
      }
    })
  }

  async run(signal: AbortSignal): Promise<void> {
    const { workers = WORKERS, drainMs = DRAIN_MS, log } = this.#options
    const onAbort = (): void => this.#queue.shutDown()
    signal.addEventListener('abort', onAbort, { once: true })
    if (signal.aborted) onAbort()
    this.#runs = true
    const running = Promise.all([
      ...this.#listings.map(async (list) => await list()),
      ...Array.from({ length: workers }, async () => await this.#work()),
    ])
    await untilAborted(signal)
    const late = setTimeout(() => {
      log.warn({ controller: this.name, running: this.#queue.processing }, 'reconciles did not finish in time')
      this.#abandon.abort(new Error('shutting down'))
    }, drainMs)
    await Promise.race([running, untilAborted(this.#abandon.signal)])
    clearTimeout(late)
  }

  async #work(): Promise<void> {
    const { metrics } = this.#options
    const label = { controller: this.name }
    for (let taken = await this.#queue.take(); taken !== undefined; taken = await this.#queue.take()) {
      metrics.activeWorkers.inc(label)
      const result = await this.#reconcile(taken.key, taken.priority)
      metrics.activeWorkers.dec(label)
      metrics.reconciles.inc({ ...label, result })
      this.#queue.done(taken.key)
    }
  }

  async #reconcile(key: string, priority: number): Promise<Result> {
    const startMs = this.#clock.monotonicMs()
    try {
      const result = await this.#bounded(key)
      this.#queue.forget(key)
      if (result === undefined) return 'success'
      this.#queue.add(key, { priority, afterMs: Math.max(1, result.requeueAfterMs) })
      return 'requeue_after'
    } catch (error) {
      this.#failed(key, priority, error)
      return 'error'
    } finally {
      const seconds = (this.#clock.monotonicMs() - startMs) / 1000
      this.#options.metrics.reconcileSeconds.observe({ controller: this.name }, seconds)
    }
  }

  async #bounded(key: string): Promise<ReconcileResult> {
    const { reconcile, reconcileTimeoutMs = RECONCILE_TIMEOUT_MS, metrics, log } = this.#options
    const aborter = new AbortController()
    const timer = setTimeout(() => {
      metrics.timeouts.inc({ controller: this.name })
      aborter.abort(new Error(`the reconcile took longer than ${reconcileTimeoutMs} ms`))
    }, reconcileTimeoutMs)
    const onAbandon = (): void => {
      clearTimeout(timer)
      aborter.abort(this.#abandon.signal.reason)
    }
    this.#abandon.signal.addEventListener('abort', onAbandon, { once: true })
    try {
      const context = { signal: aborter.signal, log: log.child({ controller: this.name, key }) }
      return await reconcile(keyOfText(key), context)
    } finally {
      clearTimeout(timer)
      this.#abandon.signal.removeEventListener('abort', onAbandon)
    }
  }

  #failed(key: string, priority: number, error: unknown): void {
    const { metrics, log } = this.#options
    const label = { controller: this.name }
    metrics.reconcileErrors.inc(label)
    const fields = { ...label, key }
    const waitMs = this.#queue.retry(key, priority)
    if (isBug(error)) {
      metrics.panics.inc(label)
      log.error({ ...fields, err: error, waitMs }, 'reconcile failed: internal error')
    } else if (isConflict(error) || error instanceof FencedError) {
      log.debug({ ...fields, cause: messageOf(error), waitMs }, 'retrying the reconcile')
    } else log.warn({ ...fields, err: error, waitMs }, 'the reconcile failed')
  }
}

/** Errors that JavaScript itself throws. */
function isBug(error: unknown): boolean {
  return error instanceof TypeError || error instanceof ReferenceError || error instanceof RangeError
}

/** The key of `namespace/name`, or of `name`. */
export function keyOfText(text: string): ObjectKey {
  const slash = text.indexOf('/')
  return { namespace: text.slice(0, Math.max(0, slash)), name: text.slice(slash + 1) }
}

function queueObserver(name: string, metrics: KubeMetrics): QueueObserver {
  return {
    depth: (priority, keys) => metrics.queueDepth.set({ name, priority: String(priority) }, keys),
    added: () => metrics.queueAdds.inc({ name }),
    retried: () => metrics.queueRetries.inc({ name }),
    taken: (waitedMs) => metrics.queueSeconds.observe({ name }, waitedMs / 1000),
    done: (workedMs) => metrics.workSeconds.observe({ name }, workedMs / 1000),
  }
}
