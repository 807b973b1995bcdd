// SPDX-License-Identifier: Apache-2.0
// The status of a relay: its pods as rooms need them, and conditions that say what is wrong and what to do. Pure.

import type { MeshInfo } from '@nestri/protocol'
import { conditionOf, mergeConditions, timestamp, withSentence } from '../api/conditions.ts'
import type { Finding } from '../api/conditions.ts'
import { relayFinding } from '../api/relay-reasons.ts'
import { relayNames, relaySelector, runnerUrl } from '../api/relay.ts'
import type { Relay, RelayPodStatus, RelayStatus } from '../api/relay.ts'
import { homesRetained } from '../claims/retention.ts'
import type { KubeObject, Pod } from '../kube/objects.ts'
import { APPLIED_HASH } from '../kube/server-side-apply.ts'
import { targetOf } from '../relay-pods/pod-ref.ts'
import { cloudHint } from './clouds.ts'
import { degraded } from './degraded.ts'
import { reachedAt } from './exposure.ts'
import type { ExposureResult } from './exposure.ts'
import { withoutStaleReports } from './lost-pods.ts'
import { meshReady } from './mesh.ts'
import { lostSinceMs, nodeOf, zoneOf } from './nodes.ts'
import { isReady } from './observed.ts'
import type { Observed } from './observed.ts'
import { lastingAddress, pageAddressOf } from './page-address.ts'
import type { Plan } from './plan.ts'
import { reachable } from './reachable.ts'
import { readiness } from './readiness.ts'

/** The status that the relay should have. */
export function statusOf(seen: Observed, plan: Plan): RelayStatus {
  const observed = withoutStaleReports(seen)
  const { relay, pods, statefulSet, nowMs, keys } = observed
  const { generation = 0, name } = relay.metadata
  const list = [...pods]
    .toSorted(([a], [b]) => a - b)
    .slice(0, 100)
    .map(([ordinal, pod]) => podStatus(observed, ordinal, pod, plan.exposures.get(ordinal)))
  const sum = (values: (number | undefined)[]): number => values.reduce<number>((all, one) => all + (one ?? 0), 0)
  const selector = Object.entries(relaySelector(name)).map(([key, value]) => `${key}=${value}`)
  return {
    observedGeneration: generation,
    ...pageUrlOf(observed, plan, list),
    replicas: pods.size,
    readyReplicas: readyPods(observed),
    updatedReplicas: statefulSet?.status?.updatedReplicas ?? 0,
    selector: selector.join(','),
    rooms: sum(list.map(({ rooms }) => rooms)),
    viewers: sum(list.map(({ viewers }) => viewers)),
    ...('current' in keys && keys.current !== undefined
      ? { keys: { current: keys.current, previous: keys.previous.map(({ id }) => id) } }
      : relay.status?.keys !== undefined && { keys: relay.status.keys }),
    pods: list,
    conditions: mergeConditions(relay.status?.conditions, findingsOf(observed, plan), { nowMs, generation }),
  }
}

function findingsOf(observed: Observed, plan: Plan): Finding[] {
  const cloud = cloudHint(observed.relay, observed.nodes)
  const findings = [
    keysReady(observed),
    withHint(addressAssigned(observed, plan), cloud),
    progressing(observed, plan),
    available(observed),
    withHint(reachable(observed, plan), cloud),
    ...[meshReady(observed) ?? []].flat(),
    degraded(observed),
    lastingAddress(observed),
    ...retention(observed),
  ]
  const isRefused = observed.refusals.some(({ leaving }) => !leaving)
  return [...findings, ...readiness(findings, isRefused)]
}

/** The condition appears with the namespace's first home. */
function retention({ relay: { metadata, status }, homePolicies }: Observed): Finding[] {
  const applies = homePolicies.size > 0 || conditionOf(status?.conditions, 'HomesRetained') !== undefined
  return applies ? [homesRetained(homePolicies, metadata.namespace ?? '')] : []
}

/** The address of a ready pod, else the one that the first pod will have. */
function pageUrlOf(
  { relay }: Observed,
  { exposures }: Plan,
  pods: readonly RelayPodStatus[],
): Pick<RelayStatus, 'publicURL'> {
  const { publicURL } = pods.find(({ ready }) => ready === true) ?? reachedAt(relay, exposures.get(0))
  return publicURL === undefined ? {} : { publicURL }
}

/** A finding with one more thing to do, unless it says so already or nothing is to be done. */
function withHint(finding: Finding, hint: string): Finding {
  const isDone = finding.type === 'Reachable' && finding.status === 'True'
  if (hint === '' || isDone || finding.message.endsWith(hint)) return finding
  return withSentence(finding, hint)
}

function podStatus(
  observed: Observed,
  ordinal: number,
  pod: Pod,
  exposure: ExposureResult | undefined,
): RelayPodStatus {
  const { relay, podInfo } = observed
  const { rooms = 0, viewers = 0, draining = false, mesh } = podInfo.get(ordinal) ?? {}
  const port = targetOf(pod)?.port ?? relay.spec.endpointPort
  const leaving = ordinal >= relay.spec.replicas || pod.metadata.deletionTimestamp !== undefined
  const revision = pod.metadata.labels?.['controller-revision-hash']
  const node = nodeOf(observed.nodes, pod)
  return {
    name: pod.metadata.name,
    ...placeOf(pod, zoneOf(node)),
    ready: isReady(pod),
    // Rooms count a draining pod as one that still carries them.
    draining: (leaving || draining) && lostSinceMs(node) === undefined,
    runnerURL: runnerUrl(relay, pod.metadata.name, port),
    ...reachedAt(relay, exposure),
    rooms,
    viewers,
    ...peerOf(relay, pod.metadata.name, mesh),
    ...(revision !== undefined && { revision }),
  }
}

