// SPDX-License-Identifier: Apache-2.0
// Everything that a decision about a room rests on, gathered before it is made. Types, and readings of single objects.

import type { RemovedLink, RoomInfo, RunnerRefusal } from '@nestri/protocol'
import { conditionOf, timeMs } from '../../api/conditions.ts'
import type { Condition } from '../../api/conditions.ts'
import { ANNOTATIONS } from '../../api/labels.ts'
import { containerStatus, isTerminal } from '../../api/own-container.ts'
import type { ContainerStatus } from '../../api/own-container.ts'
import type { ConditionType } from '../../api/reasons.ts'
import type { RelayPodStatus } from '../../api/relay.ts'
import type { Room } from '../../api/room.ts'
import { isOwnedBy } from '../../kube/objects.ts'
import type { Node, PersistentVolumeClaim, Pod } from '../../kube/objects.ts'
import type { PodWarning } from '../../kube/pod-events.ts'
import type { RoomConfig } from './config.ts'
import { GROUP_CONTAINER } from './device-groups.ts'
import type { Enforcement } from './enforcement.ts'
import type { Division } from './gpu-sharing.ts'
import type { ClusterGpus, Gpu } from './gpu.ts'
import type { HomeCounts } from './home-counts.ts'
import type { NodeTerm } from './node-terms.ts'
import type { UserNamespaceNodes } from './user-namespaces.ts'

/** The part of a NestriRelay that rooms look at. */
export interface RelayView {
  metadata: {
    name: string
    namespace?: string
    uid?: string
    creationTimestamp?: string
    annotations?: Record<string, string>
    labels?: Record<string, string>
    deletionTimestamp?: string
  }
  spec: {
    replicas: number
    allowedNamespaces: 'same' | 'all'
    auth: { mode: 'token' | 'open' }
    capacity: { maxRooms: number }
  }
  status?: { keys?: { current?: string; previous?: readonly string[] }; pods?: readonly RelayPodStatus[] }
}

/** The NestriRelay whose key signs a room's links, and the pod whose address they have. */
export interface Signer {
  namespace: string
  relay: string
  pod: string | undefined
}

/** The node of the runner. */
export interface NodeInfo {
  exists: boolean
  /** Since when it does not answer, in Unix ms; undefined = it does. */
  notReadySinceMs: number | undefined
  gpuDivision?: Division
}

/** The volume for saved games. */
export interface SavesInfo {
  /** undefined = it is not there (yet). */
  claim: PersistentVolumeClaim | undefined
  /** Node affinity of its volume, while the runner has no node; empty = every node reaches it, undefined = not known. */
  volumeTerms?: readonly NodeTerm[] | undefined
  /** For a home without a volume, before its pod is made; undefined = homes are not on the nodes' own disks. */
  homeCounts?: HomeCounts | undefined
  /** Another pod that uses it, where it can be mounted once. */
  usedBy: string | undefined
  /** Another room's pod that mounts it and is being deleted. */
  leavingUser?: { pod: Pod; node: NodeInfo | undefined } | undefined
  /** The claim named after the room. It differs from `claim` when the room has moved on to a home or an existing claim. */
  ownClaim?: PersistentVolumeClaim | undefined
}

/** Devices of a GPU resource, as far as runners use them. Read when it is decided, because each decision changes them. */
export interface GpuCounts {
  /** Those that runners hold on a node. */
  held: (resource: string, node: string) => number
  /** Those that runners without a node ask for. */
  wanted: (resource: string) => number
  /** The part of `wanted` that the scheduler is about to try. */
  promised: (resource: string) => number
  /** The GPU that was chosen for the room's next pod. */
  reservedFor: (room: Room) => Gpu | undefined
}

/** Where a room stands among those that wait for the same GPU. */
export interface QueuePlace {
  /** 1 = next. */
  position: number
  length: number
}

/** The API server's last refusal of the runner pod. */
export interface PodRefusal {
  reason: 'QuotaExceeded' | 'AdmissionRefused' | 'NoImageVolumes'
  detail: string
  /** When it is tried again, in Unix ms. */
  retryAtMs: number
}

