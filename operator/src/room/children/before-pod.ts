// SPDX-License-Identifier: Apache-2.0
// The requests that precede a runner pod which needs an optional feature of the cluster.

import { roomLabels } from '../../api/labels.ts'
import type { Room } from '../../api/room.ts'
import type { Applied, KubeClient } from '../../kube/contract.ts'
import { resources } from '../../kube/objects.ts'
import { claimTemplate } from '../state/gpu.ts'
import type { GpuChoice } from '../state/gpu.ts'
import { CLAIM_TEMPLATES } from '../state/informers.ts'
import { ownerOf, templateOf } from './references.ts'
import { isUnserved, ObstacleError } from './writes.ts'

/**
 * Makes the template of the GPU's resource claim, unless the room names one or needs none.
 * @throws {ObstacleError} if the cluster has no resource claims
 */
export async function applyClaimTemplate(
  client: KubeClient,
  room: Room,
  gpu: GpuChoice,
  signal: AbortSignal,
): Promise<void> {
  if (gpu.kind !== 'resourceClaim' || gpu.template !== '') return
  const { name, namespace = '' } = room.metadata
  const metadata = {
    name: templateOf(room, gpu),
    namespace,
    labels: roomLabels(name),
    ownerReferences: [ownerOf(room)],
  }
  try {
    await client.apply(CLAIM_TEMPLATES, claimTemplate(gpu, metadata), signal)
  } catch (error) {
    if (!isUnserved(error)) throw error
    throw new ObstacleError('it does not serve the resource claims (resource.k8s.io/v1) that spec.gpu asks for')
  }
}

/**
 * An API server without the feature gate silently drops an image volume and its mounts. The pod would then start without
 * its game, so a dry run comes first.
 * @throws {ObstacleError} if the volume would be dropped
 */
export async function assertKeepsGameImage(
  client: KubeClient,
  room: Room,
  pod: Applied,
  signal: AbortSignal,
): Promise<void> {
  if (room.spec.storage.library.image === undefined) return
  const { spec } = await client.create(resources.pods, pod, signal, { dryRun: 'All' })
  if (spec?.volumes?.some(({ image }) => image !== undefined) !== true)
    throw new ObstacleError('the API server drops image volumes', 'NoImageVolumes')
}
