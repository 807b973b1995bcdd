// SPDX-License-Identifier: Apache-2.0
// Every metric of the controller runtime in one place, under the names that client-go and controller-runtime gave them,
// so that dashboards and alerts for Go operators fit. docs/metrics.md lists them; a test compares.

import { Counter, Gauge, Histogram, Registry } from 'prom-client'

/** Times of a queue that change while nothing happens. */
export interface QueueTimes {
  /** Time that the running keys have taken so far, all together, in ms. */
  unfinishedMs: number
  /** Time that the longest running key has taken so far, in ms. */
  longestMs: number
}

/** Requests to the API server. */
export interface RequestMetrics {
  readonly requests: Counter<'code' | 'method' | 'host'>
  readonly requestSeconds: Histogram<'verb' | 'host'>
}

/** Watches, the lease, and events for users. */
export interface ClusterMetrics {
  readonly watchConnected: Gauge<'resource'>
  readonly watchReconnects: Counter<'resource'>
  readonly watchLastEvent: Gauge<'resource'>
  readonly leader: Gauge<'name'>
  readonly eventsDropped: Counter<'cause'>
}

/** Queues of keys. */
export interface QueueMetrics {
  readonly queueDepth: Gauge<'name' | 'priority'>
  readonly queueAdds: Counter<'name'>
  readonly queueRetries: Counter<'name'>
  readonly queueSeconds: Histogram<'name'>
  readonly workSeconds: Histogram<'name'>
  /** Reads `times` of the queue `name` at every scrape. */
  readonly watchQueue: (name: string, times: () => QueueTimes) => void
}

/** Reconciles. */
export interface ReconcileMetrics {
  readonly reconciles: Counter<'controller' | 'result'>
  readonly reconcileErrors: Counter<'controller'>
  /** Released, and part of controller-runtime's dashboards. Nothing counts it: every failed reconcile is retried. */
  readonly terminalErrors: Counter<'controller'>
  readonly panics: Counter<'controller'>
  readonly timeouts: Counter<'controller'>
  readonly reconcileSeconds: Histogram<'controller'>
  readonly maxConcurrent: Gauge<'controller'>
  readonly activeWorkers: Gauge<'controller'>
}

/** All of them. Labels have few values, known beforehand: never the name of an object. */
export interface KubeMetrics extends RequestMetrics, ClusterMetrics, QueueMetrics, ReconcileMetrics {
  readonly registry: Registry
}

const BUCKETS_SECONDS = [0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60]

/** Declares the metrics in `registry`. */
export function createKubeMetrics(registry: Registry = new Registry()): KubeMetrics {
  const declare = new Declaration(registry)
  return {
    registry,
    ...requestMetrics(declare),
    ...clusterMetrics(declare),
    ...queueMetrics(declare),
    ...reconcileMetrics(declare),
  }
}

class Declaration {
  readonly #registers: Registry[]

  constructor(registry: Registry) {
    this.#registers = [registry]
  }

