// SPDX-License-Identifier: Apache-2.0
// NestriRelay as the operator handles it, and the names of what it makes of one.

import { resourceType } from '../kube/objects.ts'
import type { KubeObject, ResourceType } from '../kube/objects.ts'
import { INSTANCE_LABEL, MANAGED_BY, RELAY_LABEL } from './labels.ts'
import type { NestriRelay, NestriRelaySpec } from './nestri-relay.gen.ts'

/** A stored relay. */
export type Relay = NestriRelay & KubeObject
export type RelaySpec = NestriRelaySpec
export type RelayStatus = NonNullable<NestriRelay['status']>
/** One pod of a relay, as rooms need it. */
export type RelayPodStatus = NonNullable<RelayStatus['pods']>[number]

/** The resource in the API. */
export const RELAYS: ResourceType<Relay> = resourceType('nestri.io/v1alpha1', 'NestriRelay', 'nestrirelays')

/** Names of a relay's children. */
export const relayNames = {
  statefulSet: (relay: string): string => relay,
  clientService: (relay: string): string => relay,
  headlessService: (relay: string): string => `${relay}-pods`,
  podService: (relay: string, ordinal: number): string => `${relay}-${ordinal}`,
  pod: (relay: string, ordinal: number): string => `${relay}-${ordinal}`,
  exposure: (relay: string): string => `${relay}-exposure`,
  signingKeys: (relay: string): string => `${relay}-signing-keys`,
  relayKeys: (relay: string): string => `${relay}-relay-keys`,
  portalKey: (relay: string): string => `${relay}-portal-key`,
  portalPeople: (relay: string): string => `${relay}-portal-people`,
  resultFiles: (relay: string): string => `${relay}-result-files`,
  portalResults: (relay: string): string => `${relay}-portal-results`,
  portalSessions: (relay: string): string => `${relay}-portal-sessions`,
} as const

/** A text of the spec as it is meant for one pod: `{pod}` stands for its name, `{ordinal}` for its number. */
export function forPod(text: string, relay: string, ordinal: number): string {
  return text.replaceAll('{pod}', relayNames.pod(relay, ordinal)).replaceAll('{ordinal}', String(ordinal))
}

/** Name under which all pods of a relay are found inside the cluster; each pod's own name stands before it, with a dot. */
export function headlessHost({ metadata: { name, namespace = '' } }: Pick<Relay, 'metadata'>): string {
  return `${relayNames.headlessService(name)}.${namespace}.svc`
}

/** RELAY_URL of runners whose rooms a pod carries. */
export function runnerUrl(relay: Relay, pod: string, port: number = relay.spec.endpointPort): string {
  return `ws://${pod}.${headlessHost(relay)}:${port}`
}

/** `spec.exposure.page` with a type that Services have. */
export type Page = Omit<NonNullable<RelaySpec['exposure']['page']>, 'type'> & {
  type: 'NodePort' | 'LoadBalancer' | 'ClusterIP'
}

/**
 * The relay's page as it is to be exposed. `Auto` is a default, which stays in the stored spec when another manifest is
 * applied over it. So it must not take the links from that manifest's address, or let visitors in beside its proxy.
 */
export function pageOf({ spec: { exposure, trustedProxies } }: Pick<Relay, 'spec'>): Page | undefined {
  const { page } = exposure
  if (page === undefined) return undefined
  if (page.type !== 'Auto') return { ...page, type: page.type }
  const isWanted = exposure.type === 'NodePort' && exposure.nodePorts.endpoint === 0 && trustedProxies.length === 0
  return { ...page, type: isWanted || page.nodePort !== 0 ? 'NodePort' : 'ClusterIP' }
}

/** Whether nothing else takes care of HTTPS: neither a certificate of the user's nor a proxy at `publicURL`. */
export function wantsSelfSigned({ spec }: Pick<Relay, 'spec'>): boolean {
  return spec.tls.secretName === '' && spec.publicURL === ''
}

/** Labels of a child of a relay. */
export function relayLabels(relay: string): Record<string, string> {
  return {
    'app.kubernetes.io/managed-by': MANAGED_BY,
    'app.kubernetes.io/name': 'nestri-relay',
    [INSTANCE_LABEL]: relay,
    [RELAY_LABEL]: relay,
  }
}

/** What selects a relay's pods; part of the StatefulSet that can never change. */
export function relaySelector(relay: string): Record<string, string> {
  return { 'app.kubernetes.io/name': 'nestri-relay', [RELAY_LABEL]: relay }
}

/** The owner reference of a child. */
export function relayOwner({ apiVersion, kind, metadata }: Relay): {
  apiVersion: string
  kind: string
  name: string
  uid: string
  controller: true
  blockOwnerDeletion: true
} {
  return {
    apiVersion,
    kind,
    name: metadata.name,
    uid: metadata.uid ?? '',
    controller: true,
    blockOwnerDeletion: true,
  }
}
