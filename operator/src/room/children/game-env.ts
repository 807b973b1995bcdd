// SPDX-License-Identifier: Apache-2.0
// How the variables that a room sets for its game travel through the runner's container. Pure.

import { GAME_ENV_PREFIX, streamerEnv, variableNames } from '@nestri/protocol'
import type { NestriRoomSpec } from '@nestri/protocol'

type GameVariable = NestriRoomSpec['runner']['env'][number]

/** What the runner before GAME_ENV_PREFIX read itself and kept from the game, or what its libraries go by. */
const RUNNERS_OWN: ReadonlySet<string> = new Set([
  ...variableNames(streamerEnv),
  ...['XAUTHORITY', 'PULSE_SERVER', 'OPENSSL_CONF'],
])
const RUNNERS_OWN_PREFIXES = [
  GAME_ENV_PREFIX,
  'NESTRI_',
  'NODE_',
  'LOKUST_',
  'npm_',
  'UV_',
  'LD_',
  'GST_',
  'G_',
  'GIO_',
  'ORC_',
]

/**
 * Each variable twice. Under GAME_ENV_PREFIX no program or library of ours reads it, and the runner hands it to the game
 * alone. Images that were built on the runner of 0.1.0 know only plain names, so that those are there as well, but for the
 * ones that would change the runner or that it kept from the game.
 * @param taken names that the runner's own variables have in the container
 */
export function gameVariables(env: readonly GameVariable[], taken: ReadonlySet<string>): GameVariable[] {
  const plain = env.filter(({ name }) => !taken.has(name) && !isRunnersOwn(name))
  return [...plain, ...env.map((one) => ({ ...one, name: `${GAME_ENV_PREFIX}${one.name}` }))]
}

function isRunnersOwn(name: string): boolean {
  return RUNNERS_OWN.has(name) || RUNNERS_OWN_PREFIXES.some((prefix) => name.startsWith(prefix))
}
