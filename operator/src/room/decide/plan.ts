// SPDX-License-Identifier: Apache-2.0
// Builds the plan for a room: the status to write, and the objects to delete and to create. The functions are pure;
// ../reconcile.ts carries the plan out.

import { earliest } from '@nestri/room'
import type { Annotations } from '../../api/annotations.ts'
import { conditionOf } from '../../api/conditions.ts'
import type { Condition } from '../../api/conditions.ts'
import { needsAction } from '../../api/reasons.ts'
import { childNames } from '../../api/room.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import type { Applied, RecordedEvent } from '../../kube/contract.ts'
import type { PersistentVolumeClaim } from '../../kube/objects.ts'
import { quantityValue } from '../../kube/quantity.ts'
import { withAppliedHash } from '../../kube/server-side-apply.ts'
import type { Access } from '../children/access.ts'
import type { HomeNodes } from '../children/affinity.ts'
import { claimToRetain } from '../children/claim-owners.ts'
import { roomPolicy } from '../children/network-policy.ts'
import { savesSize } from '../children/saves.ts'
import { learnsGroups } from '../state/device-groups.ts'
import type { GpuNodes } from '../state/device-groups.ts'
import type { Gpu, GpuChoice } from '../state/gpu.ts'
import { hasEnded, isTerminal, ownPod } from '../state/observed.ts'
import type { Observed } from '../state/observed.ts'
import { getsUserNamespace } from '../state/user-namespaces.ts'
import { checkDeadlineMs, expiredCheckStatus } from './check-deadline.ts'
import type { Situation } from './conditions.ts'
import { gpuNodesOf } from './gpu-vendor.ts'
import { stopDeadlineMs, stopPatchOf } from './injected.ts'
import { fallbackOf, runnerURLOf } from './relay-pod.ts'
import type { RoomRelay } from './relay-pod.ts'
import { endOfPod } from './runner.ts'
import type { PodRemoval, Runner } from './runner.ts'
import { podPatchOf } from './saved-pause.ts'
import type { PodPatch } from '../state/pod-patch.ts'
import { failedStatus } from './status.ts'
import { claimToReplace } from './storage-class.ts'
import { homeNodesOf } from './volume-nodes.ts'

/** The API server refuses an event whose note is longer than 1 KiB. */
const MAX_NOTE_CHARS = 1_000

/**
 * The writes of one reconcile. Their order is: retain the volume, write the annotations and the status, delete, and
 * create. The pod is created last.
 */
export interface Plan {
  /** A claim to detach from the room, so that it survives the room's deletion. */
  retain: PersistentVolumeClaim | undefined
  /** The parts of the status that a backup must keep, as annotations. If undefined, no annotation changes. */
  annotations?: Annotations
  /** The status that the room should have. */
  status: RoomStatus
  deletePod: PodRemoval | undefined
  /** Changes whether a node drain may evict the pod, or stops the pod's other containers after its runner has ended. */
  patchPod?: PodPatch | undefined
  /** The relay tokens that must exist. Undefined if the room needs none. */
  access: Access | undefined
  /** An empty claim to delete, because the room's storage class was corrected. */
  discardClaim?: PersistentVolumeClaim | undefined
  /** Whether the claim for saved games must be created or expanded. */
  saves: boolean
  /** The NetworkPolicy to apply. If undefined, an existing one stays as it is. */
  networkPolicy: Applied | undefined
  /** The runner pod to create, if any. */
  create: NewPod | undefined
  /** The GPU to reserve for the room's next pod, so that other rooms do not count it as free. */
  nextGpu?: Gpu | undefined
  events: RecordedEvent[]
  /** When to reconcile the room again even if nothing changes, in Unix ms. */
  wakeAtMs: number | undefined
}

/** The decisions from which children/pod.ts renders a runner pod. */
export interface NewPod {
  epoch: number
  relayURL: string
  /** A URL of any pod of the relay, used if the pod at `relayURL` is gone. Empty for a relay outside the cluster. */
  relayFallback: string
  relayNode: string | undefined
  homeNodes?: HomeNodes
  gpu: Exclude<GpuChoice, { kind: 'missing' }>
  /** Set only if the operator finds out by itself which group owns the GPU's render device on each node. */
  gpuNodes?: GpuNodes
  token: { secret: string; key: string } | undefined
  inputDevice: boolean
  /** Whether the pod runs in its own user namespace. */
  userNamespace: boolean
}

/** Plans for a room that is being deleted. It creates nothing, and the garbage collector deletes the children. */
export function planOfDeleted(observed: Observed): Plan {
  return basePlan(observed, { ...observed.room.status, phase: 'Terminating' })
}

/** Plans for a room that has already failed. The failure stays in its status, and a pod that still runs is stopped. */
export function planOfFailed(observed: Observed): Plan {
  return untilCheckExpires(observed, { ...basePlan(observed, failedStatus(observed)), ...releaseOfFailedPod(observed) })
}

/** Plans a suspension: the pod is deleted, the volume stays, and the room's place at the relay becomes free. */
export function planOfSuspended(observed: Observed, status: RoomStatus): Plan {
  return { ...planOfEndedSession(observed, status), ...releaseOfPod(observed) }
}

