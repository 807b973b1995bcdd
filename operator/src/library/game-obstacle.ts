// SPDX-License-Identifier: Apache-2.0
// A game's condition Obstacle: what the cluster lacks for it, or else what stopped its last start. It never refuses
// Play, because only another start shows that a NAS or a registry is back. Pure.

import { isDeepStrictEqual } from 'node:util'
import { withImplied } from '@nestri/room'
import type { Collection } from '../api/collection.ts'
import { conditionOf, timeMs, withSentence } from '../api/conditions.ts'
import type { Condition, Finding } from '../api/conditions.ts'
import type { Game } from '../api/game.ts'
import { adviceForGame, firstUnmet } from '../api/obstacles.ts'
import { containerStatus } from '../api/own-container.ts'
import type { ContainerStatus } from '../api/own-container.ts'
import { finding } from '../api/reasons.ts'
import type { ReasonOf } from '../api/reasons.ts'
import type { Room } from '../api/room.ts'
import type { PersistentVolumeClaim, Pod } from '../kube/objects.ts'
import { nodeMisfit } from './node-fit.ts'
import type { Machines } from './node-fit.ts'

export interface ObservedGame extends Machines {
  game: Game
  /** The room that a session would get. */
  room: Room
  sessions: readonly Room[]
  /** Of its games volume; undefined = it names none, or one that does not exist. */
  claim: PersistentVolumeClaim | undefined
  /** The one that it was made from. */
  collection?: Collection | undefined
  /** The operator's pods in its namespace. */
  pods: () => readonly Pod[]
}

/** Faults that only a start reveals, and that the next player would meet too. One person's home is not among them. */
export const OF_A_START: ReadonlySet<string> = new Set<ReasonOf<'PodScheduled' | 'RunnerReady'>>([
  'AdmissionRefused',
  'LibraryUnavailable',
  'ImagePullFailed',
  'NoImageVolumes',
  'NotRunnerImage',
  'ImageTooOld',
  'InjectedContainerFailed',
  'ConfigError',
  'SandboxRefused',
  'OOMKilled',
  'RunnerFailed',
  'CrashLoop',
])

/** Undefined if nothing is known to keep the game from starting. Status Unknown = the cluster may cure it by itself. */
export function obstacleOf(observed: ObservedGame): Finding | undefined {
  const foreseen = [claimObstacle(observed), nodeObstacle(observed)].filter((one) => one !== undefined)
  return foreseen.find(({ status }) => status === 'True') ?? startObstacle(observed) ?? foreseen[0]
}

/** Whether the game's status has an obstacle that a later start can cure. */
export function hasStartObstacle({ status }: Game): boolean {
  return OF_A_START.has(conditionOf(status?.conditions, 'Obstacle')?.reason ?? '')
}

/** A claim without its largest parts, for the cache of all claims. Changes it in place. */
export function withoutClaimDetails(claim: PersistentVolumeClaim): PersistentVolumeClaim {
  delete claim.metadata.annotations
  delete claim.metadata.labels
  return claim
}

function obstacle({ reason, message = '' }: Pick<Condition, 'reason' | 'message'>, isCertain: boolean): Finding {
  return { type: 'Obstacle', status: isCertain ? 'True' : 'Unknown', reason, message: adviceForGame(message) }
}

function claimObstacle({ room: { metadata, spec }, claim }: ObservedGame): Finding | undefined {
  const values = { claim: spec.storage.library.existingClaim, namespace: metadata.namespace ?? '' }
  const because = (detail: string, isCertain = true): Finding =>
    obstacle(finding('PodScheduled', 'LibraryPending', { ...values, detail }), isCertain)
  if (values.claim === '') return undefined
  if (claim === undefined) return because('it does not exist')
  if (claim.metadata.deletionTimestamp !== undefined) return because('it is being deleted')
  if (claim.status?.phase === 'Bound') return undefined
  // A storage class may wait for the first pod.
  return because('it has no volume', !claim.spec?.storageClassName || claim.spec.volumeName !== undefined)
}

function nodeObstacle(observed: ObservedGame): Finding | undefined {
  const misfit = nodeMisfit(observed.room, observed)
  if (misfit === undefined) return undefined
  const { found, isCertain } = misfit
  return obstacle(isCertain ? found : withSentence(found, 'If an autoscaler adds such nodes, all is well.'), isCertain)
}

function startObstacle(observed: ObservedGame): Finding | undefined {
  const { game, room, sessions } = observed
  const met = sessions
    .filter((session) => session.status?.gameStarted !== true && isDeepStrictEqual(setupOf(session), setupOf(room)))
    .map(({ status }) => firstUnmet(status?.conditions))
    .find((unmet) => OF_A_START.has(unmet?.reason ?? ''))
  if (met !== undefined) return obstacle({ ...met, message: `at the last start, ${met.message}` }, true)
  const stored = conditionOf(game.status?.conditions, 'Obstacle')
  return stored && hasStartObstacle(game) && !isCured(stored, observed) ? obstacle(stored, true) : undefined
}

/** A session whose runner has started keeps its spec, so its fault says nothing about a corrected game. */
function setupOf({ spec }: Room): unknown[] {
  const { flavor, runner, resources, storage, pod } = withImplied(spec)
  return [flavor, runner, resources, storage.library, storage.folders, storage.files, pod]
}

function isCured(stored: Condition, { game, sessions, claim, collection, pods }: ObservedGame): boolean {
  const { reason, message = '', lastTransitionTime, observedGeneration } = stored
  const isLater = (time: string | undefined): boolean => (timeMs(time) ?? 0) >= (timeMs(lastTransitionTime) ?? 0)
  if (observedGeneration !== game.metadata.generation) return true
  if (sessions.some(({ status }) => status?.gameStarted && isLater(status.timestamps?.readyAt))) return true
  const scan = conditionOf(collection?.status?.conditions, 'Ready')
  if (reason === 'LibraryUnavailable' && scan?.status === 'True' && isLater(scan.lastTransitionTime)) return true
  // Thousands of games may share a volume and an image, so a start of any of them counts.
  const shares = ({ spec }: Pod, image: string): boolean =>
    reason === 'LibraryUnavailable'
      ? spec?.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === (claim?.metadata.name ?? '')) ===
        true
      : reason === 'ImagePullFailed' && message.includes(`image ${image} `)
  return pods().some((pod) => {
    const own = runningContainer(pod)
    return own !== undefined && isLater(own.state?.running?.startedAt) && shares(pod, own.image)
  })
}

/** A pod's runner or scanner while it runs. An injected container starts without their image and their mounts. */
export function runningContainer(pod: Pod): ContainerStatus | undefined {
  const own = containerStatus(pod, 'runner') ?? containerStatus(pod, 'scanner')
  return own?.state?.running && own
}
