// SPDX-License-Identifier: Apache-2.0
// Writes for a room: several at once, and what a refusal of the API server means for the room.

import { MANAGED_BY, MANAGED_BY_SELECTOR } from '../../api/labels.ts'
import { ApiError, isNotFound } from '../../kube/errors.ts'
import type { KubeObject } from '../../kube/objects.ts'
import type { PodRefusal } from '../state/observed.ts'

/**
 * Runs all of them at the same time and waits for every one, so that nothing is left in flight when one fails.
 * @throws what the first of them (in their order) failed with
 */
export async function inParallel(...tasks: readonly Promise<void>[]): Promise<void> {
  const results = await Promise.allSettled(tasks)
  for (const result of results) if (result.status === 'rejected') throw result.reason as Error
}

/** Something that the API server does not refuse is in the way of the pod; the message is for the user. */
export class ObstacleError extends Error {
  override readonly name = 'ObstacleError'
  readonly reason: PodRefusal['reason']

  constructor(message: string, reason: PodRefusal['reason'] = 'AdmissionRefused') {
    super(message)
    this.reason = reason
  }
}

/** An object of a name that is the operator's to give is there, and is not the operator's. */
export function foreign(kind: string, { metadata }: KubeObject, what = 'was not made by the operator'): ObstacleError {
  const { name, namespace = '' } = metadata
  // It may be a copy or a restored volume, which is for the room.
  const label = `kubectl label pvc ${name} -n ${namespace} ${MANAGED_BY_SELECTOR}`
  const remedy = kind === 'PersistentVolumeClaim' ? `; if the room may use it, run: ${label}` : ''
  return new ObstacleError(`${kind} ${name} exists and ${what}${remedy}`)
}

/** Whether an object is one of those that the operator makes. */
export function isManaged({ metadata }: KubeObject): boolean {
  return metadata.labels?.['app.kubernetes.io/managed-by'] === MANAGED_BY
}

/** Whether the cluster does not know the kind of an object that was to be made. */
export function isUnserved(error: unknown): boolean {
  return isNotFound(error) && (error as ApiError).details.kind !== 'namespaces'
}

/**
 * `gone`: the room or its namespace is on its way out, and nothing is to be made any more; undefined: not a refusal, to be
 * repeated.
 */
export function refusalOf(error: unknown, retryAtMs: number): PodRefusal | 'gone' | undefined {
  if (error instanceof ObstacleError) return { reason: error.reason, detail: error.message, retryAtMs }
  if (!(error instanceof ApiError)) return undefined
  // A kind that the cluster does not serve is a 404 as well.
  if (error.status === 404 && !isUnserved(error)) return 'gone'
  if (![400, 403, 404, 422].includes(error.status)) return undefined
  const { message, details } = error
  if (
    details.causes?.some(({ reason }) => reason === 'NamespaceTerminating') === true ||
    /being terminated/.test(message)
  ) {
    return 'gone'
  }
  const detail = message.replace(/\s+/g, ' ').slice(0, 600)
  const quota = /exceeded quota|failed quota|insufficient quota/.test(message)
  return { reason: quota ? 'QuotaExceeded' : 'AdmissionRefused', detail, retryAtMs }
}
