// SPDX-License-Identifier: Apache-2.0
// Identifies relay pods, and finds the address at which the operator reaches one. Pure.

import { RELAY_LABEL } from '../api/labels.ts'
import type { ObjectKey, Pod } from '../kube/objects.ts'
import type { RelayPodRef } from './contract.ts'

/** Where a relay pod answers inside the cluster. */
export interface RelayTarget {
  ref: RelayPodRef
  /** Distinguishes a pod from an earlier one of the same name. */
  uid: string
  /** Address of the pod and its endpoint port. */
  host: string
  port: number
}

/** Name of the container, and of its port for the page, signalling and the API. */
export const RELAY_CONTAINER = 'relay'
export const ENDPOINT_PORT_NAME = 'endpoint'

/** The relay that a pod belongs to. */
export function relayKeyOf({ namespace, relay }: RelayPodRef): ObjectKey {
  return { namespace, name: relay }
}

/** `namespace/pod`: pods' names are unique in their namespace. */
export function podText({ namespace, pod }: RelayPodRef): string {
  return `${namespace}/${pod}`
}

/** The relay pod that this pod is, or undefined for any other. */
export function relayPodOf({ metadata }: Pod): RelayPodRef | undefined {
  const relay = metadata.labels?.[RELAY_LABEL]
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true)
  if (relay === undefined || owner?.kind !== 'StatefulSet' || owner.name !== relay) return undefined
  return { namespace: metadata.namespace ?? '', relay, pod: metadata.name }
}

/** Where a pod can be asked; undefined while it has no address or does not run. */
export function targetOf(pod: Pod): RelayTarget | undefined {
  const ref = relayPodOf(pod)
  const { podIP: host = '', phase } = pod.status ?? {}
  if (ref === undefined || host === '' || phase !== 'Running') return undefined
  const container = pod.spec?.containers.find(({ name }) => name === RELAY_CONTAINER)
  const port = container?.ports?.find(({ name }) => name === ENDPOINT_PORT_NAME)?.containerPort
  return port === undefined ? undefined : { ref, uid: pod.metadata.uid ?? '', host, port }
}
