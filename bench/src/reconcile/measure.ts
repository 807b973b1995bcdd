// SPDX-License-Identifier: Apache-2.0
// The measurements of one population of rooms, each against a cluster of its own.

import { join } from 'node:path'
import type { ApiServer } from '@nestri/cluster'
import { startSimulatedCluster } from '@nestri/cluster'
import { openEmptyRelay, ROOT, startOperator } from '@nestri/e2e'
import type { OperatorProcess } from '@nestri/e2e'
import { pause, waitFor } from '@nestri/runtime'
import { progress } from '../support/run-bench.ts'
import { bareStateSeconds } from './bare-watch.ts'
import { concurrently, created } from './clients.ts'
import { operatorWrites, rankCorrelation } from './stats.ts'
import { barePod, CAPACITY, NODES, PODS_PATH, RELAYS_PATH, relayObject, ROOMS_PATH } from './objects.ts'
import { watchPods } from './pod-watch.ts'
import { Rooms } from './rooms.ts'
import type { RoomTimes } from './rooms.ts'

/** Everything measured with one population. */
export interface Stats {
  /** Rooms and the time that the operator needed to ask for all their pods, by the first and last request. */
  burst: { rooms: number; seconds: number; perSecond: number; order: number }
  /** Bare pods that the same clients create in the same cluster, per second. */
  barePodsPerSecond: number
  /** Room created to pod asked for, in ms, at ARRIVALS_PER_SECOND while the population is there. */
  applyToPodMs: number[]
  /** Writes of the operator per room from its creation until its pod runs. */
  writesPerRoom: number
  memoryMib: number
  restart: { seconds: number; writes: number }
  /** What the API server needs to send all rooms and pods, in s: no restart can be faster. */
  bareStateSeconds: number
  settledWrites: number
}

/** The operator writes it once for a namespace, whatever the number of rooms. */
const DENY_POLICY = 'nestri-runners'
const BARE_PODS = 1_000
const ARRIVALS = 100
const ARRIVALS_PER_SECOND = 5
/** A settled cluster is watched for this long, in ms. */
const SETTLED_MS = 10_000
/** The operator puts off writing stats for this long, in ms, and its queue does not count what is put off. */
const SOFT_WRITE_MS = 5_000
const MINUTE_MS = 60_000
/** A burst may take this long and as much more for each room, in ms. At fewer than 8 rooms a second it is given up. */
const BURST_MS = { all: MINUTE_MS, room: 125 }
/** Pods come first: after a burst the status of each room may take this much longer, in ms. */
const STATUS_MS = 75

/**
 * Measures with so many rooms.
 * @param report gets each result at once, so that an interrupted run keeps what it has measured
 */
export async function measurePopulation(
  rooms: number,
  report: (stats: Partial<Stats>) => Promise<void>,
): Promise<void> {
  await using stack = new AsyncDisposableStack()
  progress(`${rooms} rooms: starting a control plane with ${NODES} nodes`)
  const crds = join(ROOT, 'crds')
  const cluster = { nodes: NODES, capacity: CAPACITY, audit: 'Metadata', log: progress, crds } as const
  const { api } = stack.use(await startSimulatedCluster(cluster))
  const relay = stack.use(await openEmptyRelay())
  progress('bare pods, the ceiling')
  await report({ barePodsPerSecond: await barePodRate(api) })
  const kubeconfig = await api.kubeconfigFile()
  const operator = stack.use(await startOperator(kubeconfig))
  await created(api, RELAYS_PATH, relayObject(relay.port))
  await relayAvailable(api)
  const population = new Rooms(api, stack.use(await watchPods(api)))
  await measureBurst({ api, operator, population }, rooms, report)
  progress(`${ARRIVALS} more at ${ARRIVALS_PER_SECOND} a second`)
  await report({ applyToPodMs: await arrivals(population, rooms) })
  await allPodsRun(api)
  await quiet(operator, rooms)
  await report({ memoryMib: await operator.memoryMib() })
  await pause(SOFT_WRITE_MS)
  progress('a settled cluster')
  await report({ settledWrites: await writesWithin(api, SETTLED_MS) })
  progress('a restart')
  await operator.kill()
  await report({ restart: await measureRestart(api, kubeconfig, rooms + ARRIVALS) })
  progress('rooms and pods for a client that does nothing, the floor')
  await report({ bareStateSeconds: await bareStateSeconds(api, [ROOMS_PATH, PODS_PATH]) })
}

interface World {
  api: ApiServer
  operator: OperatorProcess
  population: Rooms
}

/** All rooms at once. */
async function measureBurst(
  { api, operator, population }: World,
  rooms: number,
  report: (stats: Partial<Stats>) => Promise<void>,
): Promise<void> {
  progress(`a burst of ${rooms} rooms`)
  const mark = await api.auditMark()
  await Promise.all([
    population.createAll('burst', rooms),
    population.untilPods(rooms, { deadlineMs: BURST_MS.all + rooms * BURST_MS.room, log: progress }),
  ])
  await report({ burst: burstOf(population.times('burst')) })
  progress('all pods are there; what is left is to say that they run')
  await quiet(operator, rooms)
  const writes = operatorWrites(await api.auditEvents(mark)).filter(({ objectRef }) => objectRef?.name !== DENY_POLICY)
  await report({ writesPerRoom: writes.length / rooms })
}

