// SPDX-License-Identifier: Apache-2.0
// Passes the room's gamepads into a Flatpak. `flatpak run` drops LD_PRELOAD, and its sandbox lacks the room's folder.

import { basename } from 'node:path'
import { sharedFolders } from './shared-folders.ts'

const PRELOAD_OPTION = '--env=LD_PRELOAD='

/**
 * Adds the options that show the gamepads to the app of a `flatpak run`, also behind `env` or another wrapper. The
 * command's own variables and preloaded libraries stay. Any other command is returned as it is.
 */
export function withFlatpakGamepads(
  command: readonly string[],
  gamepadEnv: Readonly<Record<string, string>>,
): readonly string[] {
  const app = appIndex(command)
  const { LD_PRELOAD: library, ...variables } = gamepadEnv
  if (app === undefined || library === undefined) return command
  const own = command.slice(0, app)
  const ownLibraries = own.findLast((word) => word.startsWith(PRELOAD_OPTION))?.slice(PRELOAD_OPTION.length)
  const { writable, readOnly } = sharedFolders(gamepadEnv, [])
  return [
    ...own,
    ...writable.map((folder) => `--filesystem=${folder}`),
    ...readOnly.map((folder) => `--filesystem=${folder}:ro`),
    ...Object.entries(variables)
      .filter(([name]) => !own.some((word) => word.startsWith(`--env=${name}=`)))
      .map(([name, value]) => `--env=${name}=${value}`),
    `${PRELOAD_OPTION}${library}${ownLibraries ? `:${ownLibraries}` : ''}`,
    ...command.slice(app),
  ]
}

/** Flatpak takes the first word without a dash for its subcommand, and the next one for the app. */
export function appIndex(command: readonly string[]): number | undefined {
  const words = [...command.entries()].filter(([, word]) => !word.startsWith('-'))
  const start = words.findIndex(([, word], at) => basename(word) === 'flatpak' && words[at + 1]?.[1] === 'run')
  return start < 0 ? undefined : words[start + 2]?.[0]
}
