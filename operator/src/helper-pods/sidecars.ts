// SPDX-License-Identifier: Apache-2.0
// Deletes the pods of backups and restores that only an injected container keeps running. Such a pod would keep games out
// of its home, or keep the CronJob from starting the next backup. Its command may have been killed, so the operator does it.

import { BACKUP_JOB_NAME } from '../api/backup.ts'
import { isTerminal, outcomeOf } from '../api/own-container.ts'
import type { Informer, KubeClient } from '../kube/contract.ts'
import { createController } from '../kube/controller.ts'
import type { Controller, ControllerOptions } from '../kube/controller.ts'
import { resources } from '../kube/objects.ts'
import type { Pod } from '../kube/objects.ts'

export const NAME_LABEL = 'app.kubernetes.io/name'
/** In the pod through which a command reaches a volume. */
export const VOLUME_CONTAINER = 'files'
/** In the pod of the chart's CronJob. */
export const BACKUP_CONTAINER = 'backup'

/** Our container by the pod's `NAME_LABEL`. */
const CONTAINERS: Readonly<Record<string, string>> = {
  'nestri-backup': VOLUME_CONTAINER,
  'nestri-restore': VOLUME_CONTAINER,
  [BACKUP_JOB_NAME]: BACKUP_CONTAINER,
}
export const BACKUP_PODS_SELECTOR: string = `${NAME_LABEL} in (${Object.keys(CONTAINERS).join()})`

type SidecarOptions = Pick<ControllerOptions, 'metrics' | 'log' | 'clock'> & {
  client: KubeClient
  /** With `BACKUP_PODS_SELECTOR`. */
  informers: { backupPods: Informer<Pod> }
}

/** Whether all of `ours` have ended and another ordinary container has not. The kubelet stops native sidecars by itself. */
export function isKeptBySidecar(pod: Pod, ours: readonly string[]): boolean {
  const isAnyLeft = pod.status?.containerStatuses?.some(({ state }) => state?.terminated === undefined) ?? false
  return isAnyLeft && !isTerminal(pod) && ours.every((name) => outcomeOf(pod, name) !== undefined)
}

/** Whether a backup or restore reaches a volume through this pod. */
export function isVolumePod(pod: Pod): boolean {
  return containerOf(pod) === VOLUME_CONTAINER
}

function containerOf({ metadata }: Pod): string {
  return CONTAINERS[metadata.labels?.[NAME_LABEL] ?? ''] ?? ''
}

/** Makes the controller; it works once it is run. A pod that ends by itself stays, with its log. */
export function createSidecarController(options: SidecarOptions): Controller {
  const { client, informers } = options
  const controller = createController({
    ...options,
    name: 'sidecar',
    workers: 1,
    reconcile: async (key, { signal }) => {
      const pod = informers.backupPods.get(key)
      if (pod === undefined || pod.metadata.deletionTimestamp !== undefined) return undefined
      const { uid = '' } = pod.metadata
      if (isKeptBySidecar(pod, [containerOf(pod)])) await client.delete(resources.pods, key, { uid, signal })
      return undefined
    },
  })
  controller.watch(informers.backupPods)
  return controller
}
