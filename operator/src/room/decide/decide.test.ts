// SPDX-License-Identifier: Apache-2.0
// The decisions about a room, case by case. The cases share a process, so that the last test can say which reasons of the
// catalogue none of them produced.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import '../../../test/room/cases/backup-claim.ts'
import '../../../test/room/cases/builds.ts'
import '../../../test/room/cases/causes.ts'
import '../../../test/room/cases/changes.ts'
import '../../../test/room/cases/confinement.ts'
import '../../../test/room/cases/drains.ts'
import '../../../test/room/cases/ends.ts'
import '../../../test/room/cases/game-health.ts'
import '../../../test/room/cases/games.ts'
import '../../../test/room/cases/gpus.ts'
import '../../../test/room/cases/idle.ts'
import '../../../test/room/cases/injected.ts'
import '../../../test/room/cases/launchers.ts'
import '../../../test/room/cases/moves.ts'
import '../../../test/room/cases/nodes.ts'
import '../../../test/room/cases/own-images.ts'
import '../../../test/room/cases/placement.ts'
import '../../../test/room/cases/restores.ts'
import '../../../test/room/cases/sessions.ts'
import '../../../test/room/cases/start.ts'
import '../../../test/room/cases/storage-classes.ts'
import '../../../test/room/cases/volumes.ts'
import '../../../test/room/cases/waits.ts'
import { produced } from '../../../test/support/decisions.ts'
import { CONDITION_TYPES, ROOM_REASONS } from '../../api/reasons.ts'

test('every reason of the catalogue is produced by a case', () => {
  const all = CONDITION_TYPES.flatMap((type) => Object.keys(ROOM_REASONS[type]).map((reason) => `${type}/${reason}`))
  const missing = all.filter((reason) => !produced.has(reason))
  assert.deepEqual(missing, [])
})
