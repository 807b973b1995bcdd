// SPDX-License-Identifier: Apache-2.0
// The NetworkPolicy of a room: its game reaches name servers, the internet and the room's relay, and nobody else reaches it.
// Pure.

import { ROOM_LABEL, roomLabels } from '../../api/labels.ts'
import { relaySelector } from '../../api/relay.ts'
import { childNames } from '../../api/room.ts'
import type { Room, RoomStatus } from '../../api/room.ts'
import type { Applied } from '../../kube/contract.ts'
import type { Pod } from '../../kube/objects.ts'
import { maskedCidr } from './cidr.ts'
import { ownerOf } from './pod.ts'

interface RoomNetwork {
  room: Room
  pod: Pod | undefined
  relay: RoomStatus['relay']
  /** CIDRs that are not the internet. */
  closedNetworks: readonly string[]
}

const inNamespace = (name: string): object => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } },
})
const udpAndTcp = (port: number): object[] => ['UDP', 'TCP'].map((protocol) => ({ port, protocol }))

/** Name servers are pods, a cache on the node or a service of the cloud. OpenShift's listen on another port. */
const NAME_SERVERS = [{ ports: udpAndTcp(53) }, { to: [inNamespace('openshift-dns')], ports: udpAndTcp(5353) }]

/** The policy, for an apply. */
export function networkPolicy({ room, pod, relay, closedNetworks }: RoomNetwork): Applied {
  const { name, namespace = '' } = room.metadata
  const { name: relayName = '', namespace: relayNamespace = '' } = relay ?? {}
  const relayPods = { ...inNamespace(relayNamespace), podSelector: { matchLabels: relaySelector(relayName) } }
  // A game outlives its deleted room by the grace period, and so must what keeps it in.
  const ofPod =
    pod === undefined ? [] : [{ apiVersion: 'v1', kind: 'Pod', name: pod.metadata.name, uid: pod.metadata.uid }]
  return {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: {
      namespace,
      name: childNames.networkPolicy(name),
      labels: roomLabels(name),
      ownerReferences: [ownerOf(room), ...ofPod],
    },
    spec: {
      podSelector: { matchLabels: { [ROOM_LABEL]: name } },
      policyTypes: ['Ingress', 'Egress'],
      ...(relayName !== '' && { ingress: [{ from: [relayPods] }] }),
      egress: [
        ...NAME_SERVERS,
        ...toInternet(closedNetworks.map(maskedCidr)),
        ...(relayName === '' ? [] : [{ to: [relayPods] }]),
      ],
    },
  } as Applied
}

/** A rule for each family of addresses that is not closed as a whole. */
function toInternet(closedNetworks: readonly string[]): object[] {
  return ['0.0.0.0/0', '::/0'].flatMap((cidr) => {
    const except = closedNetworks.filter((network) => network.includes(':') === cidr.includes(':'))
    return except.includes(cidr) ? [] : [{ to: [{ ipBlock: { cidr, except } }] }]
  })
}