function burstOf(times: readonly RoomTimes[]): Stats['burst'] {
  const createdAt = times.map(({ createdMs }) => createdMs)
  const podsAt = times.map(({ podMs }) => podMs)
  const seconds = (latest(podsAt) - earliest(createdAt)) / 1000
  return { rooms: times.length, seconds, perSecond: times.length / seconds, order: rankCorrelation(createdAt, podsAt) }
}

const latest = (times: readonly number[]): number => times.reduce((a, b) => Math.max(a, b))
const earliest = (times: readonly number[]): number => times.reduce((a, b) => Math.min(a, b))

async function barePodRate(api: ApiServer): Promise<number> {
  const names = Array.from({ length: BARE_PODS }, (_, i) => `bare-${i}`)
  const startMs = performance.now()
  await concurrently(names, async (name) => await created(api, PODS_PATH, barePod(name)))
  const perSecond = BARE_PODS / ((performance.now() - startMs) / 1000)
  await api.request('DELETE', `${PODS_PATH}?labelSelector=app.kubernetes.io/name=bare`, { timeoutMs: MINUTE_MS })
  await waitFor(async () => await noPods(api), {
    what: 'the end of the bare pods',
    deadlineMs: 2 * MINUTE_MS,
    everyMs: 500,
  })
  return perSecond
}

async function noPods(api: ApiServer): Promise<boolean> {
  const { json } = await api.request<{ items: unknown[] }>('GET', `${PODS_PATH}?limit=1`)
  return json.items.length === 0
}

/** A scheduler that is behind leaves the operator without work for a while, and then gives it some. */
async function allPodsRun(api: ApiServer): Promise<void> {
  const selector = encodeURIComponent('status.phase!=Running')
  const path = `${PODS_PATH}?resourceVersion=0&labelSelector=app.kubernetes.io/name=nestri-runner&fieldSelector=${selector}`
  const allRun = async (): Promise<boolean> =>
    (await api.request<{ items: unknown[] }>('GET', path)).json.items.length === 0
  await waitFor(allRun, { what: 'pods that all run', deadlineMs: 2 * MINUTE_MS, everyMs: 1_000 })
}

async function relayAvailable(api: ApiServer): Promise<void> {
  await waitFor(
    async () => {
      const { json } = await api.request<{ status?: { conditions?: { type: string; status: string }[] } }>(
        'GET',
        `${RELAYS_PATH}/relay`,
      )
      return json.status?.conditions?.some(({ type, status }) => type === 'Available' && status === 'True')
    },
    { what: 'the relay', deadlineMs: MINUTE_MS, everyMs: 200 },
  )
}

/** Until the queues have been empty and nobody has worked for a second. */
export async function quiet(operator: OperatorProcess, rooms: number): Promise<void> {
  let sinceMs = performance.now()
  await waitFor(
    async () => {
      const metric = await operator.metrics()
      if (metric('workqueue_depth') + metric('controller_runtime_active_workers') > 0) sinceMs = performance.now()
      return performance.now() - sinceMs > 1_000
    },
    { what: 'an operator without work', deadlineMs: MINUTE_MS + rooms * STATUS_MS, everyMs: 200 },
  )
}

async function arrivals(population: Rooms, before: number): Promise<number[]> {
  const startMs = performance.now()
  const all: Promise<void>[] = []
  for (let i = 0; i < ARRIVALS; i++) {
    await pause(Math.max(0, startMs + (i * 1000) / ARRIVALS_PER_SECOND - performance.now()))
    all.push(population.create(`late-${i}`))
  }
  await Promise.all(all)
  await population.untilPods(before + ARRIVALS, { deadlineMs: MINUTE_MS, log: progress })
  return population.times('late').map(({ createdMs, podMs }) => podMs - createdMs)
}

async function writesWithin(api: ApiServer, ms: number): Promise<number> {
  const mark = await api.auditMark()
  await pause(ms)
  const writes = operatorWrites(await api.auditEvents(mark))
  for (const { verb, requestURI } of writes) progress(`the operator wrote: ${verb} ${requestURI}`)
  return writes.length
}

/** From the start of the process until every room has been looked at and nothing is left to do. */
async function measureRestart(api: ApiServer, kubeconfig: string, rooms: number): Promise<Stats['restart']> {
  const mark = await api.auditMark()
  const startMs = performance.now()
  await using operator = await startOperator(kubeconfig)
  await waitFor(
    async () => {
      const metric = await operator.metrics()
      const looks = metric('controller_runtime_reconcile_total', { controller: 'room' })
      return looks >= rooms && metric('workqueue_depth') === 0
    },
    { what: 'a look at every room', deadlineMs: 2 * MINUTE_MS, everyMs: 50 },
  )
  const seconds = (performance.now() - startMs) / 1000
  await quiet(operator, rooms)
  return { seconds, writes: operatorWrites(await api.auditEvents(mark)).length }
}
