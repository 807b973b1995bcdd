// SPDX-License-Identifier: Apache-2.0
// Dial scheduling: back-off, failure limits and connection state of each relay. Pure; time is a parameter.

import { backoffMs } from '@nestri/runtime'

/** A relay that we want to be connected to. */
export interface Target {
  /** Multiaddrs, the likeliest first. */
  readonly addresses: readonly string[]
  /** Peer id; undefined until it was reached once. */
  readonly peer: string | undefined
  /** Longest wait between two attempts, in ms. */
  readonly maxWaitMs: number
  /** Failures in a row after which it is forgotten. */
  readonly maxFailures: number
  readonly failures: number
  /** Not dialled before this moment, in ms. */
  readonly dueMs: number
}

/** Wait after the first failure, in ms, and after a refusal: whoever is no member will hardly be one in a moment. */
const FIRST_WAIT_MS = 250
const REFUSED_WAIT_MS = 15_000

/** A target that was just heard of; `before` is what was known under the same key. */
export function freshTarget(update: Omit<Target, 'failures'>, before?: Target): Target {
  if (before === undefined) return { ...update, failures: 0 }
  return { ...update, peer: update.peer ?? before.peer, failures: before.failures, dueMs: before.dueMs }
}

/** Whether it is time to dial `target`. */
export function isDue({ peer, dueMs }: Target, connected: (peer: string) => boolean, nowMs: number): boolean {
  return nowMs >= dueMs && (peer === undefined || !connected(peer))
}

/** `target` after a failure; undefined = it is given up. */
export function afterFailure(target: Target, refused: boolean, nowMs: number, random: number): Target | undefined {
  const failures = target.failures + 1
  if (failures >= target.maxFailures) return undefined
  const waitMs = backoffMs(target.failures, { baseMs: FIRST_WAIT_MS, maxMs: target.maxWaitMs }, random)
  return { ...target, failures, dueMs: nowMs + Math.max(waitMs, refused ? REFUSED_WAIT_MS : 0) }
}

/** `target` after relay `peer` answered there. */
export function afterSuccess(target: Target, peer: string): Target {
  return { ...target, peer, failures: 0, dueMs: 0 }
}
