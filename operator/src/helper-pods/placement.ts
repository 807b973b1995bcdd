// SPDX-License-Identifier: Apache-2.0
// Where helper pods may run: on the node of a volume whatever its state, and otherwise where the games run. Pure.

import type { Room } from '../api/room.ts'
import type { Node, PersistentVolumeClaim } from '../kube/objects.ts'
import { affinityOf } from '../room/children/affinity.ts'
import { tolerations } from '../room/children/shared-spec.ts'
import { homeNodesOf } from '../room/decide/volume-nodes.ts'
import { gpuResourceNames } from '../room/state/config.ts'
import type { RoomConfig } from '../room/state/config.ts'
import { SELECTED_NODE_ANNOTATION } from '../room/state/home-counts.ts'
import type { HomeCounts } from '../room/state/home-counts.ts'

type Toleration = Room['spec']['scheduling']['tolerations'][number]

export interface Placement {
  nodeSelector: Readonly<Record<string, string>>
  tolerations: readonly Toleration[]
  affinity: object
}

export interface VolumeFacts {
  /** A room that would use the volume. A new one is placed as for its runner. */
  room: Room
  /** Undefined if it was only just created. */
  claim: PersistentVolumeClaim | undefined
  /** Those of all games, since any of them may have placed the volume. */
  gameTolerations: readonly Toleration[]
  nodes: readonly Node[]
  /** Needed only while the claim has no volume. */
  homeCounts: HomeCounts | undefined
  config: RoomConfig
}

const CORDON_TAINT = 'node.kubernetes.io/unschedulable'
/** Kubernetes' own taints for a node that is down or short of something. No pod would run there. */
const STATE_TAINT = /^node\.kubernetes\.io\//

/** Brings a pod to a volume with saved games, or to where a new one belongs. */
export function volumePlacement(facts: VolumeFacts): Placement {
  const { room, claim, gameTolerations, nodes, homeCounts, config } = facts
  if (!claim?.spec?.volumeName) {
    const homeNodes = homeNodesOf({ room, config, saves: { claim, homeCounts }, nodes: () => nodes })
    const runner = { room, config, homeNodes, gpu: { kind: 'none' } as const, relayNode: undefined }
    const { nodeSelector } = room.spec.scheduling
    return { nodeSelector, tolerations: tolerations(runner), affinity: affinityOf(runner) }
  }
  // A node is often cordoned or tainted just before its maintenance, which is when its homes need a backup.
  const nodeName = claim.metadata.annotations?.[SELECTED_NODE_ANNOTATION]
  const taints = (nodes.find(({ metadata }) => metadata.name === nodeName)?.spec?.taints ?? [])
    .filter(({ key, effect }) => effect === 'NoSchedule' && !STATE_TAINT.test(key))
    .map(({ key }) => key)
  const ours = tolerating([...gpuResourceNames(config), CORDON_TAINT, ...taints])
  const closed = nodes.filter(
    ({ spec }) => spec?.unschedulable || spec?.taints?.some(({ key }) => taints.includes(key)),
  )
  return {
    nodeSelector: {},
    tolerations: [...room.spec.scheduling.tolerations, ...gameTolerations, ...ours],
    affinity: avoiding(closed),
  }
}

/** Brings a pod to a games volume: wherever the games may run, which includes GPU nodes. */
export function gamesPlacement(scheduling: Partial<Placement>, config: RoomConfig): Placement {
  const { nodeSelector = {}, tolerations: own = [], affinity = {} } = scheduling
  return { nodeSelector, tolerations: [own, tolerating(gpuResourceNames(config))].flat(), affinity }
}

function tolerating(keys: readonly string[]): Toleration[] {
  return keys.map((key) => ({ key, operator: 'Exists', effect: 'NoSchedule' }))
}

/** A volume that other nodes reach too should not delay a drain. */
function avoiding(nodes: readonly Node[]): object {
  // A field selector takes only one value.
  const matchFields = nodes.map(({ metadata }) => ({
    key: 'metadata.name',
    operator: 'NotIn',
    values: [metadata.name],
  }))
  const preferred = [{ weight: 100, preference: { matchFields } }]
  return nodes.length === 0 ? {} : { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } }
}
