// SPDX-License-Identifier: Apache-2.0
// Which nodes reach the volume of a claim. Volumes are not cached: each is read once for a version of its claim.

import type { KubeClient } from '../../kube/contract.ts'
import { isApiError } from '../../kube/errors.ts'
import { resources } from '../../kube/objects.ts'
import type { PersistentVolumeClaim } from '../../kube/objects.ts'
import type { NodeTerm } from '../state/node-terms.ts'

export class VolumeTerms {
  readonly #client: KubeClient
  readonly #known = new WeakMap<PersistentVolumeClaim, readonly NodeTerm[] | undefined>()

  constructor(client: KubeClient) {
    this.#client = client
  }

  /** The volume's node affinity; empty = every node reaches it, undefined = there is no volume, or it cannot be read. */
  async of(claim: PersistentVolumeClaim | undefined, signal: AbortSignal): Promise<readonly NodeTerm[] | undefined> {
    const name = claim?.spec?.volumeName ?? ''
    if (claim === undefined || name === '') return undefined
    if (!this.#known.has(claim)) this.#known.set(claim, await this.#read(name, signal))
    return this.#known.get(claim)
  }

  async #read(name: string, signal: AbortSignal): Promise<NodeTerm[] | undefined> {
    try {
      const volume = await this.#client.get(resources.persistentVolumes, { namespace: '', name }, signal)
      return volume && (volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [])
    } catch (error) {
      // The rights of an older chart do not include volumes.
      if (isApiError(error, 'Forbidden')) return undefined
      throw error
    }
  }
}