  counter<Label extends string>(name: string, help: string, ...labelNames: Label[]): Counter<Label> {
    return new Counter({ name, help, labelNames, registers: this.#registers })
  }

  gauge<Label extends string>(name: string, help: string, ...labelNames: Label[]): Gauge<Label> {
    return new Gauge({ name, help, labelNames, registers: this.#registers })
  }

  histogram<Label extends string>(name: string, help: string, ...labelNames: Label[]): Histogram<Label> {
    return new Histogram({ name, help, labelNames, buckets: BUCKETS_SECONDS, registers: this.#registers })
  }

  /** A gauge that asks every queue at a scrape. */
  queueGauge(name: string, help: string, read: () => Iterable<readonly [string, number]>): void {
    const collect = function (this: Gauge<'name'>): void {
      for (const [queue, seconds] of read()) this.set({ name: queue }, seconds)
    }
    // It lives in the registry.
    void new Gauge({ name, help, labelNames: ['name'], registers: this.#registers, collect })
  }
}

function requestMetrics(declare: Declaration): RequestMetrics {
  return {
    requests: declare.counter(
      'rest_client_requests_total',
      'Requests to the API server by status code, method and host; the code is <error> where no answer came',
      'code',
      'method',
      'host',
    ),
    requestSeconds: declare.histogram(
      'rest_client_request_duration_seconds',
      'Duration of requests to the API server until the answer is read, and of watches until they begin',
      'verb',
      'host',
    ),
  }
}

function clusterMetrics(declare: Declaration): ClusterMetrics {
  return {
    watchConnected: declare.gauge(
      'nestri_watch_connected',
      'Open watches of a resource, one for each watched namespace',
      'resource',
    ),
    watchReconnects: declare.counter(
      'nestri_watch_reconnects_total',
      'Watches that ended or failed and were opened again',
      'resource',
    ),
    watchLastEvent: declare.gauge(
      'nestri_watch_last_event_timestamp_seconds',
      'When the watch last received something, bookmarks included, Unix time',
      'resource',
    ),
    leader: declare.gauge('leader_election_master_status', 'Whether this replica is the leader', 'name'),
    eventsDropped: declare.counter(
      'nestri_events_dropped_total',
      'Events for users that were not stored: too many about an object, too many waiting, or refused',
      'cause',
    ),
  }
}

function queueMetrics(declare: Declaration): QueueMetrics {
  const queues = new Map<string, () => QueueTimes>()
  const secondsOf = (field: keyof QueueTimes) => () =>
    [...queues].map(([name, times]) => [name, times()[field] / 1000] as const)
  declare.queueGauge(
    'workqueue_unfinished_work_seconds',
    'Total time that running keys have taken so far',
    secondsOf('unfinishedMs'),
  )
  declare.queueGauge(
    'workqueue_longest_running_processor_seconds',
    'Time that the longest running key has taken so far',
    secondsOf('longestMs'),
  )
  return {
    queueDepth: declare.gauge('workqueue_depth', 'Keys that wait in the queue', 'name', 'priority'),
    queueAdds: declare.counter('workqueue_adds_total', 'Keys that entered the queue', 'name'),
    queueRetries: declare.counter('workqueue_retries_total', 'Keys that were put back with back-off', 'name'),
    queueSeconds: declare.histogram('workqueue_queue_duration_seconds', 'Time that keys waited for a worker', 'name'),
    workSeconds: declare.histogram('workqueue_work_duration_seconds', 'Time that keys were worked on', 'name'),
    watchQueue: (name, times) => {
      queues.set(name, times)
    },
  }
}

function reconcileMetrics(declare: Declaration): ReconcileMetrics {
  const PREFIX = 'controller_runtime_'
  return {
    reconciles: declare.counter(`${PREFIX}reconcile_total`, 'Reconciles by result', 'controller', 'result'),
    reconcileErrors: declare.counter(`${PREFIX}reconcile_errors_total`, 'Reconciles that failed', 'controller'),
    terminalErrors: declare.counter(
      `${PREFIX}terminal_reconcile_errors_total`,
      'Reconciles that failed and are not repeated until something changes',
      'controller',
    ),
    panics: declare.counter(
      `${PREFIX}reconcile_panics_total`,
      'Reconciles that failed because of a bug in the program',
      'controller',
    ),
    timeouts: declare.counter(
      `${PREFIX}reconcile_timeouts_total`,
      'Reconciles that were told to stop because they took too long',
      'controller',
    ),
    reconcileSeconds: declare.histogram(`${PREFIX}reconcile_time_seconds`, 'Duration of reconciles', 'controller'),
    maxConcurrent: declare.gauge(`${PREFIX}max_concurrent_reconciles`, 'Workers of a controller', 'controller'),
    activeWorkers: declare.gauge(`${PREFIX}active_workers`, 'Workers of a controller that are busy', 'controller'),
  }
}
