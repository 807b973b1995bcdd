// SPDX-License-Identifier: Apache-2.0
// Runs everything of an operator in order: probes and metrics, caches, the election, controllers; and ends it in reverse.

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

/** What the manager needs of an informer, whatever its objects are. */
export interface ManagedInformer extends Runnable {
  readonly type: { readonly plural: string }
  readonly hasSynced: boolean
  untilSynced: (signal: AbortSignal) => Promise<void>
}

export interface ManagerOptions {
  log: Logger
  registry: Registry
  /** For `nestri_build_info`, by which alerts and dashboards know an operator. */
  version?: string
  /** Of /healthz and /readyz; port 0 picks a free one. */
  probes: { port: number; address: string }
  metrics: { port: number; address: string }
  informers: readonly ManagedInformer[]
  controllers: readonly Controller[]
  /** More that only the leader runs, as the watch of a relay's rooms. Ended before the controllers drain. */
  leaderOnly?: readonly Runnable[]
  /** Without it this process is the only one. */
  election?: LeaderElection
  events?: QueuedEventRecorder
  /** Told of the ports once they are open. */
  onListening?: (ports: { probes: number; metrics: number }) => void
}

const FLUSH_EVENTS_MS = 2_000
/** A line in the log while caches do not fill. */
const SLOW_SYNC_MS = 30_000

/**
 * Runs until `signal` aborts and everything has ended in order.
 * @throws {LeaseLostError} where the lease was lost: the program must end
 */
export async function runManager(options: ManagerOptions, signal: AbortSignal): Promise<void> {
  const { registry, version, metrics, probes } = options
  declareProcessMetrics(registry, version)
  const state = { ready: false }
  await using stack = new AsyncDisposableStack()
  const metricsServer = stack.use(await openMetricsServer({ ...metrics, registry }))
  const probeServer = stack.use(await openProbeServer(probes, () => state.ready && !signal.aborted))
  options.onListening?.({ probes: probeServer.port, metrics: metricsServer.port })

  // Caches outlive the leadership: a controller that finishes its work reads them.
  const caches = new AbortController()
  const watching = Promise.all(options.informers.map(async (informer) => await informer.run(caches.signal)))
  stack.defer(async () => {
    caches.abort(new Error('the manager is stopping'))
    await watching
  })
  if (!(await untilSynced(options, signal))) return
  // A replica that only waits is ready as well: its caches are warm, and a rolling update must go on.
  state.ready = true
  const work = async (lost?: AbortSignal): Promise<void> => await runControllers(options, signal, lost)
  try {
    if (options.election === undefined) await work()
    else await options.election.lead(signal, work)
  } finally {
    await options.events?.flush(FLUSH_EVENTS_MS)
  }
}

async function untilSynced({ informers, log }: ManagerOptions, signal: AbortSignal): Promise<boolean> {
  const synced = new AbortController()
  void pause(SLOW_SYNC_MS, synced.signal).then(() => {
    if (synced.signal.aborted) return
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
    synced.abort()
  }
}

/** Until the program ends or the lease is lost; a lost lease leaves no time to finish. */
async function runControllers(options: ManagerOptions, signal: AbortSignal, lost?: AbortSignal): Promise<void> {
  const end = new AbortController()
  const onEnd = (): void => end.abort()
  const causes = [signal, ...(lost === undefined ? [] : [lost])]
  for (const cause of causes) {
    if (cause.aborted) onEnd()
    cause.addEventListener('abort', onEnd, { once: true })
  }
  const runnables = [...options.controllers, ...(options.leaderOnly ?? [])]
  const running: Promise<unknown> = Promise.all(runnables.map(async (runnable) => await runnable.run(end.signal)))
  try {
    await Promise.race([running, ...(lost === undefined ? [] : [untilAborted(lost)])])
  } finally {
    // Where one of them has failed the others still run.
    onEnd()
    for (const cause of causes) cause.removeEventListener('abort', onEnd)
  }
}

/** Metrics of the process, and which version it is. */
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

/** /healthz is 200 as long as the event loop turns, /readyz once `isReady`. */
async function openProbeServer(
  { port, address }: { port: number; address: string },
  isReady: () => boolean,
): Promise<AsyncDisposable & { port: number }> {
  const server = createServer({ requestTimeout: 10_000 }, (request, response) => {
    const good = request.url === '/healthz' || (request.url === '/readyz' && isReady())
    const known = good || request.url === '/readyz'
    const status = good ? 200 : known ? 503 : 404
    response
      .writeHead(status, { 'content-type': 'text/plain' })
      .end(good ? 'ok\n' : known ? 'not ready\n' : 'not found\n')
  })
  // Nobody waits for a client that does not read.
  server.timeout = 10_000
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
