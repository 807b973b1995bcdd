// SPDX-License-Identifier: Apache-2.0
// What `npm run up -- --moonlight` adds.

import type { ClusterTarget } from '@nestri/cluster'
import { RELEASE } from './chart.ts'
import type { Kubectl } from './tool.ts'

/** The chart's settings for the gateway. */
export function moonlightValues({ cluster }: ClusterTarget): string[] {
  // Our own load balancer sends everything to node0, wherever the gateway runs.
  const hasSeveralNodes = cluster !== undefined && cluster.workers.length > 0
  return ['moonlight.enabled=true', ...(hasSeveralNodes ? ['moonlight.service.externalTrafficPolicy=Cluster'] : [])]
}

/** The address that people type into an app, or where they will find it. */
export async function moonlightAddress(kubectl: Kubectl, namespace: string, signal: AbortSignal): Promise<string> {
  const get = ['get', '-n', namespace, `service/${RELEASE}-moonlight`]
  const path = "jsonpath={.status.loadBalancer.ingress[0]['ip','hostname']}"
  const { stdout } = await kubectl.call([...get, '-o', path], { signal })
  return stdout.trim() || `the external IP of: kubectl ${get.join(' ')}`
}
