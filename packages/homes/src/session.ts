// SPDX-License-Identifier: Apache-2.0
// Tells a runner that its room is a library's session.

import type { Environment } from '@nestri/protocol'
import { gameIdentity, savesLimits } from '@nestri/protocol/library'
import type { GameIdentity, SavesLimits } from '@nestri/protocol/library'
import * as v from 'valibot'

/** Without `NESTRI_`: images of earlier releases refuse such names if they do not know them. */
const VARIABLE = 'SAVED_GAMES_SESSION'

export interface SavesSession {
  game: string
  room: string
  /** Whether an emulated game starts without its automatic state. */
  fresh: boolean
  copiedBy: 'launcher' | 'runner'
  /** Missing unless the host has set them. */
  savesLimits?: SavesLimits | undefined
  /** Of a PC game, for a runner that finds its saves itself. */
  identity?: GameIdentity | undefined
  /** The name of the game's Wine prefix, once that is known. Without it, the prefix is named after the game's folder. */
  prefix?: string | undefined
}

const schema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({
    game: v.string(),
    room: v.string(),
    fresh: v.boolean(),
    copiedBy: v.picklist(['launcher', 'runner']),
    savesLimits: v.optional(savesLimits),
    identity: v.optional(gameIdentity),
    prefix: v.optional(v.string()),
  }),
)

/** The runner's variables for a session in a person's home. */
export function sessionEnv(session: SavesSession): Record<string, string> {
  return { [VARIABLE]: JSON.stringify(session) }
}

/** Reads what `sessionEnv` has set. Undefined in any other room. */
export function sessionIn(env: Environment): SavesSession | undefined {
  const parsed = v.safeParse(schema, env[VARIABLE])
  return parsed.success ? parsed.output : undefined
}
