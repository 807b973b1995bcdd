// SPDX-License-Identifier: Apache-2.0
// What a room needs now, stage by stage. The same observation gives the same plan, and a plan that was carried out in part
// leads to the rest of it. Pure.

import type { Observed, RelayView } from '../state/observed.ts'
import { accepted, conditionsOf, suspendedConditions } from './conditions.ts'
import { lifecycleOf, wanted } from './lifecycle.ts'
import type { Suspension } from './lifecycle.ts'
import { placementOf } from './placement.ts'
import { planOf, planOfDeleted, planOfFailed, planOfSuspended } from './plan.ts'
import type { Plan } from './plan.ts'
import { relayPodFor } from './relay-pod.ts'
import { annotationsOf, awaitedRelay } from './restore.ts'
import { removalOfBackupReader, removalOfRestored, runnerOf, storedRunner } from './runner.ts'
import type { RunnerInfo } from './runner.ts'
import { isEvictedWhilePaused } from './saved-pause.ts'
import { withSigner } from './signer.ts'
import { statusOf, suspendedStatus } from './status.ts'
import { streamOf } from './stream.ts'

/**
 * Decides.
 * @param wokenAt the relay at which a player waits who wakes the room
 */
export function decide(observed: Observed, wokenAt?: RelayView): Plan {
  const { room } = observed
  if (room.metadata.deletionTimestamp !== undefined) return planOfDeleted(observed)
  const usable = awaitedRelay(observed) === undefined ? observed : { ...observed, relays: [] }
  const plan = withSigner(usable, decideSession(usable, wokenAt))
  const deletePod = plan.deletePod ?? removalOfRestored(observed.pod) ?? removalOfBackupReader(observed)
  return { ...plan, deletePod, annotations: annotationsOf(observed, plan.status) }
}

function decideSession(observed: Observed, wokenAt: RelayView | undefined): Plan {
  const desired = wanted(observed.room, wokenAt !== undefined)
  if (desired.kind === 'failed') return planOfFailed(observed)
  if (desired.kind === 'suspended') return suspend(observed, desired.why, storedRunner(observed.room))
  // The player's link is good at that relay alone.
  const relay = relayPodFor(
    wokenAt === undefined ? observed : { ...observed, relays: [wokenAt] },
    desired.session.epoch,
  )
  const runner = runnerOf(observed, desired.session, relay)
  if (isEvictedWhilePaused(observed, runner))
    return suspend(observed, { reason: 'EvictedWhilePaused', values: {} }, storedRunner(observed.room))
  const stream = streamOf(observed, relay, runner)
  const lifecycle = lifecycleOf(observed, runner, stream)
  if (lifecycle.kind === 'suspended') {
    return suspend(observed, lifecycle.why, { ...runner, timestamps: stream.timestamps })
  }
  const spec = accepted(observed)
  const placement = placementOf(observed, { isAccepted: spec.status === 'True', relay, runner, lifecycle })
  const situation = { accepted: spec, relay, runner, placement, stream, lifecycle }
  const conditions = conditionsOf(observed, situation)
  return planOf(observed, situation, statusOf(observed, situation, conditions))
}

function suspend(observed: Observed, why: Suspension, runner: RunnerInfo): Plan {
  const conditions = suspendedConditions(observed, why)
  return planOfSuspended(observed, suspendedStatus(observed, runner, conditions))
}
