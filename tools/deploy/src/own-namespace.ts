// SPDX-License-Identifier: Apache-2.0
// The namespace of `npm run up`. It is marked when it is made, so that `npm run down` never deletes one with somebody's games.

import { ClusterError } from '@nestri/cluster'
import type { AnyObject, CallOptions, Kubectl } from './tool.ts'

const LABEL = 'nestri.io/made-by'
const MAKER = 'npm-run-up'

/** Makes the namespace where there is none. */
export async function makeNamespace(kubectl: Kubectl, namespace: string, options: CallOptions = {}): Promise<void> {
  if ((await find(kubectl, namespace, options)) !== undefined) return
  const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace, labels: { [LABEL]: MAKER } } }
  await kubectl.run(['create', '-f', '-'], { ...options, input: JSON.stringify(object) })
}

/**
 * Whether there is such a namespace, and `npm run up` made it.
 * @throws {ClusterError} where it is somebody else's
 */
export async function isOwnNamespace(kubectl: Kubectl, namespace: string, options: CallOptions = {}): Promise<boolean> {
  const found = await find(kubectl, namespace, options)
  if (found === undefined) return false
  if (found.metadata.labels?.[LABEL] === MAKER) return true
  throw new ClusterError(
    `\`npm run up\` did not make the namespace ${namespace} of this cluster, so all of it stays`,
    `To take away what you installed there: helm uninstall nestri -n ${namespace}. docs/install.md says what that leaves.`,
  )
}

async function find(kubectl: Kubectl, namespace: string, options: CallOptions): Promise<AnyObject | undefined> {
  return await kubectl.get(namespace, ['namespace', namespace], options)
}