/** Plans for a room that should run. If its session has just ended, the plan stops the pod instead. */
export function planOf(observed: Observed, situation: Situation, status: RoomStatus): Plan {
  return untilCheckExpires(observed, planOfSession(observed, situation, status))
}

/** Returns `plan`, unless the room belongs to a `nestri check` that no longer runs. That room is suspended. */
function untilCheckExpires(observed: Observed, plan: Plan): Plan {
  const deadlineMs = checkDeadlineMs(observed.room)
  if (deadlineMs === undefined) return plan
  if (observed.nowMs < deadlineMs) return { ...plan, wakeAtMs: earliest(plan.wakeAtMs, deadlineMs) }
  return planOfSuspended(observed, expiredCheckStatus(observed))
}

function planOfSession(observed: Observed, situation: Situation, status: RoomStatus): Plan {
  const { relay, runner, placement, stream, lifecycle } = situation
  if (lifecycle.kind !== 'goesOn') {
    return { ...planOfEndedSession(observed, status), deletePod: runner.remove, ...releaseOfFailedPod(observed) }
  }
  const create = newPodOf(observed, situation)
  const mayChangeRelayAtMs = relay.kind === 'waiting' && relay.lostAtMs > observed.nowMs ? relay.lostAtMs : undefined
  return {
    retain: claimToRetain(observed.room, observed.saves.ownClaim),
    status,
    deletePod: runner.remove,
    patchPod:
      runner.state === 'ended' ? observed.pod && stopPatchOf(observed.pod) : podPatchOf(observed, runner, stream),
    discardClaim: claimToReplace(observed),
    access: create === undefined && observed.pod === undefined ? undefined : accessOf(relay, runner.epoch),
    saves: needsSavesClaimWrite(observed, create !== undefined || isYetToStart(runner)),
    networkPolicy: policyOf(observed, status, create !== undefined),
    create,
    nextGpu: nextGpuOf(observed, runner, create),
    events: eventsOf(observed.room, status),
    wakeAtMs: earliest(
      lifecycle.untilMs,
      mayChangeRelayAtMs,
      runner.wakeAtMs,
      stream.wakeAtMs,
      placement.wakeAtMs,
      observed.slowStart?.checkAtMs,
    ),
  }
}

/** The plan that every phase starts from: write the status and retain the volume, and nothing else. */
function basePlan(observed: Observed, status: RoomStatus): Plan {
  return {
    deletePod: undefined,
    access: undefined,
    saves: false,
    create: undefined,
    wakeAtMs: undefined,
    networkPolicy: undefined,
    retain: claimToRetain(observed.room, observed.saves.ownClaim),
    status,
    events: [],
  }
}

function planOfEndedSession(observed: Observed, status: RoomStatus): Plan {
  const events = eventsOf(observed.room, status)
  return { ...basePlan(observed, status), saves: needsSavesClaimWrite(observed, false), events }
}

/** Deletes the room's pod, if it has one. */
function releaseOfPod(observed: Observed): Partial<Plan> {
  const pod = ownPod(observed)
  if (pod === undefined) return {}
  const { remove, wakeAtMs } = endOfPod(observed, pod)
  return { deletePod: remove, wakeAtMs }
}

/**
 * Frees the resources of a failed room's pod. A pod that has terminated is kept for its log. If only the runner has
 * ended, the pod's other containers are told to stop, and the pod is deleted if they miss their deadline. Any other pod
 * is deleted at once.
 */
function releaseOfFailedPod(observed: Observed): Partial<Plan> {
  const pod = ownPod(observed)
  if (pod === undefined || isTerminal(pod)) return {}
  const wakeAtMs = hasEnded(pod) ? stopDeadlineMs(observed, pod) : 0
  return observed.nowMs < wakeAtMs ? { patchPod: stopPatchOf(pod), wakeAtMs } : releaseOfPod(observed)
}

/**
 * Whether the pod exists but has not started. Kubernetes protects a claim from deletion only once its pod has a node,
 * so such a pod may lose its claim, which must then be created again.
 */
function isYetToStart({ state }: Runner): boolean {
  return ['unplaced', 'starting', 'mounting', 'stuck'].includes(state)
}

function newPodOf(observed: Observed, { relay, runner, placement }: Situation): NewPod | undefined {
  const { room, config, cluster, userNamespaces } = observed
  const { gpu } = placement
  const relayURL = runnerURLOf(relay)
  if (gpu === undefined || relayURL === undefined) return undefined
  const homeNodes = homeNodesOf(observed, gpu.kind === 'none' ? undefined : gpu)
  return {
    ...(homeNodes && { homeNodes }),
    epoch: runner.epoch,
    relayURL,
    relayFallback: relay.kind === 'external' ? '' : fallbackOf(relayURL),
    relayNode: relay.kind === 'bound' ? relay.pod.node : undefined,
    gpu,
    ...(gpu.kind !== 'none' &&
      learnsGroups(config) && {
        gpuNodes: gpuNodesOf(observed, gpu),
      }),
    token: tokenOf(room, relay),
    inputDevice: config.inputResource !== '' && cluster.resources.has(config.inputResource),
    userNamespace: getsUserNamespace(config, room, { gpu, nodes: userNamespaces }),
  }
}

