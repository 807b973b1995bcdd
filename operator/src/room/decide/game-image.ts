// SPDX-License-Identifier: Apache-2.0
// What a runner's pod says about the image with its game's files. Pure.

import type { RoomStatus } from '../../api/room.ts'
import type { Pod } from '../../kube/objects.ts'
import { PULL_CONTAINER, runnerContainer } from '../state/observed.ts'

/** What a kubelet without the feature gate says, and what containerd says before 2.1. */
const UNSUPPORTED = /no volume plugin matched|failed to mkdir ""/

function referenceOf(pod: Pod | undefined): string | undefined {
  return pod?.spec?.volumes?.find(({ image }) => image !== undefined)?.image?.reference
}

/**
 * The build that the pod has mounted. It comes from the pod, because the room's spec may name a newer one by now. If a pod
 * of an earlier release has a tag, `digest` is the image's id on its node, which cannot be pulled.
 */
export function gameImageOf(pod: Pod | undefined): RoomStatus['gameImage'] {
  const reference = referenceOf(pod)
  if (pod === undefined || reference === undefined) return undefined
  const pulled = pod.status?.initContainerStatuses?.find(({ name }) => name === PULL_CONTAINER)?.imageID
  const ids = runnerContainer(pod)?.volumeMounts?.map(({ volumeStatus }) => volumeStatus?.image?.imageRef)
  // CRI-O's ids have no prefix.
  const digest = [reference, pulled, ...(ids ?? []).map((id) => id?.replace(/^[\da-f]{64}$/, 'sha256:$&'))]
    .map((text) => /\bsha\d+:[\da-f]{32,128}$/.exec(text ?? '')?.[0])
    .find(Boolean)
  return { reference, ...(digest !== undefined && { digest }) }
}

/** The game's image, if the kubelet's message about a failed pull names it. The container's status names the runner's. */
export function gameImageIn(message: string, pod: Pod): string | undefined {
  const reference = referenceOf(pod)
  return reference !== undefined && message.includes(reference.replace(/[:@][^/]*$/, '')) ? reference : undefined
}

/** Whether the kubelet's message means that the pod's node cannot mount images. */
export function lacksImageVolumes(message: string, pod: Pod): boolean {
  return referenceOf(pod) !== undefined && UNSUPPORTED.test(message)
}
