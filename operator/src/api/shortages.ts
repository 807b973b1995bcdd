// SPDX-License-Identifier: Apache-2.0
// How the operator tells a portal what a waiting session lacks, and which sessions hold it: an annotation of its room.

import type { Shortage } from '@nestri/portal'
import * as v from 'valibot'
import { parseAnnotation } from './annotations.ts'
import { conditionOf } from './conditions.ts'
import type { Room } from './room.ts'

export const SHORTAGES_ANNOTATION = 'nestri.io/shortages'

const amounts = v.record(v.string(), v.number())
const shortages = v.array(v.object({ lacks: amounts, holders: v.record(v.string(), amounts) }))

/** Whether the room waits for a node with free resources, or for quota. */
export function lacksResources({ status }: Room): boolean {
  return ['Unschedulable', 'QuotaExceeded'].includes(conditionOf(status?.conditions, 'PodScheduled')?.reason ?? '')
}

/** The room's shortages. They count only while it waits. */
export function shortagesOf(room: Room): Shortage[] {
  return (lacksResources(room) && parseAnnotation(shortages, room.metadata.annotations?.[SHORTAGES_ANNOTATION])) || []
}
