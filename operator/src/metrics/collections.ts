// SPDX-License-Identifier: Apache-2.0
// Metrics about collections, from their statuses.

import { Gauge } from 'prom-client'
import type { Registry } from 'prom-client'
import type { Collection } from '../api/collection.ts'
import { conditionOf } from '../api/conditions.ts'
import type { Informer } from '../kube/contract.ts'

/** Declares the metric and fills it at each scrape, on every replica. */
export function observeCollections(registry: Registry, collections: Pick<Informer<Collection>, 'list'>): void {
  const ready = new Gauge({
    name: 'nestri_collection_ready',
    help: 'Whether a collection is ready, with the reason of that condition',
    labelNames: ['namespace', 'collection', 'reason'],
    registers: [registry],
    collect: () => {
      ready.reset()
      for (const { metadata, status } of collections.list()) {
        const condition = conditionOf(status?.conditions, 'Ready')
        const labels = { namespace: metadata.namespace ?? '', collection: metadata.name }
        ready.set({ ...labels, reason: condition?.reason ?? 'NotObserved' }, Number(condition?.status === 'True'))
      }
    },
  })
}
