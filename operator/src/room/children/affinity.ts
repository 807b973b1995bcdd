// SPDX-License-Identifier: Apache-2.0
// Affinity of the runner pod: what the room says, the nodes that its image and its GPU need, and one preference. A new home
// goes where there are fewest; else GPUs are packed or spread; else the runner goes to the node of its relay. Pure.

import { GPU_LABEL, NEW_HOME_LABEL } from '../../api/labels.ts'
import { withArchitectures, withRequirements } from '../../api/pod-parts.ts'
import type { Affinity } from '../../api/pod-parts.ts'
import type { Room } from '../../api/room.ts'
import type { RoomConfig } from '../state/config.ts'
import type { GpuChoice } from '../state/gpu.ts'
import { areNodeTerms } from '../state/node-terms.ts'
import type { NodeTerm } from '../state/node-terms.ts'

/** Lets a runner create a home on a fitting node, or follow one to a GPU node. */
export interface HomeNodes {
  /** Keys of the taints that a runner without a GPU tolerates. */
  taints: readonly string[]
  /** Host names of the nodes for a new home, in ranks from best to worst. */
  preferred: readonly (readonly string[])[]
}

interface Placed {
  room: Room
  gpu: GpuChoice
  relayNode: string | undefined
  homeNodes?: HomeNodes | undefined
  config: Pick<RoomConfig, 'gpuPlacement' | 'imageArchitectures'>
}

const NEAR_RELAY_WEIGHT = 10
const GPU_PODS_WEIGHT = 50
/** By rank. The scheduler scales the best feasible node to full points, so only steep steps outweigh its other scores. */
export const NEW_HOME_WEIGHTS: readonly number[] = [50, 16, 5, 1]
export const HOSTNAME_LABEL = 'kubernetes.io/hostname'
/** Their programs are for PCs, whatever the image was built for. */
const AMD64_FLAVORS: ReadonlySet<string> = new Set(['steam', 'windows'])

/** The pod's affinity. */
export function affinityOf(pod: Placed): Affinity {
  const { room, gpu, relayNode, homeNodes, config } = pod
  const required = withRequirements(requiredAffinity(room, config), gpu.kind === 'extendedResource' ? gpu.nodes : [])
  // Only one preference: the scheduler scales node and pod affinity separately, so even a light one would cancel the other.
  const forHome = (homeNodes?.preferred ?? []).map((values, rank) => ({
    weight: NEW_HOME_WEIGHTS[rank],
    preference: { matchExpressions: [{ key: HOSTNAME_LABEL, operator: 'In', values }] },
  }))
  if (forHome.length > 0) return preferring(required, 'nodeAffinity', forHome)
  if (gpu.kind !== 'none') {
    // The scheduler also applies this term in reverse, to later pods. It would outweigh their preference for a new home.
    const matchExpressions = [{ key: NEW_HOME_LABEL, operator: 'DoesNotExist' }]
    const labelSelector = { matchLabels: { [GPU_LABEL]: 'true' }, matchExpressions }
    const podAffinityTerm = { topologyKey: HOSTNAME_LABEL, labelSelector, namespaceSelector: {} }
    const kind = config.gpuPlacement === 'pack' ? 'podAffinity' : 'podAntiAffinity'
    return preferring(required, kind, [{ weight: GPU_PODS_WEIGHT, podAffinityTerm }])
  }
  if (relayNode === undefined) return required
  const preference = { matchFields: [{ key: 'metadata.name', operator: 'In', values: [relayNode] }] }
  return preferring(required, 'nodeAffinity', [{ weight: NEAR_RELAY_WEIGHT, preference }])
}

/** The node affinity that the room and its image require. An invalid one counts as none; the API server refuses its pod. */
export function requiredTerms(room: Room, config: Pick<RoomConfig, 'imageArchitectures'>): NodeTerm[] {
  if (!areNodeTerms(termsOf(ownAffinity(room)) ?? [])) return []
  return (termsOf(requiredAffinity(room, config)) ?? []) as NodeTerm[]
}

function termsOf({ nodeAffinity }: Affinity): unknown {
  return nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms
}

/** The CRD keeps it as it is; the API server checks it with the pod. */
function ownAffinity({ spec }: Room): Affinity {
  return spec.scheduling.affinity ?? {}
}

function requiredAffinity(room: Room, { imageArchitectures }: Pick<RoomConfig, 'imageArchitectures'>): Affinity {
  const { flavor, runner } = room.spec
  const isForPcs = AMD64_FLAVORS.has(flavor) && imageArchitectures.includes('amd64')
  // Nothing is known of a room's own image.
  return withArchitectures(ownAffinity(room), runner.image !== '' ? [] : isForPcs ? ['amd64'] : imageArchitectures)
}

function preferring(affinity: Affinity, kind: keyof Affinity, terms: readonly object[]): Affinity {
  const own = affinity[kind]?.preferredDuringSchedulingIgnoredDuringExecution ?? []
  return {
    ...affinity,
    [kind]: { ...affinity[kind], preferredDuringSchedulingIgnoredDuringExecution: [...own, ...terms] },
  }
}
