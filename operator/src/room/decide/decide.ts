// SPDX-License-Identifier: Apache-2.0
// Decides what a room needs now. The functions are pure, so the same observation always gives the same plan. If a plan
// was carried out only in part, the next observation gives a plan for the rest.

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
 * Returns the status that the room should have, and what to create and delete for it.
 * @param wokenAt the relay at which a player has asked to wake the sleeping room, if any
 */
export function decide(observed: Observed, wokenAt?: RelayView): Plan {
  const { room } = observed
  if (room.metadata.deletionTimestamp !== undefined) return planOfDeleted(observed)
  // A restored room waits for the relay that signed its links, because no other relay would accept them.
  const withUsableRelays = awaitedRelay(observed) === undefined ? observed : { ...observed, relays: [] }
  const plan = withSigner(withUsableRelays, decideSession(withUsableRelays, wokenAt))
  const deletePod = plan.deletePod ?? removalOfRestored(observed.pod) ?? removalOfBackupReader(observed)
  return { ...plan, deletePod, annotations: annotationsOf(observed, plan.status) }
}

/** Decides in stages, each of which uses the earlier ones: relay, runner, stream, lifecycle, placement and status. */
function decideSession(observed: Observed, wokenAt: RelayView | undefined): Plan {
  const desired = wanted(observed.room, wokenAt !== undefined)
  if (desired.kind === 'failed') return planOfFailed(observed)
  if (desired.kind === 'suspended') return suspend(observed, desired.why, storedRunner(observed.room))
  // A woken room must start at the relay where its player waits, because the player's link is valid only there.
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
  const acceptedCondition = accepted(observed)
  const placement = placementOf(observed, { isAccepted: acceptedCondition.status === 'True', relay, runner, lifecycle })
  const situation = { accepted: acceptedCondition, relay, runner, placement, stream, lifecycle }
  const conditions = conditionsOf(observed, situation)
  return planOf(observed, situation, statusOf(observed, situation, conditions))
}

function suspend(observed: Observed, why: Suspension, runner: RunnerInfo): Plan {
  const conditions = suspendedConditions(observed, why)
  return planOfSuspended(observed, suspendedStatus(observed, runner, conditions))
}
