// SPDX-License-Identifier: Apache-2.0
// Tells a runner that its game's folder is a mirror: a folder of the home that the pod mounts in its place (ADR 42).

import type { Environment } from '@nestri/protocol'
import * as v from 'valibot'
import { BESIDE_FOLDER } from '../files/rules.ts'

/** Without `NESTRI_`: images of earlier releases refuse such names if they do not know them. */
const VARIABLE = 'GAME_FOLDER_MIRROR'

export interface MirrorSettings {
  /** The name under which the home keeps these saves. */
  game: string
  /** The game's folder as the game sees it: an absolute, normalized path. */
  folder: string
  /** How much is copied, besides programs. Other files are linked, and so stay read-only. */
  copyBytes: number
  /** Whether the mirror chooses its size by the game's, in place of `copyBytes`. */
  isAutomatic?: boolean | undefined
}

const schema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ game: v.string(), folder: v.string(), copyBytes: v.number(), isAutomatic: v.optional(v.boolean()) }),
)

/** The runner's variables for a mirror. */
export function mirrorEnv(settings: MirrorSettings): Record<string, string> {
  return { [VARIABLE]: JSON.stringify(settings) }
}

/** Reads what `mirrorEnv` has set. Undefined in any other room. */
export function mirrorIn(env: Environment): MirrorSettings | undefined {
  const parsed = v.safeParse(schema, env[VARIABLE])
  return parsed.success ? parsed.output : undefined
}

/** The mirror's path, relative to the home. */
export function mirrorPath({ game, folder }: MirrorSettings): string {
  return `${BESIDE_FOLDER}/${game}/files${folder}`
}
