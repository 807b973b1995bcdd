// SPDX-License-Identifier: Apache-2.0
// The room of a check: a tester's, changed only so that its game runs without a viewer and the room ends by itself.

import { randomBytes } from 'node:crypto'
import type { Game } from '@nestri/operator/api/game'
import { identityAnnotations } from '@nestri/operator/library/session-identity'
import { CHECK_ANNOTATION } from '@nestri/operator/room/decide/check-deadline'
import { NESTRI_ROOM_API_VERSION } from '@nestri/protocol'
import type { NestriRoomSpec } from '@nestri/protocol'
import { sessionSpec } from '@nestri/room'

export interface CheckTimes {
  /** How long the game must run after its first picture. */
  playSeconds: number
  /** How long it may show none. */
  darkSeconds: number
}

export interface CheckRoom {
  apiVersion: string
  kind: string
  metadata: { namespace: string; name: string; annotations: Record<string, string> }
  spec: NestriRoomSpec
}

/** The operator suspends the room if the command has not renewed its deadline for so long. */
export const LEASE_SECONDS = 60
/** Asks the runner to judge its game; see streamer/src/runner/check. */
const CHECK_VARIABLE = 'PLAYTEST_CHECK_SECONDS'
const UNIT_SECONDS: Record<string, number> = { s: 1, m: 60, h: 3_600 }
const MAX_PLAY_SECONDS = 12 * 3_600
const DARK_SECONDS = { min: 30, max: 300 }
/** The lowest that a room accepts. */
const TTL_SECONDS = 60
/** Nothing that the game saves is kept. */
const GRACE_SECONDS = 2
const MAX_GAME_CHARS = 30

/** The times for a value of `--for`, such as `90s`. Undefined if it is no such time, or is out of range. */
export function checkTimes(text: string): CheckTimes | undefined {
  const [, count, unit = ''] = /^(\d+)([smh])$/.exec(text) ?? []
  const playSeconds = Number(count) * (UNIT_SECONDS[unit] ?? 0)
  if (!(playSeconds >= 1 && playSeconds <= MAX_PLAY_SECONDS)) return undefined
  return { playSeconds, darkSeconds: Math.min(Math.max(playSeconds, DARK_SECONDS.min), DARK_SECONDS.max) }
}

/** Has a random name. It lacks the labels of a library's session, so the portal neither counts nor records it. */
export function checkRoom(game: Game, relay: string, times: CheckTimes): CheckRoom {
  const { metadata } = game
  const spec = sessionSpec(game.spec, { home: '', seconds: 0, isTester: true })
  const { runner, session } = spec
  const { playSeconds, darkSeconds } = times
  const gameName = metadata.name.slice(0, MAX_GAME_CHARS).replaceAll('.', '-')
  const env = runner.env.filter(({ name }) => name !== CHECK_VARIABLE)
  return {
    apiVersion: NESTRI_ROOM_API_VERSION,
    kind: 'NestriRoom',
    metadata: {
      namespace: metadata.namespace ?? '',
      name: `check-${gameName}-${randomBytes(4).toString('hex')}`,
      annotations: { ...identityAnnotations(game, []), [CHECK_ANNOTATION]: String(LEASE_SECONDS) },
    },
    spec: {
      ...spec,
      relayRef: { ...spec.relayRef, name: relay },
      ttlSecondsAfterSuspended: TTL_SECONDS,
      runner: {
        ...runner,
        logGameOutput: true,
        env: [...env, { name: CHECK_VARIABLE, value: `${playSeconds},${darkSeconds}` }],
      },
      session: {
        ...session,
        visibility: 'private',
        pauseWithoutPlayers: false,
        idleTimeoutSeconds: 0,
        terminationGracePeriodSeconds: GRACE_SECONDS,
        // Longer than any check. It ends the room under an operator that does not know the annotation.
        maxDurationSeconds: session.startTimeoutSeconds + playSeconds + 2 * darkSeconds + LEASE_SECONDS,
      },
    },
  }
}
