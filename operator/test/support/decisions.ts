// SPDX-License-Identifier: Apache-2.0
// Decisions of tests, and which reasons of the catalogue they gave.

import assert from 'node:assert/strict'
import { conditionOf } from '../../src/api/conditions.ts'
import type { Condition } from '../../src/api/conditions.ts'
import type { Room } from '../../src/api/room.ts'
import { decide as decideOn } from '../../src/room/decide/decide.ts'
import type { Plan } from '../../src/room/decide/plan.ts'
import type { Observed } from '../../src/room/state/observed.ts'
import { aRoom, observed } from './room-fixtures.ts'

/** Every reason that a test of this process produced, as `Type/Reason`. */
export const produced: Set<string> = new Set()

/** Decides on what `observed` fills in. */
export function decide(what: Partial<Observed>): Plan {
  const plan = decideOn(observed(what))
  for (const { type, reason } of plan.status.conditions ?? []) produced.add(`${type}/${reason}`)
  return plan
}

/** Reasons by condition. */
export function reasons({ status }: Plan): Record<string, string> {
  return Object.fromEntries((status.conditions ?? []).map(({ type, reason }) => [type, reason]))
}

/** A condition, which must be there. */
export function condition(plan: Plan, type: string): Condition {
  const found = conditionOf(plan.status.conditions as Condition[], type)
  assert.ok(found, `condition ${type}`)
  return found
}

/** The room with the status of a plan, as the next observation sees it. */
export function stored(plan: Plan, room: Room = aRoom()): Room {
  return { ...room, status: plan.status }
}
