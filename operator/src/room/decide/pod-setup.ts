// SPDX-License-Identifier: Apache-2.0
// What keeps the kubelet from setting up a runner's pod: its volumes, its network or its container. Pure.

import type { Pod } from '../../kube/objects.ts'
import { savesClaim } from '../children/references.ts'
import type { Observed } from '../state/observed.ts'
import { lacksImageVolumes } from './game-image.ts'
import { notRunnerImage } from './own-image.ts'
import { startProblem } from './runner-end.ts'
import type { StartProblem } from './runner-end.ts'

/** What the kubelet and the init container say if a single file or folder of the games volume cannot be mounted. */
const MISSING_PATH = /volumeMount "library"|\bthe games volume \S+ has no /

/** What keeps a pod on its node from starting, by its status or else by its events; undefined = no fault is known. */
export function setupProblem(observed: Observed, pod: Pod): StartProblem | undefined {
  const notRunner = notRunnerImage(observed, pod)
  if (notRunner !== undefined) return { reason: 'NotRunnerImage', values: notRunner }
  const problem = startProblem(pod)
  if (problem !== undefined) return withLibraryCause(observed, problem)
  const { warning, failedClaim: claim } = observed.slowStart ?? {}
  if (warning === undefined) return undefined
  const values = { node: pod.spec?.nodeName ?? '', detail: warning.message }
  if (lacksImageVolumes(warning.message, pod)) return { reason: 'NoImageVolumes', values }
  if (claim === undefined) return { reason: 'PodSetupFailed', values }
  const isLibrary = claim === observed.room.spec.storage.library.existingClaim
  return { reason: isLibrary ? 'LibraryUnavailable' : 'SaveVolumeUnavailable', values: { ...values, claim } }
}

/** Turns a ConfigError into LibraryUnavailable if the games volume lacks a path, as an emptied share does. */
export function withLibraryCause<T extends StartProblem>({ room, pod }: Observed, problem: T): T {
  if (room.spec.storage.library.image !== undefined) return problem
  if (problem.reason !== 'ConfigError' || !MISSING_PATH.test(String(problem.values['detail']))) return problem
  const values = { ...problem.values, node: pod?.spec?.nodeName ?? '', claim: room.spec.storage.library.existingClaim }
  return { ...problem, reason: 'LibraryUnavailable', values }
}

/** The claims that a slow start may be waiting for, in words; empty = none. A mount that hangs causes no event. */
export function awaitedVolumes({ room, slowStart }: Observed): string {
  if (slowStart?.isBeforeImage !== true) return ''
  const claims = [room.spec.storage.library.existingClaim, savesClaim(room)].filter(Boolean)
  return claims.map((claim) => `PersistentVolumeClaim ${claim}`).join(', ')
}
