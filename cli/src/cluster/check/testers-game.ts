// SPDX-License-Identifier: Apache-2.0
// Finds the game of a check and its library, and refuses the game where a tester's Play would be refused.

import { EXIT_USAGE } from '@nestri/command-line'
import { conditionOf } from '@nestri/operator/api/conditions'
import { GAMES } from '@nestri/operator/api/game'
import type { Game } from '@nestri/operator/api/game'
import { RELAYS } from '@nestri/operator/api/relay'
import { resources } from '@nestri/operator/kube/objects'
import { hasStartObstacle } from '@nestri/operator/library/game-obstacle'
import { clusterTestProblem, unenforcedProblem } from '@nestri/operator/library/test-problem'
import { sessionSpec } from '@nestri/room'
import { ExitError, pause, printable } from '@nestri/runtime'
import type { Connection } from '../connect.ts'
import { ifAllowed } from '../if-allowed.ts'
import { settingsOf } from '../status/leaders.ts'
import { failureText } from './runner-log.ts'

/** The time that the cluster gets to act on what was applied a moment ago. */
const SETTLE_MS = 30_000
const POLL_MS = 500

interface Refusal {
  problem: string
  /** Whether it may go away by itself within seconds. */
  mayPass: boolean
}

/** Why a tester could not start this version of the game. Undefined if nothing is known against it. Pure. */
export function refusalOf(game: Game, acceptsUnenforced: boolean): Refusal | undefined {
  const { metadata, spec, status } = game
  const unfit = clusterTestProblem(spec, sessionSpec(spec))
  if (unfit !== undefined) return { problem: `testers cannot play it: ${unfit}`, mayPass: false }
  if (status?.observedGeneration !== metadata.generation)
    return { problem: 'the operator has not acted on it. Run: nestri status', mayPass: true }
  const [accepted, confined, obstacle] = ['Accepted', 'Confined', 'Obstacle'].map((type) =>
    conditionOf(status?.conditions, type),
  )
  if (accepted?.status === 'False') return { problem: accepted.message ?? accepted.reason, mayPass: false }
  const open = acceptsUnenforced ? undefined : unenforcedProblem(confined)
  if (open !== undefined)
    return { problem: `testers cannot play it: ${open}`, mayPass: confined?.reason === 'NotChecked' }
  // What stopped an earlier start may be cured, which only another start shows.
  if (obstacle?.status !== 'True' || hasStartObstacle(game)) return undefined
  return { problem: obstacle.message ?? obstacle.reason, mayPass: true }
}

/**
 * Returns the newest version of the game, once the operator has judged it, and the name of its library's relay.
 * @throws {ExitError} if either is missing, or if testers cannot play the game
 */
export async function findTestersGame(
  connection: Connection,
  name: string,
  wantedRelay: string | undefined,
): Promise<{ game: Game; relay: string }> {
  const { kube, namespace, signal } = connection
  const relay = await findLibrary(connection, wantedRelay)
  const accepts = await acceptsUnenforced(connection, relay)
  const deadlineMs = performance.now() + SETTLE_MS
  for (; ; await pause(POLL_MS, signal)) {
    const game = await kube.client.get(GAMES, { namespace, name }, signal)
    if (game === undefined) throw new ExitError(1, printable(`Namespace ${namespace} has no NestriGame ${name}.`))
    const refusal = refusalOf(game, accepts === true)
    if (refusal === undefined) return { game, relay }
    if (refusal.mayPass && performance.now() < deadlineMs) continue
    const isUnsure = accepts === 'forbidden' && refusalOf(game, true) === undefined
    const advice = isUnsure ? '. If it is set, the check needs the right to list Deployments to see that' : ''
    throw new ExitError(1, failureText(name, refusal.problem + advice, undefined))
  }
}

async function findLibrary({ kube, namespace, signal }: Connection, wanted: string | undefined): Promise<string> {
  const names = (await kube.client.list(RELAYS, { namespace, signal }))
    .filter(({ metadata, spec }) => spec.portal !== undefined && (wanted ?? metadata.name) === metadata.name)
    .map(({ metadata }) => metadata.name)
  if (names.length > 1) {
    const message = `Namespace ${namespace} has several libraries. Name one with --relay: ${names.join(', ')}.`
    throw new ExitError(EXIT_USAGE, message)
  }
  if (names[0] !== undefined) return names[0]
  const relay = wanted === undefined ? 'NestriRelay' : `NestriRelay "${printable(wanted)}"`
  throw new ExitError(1, `Namespace ${namespace} has no ${relay} with spec.portal, so it has no library for testers.`)
}

/** Only the portal's Deployment shows the chart's `networkPolicy.acceptUnenforced`. */
async function acceptsUnenforced(
  { kube, namespace, signal }: Connection,
  relay: string,
): Promise<boolean | 'forbidden'> {
  const labelSelector = 'app.kubernetes.io/name=nestri-portal'
  const portals = await ifAllowed(kube.client.list(resources.deployments, { namespace, labelSelector, signal }))
  if (portals === 'forbidden') return portals
  const portal = portals.find(({ spec }) => spec?.template.spec?.containers[0]?.args?.[1] === relay)
  return settingsOf(portal).acceptUnenforcedNetwork
}