/** What is known about a pod whose container has not started. */
export interface SlowStart {
  /** When to look again, in Unix ms: events and the user's own claims are not watched. */
  checkAtMs: number
  /** The claim of the games volume, if it was read and exists. */
  library?: PersistentVolumeClaim | undefined
  /** The claim that was found to ask for a storage class that does not exist. */
  claimWithoutClass?: PersistentVolumeClaim | undefined
  warning?: PodWarning | undefined
  /** The claim whose volume the warning names. */
  failedClaim?: string | undefined
  /** Whether the events show that the kubelet has not come to the image yet. */
  isBeforeImage?: boolean
}

export interface Observed {
  nowMs: number
  config: RoomConfig
  room: Room
  /** Whatever pod has the runner's name. */
  pod: Pod | undefined
  node: NodeInfo | undefined
  /** Whether any node of the cluster is not ready, and so may hold volumes that it cannot release. */
  hasUnreadyNode: boolean
  saves: SavesInfo
  slowStart?: SlowStart | undefined
  /** The room that has the home of this one; asked when it is decided, because another room may be given it until then. */
  homeUser: () => string | undefined
  cluster: ClusterGpus
  nodes: () => readonly Node[]
  gpuCounts: GpuCounts
  userNamespaces: UserNamespaceNodes
  enforcement?: Enforcement
  /** All relays that the operator sees. */
  relays: readonly RelayView[]
  boundRooms: (relay: { namespace: string; name: string }, pod: string) => number
  /** The relay that has signed the room's links so far. */
  signer?: Signer | undefined
  /** The room's removed links, as that relay reports them. */
  removedLinks?: readonly RemovedLink[] | undefined
  /** Relay pod that the runner is connected to, or where it is waited for; of the relay that the room is bound to. */
  relayPod: string | undefined
  /**
   * The operator's own connection to that pod. `unknown`: not yet, cut a moment ago, or the runner left that pod a moment ago
   * and may turn up at another one.
   */
  relayLink: 'connected' | 'lost' | 'unknown'
  /** When an unknown link counts as lost, in Unix ms. */
  relayLostAtMs?: number
  /** What that pod says of the room. */
  info: RoomInfo | undefined
  refusal: RunnerRefusal | undefined
  /** Place among the rooms that wait for the same GPU. */
  queue: QueuePlace | undefined
  podRefusal: PodRefusal | undefined
}

/** The signer in a room's status. Earlier releases stored only the relay of a running room. */
export function storedSigner({ status = {} }: Room): Signer | undefined {
  const { access = { ...status.relay, relay: status.relay?.name ?? '' } } = status
  const { namespace = '', relay = '', pod } = access
  return relay === '' ? undefined : { namespace, relay, pod }
}

/** Whether `relay` is the one that `signer` names. */
export function isSigner({ metadata }: RelayView, signer: Signer | undefined): boolean {
  return metadata.name === signer?.relay && metadata.namespace === signer.namespace
}

/** A condition as it is stored. */
export function storedCondition({ status }: Room, type: ConditionType): Condition | undefined {
  return conditionOf(status?.conditions as Condition[] | undefined, type)
}

/** Whether this incarnation of the runner begins now, so that nothing stored is true of it. */
export function isNewEpoch({ status }: Room, epoch: number): boolean {
  return epoch !== (status?.epoch ?? 0)
}

export const RUNNER_CONTAINER = 'runner'

/** The init container that pulls the image of a game, and the one before it that gives it a program. */
export const PULL_CONTAINER = 'pull-game'
export const PULL_PROGRAM_CONTAINER = 'pull-program'

/** The init container of a pod that mounts parts of a volume. */
export const PREPARE_CONTAINER = 'prepare'

/** The init container that tries the pod's card. */
export const TRIAL_CONTAINER = 'gpu-trial'

/** The init container that copies a session's saves. */
export const COPY_CONTAINER = 'copy-saves'

