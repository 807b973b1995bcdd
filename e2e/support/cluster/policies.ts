// SPDX-License-Identifier: Apache-2.0
// Enforces network policies on a cluster of our own, whose network ignores them otherwise.

import { type Cluster, ensureTools } from '@nestri/cluster'
import { spawnChild } from '@nestri/runtime'

/** Runs kube-router on the node. Its last rules stay in the node's firewall. */
export async function enforcePolicies(cluster: Cluster, kubeconfig: string): Promise<AsyncDisposable> {
  const args = [
    `--net=/proc/${await cluster.initPid()}/ns/net`,
    '--',
    (await ensureTools(['kube-router'])).bin('kube-router'),
    '--run-router=false',
    '--run-service-proxy=false',
    '--enable-cni=false',
    `--kubeconfig=${kubeconfig}`,
    `--hostname-override=${cluster.nodeName}`,
    `--service-cluster-ip-range=${cluster.network.services}`,
  ]
  const child = spawnChild({ name: 'kube-router', command: 'nsenter', args, env: { PATH: '/usr/sbin:/usr/bin' } })
  return { [Symbol.asyncDispose]: async () => void (await child.stop()) }
}
