// SPDX-License-Identifier: Apache-2.0
// The deadlines of a session, computed from `spec.session`. All times are Unix ms; undefined means no deadline. Pure.

import type { NestriRoomSpec } from '@nestri/protocol'

type SessionSpec = NestriRoomSpec['session']

export interface Activity {
  readyAtMs: number | undefined
  lastActivityMs: number | undefined
  viewers: number
}

/** When a room without viewers is suspended. */
export function idleAtMs(
  { idleTimeoutSeconds }: SessionSpec,
  { readyAtMs, lastActivityMs, viewers }: Activity,
): number | undefined {
  if (idleTimeoutSeconds === 0 || viewers > 0) return undefined
  if (readyAtMs === undefined && lastActivityMs === undefined) return undefined
  return Math.max(readyAtMs ?? 0, lastActivityMs ?? 0) + idleTimeoutSeconds * 1000
}

/** When the session reaches its maximum duration. */
export function sessionEndMs({ maxDurationSeconds }: SessionSpec, startedAtMs: number | undefined): number | undefined {
  return maxDurationSeconds === 0 || startedAtMs === undefined ? undefined : startedAtMs + maxDurationSeconds * 1000
}

/** When a scheduled runner must be ready. The wait before that is limited by `queueDeadlineMs`. */
export function startDeadlineMs({ startTimeoutSeconds }: SessionSpec, scheduledAtMs: number): number {
  return scheduledAtMs + startTimeoutSeconds * 1000
}

/** When a queued runner fails. */
export function queueDeadlineMs({ maxQueueSeconds }: SessionSpec, queuedSinceMs: number): number | undefined {
  return maxQueueSeconds === 0 ? undefined : queuedSinceMs + maxQueueSeconds * 1000
}

/** The earliest of some deadlines. */
export function earliest(...deadlinesMs: readonly (number | undefined)[]): number | undefined {
  const known = deadlinesMs.filter((atMs) => atMs !== undefined)
  return known.length === 0 ? undefined : Math.min(...known)
}
