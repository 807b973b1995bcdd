// SPDX-License-Identifier: Apache-2.0
// Affinity of the runner pod: what the room says, the nodes that its GPU needs, and two wishes: near its relay, and
// shared GPUs packed so that whole ones stay free. Pure.

import type { Room } from '../../api/room.ts'
import type { GpuChoice, NodeRequirement } from '../state/gpu.ts'

interface NodeSelectorTerm {
  matchExpressions?: object[]
  matchFields?: object[]
}

/** The parts of core/v1 Affinity that are added to. */
interface Affinity {
  nodeAffinity?: {
    requiredDuringSchedulingIgnoredDuringExecution?: { nodeSelectorTerms?: NodeSelectorTerm[] }
    preferredDuringSchedulingIgnoredDuringExecution?: object[]
  }
  podAffinity?: { preferredDuringSchedulingIgnoredDuringExecution?: object[] }
}

const NEAR_RELAY_WEIGHT = 10
const PACK_WEIGHT = 50

/** The pod's affinity. */
export function affinityOf(pod: { room: Room; gpu: GpuChoice; relayNode: string | undefined }): object {
  // The CRD keeps it as it is; the API server checks it with the pod.
  const own = (pod.room.spec.scheduling.affinity ?? {}) as Affinity
  const required = pod.gpu.kind === 'extendedResource' ? pod.gpu.nodes : []
  const result: Affinity = { ...own }
  const nodeAffinity = withNodes(own.nodeAffinity, required, pod.relayNode)
  if (nodeAffinity !== undefined) result.nodeAffinity = nodeAffinity
  if (pod.room.spec.gpu.mode === 'shared' && pod.gpu.kind !== 'none') result.podAffinity = packed(own.podAffinity)
  return result
}

function withNodes(
  own: Affinity['nodeAffinity'],
  required: readonly NodeRequirement[],
  relayNode: string | undefined,
): Affinity['nodeAffinity'] {
  if (required.length === 0 && relayNode === undefined) return own
  const result: NonNullable<Affinity['nodeAffinity']> = { ...own }
  if (required.length > 0) {
    // Terms are alternatives, so that each of them has to hold what the GPU needs.
    const terms = own?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [{}]
    result.requiredDuringSchedulingIgnoredDuringExecution = {
      nodeSelectorTerms: terms.map((term) => ({
        ...term,
        matchExpressions: [...(term.matchExpressions ?? []), ...required],
      })),
    }
  }
  if (relayNode !== undefined) {
    const near = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [relayNode] }] }
    result.preferredDuringSchedulingIgnoredDuringExecution = [
      ...(own?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
      { weight: NEAR_RELAY_WEIGHT, preference: near },
    ]
  }
  return result
}

function packed(own: Affinity['podAffinity']): NonNullable<Affinity['podAffinity']> {
  const term = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: { 'app.kubernetes.io/name': 'nestri-runner' } },
    namespaceSelector: {},
  }
  return {
    ...own,
    preferredDuringSchedulingIgnoredDuringExecution: [
      ...(own?.preferredDuringSchedulingIgnoredDuringExecution ?? []),
      { weight: PACK_WEIGHT, podAffinityTerm: term },
    ],
  }
}
