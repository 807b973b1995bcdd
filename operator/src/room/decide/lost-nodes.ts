// SPDX-License-Identifier: Apache-2.0
// Runner pods on nodes that do not answer: when they are removed without the node, and how long their volume may stay
// attached there. Pure.

import { timeMs, timestamp } from '../../api/conditions.ts'
import type { RoomStatus } from '../../api/room.ts'
import type { Pod } from '../../kube/objects.ts'
import { savesClaim } from '../children/references.ts'
import { runnerContainer, scheduledAtMs } from '../state/observed.ts'
import type { Observed } from '../state/observed.ts'

type Timestamps = NonNullable<RoomStatus['timestamps']>

/** How long Kubernetes waits for a node to unmount a volume before it detaches it by force. */
export const FORCE_DETACH_MS = 360_000
/** A runner that gets its home has connected to the relay by then. */
const USUAL_CONNECT_MS = 15_000

/** When the pod's node counts as lost, in Unix ms; undefined = it answers. For a node that is not cached, the pod's age counts. */
export function nodeLostAtMs({ node, config }: Pick<Observed, 'node' | 'config'>, pod: Pod): number | undefined {
  const sinceMs = node === undefined || node.exists ? node?.notReadySinceMs : (scheduledAtMs(pod) ?? 0)
  return sinceMs === undefined ? undefined : sinceMs + config.nodeLostMs
}

/** Records that the room's volume may be attached to a lost node from now on. */
export function withLostNode({ room, nowMs }: Observed, timestamps: Timestamps): Timestamps {
  const hasVolume = savesClaim(room) !== undefined || room.spec.storage.library.existingClaim !== ''
  return hasVolume ? { ...timestamps, nodeLostAt: timestamp(nowMs) } : timestamps
}

/**
 * The same for a pod whose container has not started while some node is not ready. An earlier session or another room may have
 * left the volume there, and no object that the operator reads says so.
 */
export function withSuspectedLostNode(observed: Observed, timestamps: Timestamps, pod: Pod): Timestamps {
  const isRecorded = volumeFreeAtMs(timestamps) > (timeMs(pod.metadata.creationTimestamp) ?? 0)
  return observed.hasUnreadyNode && !isRecorded ? withLostNode(observed, timestamps) : timestamps
}

/** When a lost node has released the room's volume at the latest, in Unix ms; 0 = no node was lost. */
export function volumeFreeAtMs({ nodeLostAt }: Timestamps): number {
  const lostMs = timeMs(nodeLostAt)
  return lostMs === undefined ? 0 : lostMs + FORCE_DETACH_MS
}

/**
 * From when a runner that has never connected is taken to wait for a lost node's lock, in Unix ms; undefined = no node
 * can hold one. The runner takes its home before it connects, so it reports a lock only when it gives up.
 */
export function lockSuspectedAtMs(observed: Observed, timestamps: Timestamps): number | undefined {
  const { room, pod, hasUnreadyNode, nowMs } = observed
  if (savesClaim(room) === undefined || !(hasUnreadyNode || nowMs < volumeFreeAtMs(timestamps))) return undefined
  const startedMs = pod && timeMs(runnerContainer(pod)?.state?.running?.startedAt)
  return startedMs && startedMs + USUAL_CONNECT_MS
}
