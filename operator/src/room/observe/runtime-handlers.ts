// SPDX-License-Identifier: Apache-2.0
// Whether the nodes with a vendor's GPUs can run its usual RuntimeClass. k3s has the class `nvidia` even where no container
// runtime has its handler, and a pod that names it there never gets a sandbox. Pure.

import type { KubeObject, Node } from '../../kube/objects.ts'
import type { GpuVendorConfig } from '../state/config.ts'

/** A RuntimeClass of node.k8s.io/v1. */
export type RuntimeClass = KubeObject & { handler?: string }

/** The handlers of the node's container runtime; empty where it does not list them, as containerd 1.7. */
export function handlersOf({ status }: Node): string[] {
  return (status?.runtimeHandlers ?? []).map(({ name = '' }) => name)
}

/** Whether there are nodes with the vendor's GPUs, and each of them lists its handlers without that of the class. */
export function lacksHandler({ handler = '' }: RuntimeClass, vendor: GpuVendorConfig, nodes: Iterable<Node>): boolean {
  const lists = [...nodes].filter((node) => hasGpu(node, vendor)).map(handlersOf)
  return lists.length > 0 && lists.every((handlers) => handlers.length > 0 && !handlers.includes(handler))
}

/** With a DRA driver a node offers no resource, and only its label shows the GPU. */
function hasGpu({ metadata, status }: Node, { resources, sharedResources, productLabel }: GpuVendorConfig): boolean {
  const isOffered = [...resources, ...sharedResources].some((name) => (status?.allocatable?.[name] ?? '0') !== '0')
  return isOffered || metadata.labels?.[productLabel] !== undefined
}