/** The sidecar that collects a tester's files. */
export const COLLECTOR_CONTAINER = 'collect-files'

/** All init containers that the operator may give a runner's pod. */
export const INIT_CONTAINERS: readonly string[] = [
  GROUP_CONTAINER,
  PULL_PROGRAM_CONTAINER,
  PULL_CONTAINER,
  PREPARE_CONTAINER,
  COPY_CONTAINER,
  TRIAL_CONTAINER,
  COLLECTOR_CONTAINER,
]

/** The runner's container, or its init container if that cannot start or has failed. */
export function runnerContainer(pod: Pod): ContainerStatus | undefined {
  const runner = containerStatus(pod, RUNNER_CONTAINER)
  const inTheWay = pod.status?.initContainerStatuses?.find(
    ({ name, state: { waiting, terminated } = {} }) =>
      INIT_CONTAINERS.includes(name) && (waiting !== undefined || (terminated?.exitCode ?? 0) !== 0),
  )
  return runner?.containerID === undefined ? (inTheWay ?? runner) : runner
}

/** Whether the runner's container runs. The pod is still Pending if an injected container cannot start. */
export function isRunning(pod: Pod): boolean {
  return !isTerminal(pod) && runnerContainer(pod)?.state?.running !== undefined
}

/** Whether the runner has ended or will never start. Injected containers may still run, and the pod then keeps its GPU. */
export function hasEnded(pod: Pod): boolean {
  return isTerminal(pod) || runnerContainer(pod)?.state?.terminated !== undefined
}

export { isTerminal }

/** The runner's pod; undefined also where that of an earlier room has its name. */
export function ownPod({ room, pod }: Observed): Pod | undefined {
  return pod !== undefined && isOwnedBy(pod, room) ? pod : undefined
}

/** When the pod got its node, in Unix ms. */
export function scheduledAtMs({ metadata, status }: Pod): number | undefined {
  const condition = status?.conditions?.find(({ type, status: holds }) => type === 'PodScheduled' && holds === 'True')
  return timeMs(condition?.lastTransitionTime) ?? timeMs(metadata.creationTimestamp)
}

/** Incarnation of a runner pod. */
export function epochOf(pod: Pod): number {
  return Number(pod.metadata.annotations?.[ANNOTATIONS.epoch] ?? -1)
}

/** The GPU resource that a pod waits for; undefined where it waits for none. Index of pods by it. */
export function waitsFor(pod: Pod): string | undefined {
  const resource = pod.metadata.annotations?.[ANNOTATIONS.gpuResource]
  if (resource === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined
  return pod.status?.phase === 'Pending' && lacksGPU(pod) ? resource : undefined
}

/** Whether the scheduler says that the pod's GPU is what is missing. */
export function lacksGPU(pod: Pod): boolean {
  const resource = pod.metadata.annotations?.[ANNOTATIONS.gpuResource]
  const message = unscheduledMessage(pod)
  if (resource === undefined || message === undefined) return false
  return pod.metadata.annotations?.[ANNOTATIONS.gpuAllocation] === 'resourceClaim'
    ? /cannot allocate all claims/.test(message)
    : message.includes(`Insufficient ${resource}`)
}

/** What the scheduler says about a pod that it found no node for. */
export function unscheduledMessage(pod: Pod): string | undefined {
  const condition = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled')
  return condition?.status === 'False' ? `${condition.reason ?? ''}: ${condition.message ?? ''}` : undefined
}

/** Codes of a room at a relay that has no connection to its runner. */
const AWAY: ReadonlySet<string> = new Set(['not-announced', 'runner-lost', 'runner-left', 'closed'])

/** Whether the relay that says this is connected to a runner. */
export function hasRunner({ state, code }: RoomInfo): boolean {
  return state !== 'ended' && !AWAY.has(code)
}

/** Whether the relay says that the runner of this epoch plays now. */
export function isPlaying({ relayLink, info }: Observed, epoch: number): boolean {
  return relayLink === 'connected' && info?.state === 'live' && info.epoch === epoch
}
