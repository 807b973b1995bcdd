// SPDX-License-Identifier: Apache-2.0
// The claim with the scheduled backups holds every key and everybody's saves, so the operator gives it to no pod. Pure.

import type { Pod } from '../../kube/objects.ts'
import type { RoomConfig } from './config.ts'

type Config = Pick<RoomConfig, 'backupClaim'>

/** The reason of each refusal, as the end of a sentence. */
export const HOLDS_BACKUPS = "it holds the backups, with everybody's keys and saves (backup.existingClaim of the chart)"

/** Whether the claim of this name holds the backups. */
export function isBackupClaim(
  { backupClaim }: Config,
  namespace: string | undefined,
  name: string | undefined,
): boolean {
  return backupClaim === `${namespace}/${name}`
}

/** Whether a pod mounts it, as one does that was made before the claim got that role. */
export function mountsBackups(config: Config, { metadata, spec }: Pod): boolean {
  return (spec?.volumes ?? []).some((one) =>
    isBackupClaim(config, metadata.namespace, one.persistentVolumeClaim?.claimName),
  )
}
