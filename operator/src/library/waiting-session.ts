// SPDX-License-Identifier: Apache-2.0
// Gives a session that has never started the present spec of its game, because the change may be what it waits for. The
// room stays, since the portal would take its deletion for the session's end; the room's controller replaces its pod. Pure.

import { isDeepStrictEqual } from 'node:util'
import type { Wish } from '@nestri/protocol/library'
import { sessionSpec } from '@nestri/room'
import { conditionOf } from '../api/conditions.ts'
import type { Game } from '../api/game.ts'
import type { Room } from '../api/room.ts'
import type { RoomConfig } from '../room/state/config.ts'
import { gameAccepted } from './game-controller.ts'
import { clusterTestProblem } from './test-problem.ts'

/** Whether the session still waits for its first runner. */
export function hasNeverStarted({ status }: Room): boolean {
  const { timestamps, restarts = 0, conditions } = status ?? {}
  const isOver = ['Stalled', 'Suspended'].some((type) => conditionOf(conditions, type)?.status === 'True')
  return timestamps?.startedAt === undefined && timestamps?.suspendedAt === undefined && restarts === 0 && !isOver
}

/**
 * The merge patch that gives a waiting session the spec that Play would give it now. Undefined if it has that spec, if it
 * has started, or if Play would be refused.
 */
export function waitingSpecPatch(room: Room, game: Game, wish: Wish, config: RoomConfig): unknown {
  if (!hasNeverStarted(room) || gameAccepted(game, config).status === 'False') return undefined
  if (wish.isTester && clusterTestProblem(game.spec, sessionSpec(game.spec)) !== undefined) return undefined
  const wanted = sessionSpec(game.spec, wish)
  const { relayRef, storage } = room.spec
  // The home's volume may exist by now. Its class follows the game only while that class is missing.
  const home = wanted.storage.home && (storage.home ?? wanted.storage.home)
  return mergePatchOf(room.spec, { ...wanted, relayRef, storage: { ...wanted.storage, home } })
}

/** The JSON merge patch (RFC 7386) from `before` to `after`. Undefined if they are equal. */
function mergePatchOf(before: unknown, after: unknown): unknown {
  if (!isRecord(before) || !isRecord(after)) return isDeepStrictEqual(before, after) ? undefined : (after ?? null)
  const changes = Object.keys({ ...before, ...after })
    .map((key) => [key, mergePatchOf(before[key], after[key])] as const)
    .filter(([, change]) => change !== undefined)
  return changes.length === 0 ? undefined : Object.fromEntries(changes)
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
}
