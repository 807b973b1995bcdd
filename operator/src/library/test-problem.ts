// SPDX-License-Identifier: Apache-2.0
// Which games of a cluster a link for testers may start. Pure.

import type { NestriGameSpec, NestriRoomSpec } from '@nestri/protocol'
import { testProblem } from '@nestri/room'
import { visiblePaths, volumeRoot } from '../room/state/game-files.ts'
import { isOurConfigMap } from '../room/state/own-objects.ts'

/**
 * Why testers cannot have this game, as a clause. Undefined if they can.
 * @param room the result of `sessionSpec`
 */
export function clusterTestProblem(game: NestriGameSpec, room: NestriRoomSpec): string | undefined {
  const { existingClaim } = room.storage.library
  const seesAll = existingClaim !== '' && visiblePaths(room, true).some(({ path }) => path === volumeRoot(room))
  const unconfined = `it sees the whole games volume ${existingClaim}; name its own folder in storage.folders`
  const ours = room.runner.env.map(({ valueFrom }) => valueFrom?.configMapKeyRef?.name ?? '').find(isOurConfigMap)
  return testProblem(game, room) ?? (seesAll ? unconfined : ours && `it gets the library's ConfigMap ${ours}`)
}
