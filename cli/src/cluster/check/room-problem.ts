// SPDX-License-Identifier: Apache-2.0
// What the status of a check's room says against its game. It covers the failures that no runner can report. Pure.

import { conditionOf } from '@nestri/operator/api/conditions'
import { adviceForGame, firstUnmet } from '@nestri/operator/api/obstacles'
import type { Room } from '@nestri/operator/api/room'
import { OF_A_START } from '@nestri/operator/library/game-obstacle'
import { isObserved, readyMessage } from '../rooms/follow-room.ts'

/** The kubelet tries these again, the first time after 10 s. */
const RETRIED: ReadonlySet<string> = new Set(['ImagePullFailed', 'LibraryUnavailable', 'InjectedContainerFailed'])

export interface RoomProblem {
  /** With the fields of the game, and without advice about the room, which will be gone. */
  problem: string
  /** Whether a retry may cure it. */
  mayPass: boolean
}

/** @param hasPicture whether the game has shown one. From then on, another runner would be another run. */
export function roomProblem(room: Room, hasPicture: boolean): RoomProblem | undefined {
  if (!isObserved(room)) return undefined
  const { conditions, phase } = room.status ?? {}
  const because = (message = '', mayPass = false): RoomProblem => ({ problem: adviceForGame(message), mayPass })
  const [accepted, suspended, runner] = ['Accepted', 'Suspended', 'RunnerReady'].map((type) =>
    conditionOf(conditions, type),
  )
  if (accepted?.status === 'False') return because(accepted.message)
  if (suspended !== undefined && suspended.reason !== 'NotSuspended') return because(suspended.message)
  if (phase === 'Failed') return because(readyMessage(room))
  const unmet = firstUnmet(conditions)
  if (unmet !== undefined && OF_A_START.has(unmet.reason)) return because(unmet.message, RETRIED.has(unmet.reason))
  const isLost = hasPicture && runner?.status === 'False' && runner.reason !== 'Starting'
  return isLost ? because(runner.message) : undefined
}
