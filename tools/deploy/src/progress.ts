// SPDX-License-Identifier: Apache-2.0
// Waits for a condition of an object and tells how its conditions change meanwhile; what does not come true is told in the
// conditions' own words.

import { ClusterError } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import type { AnyObject, Kubectl } from './tool.ts'

/** One entry of `status.conditions`. */
export interface StatusCondition {
  type: string
  status: 'True' | 'False' | 'Unknown'
  reason: string
  message?: string
  observedGeneration?: number
}

/** An object whose status has conditions. */
export interface Conditioned extends AnyObject {
  status?: { phase?: string; conditions?: StatusCondition[] }
}

/** What is waited for. */
export interface ConditionWait {
  namespace: string
  /** Kind and name, such as `nr/doom`. */
  object: string
  condition: string
  deadlineMs: number
  /** Gets a line for each condition that changes. */
  log: (line: string) => void
  signal?: AbortSignal
}

const EVERY_MS = 500

/**
 * Waits until a condition is true for the spec as it is now.
 * @throws {ClusterError} with what the conditions say, at the deadline or once the room has failed for good
 */
export async function untilCondition<T extends Conditioned>(kubectl: Kubectl, wait: ConditionWait): Promise<T> {
  const { namespace, object, condition, deadlineMs, log, signal } = wait
  const reported = new Map<string, string>()
  let last: T | undefined
  const check = async (): Promise<T | undefined> => {
    last = await kubectl.get<T>(namespace, [object], signal === undefined ? {} : { signal })
    for (const line of changes(last, reported)) log(`${object} ${line}`)
    if (last?.status?.phase === 'Failed') throw failure(wait, last, 'failed')
    return isTrue(last, condition) ? last : undefined
  }
  const options = { what: condition, deadlineMs, everyMs: EVERY_MS, ...(signal !== undefined && { signal }) }
  return await waitFor(check, options).catch((error: unknown) => {
    signal?.throwIfAborted()
    if (error instanceof ClusterError) throw error
    throw failure(wait, last, `is not ${condition} after ${deadlineMs / 1000} s`)
  })
}

/** Whether a condition is true for the spec as it is now. */
function isTrue({ metadata, status }: Conditioned = { metadata: { name: '' } }, wanted: string): boolean {
  const found = status?.conditions?.find(({ type }) => type === wanted)
  return found?.status === 'True' && (found.observedGeneration ?? 0) >= (metadata.generation ?? 0)
}

/** Conditions that are false where all is well, and the one that repeats what another says. */
const QUIET_WHERE_FALSE: readonly string[] = ['Progressing', 'Degraded', 'Suspended', 'Ready']

/** A line for each condition that says something else than before. */
function changes(object: Conditioned | undefined, reported: Map<string, string>): string[] {
  return (object?.status?.conditions ?? []).flatMap((condition) => {
    const line = formatCondition(condition)
    if (reported.get(condition.type) === line) return []
    reported.set(condition.type, line)
    return condition.status === 'False' && QUIET_WHERE_FALSE.includes(condition.type) ? [] : [line]
  })
}

function formatCondition({ type, status, reason, message = '' }: StatusCondition): string {
  const verdict = status === 'True' ? type : status === 'False' ? `not ${type}` : `${type} not known`
  return `${verdict} (${reason})${message === '' ? '' : `: ${message}`}`
}

function failure({ namespace, object }: ConditionWait, last: Conditioned | undefined, how: string): ClusterError {
  const open = (last?.status?.conditions ?? []).filter(({ status, type }) => status !== 'True' && type !== 'Suspended')
  const lines = open.map((condition) => `  ${formatCondition(condition)}`)
  const state = last === undefined ? '  it does not exist' : lines.length === 0 ? '  it has no conditions yet' : ''
  return new ClusterError(
    `${object} ${how}:\n${[...lines, state].filter((line) => line !== '').join('\n')}`,
    `Look at: kubectl describe ${object.replace('/', ' ')} -n ${namespace}, and kubectl logs -n ${namespace} deploy/nestri-operator.`,
  )
}