function placeOf({ spec }: Pod, zone: string | undefined): Pick<RelayPodStatus, 'node' | 'zone'> {
  return { ...(spec?.nodeName !== undefined && { node: spec.nodeName }), ...(zone !== undefined && { zone }) }
}

/** Who the pod is in the mesh. An operator that has just started has not heard it yet: what was stored holds. */
function peerOf({ status }: Relay, pod: string, mesh: MeshInfo | undefined): Pick<RelayPodStatus, 'peerID' | 'peers'> {
  if (mesh !== undefined) return { peerID: mesh.peerId, peers: mesh.members.length }
  const { peerID, peers } = status?.pods?.find(({ name }) => name === pod) ?? {}
  return { ...(peerID !== undefined && { peerID }), ...(peers !== undefined && { peers }) }
}

function readyPods({ pods }: Observed): number {
  return [...pods.values()].filter(isReady).length
}

function keysReady({ keys, relay }: Observed): Finding {
  const { namespace = '' } = relay.metadata
  if (!('current' in keys)) {
    return relayFinding('KeysReady', keys.reason, {
      secret: keys.secret,
      detail: keys.detail,
      namespace,
      relay: relay.metadata.name,
    })
  }
  const key = keys.current ?? ''
  if (keys.generation < relay.spec.auth.keyGeneration) return relayFinding('KeysReady', 'KeyComing', { key })
  const [first] = keys.previous
  if (first === undefined) return relayFinding('KeysReady', 'KeysReady', { key })
  return relayFinding('KeysReady', 'Rotating', { key, until: timestamp((first.validUntil ?? 0) * 1000) })
}

function addressAssigned(observed: Observed, { exposures }: Plan): Finding {
  const { relay, refusals } = observed
  const page = pageAddressOf(observed)
  const { name, namespace = '' } = relay.metadata
  const hasPage = relay.spec.exposure.page !== undefined
  const refused = refusals.find((one) => one.kind === 'Service' && (one.name !== name || hasPage))
  if (refused !== undefined) {
    const { name: service, detail } = refused
    const remedy = detail.includes('provided port')
      ? `Choose other numbers in spec.exposure.${service === name ? 'page.nodePort' : 'nodePorts'}, or 0 to have them allocated`
      : 'Change spec.exposure, or what refuses it'
    return relayFinding('AddressAssigned', 'ServiceRefused', { service, detail, remedy })
  }
  for (const [ordinal, found] of exposures) {
    if (found.kind === 'waiting' && ordinal < relay.spec.replicas) {
      return relayFinding('AddressAssigned', found.reason, { service: found.service, namespace })
    }
  }
  if (page?.kind === 'waiting')
    return relayFinding('AddressAssigned', page.reason, { service: page.service, namespace })
  return relayFinding('AddressAssigned', 'AddressAssigned')
}

function progressing(observed: Observed, plan: Plan): Finding {
  const { scaleDown, exposures } = plan
  const { relay, keys, pods } = observed
  const { replicas } = relay.spec
  const { name } = relay.metadata
  const pod = relayNames.pod(name, replicas)
  if (scaleDown !== undefined && scaleDown.replicas > scaleDown.to) {
    const { rooms, deadlineMs } = scaleDown
    return relayFinding('Progressing', 'Draining', { pod, rooms, until: timestamp(deadlineMs) })
  }
  if (pods.size > replicas) return relayFinding('Progressing', 'ScalingDown', { pod })
  const waits = [...exposures.values()].some(({ kind }) => kind === 'waiting')
  if (!('current' in keys) || keys.current === undefined) return relayFinding('Progressing', 'WaitingForKeys')
  if (waits) return relayFinding('Progressing', 'WaitingForAddress')
  return rollout(observed, plan)
}

function rollout(observed: Observed, plan: Plan): Finding {
  const { relay, statefulSet, pods } = observed
  const { replicas } = relay.spec
  const ready = readyPods(observed)
  const { updateRevision = '', updatedReplicas = 0 } = statefulSet?.status ?? {}
  const behind = [...pods.values()].filter(({ metadata }) => {
    const revision = metadata.labels?.['controller-revision-hash']
    return updateRevision !== '' && revision !== undefined && revision !== updateRevision
  }).length
  if (behind > relay.spec.update.partition) {
    return relayFinding('Progressing', 'Updating', { updated: updatedReplicas, replicas })
  }
  if (ready < replicas) return relayFinding('Progressing', 'Starting', { ready, replicas })
  if (isRolloutPending(observed, plan)) return relayFinding('Progressing', 'Updating', { updated: 0, replicas })
  return relayFinding('Progressing', 'Complete')
}

/** Right after a change of the spec, the StatefulSet's status still describes the old one. */
function isRolloutPending({ statefulSet: stored }: Observed, { apply }: Plan): boolean {
  if (stored?.status?.observedGeneration === undefined) return false
  const { metadata }: KubeObject = apply.find(({ kind }) => kind === 'StatefulSet') ?? stored
  const isApplied = metadata.annotations?.[APPLIED_HASH] === stored.metadata.annotations?.[APPLIED_HASH]
  return !isApplied || stored.status.observedGeneration !== stored.metadata.generation
}

function available(observed: Observed): Finding {
  const { relay } = observed
  const { replicas } = relay.spec
  const { name, namespace = '' } = relay.metadata
  const ready = readyPods(observed)
  if (replicas === 0) return relayFinding('Available', 'ScaledToZero', { relay: name, namespace })
  return ready > 0
    ? relayFinding('Available', 'Available', { ready, replicas })
    : relayFinding('Available', 'NoPodReady')
}
