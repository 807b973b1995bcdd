// SPDX-License-Identifier: Apache-2.0
// A control plane whose nodes are played: what scheduler, kubelets and the controller of StatefulSets write is written here,
// one step after the other. For recordings; the operator on it is the real program.

import { execFile } from 'node:child_process'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { applyCrds, ensureTools, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import { ROOT } from '../support/config.ts'

export const NAMESPACE = 'games'
const NODE = 'node-a'
const SOON_MS = 60_000
const OURS = '/apis/nestri.io/v1alpha1'

/** Resources that are kept, with the API that has them. */
export const KEPT: Readonly<Record<string, string>> = {
  nestrirelays: OURS,
  nestrirooms: OURS,
  nestrigames: OURS,
  endpointslices: '/apis/discovery.k8s.io/v1',
  statefulsets: '/apis/apps/v1',
  services: '/api/v1',
  configmaps: '/api/v1',
  secrets: '/api/v1',
  pods: '/api/v1',
  persistentvolumeclaims: '/api/v1',
  poddisruptionbudgets: '/apis/policy/v1',
  networkpolicies: '/apis/networking.k8s.io/v1',
}

export interface Stored {
  metadata: { name: string; uid: string; generation?: number; labels?: Record<string, string> }
  spec?: Record<string, unknown>
  data?: Record<string, string>
  status?: { phase?: string; conditions?: { type: string; status: string }[] }
}

interface Template {
  metadata: Stored['metadata']
  spec: Record<string, unknown>
}

export class PlayedCluster implements AsyncDisposable {
  readonly server: ApiServer

  private constructor(server: ApiServer) {
    this.server = server
  }

  /** Starts it with our definitions, a namespace and a node. */
  static async start(): Promise<PlayedCluster> {
    const cluster = new PlayedCluster(await startApiServer({ log: (line) => process.stderr.write(`${line}\n`) }))
    await applyCrds(cluster.server, join(ROOT, 'crds'))
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' }
    await cluster.ask('POST', '/api/v1/namespaces', { metadata: { name: NAMESPACE, labels } })
    await cluster.ask('POST', '/api/v1/nodes', { metadata: { name: NODE } })
    const offered = { cpu: '16', memory: '64Gi', pods: '110', 'nvidia.com/gpu': '2' }
    const addresses = [{ type: 'InternalIP', address: '192.0.2.1' }]
    const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: now() }]
    const status = { addresses, conditions, capacity: offered, allocatable: offered }
    await cluster.ask('PATCH', `/api/v1/nodes/${NODE}/status`, { status })
    return cluster
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.server.stop()
  }

  /** @throws Error with the server's words for a refusal */
  async ask<T = Stored>(method: string, path: string, body?: object): Promise<T> {
    const { status, json, text } = await this.server.request<T>(method, path, body === undefined ? {} : { body })
    if (status >= 300) throw new Error(`${method} ${path}: ${status} ${text}`)
    return json
  }

  /** Runs a script of `examples/` with a kubectl for this cluster. */
  async runExample(script: string, ...args: string[]): Promise<void> {
    const PATH = `${dirname((await ensureTools(['kubectl'], { assets: true })).bin('kubectl'))}:/usr/bin:/bin`
    const env = { PATH, HOME: this.server.folder, KUBECONFIG: await this.server.kubeconfigFile() }
    await promisify(execFile)(join(ROOT, 'examples', script), args, { env })
  }

  /** Makes one of our resources. */
  async make(kind: 'NestriRoom' | 'NestriRelay' | 'NestriGame', name: string, spec: object): Promise<void> {
    const body = { apiVersion: 'nestri.io/v1alpha1', kind, metadata: { name }, spec }
    await this.ask('POST', pathOf(`${kind.toLowerCase()}s`), body)
  }

  /** Waits for an object of which `holds` is true. */
  async until(plural: string, name: string, holds: (object: Stored) => boolean = () => true): Promise<Stored> {
    let last: Stored | undefined
    const found = async (): Promise<Stored | undefined> => {
      const { status, json } = await this.server.request<Stored>('GET', pathOf(plural, name))
      last = status === 200 ? json : undefined
      return last !== undefined && holds(last) ? last : undefined
    }
    return await waitFor(found, { what: `${plural} ${name}`, deadlineMs: SOON_MS }).catch((error: unknown) => {
      throw new Error(`${String(error)}: ${JSON.stringify(last?.status, undefined, 1)}`)
    })
  }

  async phase(room: string, phase: string): Promise<void> {
    await this.until('nestrirooms', room, ({ status }) => status?.phase === phase)
  }

  /** Texts of a Secret. */
  async secret(name: string): Promise<Record<string, string>> {
    const { data = {} } = await this.until('secrets', name)
    const text = (encoded: string): string => Buffer.from(encoded, 'base64').toString()
    return Object.fromEntries(Object.entries(data).map(([key, encoded]) => [key, text(encoded)]))
  }

  /** Gives the runner pod of a room its node and lets it run there. */
  async schedule(pod: string, ip: string): Promise<void> {
    await this.until('pods', pod)
    const target = { apiVersion: 'v1', kind: 'Node', name: NODE }
    await this.ask('POST', `${pathOf('pods', pod)}/binding`, { metadata: { name: pod }, target })
    await this.runs(pod, ip)
  }

  /** Makes the pod of a relay's StatefulSet and lets it run. */
  async playStatefulSet(name: string, ip: string): Promise<void> {
    const set = await this.until('statefulsets', name)
    const { template } = set.spec as unknown as { template: Template }
    const [pod, revision] = [`${name}-0`, `${name}-6d4b75cb6d`]
    const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name, uid: set.metadata.uid, controller: true }
    const more = { 'statefulset.kubernetes.io/pod-name': pod, 'controller-revision-hash': revision }
    const claim = { name: 'data', persistentVolumeClaim: { claimName: `data-${pod}` } }
    const volumes = [...(template.spec['volumes'] as object[]), claim]
    const labels = { ...template.metadata.labels, ...more }
    await this.ask('POST', pathOf('pods'), {
      metadata: { ...template.metadata, name: pod, labels, ownerReferences: [owner] },
      spec: { ...template.spec, nodeName: NODE, hostname: pod, volumes },
    })
    await this.runs(pod, ip)
    const counts = { replicas: 1, readyReplicas: 1, updatedReplicas: 1, currentReplicas: 1, availableReplicas: 1 }
    const revisions = { currentRevision: revision, updateRevision: revision }
    const status = { observedGeneration: set.metadata.generation, ...counts, ...revisions }
    await this.ask('PATCH', `${pathOf('statefulsets', name)}/status`, { status })
  }

  /** What a kubelet says of a pod that runs. */
  async runs(pod: string, ip: string): Promise<void> {
    const { spec } = await this.until('pods', pod)
    const [container] = (spec?.['containers'] ?? []) as { name: string; image: string }[]
    const isThere = { status: 'True', lastTransitionTime: now() }
    const conditions = ['PodScheduled', 'Initialized', 'ContainersReady', 'Ready'].map((type) => ({ type, ...isThere }))
    const state = { running: { startedAt: now() } }
    const running = { imageID: '', ready: true, started: true, restartCount: 0, state }
    const containerStatuses = [{ name: container?.name, image: container?.image, ...running }]
    const ips = { hostIP: '192.0.2.1', podIP: ip, podIPs: [{ ip }] }
    const status = { phase: 'Running', startTime: now(), ...ips, conditions, containerStatuses }
    await this.ask('PATCH', `${pathOf('pods', pod)}/status`, { status })
  }

  /** What kubelet and garbage collector do of a room that is suspended or deleted. */
  async remove(plural: string, name: string): Promise<void> {
    const atOnce = { apiVersion: 'v1', kind: 'DeleteOptions', gracePeriodSeconds: 0 }
    await this.ask('DELETE', pathOf(plural, name), atOnce)
  }

  /** Every object of a resource, whole. */
  async all(plural: string): Promise<object[]> {
    const { kind, apiVersion, items } = await this.ask<{ kind: string; apiVersion: string; items: object[] }>(
      'GET',
      pathOf(plural),
    )
    return items.map((item) => ({ apiVersion, kind: kind.replace(/List$/, ''), ...item }))
  }
}

export function pathOf(plural: string, name = ''): string {
  return `${KEPT[plural] ?? ''}/namespaces/${NAMESPACE}/${plural}${name === '' ? '' : `/${name}`}`
}

/** An instant as Kubernetes writes it. */
function now(): string {
  return new Date().toISOString().replace(/\.\d+Z$/, 'Z')
}
