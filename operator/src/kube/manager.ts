// SPDX-License-Identifier: Apache-2.0
// Starts the parts of an operator in this order: the metrics and probe servers, the caches, the leader election and the
// controllers. It stops them in reverse order.

import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { openMetricsServer, pause, untilAborted } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import { collectDefaultMetrics, Gauge } from 'prom-client'
import type { Registry } from 'prom-client'
import type { Controller } from './controller.ts'
import type { QueuedEventRecorder } from './events.ts'
import type { LeaderElection } from './leader-election.ts'

/** Something that runs until its signal aborts. */
export interface Runnable {
  run: (signal: AbortSignal) => Promise<void>
}

/** The part of an informer that the manager uses. It does not depend on the type of the cached objects. */
export interface ManagedInformer extends Runnable {
  readonly type: { readonly plural: string }
  readonly hasSynced: boolean
  untilSynced: (signal: AbortSignal) => Promise<void>
}

export interface ManagerOptions {
  log: Logger
  registry: Registry
  /** The `version` label of `nestri_build_info`. Alerts and dashboards recognize an operator by that metric. */
  version?: string
  /** Where /healthz and /readyz are served. Port 0 picks a free port. */
  probes: { port: number; address: string }
  metrics: { port: number; address: string }
  informers: readonly ManagedInformer[]
  controllers: readonly Controller[]
  /**
   * Other tasks that only the leader runs, such as watching which rooms each relay pod carries. They get the same stop
   * signal as the controllers.
   */
  leaderOnly?: readonly Runnable[]
  /** Without an election, this process assumes that it is the only replica. */
  election?: LeaderElection
  events?: QueuedEventRecorder
  /** Called once the probe and metrics servers listen. */
  onListening?: (ports: { probes: number; metrics: number }) => void
}

/** How long a shutdown waits for queued events to reach the API server. */
const FLUSH_EVENTS_MS = 2_000
/** If the caches take longer than this to fill, the manager logs which ones are still empty. */
const SLOW_SYNC_MS = 30_000
/** How long a client of the probe server may take to send its request, or to read the response. */
const PROBE_TIMEOUT_MS = 10_000

/**
 * Runs until `signal` aborts, and resolves once every part has stopped.
 * @throws {LeaseLostError} if this replica loses the leader's Lease; the process must then exit
 */
export async function runManager(options: ManagerOptions, signal: AbortSignal): Promise<void> {
  const { registry, version, metrics, probes } = options
  declareProcessMetrics(registry, version)
  const state = { ready: false }
  await using stack = new AsyncDisposableStack()
  const metricsServer = stack.use(await openMetricsServer({ ...metrics, registry }))
  const probeServer = stack.use(await openProbeServer(probes, () => state.ready && !signal.aborted))
  options.onListening?.({ probes: probeServer.port, metrics: metricsServer.port })

  // The caches have their own stop signal, because controllers still read them while they finish their work.
  const caches = new AbortController()
  const cachesStopped = Promise.all(options.informers.map(async (informer) => await informer.run(caches.signal)))
  stack.defer(async () => {
    caches.abort(new Error('the manager is stopping'))
    await cachesStopped
  })
  if (!(await untilSynced(options, signal))) return
  // A standby replica also reports ready. Otherwise a rolling update would wait for it forever.
  state.ready = true
  const work = async (leaseLost?: AbortSignal): Promise<void> => await runControllers(options, signal, leaseLost)
  try {
    if (options.election === undefined) await work()
    else await options.election.lead(signal, work)
  } finally {
    await options.events?.flush(FLUSH_EVENTS_MS)
  }
}

/** Waits until every cache is filled. Returns false if `signal` aborts first. */
async function untilSynced({ informers, log }: ManagerOptions, signal: AbortSignal): Promise<boolean> {
  const stopWarning = new AbortController()
  void pause(SLOW_SYNC_MS, stopWarning.signal).then(() => {
    if (stopWarning.signal.aborted) return
    const missing = informers.filter(({ hasSynced }) => !hasSynced).map(({ type }) => type.plural)
    log.warn({ missing }, 'caches are still empty')
  })
  try {
    await Promise.all(informers.map(async (informer) => await informer.untilSynced(signal)))
    log.info({ resources: informers.length }, 'caches are filled')
    return true
  } catch (error) {
    if (signal.aborted) return false
    throw error
  } finally {
    stopWarning.abort()
  }
}

/**
 * Runs the controllers and the leader's other tasks. After `signal` aborts, it waits for them to finish. After
 * `leaseLost` aborts, it returns at once, because another replica may already lead.
 */
async function runControllers(options: ManagerOptions, signal: AbortSignal, leaseLost?: AbortSignal): Promise<void> {
  const stop = new AbortController()
  const stopTasks = (): void => stop.abort()
  const causes = [signal, ...(leaseLost === undefined ? [] : [leaseLost])]
  for (const cause of causes) {
    if (cause.aborted) stopTasks()
    cause.addEventListener('abort', stopTasks, { once: true })
  }
  const runnables = [...options.controllers, ...(options.leaderOnly ?? [])]
  const running: Promise<unknown> = Promise.all(runnables.map(async (runnable) => await runnable.run(stop.signal)))
  try {
    await Promise.race([running, ...(leaseLost === undefined ? [] : [untilAborted(leaseLost)])])
  } finally {
    // If one task has failed, the others are still running and must be stopped.
    stopTasks()
    for (const cause of causes) cause.removeEventListener('abort', stopTasks)
  }
}

/** Registers Node's process metrics, and `nestri_build_info` if a version is given. */
export function declareProcessMetrics(registry: Registry, version: string | undefined): void {
  collectDefaultMetrics({ register: registry })
  if (version === undefined) return
  const build = new Gauge({
    name: 'nestri_build_info',
    help: 'Always 1; the labels say what runs',
    labelNames: ['version', 'node'],
    registers: [registry],
  })
  build.set({ version, node: process.version }, 1)
}

/** Serves /healthz, which always answers 200, and /readyz, which answers 503 unless `isReady` returns true. */
async function openProbeServer(
  { port, address }: { port: number; address: string },
  isReady: () => boolean,
): Promise<AsyncDisposable & { port: number }> {
  const server = createServer({ requestTimeout: PROBE_TIMEOUT_MS }, (request, response) => {
    const isOk = request.url === '/healthz' || (request.url === '/readyz' && isReady())
    const isKnownPath = isOk || request.url === '/readyz'
    const status = isOk ? 200 : isKnownPath ? 503 : 404
    response
      .writeHead(status, { 'content-type': 'text/plain' })
      .end(isOk ? 'ok\n' : isKnownPath ? 'not ready\n' : 'not found\n')
  })
  server.timeout = PROBE_TIMEOUT_MS
  server.listen(port, address === '' ? undefined : address)
  await once(server, 'listening')
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections()
      server.close()
      await once(server, 'close')
    },
  }
}