function nextGpuOf({ room, gpuCounts }: Observed, runner: Runner, create: NewPod | undefined): Gpu | undefined {
  if (runner.state === 'blocked') return runner.nextGpu ?? gpuCounts.reservedFor(room)
  return create?.gpu.kind === 'none' ? undefined : create?.gpu
}

function policyOf(observed: Observed, { relay }: RoomStatus, createsPod: boolean): Applied | undefined {
  const { room, config } = observed
  const pod = ownPod(observed)
  const policy = pod !== undefined || createsPod ? roomPolicy({ room, pod, relay, config }) : undefined
  return policy && withAppliedHash(policy)
}

/** The Secret and key that hold the runner's token. Undefined if the relay needs no token. */
function tokenOf(room: Room, relay: RoomRelay): NewPod['token'] {
  if (relay.kind === 'external') {
    const { name, key } = room.spec.relayTokenSecret
    return name === '' ? undefined : { secret: name, key }
  }
  const isOpen = relay.kind === 'bound' && relay.relay.spec.auth.mode === 'open'
  return isOpen ? undefined : { secret: childNames.runnerToken(room.metadata.name), key: 'token' }
}

/** What is needed to sign the room's tokens. Undefined if the relay is open, external, or has no key yet. */
function accessOf(relay: RoomRelay, epoch: number): Access | undefined {
  if (relay.kind !== 'bound' || relay.relay.spec.auth.mode === 'open') return undefined
  const { metadata, status } = relay.relay
  const keyId = status?.keys?.current
  if (keyId === undefined) return undefined
  const { name, namespace = '' } = metadata
  return { epoch, keyId, relay: { namespace, name }, publicURL: relay.pod.publicURL ?? '' }
}

/** Whether the claim for saved games must be created, or expanded to the size in the spec. */
function needsSavesClaimWrite({ room, saves: { claim } }: Observed, podNeedsClaim: boolean): boolean {
  const size = savesSize(room)
  if (size === undefined) return false
  if (claim === undefined) return podNeedsClaim
  const requestedBytes = quantityValue(claim.spec?.resources?.requests?.['storage'] ?? '') ?? 0n
  // An existing claim may be larger than the spec says. Claims cannot shrink, and only bound ones can grow.
  const mayGrow = claim.status?.phase === 'Bound' && claim.metadata.deletionTimestamp === undefined
  return mayGrow && requestedBytes < (quantityValue(size) ?? 0n)
}

/**
 * The events for a change of status: the stream has started, a new problem needs action, the game has crashed, or the
 * room was suspended or resumed. Other changes of a condition get no event.
 */
function eventsOf(room: Room, status: RoomStatus): RecordedEvent[] {
  const crash = crashEvent(room, status)
  const conditionEvents = ((status.conditions ?? []) as Condition[]).flatMap((condition) => {
    const before = conditionOf(room.status?.conditions as Condition[] | undefined, condition.type)
    const hasChanged = before?.reason !== condition.reason && condition.type !== 'Ready'
    return hasChanged ? (eventOf(condition, before, status) ?? []) : []
  })
  return crash === undefined
    ? conditionEvents
    : [...conditionEvents.filter(({ reason }) => reason !== crash.reason), crash]
}

/** Each crash gets an event, although the condition stays the same from one to the next. */
function crashEvent(room: Room, { gameCrashes: { count = 0, lastExit } = {} }: RoomStatus): RecordedEvent | undefined {
  if (count <= (room.status?.gameCrashes?.count ?? 0)) return undefined
  return {
    type: 'Warning',
    reason: 'GameCrashed',
    action: 'Run',
    note: truncateNote(`the game has crashed: ${lastExit}`),
  }
}

function eventOf(condition: Condition, before: Condition | undefined, status: RoomStatus): RecordedEvent | undefined {
  const { type, reason, message = '' } = condition
  if (type === 'Suspended' && reason !== 'NotSuspended') {
    return { type: 'Normal', reason, action: 'Suspend', note: truncateNote(message) }
  }
  if (type === 'Suspended') {
    const note = 'a new session begins'
    return before === undefined ? undefined : { type: 'Normal', reason: 'Resumed', action: 'Resume', note }
  }
  if (type === 'Streaming' && reason === 'Live') {
    const encoder = status.encoder?.name === undefined ? '' : `, encoded by ${status.encoder.name}`
    return { type: 'Normal', reason: 'Streaming', action: 'Stream', note: truncateNote(`${message}${encoder}`) }
  }
  // These concern the whole cluster, and an event would cost every room a write.
  if (reason === 'NotEnforced' || reason === 'CheckFailed') return undefined
  return needsAction(type, reason)
    ? { type: 'Warning', reason, action: 'Reconcile', note: truncateNote(message) }
    : undefined
}

function truncateNote(text: string): string {
  return text.slice(0, MAX_NOTE_CHARS)
}
