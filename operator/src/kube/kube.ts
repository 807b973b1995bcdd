// SPDX-License-Identifier: Apache-2.0
// One connection to one cluster: the client, and informers that share its transport and metrics.

import type { Clock, Logger } from '@nestri/runtime'
import { createKubeClient } from './client.ts'
import type { PagingClient, WriteFence } from './client.ts'
import { createInformer } from './informer.ts'
import type { InformerOptions, RunnableInformer } from './informer.ts'
import type { ClusterAccess } from './kube-config.ts'
import { mergeInformers } from './merged-informer.ts'
import { createKubeMetrics } from './metrics.ts'
import type { KubeMetrics } from './metrics.ts'
import type { KubeObject, ResourceType } from './objects.ts'
import { createTransport } from './transport.ts'
import type { Transport } from './transport.ts'

export interface KubeOptions {
  access: ClusterAccess
  /** As `nestri-operator/0.1.0`. */
  userAgent: string
  log: Logger
  metrics?: KubeMetrics
  /** Holds the writes of `client` back while this replica is not the leader. */
  fence?: WriteFence
  clock?: Clock
}

/** What an informer needs besides its connection. */
export interface WatchOptions<T extends KubeObject>
  extends Omit<InformerOptions<T>, 'client' | 'transport' | 'metrics' | 'log' | 'type' | 'clock'> {
  /** Watch only these namespaces, each by a watch of its own; empty or undefined = `namespace`, or all. */
  namespaces?: readonly string[]
}

/** A connection to a cluster. Disposing of it ends all requests. */
export interface Kube extends AsyncDisposable {
  /** Namespace of the pod or of the kubeconfig's context. */
  readonly namespace: string
  readonly metrics: KubeMetrics
  readonly transport: Transport
  /** Writes only while the fence lets it. */
  readonly client: PagingClient
  /** Writes always: for the lease itself, and for events. */
  readonly unfencedClient: PagingClient
  /** Makes an informer; somebody has to run it. */
  informer: <T extends KubeObject>(type: ResourceType<T>, options?: WatchOptions<T>) => RunnableInformer<T>
}

/** Prepares a connection; nothing is sent yet. */
export function createKube(options: KubeOptions): Kube {
  const { access, userAgent, log, metrics = createKubeMetrics(), fence, clock } = options
  const withClock = clock === undefined ? {} : { clock }
  const transport = createTransport({ access, metrics, userAgent, ...withClock })
  const common = {
    transport,
    onWarning: (warning: string) => log.warn({ warning }, 'warning from the API server'),
    ...withClock,
  }
  const client = createKubeClient({ ...common, ...(fence === undefined ? {} : { fence }) })
  return {
    namespace: access.namespace,
    metrics,
    transport,
    client,
    unfencedClient: createKubeClient(common),
    informer: (type, { namespaces = [], ...more } = {}) => {
      const base = { client, transport, metrics, log, type, ...more, ...withClock }
      if (namespaces.length === 0) return createInformer(base)
      const each = namespaces.map((namespace) => [namespace, createInformer({ ...base, namespace })] as const)
      return mergeInformers(new Map(each))
    },
    [Symbol.asyncDispose]: async () => await transport[Symbol.asyncDispose](),
  }
}
