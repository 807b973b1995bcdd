// SPDX-License-Identifier: Apache-2.0
// Reads what a core's info file says about it.

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { settingIn } from './config-file.ts'
import type { RetroArchConfig } from './config-file.ts'

const INFO_FOLDERS = ['/usr/share/libretro/info', '/usr/local/share/libretro/info']

/** A setting's values in the system's info files of a core. */
export function systemCoreInfo(core: string, key: string): string[] {
  const files = INFO_FOLDERS.map((folder) => join(folder, infoName(core))).filter((file) => existsSync(file))
  return files.flatMap((file) => settingIn(readFileSync(file, 'utf8'), key) ?? [])
}

/**
 * False if the system's or the player's info file says that the core's states do not work.
 * @throws {Error} if the player's file cannot be read
 */
export function supportsStates(core: string, config: RetroArchConfig): boolean {
  const file = join(config.pathOf('libretro_info_path', 'cores'), infoName(core))
  const own = config.filesAt(file).contains(file) ? config.filesAt(file).read(file) : undefined
  return ![settingIn(own?.toString() ?? '', 'savestate'), ...systemCoreInfo(core, 'savestate')].includes('false')
}

function infoName(core: string): string {
  return `${core}_libretro.info`
}
