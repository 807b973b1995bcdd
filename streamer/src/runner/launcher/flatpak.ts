// SPDX-License-Identifier: Apache-2.0
// Passes the room's gamepads into a Flatpak. `flatpak run` drops LD_PRELOAD, and its sandbox lacks the room's folder.

import { basename, join } from 'node:path'
import { addProfile } from './retroarch.ts'
import { RetroArchConfig } from './retroarch-config.ts'
import { sharedFolders } from './shared-folders.ts'

const RETROARCH = 'org.libretro.RetroArch'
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

/**
 * Adds the gamepad's profile if the command runs RetroArch's Flatpak. Its settings stay as they are.
 * @throws {Error} if the folder of its profiles cannot be written
 */
export function prepareFlatpakRetroArch(command: readonly string[], home: string): void {
  const config = flatpakRetroArchConfig(command, home)
  if (config === undefined) return
  // A folder in /app is read-only, and has the profiles that the Flatpak ships.
  if (!config.get('joypad_autoconfig_dir')?.startsWith('/app/')) addProfile(config)
}

/** The settings of RetroArch's Flatpak, if the command runs it. Throws as `RetroArchConfig` does. */
export function flatpakRetroArchConfig(command: readonly string[], home: string): RetroArchConfig | undefined {
  const app = appIndex(command)
  if (app === undefined || !command[app]?.split('/').includes(RETROARCH)) return undefined
  return new RetroArchConfig({ HOME: home, XDG_CONFIG_HOME: join(home, '.var/app', RETROARCH, 'config') })
}

/** Flatpak takes the first word without a dash for its subcommand, and the next one for the app. */
function appIndex(command: readonly string[]): number | undefined {
  const words = [...command.entries()].filter(([, word]) => !word.startsWith('-'))
  const start = words.findIndex(([, word], at) => basename(word) === 'flatpak' && words[at + 1]?.[1] === 'run')
  return start < 0 ? undefined : words[start + 2]?.[0]
}
