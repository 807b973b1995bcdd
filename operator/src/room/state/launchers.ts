// SPDX-License-Identifier: Apache-2.0
// Rooms with a game launcher: which of them get the exception for a sandbox, and whether their sizes fit. Pure.

import { GAME_LAUNCHERS, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { limitsOf } from '../../api/pod-parts.ts'
import type { Room } from '../../api/room.ts'
import { quantityValue } from '../../kube/quantity.ts'
import type { RoomConfig } from './config.ts'

/** A launcher, Proton and one mid-sized game. */
const MIN_HOME = '50Gi'
/** The launcher's browser and the pod's /dev/shm count against the same limit as the game. */
const MIN_MEMORY = '12Gi'

/** Whether the room's flavor is Steam, Heroic or Lutris. */
export function hasLauncher({ spec }: Room): boolean {
  return GAME_LAUNCHERS.includes(spec.flavor)
}

/** Whether the pod leaves Pod Security `restricted` for a sandbox. Steam cannot start without one; others have to ask. */
export function usesSandbox({ room, config }: { room: Room; config: RoomConfig }): boolean {
  return config.sandboxSeccompProfile !== '' && (room.spec.flavor === 'steam' || room.spec.runner.allowSandbox)
}

/** The sizes that are too small for a game launcher, each as `FIELD=VALUE is below MINIMUM`. */
export function smallSizes({ spec }: Room): string[] {
  const memory = limitsOf(spec.resources, NESTRI_ROOM_DEFAULT_SPEC.resources.limits)['memory']
  return [...smallHome(spec.storage), ...below('spec.resources.limits.memory', memory, MIN_MEMORY)]
}

/** Games may be installed in a library instead, and the size of an existing claim is not in the spec. */
function smallHome({ home, saves, library }: Room['spec']['storage']): string[] {
  if (library.existingClaim !== '') return []
  if (home !== undefined) return below('spec.storage.home.size', home.size, MIN_HOME)
  return saves.enabled && saves.existingClaim === '' ? below('spec.storage.saves.size', saves.size, MIN_HOME) : []
}

function below(field: string, value: string | number | undefined, minimum: string): string[] {
  const bytes = value === undefined ? undefined : quantityValue(String(value))
  return bytes !== undefined && bytes < (quantityValue(minimum) ?? 0n) ? [`${field}=${value} is below ${minimum}`] : []
}
