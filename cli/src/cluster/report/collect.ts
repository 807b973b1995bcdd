// SPDX-License-Identifier: Apache-2.0
// Reads what a report is made of. It asks for no Secret and no ConfigMap's accounts, so the role `view` is enough.

import { Readable } from 'node:stream'
import { MANAGED_BY } from '@nestri/operator/api/labels'
import { isApiError } from '@nestri/operator/kube/errors'
import { resources, resourceType } from '@nestri/operator/kube/objects'
import type { KubeObject, Pod, ResourceType } from '@nestri/operator/kube/objects'
import { messageOf } from '@nestri/runtime'
import type { Connection } from '../connect.ts'
import { ifAllowed } from '../if-allowed.ts'
import { observeNamespace } from '../status/observe.ts'
import { reportOf } from '../status/report.ts'
import type { Report } from '../status/report.ts'

export interface Event extends KubeObject {
  involvedObject: { kind?: string; name?: string }
  type?: string
  reason?: string
  message?: string
  lastTimestamp?: string | null
  eventTime?: string | null
}

export interface Collected {
  status: Report
  objects: KubeObject[]
  events: Event[]
  /** By `POD/CONTAINER`. */
  logs: Record<string, string>
  /** What the user lacks the right to read. */
  forbidden: string[]
}

/** The role `view` has this group's events, but not those of events.k8s.io. */
const EVENTS = resourceType<Event>('v1', 'Event', 'events')
/** A collection may have thousands of games, and a cluster as many rooms. */
const MAX_PER_KIND = 100
const MAX_PODS_WITH_LOGS = 50
const LOGS_AT_ONCE = 8
const LOG_QUERY = { tailLines: '500', limitBytes: String(2 ** 19) }

export async function collect(connection: Connection): Promise<Collected> {
  const { kube, namespace, signal } = connection
  const forbidden = new Set<string>()
  const list = async <T extends KubeObject>(type: ResourceType<T>): Promise<T[]> => {
    const found = await ifAllowed(kube.client.list(type, { namespace, signal }))
    if (found === 'forbidden') forbidden.add(type.plural)
    return found === 'forbidden' ? [] : found.map((object) => ({ ...object, kind: type.kind }))
  }
  const observed = await observeNamespace(connection)
  const { relays, rooms, games, collections } = observed
  const pods = troubledFirst((await list(resources.pods)).filter(isOurs))
  const logs = await readLogs(connection, pods.slice(0, MAX_PODS_WITH_LOGS), () => forbidden.add('pods/log'))
  const kinds: KubeObject[][] = [
    relays.map(({ relay }) => relay),
    troubledFirst(rooms),
    troubledFirst(games),
    collections,
    pods,
    (await list(resources.services)).filter(isOurs),
    await list(resources.persistentVolumeClaims),
  ]
  const objects = kinds.flatMap((ofKind) => ofKind.map((object, at) => (at < MAX_PER_KIND ? object : onlyName(object))))
  return { status: reportOf(observed), objects, events: await list(EVENTS), logs, forbidden: [...forbidden] }
}

/** In the order of `pods`. It reads several at once, because a node that is down holds each request for seconds. */
async function readLogs(
  connection: Connection,
  pods: readonly Pod[],
  onForbidden: () => void,
): Promise<Collected['logs']> {
  const wanted = pods.flatMap((pod) => logQueries(pod).map(([title, query]) => ({ pod, title, query })))
  const read = async ({ pod, title, query }: (typeof wanted)[number]): Promise<[string, string][]> => {
    const log = await ifAllowed(readLog(connection, pod, query))
    if (log !== 'forbidden') return [[`${pod.metadata.name}/${title}`, log.text]]
    onForbidden()
    return []
  }
  const found = (await Readable.from(wanted).map(read, { concurrency: LOGS_AT_ONCE }).toArray()) as [string, string][][]
  return Object.fromEntries(found.flat())
}

function isOurs({ metadata: { labels = {} } }: KubeObject): boolean {
  return (
    labels['app.kubernetes.io/managed-by'] === MANAGED_BY ||
    (labels['app.kubernetes.io/name'] ?? '').startsWith('nestri-')
  )
}

/** The labels stay, because they say whose names have to be hidden. */
function onlyName({ apiVersion, kind, metadata: { name, labels = {} } }: KubeObject): KubeObject {
  return { apiVersion, kind, metadata: { name, labels } }
}

function troubledFirst<T extends { status?: { conditions?: { type: string; status: string }[] } }>(objects: T[]): T[] {
  const isReady = ({ status }: T): number =>
    Number(status?.conditions?.some((one) => one.type === 'Ready' && one.status === 'True') === true)
  return objects.toSorted((a, b) => isReady(a) - isReady(b))
}

/** One for each container that has started, and one more for its run before the last restart. */
function logQueries({ status }: Pod): [title: string, query: Record<string, string>][] {
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])]
  return containers.flatMap(({ name: container, state, restartCount }) => {
    const queries: [string, Record<string, string>][] = state?.waiting ? [] : [[container, { container }]]
    return restartCount > 0 ? [[`${container} (previous)`, { container, previous: 'true' }], ...queries] : queries
  })
}

async function readLog(
  { kube, namespace, signal }: Connection,
  { metadata }: Pod,
  query: Record<string, string>,
): Promise<{ text: string }> {
  const search = new URLSearchParams({ ...LOG_QUERY, ...query }).toString()
  const path = `/api/v1/namespaces/${namespace}/pods/${metadata.name}/log?${search}`
  try {
    return await kube.transport.request({
      method: 'GET',
      path,
      verb: 'get',
      timeoutMs: 10_000,
      maxBytes: 2 ** 20,
      signal,
    })
  } catch (error) {
    // The pod may have ended meanwhile, or its node may be down.
    if (signal.aborted || isApiError(error, 'Forbidden')) throw error
    return { text: `The log cannot be read: ${messageOf(error)}` }
  }
}
