// SPDX-License-Identifier: Apache-2.0
// Finds the files in which a player overrides RetroArch's settings for one core or game.

import { basename, join } from 'node:path'
import type { RetroArchConfig } from './config-file.ts'
import { filesBelow } from './roms.ts'

/** Only a running core tells the name of its folder, so these are the overrides of all cores. */
export function overridesOf(config: RetroArchConfig): string[] {
  const folder = config.pathOf('rgui_config_directory', 'config')
  const files = config.filesAt(folder)
  const names = files.contains(folder) ? filesBelow(files, folder) : []
  return names.filter((name) => name.endsWith('.cfg') && basename(name) !== name).map((name) => join(folder, name))
}
