// SPDX-License-Identifier: Apache-2.0
// How a portal asks for a pod on a home, and how the operator answers: two annotations of the sessions' ConfigMap (ADR 32).

import { gameId, homeName } from '@nestri/protocol/library'
import * as v from 'valibot'
import type { KubeObject } from '../kube/objects.ts'
import { parseAnnotation } from './annotations.ts'
import { LIBRARY_LABEL } from './game.ts'
import { HOME_LABEL, MANAGED_BY } from './labels.ts'

export const REQUESTS_ANNOTATION = 'nestri.io/home-requests'
export const ANSWERS_ANNOTATION = 'nestri.io/home-answers'
/** On a relay: the uids of its library's deleted homes, whose files are gone. A volume may be used again. */
export const ERASED_ANNOTATION = 'nestri.io/erased-claims'
/** The detail of a waiting answer that may take long. */
export const ERASING = 'their files are being erased'
export const HOME_JOB_PORT = 8090
export const MAX_HOME_REQUESTS = 64
/** The `app.kubernetes.io/name` of the claim with testers' files. */
export const RESULT_FILES_NAME = 'nestri-result-files'

export interface HomeRequest {
  id: string
  home: string
  /** `create` is `open`, but first makes a missing volume as `game` would. `results` opens the volume of testers' files. */
  action: 'open' | 'create' | 'delete' | 'results'
  game: string
  /** Of the token that the pod accepts. */
  tokenHash: string
  /** Of the claim to delete, so that a request in a restored backup deletes nothing. */
  claimUid: string
}

export interface HomeAnswer {
  id: string
  state: 'waiting' | 'ready' | 'deleted' | 'refused'
  /** The pod's address if it is ready, and otherwise the reason. */
  detail: string
}

const requests = v.pipe(
  v.array(
    v.object({
      id: v.pipe(v.string(), v.regex(/^[a-f\d]{16}$/)),
      home: homeName,
      action: v.picklist(['open', 'create', 'delete', 'results']),
      game: gameId,
      tokenHash: v.pipe(v.string(), v.regex(/^[\w-]{43}$/)),
      claimUid: v.string(),
    }),
  ),
  v.maxLength(MAX_HOME_REQUESTS),
)
const answers = v.array(
  v.object({ id: v.string(), state: v.picklist(['waiting', 'ready', 'deleted', 'refused']), detail: v.string() }),
)

/** The portal's requests. An invalid list counts as empty. */
export function requestsIn(document: KubeObject | undefined): HomeRequest[] {
  return parseAnnotation(requests, document?.metadata.annotations?.[REQUESTS_ANNOTATION]) ?? []
}

/** The operator's answer to a request, once there is one. */
export function answerIn(document: KubeObject | undefined, id: string): HomeAnswer | undefined {
  return parseAnnotation(answers, document?.metadata.annotations?.[ANSWERS_ANNOTATION])?.find((one) => one.id === id)
}

/** Whether a claim holds testers' files. They expire, so they are neither backed up nor counted as saved games. */
export function holdsResultFiles({ metadata }: KubeObject): boolean {
  return metadata.labels?.['app.kubernetes.io/name'] === RESULT_FILES_NAME
}

/** The uids in a relay's ERASED_ANNOTATION. */
export function erasedClaims({ metadata }: KubeObject): string[] {
  return parseAnnotation(v.array(v.string()), metadata.annotations?.[ERASED_ANNOTATION]) ?? []
}

/**
 * Whether a claim's labels, which no portal can write, make it a home of this library. A home that an earlier release made
 * does not say for whom.
 */
export function mayBeHomeOf(library: string, { metadata: { name, labels = {} } }: KubeObject): boolean {
  if (labels['app.kubernetes.io/managed-by'] !== MANAGED_BY || !name.endsWith('-home')) return false
  return LIBRARY_LABEL in labels ? labels[LIBRARY_LABEL] === library : HOME_LABEL in labels
}
