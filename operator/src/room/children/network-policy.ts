// SPDX-License-Identifier: Apache-2.0
// The NetworkPolicy of a room: its game reaches name servers, the room's relay and perhaps the internet, and nobody else
// reaches it. Pure.

import { isIP } from 'node:net'
import { MANAGED_BY, ROOM_LABEL, roomLabels } from '../../api/labels.ts'
import { relaySelector } from '../../api/relay.ts'
import { childNames } from '../../api/room.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import type { Applied } from '../../kube/contract.ts'
import type { Pod } from '../../kube/objects.ts'
import { withAppliedHash } from '../../kube/server-side-apply.ts'
import type { RoomConfig } from '../state/config.ts'
import { hasEarlierRules, NETWORK_LABEL, networkOf } from '../state/confinement.ts'
import { maskedCidr } from './cidr.ts'
import { collectionOf } from './collector.ts'
import { ownerOf } from './references.ts'

interface RoomNetwork {
  room: Room
  pod: Pod | undefined
  relay: RoomStatus['relay']
  config: RoomConfig
}

const inNamespace = (name: string): object => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
})
const udpAndTcp = (port: number): object[] => ['UDP', 'TCP'].map((protocol) => ({ port, protocol }))

/** OpenShift's name servers listen on another port. */
const OPENSHIFT_DNS = { to: [inNamespace('openshift-dns')], ports: udpAndTcp(5353) }

export const DENY_POLICY = 'nestri-runners'

/**
 * Closes everything to the confined runners of a namespace, so that a room's own policy only opens. A game outlives its
 * deleted room, and that policy, by the grace period. This one has no owner, and so keeps the game in meanwhile.
 */
export function denyPolicy(namespace: string): Applied {
  return withAppliedHash({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { namespace, name: DENY_POLICY, labels: { 'app.kubernetes.io/managed-by': MANAGED_BY } },
    spec: {
      podSelector: { matchExpressions: [{ key: NETWORK_LABEL, operator: 'In', values: ['none', 'internet'] }] },
      policyTypes: ['Ingress', 'Egress'],
    },
  })
}

/** The policy, for an apply. Undefined if the room gets none, or its pod keeps what it has. */
export function roomPolicy({ room, pod, relay, config }: RoomNetwork): Applied | undefined {
  const network = networkOf(room.spec, config)
  if (network === 'host' || hasEarlierRules(pod)) return undefined
  const { name, namespace = '' } = room.metadata
  const { name: relayName = '', namespace: relayNamespace = '' } = relay ?? {}
  const relayPods = { ...inNamespace(relayNamespace), podSelector: { matchLabels: relaySelector(relayName) } }
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: {
      namespace,
      name: childNames.networkPolicy(name),
      labels: roomLabels(name),
      ownerReferences: [ownerOf(room), ...collectingPod(room, pod)],
    },
    spec: {
      podSelector: { matchLabels: { [ROOM_LABEL]: name } },
      policyTypes: ['Ingress', 'Egress'],
      ...(relayName !== '' && { ingress: [{ from: [relayPods] }] }),
      egress: [
        { ...(network === 'none' && { to: ownNameServers(config) }), ports: udpAndTcp(53) },
        OPENSHIFT_DNS,
        // A policy sees the pod's port, not that of its Service.
        ...(config.dnsPort === 53 ? [] : [{ to: [inNamespace('kube-system')], ports: udpAndTcp(config.dnsPort) }]),
        ...(network === 'none' ? [] : toInternet(config.closedNetworks.map(maskedCidr))),
        ...(relayName === '' ? [] : [{ to: [relayPods] }]),
      ],
    },
  } as Applied
}

/** The collector reaches the relay after its room was deleted, so the policy must last as long as its pod. */
function collectingPod(room: Room, pod: Pod | undefined): object[] {
  if (pod === undefined || collectionOf(room) === undefined) return []
  return [{ apiVersion: 'v1', kind: 'Pod', name: pod.metadata.name, uid: pod.metadata.uid }]
}

/**
 * Wherever a cluster's name servers may be, without port 53 of the internet: pods, nodes behind a Service, or the address
 * in resolv.conf, which may be a cache on the node or a service of the cloud.
 */
function ownNameServers({ nameServers, closedNetworks }: RoomConfig): object[] {
  const named = nameServers
    .filter((address) => isIP(address) !== 0 && !address.includes('%'))
    .map((address) => `${address}/${isIP(address) === 4 ? 32 : 128}`)
  const blocks = [...closedNetworks, ...named].map((cidr) => ({ ipBlock: { cidr: maskedCidr(cidr) } }))
  return [{ namespaceSelector: {} }, ...blocks]
}

/** A rule for each family of addresses that is not closed as a whole. */
function toInternet(closedNetworks: readonly string[]): object[] {
  return ['0.0.0.0/0', '::/0'].flatMap((cidr) => {
    const except = closedNetworks.filter((network) => network.includes(':') === cidr.includes(':'))
    return except.includes(cidr) ? [] : [{ to: [{ ipBlock: { cidr, except } }] }]
  })
}
