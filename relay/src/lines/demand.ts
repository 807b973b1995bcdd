// SPDX-License-Identifier: Apache-2.0
// Turns what viewers need into the bitrates of a room's two renditions. Pure.

import { isDeepStrictEqual } from 'node:util'
import type { Demand, Need, Renditions, VideoSize } from '@nestri/protocol'
import type { BitrateRange } from './bitrate-control.ts'

const GROUPS = ['first', 'players', 'spectators'] as const
/** Smaller changes are not worth a message. */
const MIN_CHANGE = 0.02
/** A viewer whose line has more room than this over the slowest one's pauses nobody's video. */
const PAUSING_MARGIN = 1.1

/** In each group the slowest viewer sets the bitrate, and any of them may pin the size. */
export function mergeDemands(demands: Iterable<Demand>): Demand {
  const merged: Demand = {}
  for (const demand of demands) {
    if (demand.size !== undefined) merged.size = smallerSize(merged.size ?? demand.size, demand.size)
    for (const group of GROUPS) {
      const [known, need] = [merged[group], demand[group]]
      if (need !== undefined) merged[group] = known === undefined ? need : mergeNeeds(known, need)
    }
  }
  return merged
}

/** The order of the viewers must not matter, or the size would change with each demand. */
function smallerSize(a: VideoSize, b: VideoSize): VideoSize {
  return (a.heightPixels - b.heightPixels || a.widthPixels - b.widthPixels) <= 0 ? a : b
}

function mergeNeeds(a: Need, b: Need): Need {
  const [slower, faster] = a.kbps <= b.kbps ? [a, b] : [b, a]
  return {
    ...slower,
    pauseMs: Math.max(slower.pauseMs, faster.kbps <= slower.kbps * PAUSING_MARGIN ? faster.pauseMs : 0),
    halved: a.halved || b.halved,
    pinned: a.pinned || b.pinned,
  }
}

/** A pause is asked for once; the rest of a demand holds until the next one. */
export function withoutPauses(demand: Demand): Demand {
  return {
    ...demand,
    ...Object.fromEntries(GROUPS.map((group) => [group, demand[group] && { ...demand[group], pauseMs: 0 }])),
  }
}

/** Whether an encoder that was given `before` has to hear of `need`. */
export function isNewNeed(before: Need | undefined, need: Need | undefined): boolean {
  if (before === undefined || need === undefined) return before !== need
  return need.pauseMs > 0 || need.kbps !== before.kbps || need.halved !== before.halved || need.pinned !== before.pinned
}

/** The same for all groups. */
export function isNewDemand(before: Demand, demand: Demand): boolean {
  return GROUPS.some((group) => isNewNeed(before[group], demand[group])) || !isDeepStrictEqual(before.size, demand.size)
}

/** `kbps` within the range, or `beforeKbps` if that is nearly the same. The range's ends are reached exactly. */
export function steppedKbps(kbps: number, beforeKbps: number, range: Omit<BitrateRange, 'startKbps'>): number {
  if (kbps >= range.maxKbps) return range.maxKbps
  if (kbps <= range.minKbps) return range.minKbps
  return Math.abs(kbps - beforeKbps) < beforeKbps * MIN_CHANGE ? beforeKbps : Math.round(kbps)
}

/** What each encoder is asked for. `second` is undefined while nobody needs that rendition. */
export function planEncoders(
  demand: Demand,
  room: Pick<Renditions, 'range' | 'hasSecond'> & { before: Need | undefined; isFirstSeatHeld: boolean },
): { first: Need; second: Need | undefined } {
  const { minKbps, startKbps, maxKbps } = room.range
  const bounded = (need: Need): Need => ({ ...need, kbps: Math.min(maxKbps, Math.max(minKbps, need.kbps)) })
  // A player who reconnects has the same line as before.
  const kept = room.isFirstSeatHeld ? room.before : undefined
  const idle = { kbps: startKbps, halved: false, pinned: false, ...kept, reason: 'start', pauseMs: 0 }
  const second = room.hasSecond ? (demand.players ?? demand.spectators) : undefined
  return { first: bounded(demand.first ?? idle), second: second && bounded(second) }
}
