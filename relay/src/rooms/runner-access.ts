// SPDX-License-Identifier: Apache-2.0
// Disconnects a runner whose token becomes invalid while it is connected.

import { NestriError } from '@nestri/protocol'
import { sessionEnd } from '../auth/access-record.ts'
import type { Room } from './room.ts'

/** Time to show a token of the new access generation. A kubelet takes up to two minutes to update a mounted Secret. */
const RENEW_WITHIN_MS = 300_000

/** Call it after each change of the room's access record. */
export function checkRunner(room: Room): void {
  const { runner, life } = room
  const { uid = '', epoch, generation } = life
  // A runner without a token (NESTRI_AUTH=open) has no uid.
  if (runner === undefined || uid === '' || life.phase.state === 'ended') return
  const record = room.access.get(room.name)
  const end = sessionEnd(record, { uid, epoch })
  if (end !== undefined) return runner.end(end, { final: true })
  if (generation >= record.generation) return
  // Only the real runner can read the new token. A copy that was connected before the revocation cannot.
  const endUnlessRenewed = (): void => {
    if (room.runner !== runner || room.life.generation >= record.generation) return
    runner.end(new NestriError('ERR_TOKEN_GENERATION', { generation }), { final: false })
  }
  setTimeout(endUnlessRenewed, RENEW_WITHIN_MS).unref()
}
