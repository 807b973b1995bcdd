// SPDX-License-Identifier: Apache-2.0
// One of the portal's documents in a Secret or ConfigMap.

import type { DocumentStore } from '@nestri/portal'
import type { KubeClient } from '../kube/contract.ts'
import { keyText } from '../kube/objects.ts'
import type { ConfigMap, ObjectKey, ResourceType, Secret } from '../kube/objects.ts'

export function documentStore(
  client: KubeClient,
  type: ResourceType<Secret | ConfigMap>,
  key: ObjectKey,
  file: string,
): DocumentStore {
  const name = `${type.kind} ${keyText(key)}`
  const encoding = type.kind === 'Secret' ? 'base64' : 'utf8'
  let resourceVersion: string | undefined
  return {
    name,
    read: async () => {
      const stored = await client.get(type, key)
      if (stored === undefined) throw new Error(`${name} does not exist`)
      const { data = {} } = stored
      resourceVersion = stored.metadata.resourceVersion
      // A backup that was restored under another file name counts as damaged, not as a new library.
      return Object.keys(data).length === 0 ? undefined : Buffer.from(data[file] ?? '', encoding).toString()
    },
    write: async (text) => {
      const patch = { metadata: { resourceVersion }, data: { [file]: Buffer.from(text).toString(encoding) } }
      resourceVersion = (await client.mergePatch(type, key, patch)).metadata.resourceVersion
    },
  }
}
