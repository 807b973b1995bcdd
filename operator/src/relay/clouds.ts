// SPDX-License-Identifier: Apache-2.0
// What clouds want before a load balancer of theirs takes UDP and TCP on the same port from the internet (docs/networking.md).
// Pure.

import type { Relay } from '../api/relay.ts'
import type { Node } from '../kube/objects.ts'

const AWS = 'service.beta.kubernetes.io/aws-load-balancer'
const AWS_ANNOTATIONS: Readonly<Record<string, string>> = {
  [`${AWS}-enable-tcp-udp-listener`]: 'true',
  [`${AWS}-scheme`]: 'internet-facing',
}
const GKE_CLASS = 'networking.gke.io/l4-regional-external'

/** What a relay's load balancers lack, by the scheme of the nodes' `spec.providerID`; empty = nothing. */
const HINTS: Readonly<Record<string, (exposure: Relay['spec']['exposure']) => string>> = {
  aws: ({ annotations, loadBalancerClass }) => {
    const isOther = !['', 'service.k8s.aws/nlb', 'eks.amazonaws.com/nlb'].includes(loadBalancerClass)
    const missing = Object.entries(AWS_ANNOTATIONS).filter(([name]) => annotations[name] === undefined)
    if (isOther || missing.length === 0) return ''
    const lines = missing.map(([name, value]) => `${name}: "${value}"`)
    return `On AWS, browsers need these spec.exposure.annotations to reach the load balancer by UDP and TCP: ${lines.join(', ')}.`
  },
  gce: ({ annotations, loadBalancerClass }) =>
    loadBalancerClass !== '' || annotations['cloud.google.com/l4-rbs'] === 'enabled'
      ? ''
      : `On Google Cloud, a load balancer for UDP and TCP needs the spec.exposure.loadBalancerClass ${GKE_CLASS}.`,
  hcloud: ({ loadBalancerClass }) =>
    loadBalancerClass === ''
      ? "Hetzner's load balancers do not support UDP. Set spec.exposure.type to HostPort or NodePort."
      : '',
}

/** What the relay's load balancers need in the cloud of `nodes`, in a sentence; empty = nothing that is known. */
export function cloudHint({ spec: { exposure } }: Relay, nodes: readonly Node[]): string {
  if (exposure.type !== 'LoadBalancer') return ''
  const provider = nodes.find(({ spec }) => spec?.providerID !== undefined)?.spec?.providerID ?? ''
  const [scheme = ''] = provider.split('://', 1)
  return Object.hasOwn(HINTS, scheme) ? (HINTS[scheme]?.(exposure) ?? '') : ''
}
