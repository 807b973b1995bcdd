// SPDX-License-Identifier: Apache-2.0
// Links the host's BIOS files into the player's system folder. The folder stays the player's own, because some cores
// keep memory cards in it.

import { basename, dirname, join } from 'node:path'
import * as v from 'valibot'
import { RetroArchConfig } from './config-file.ts'

const biosFiles = v.pipe(v.string(), v.parseJson(), v.record(v.string(), v.string()))

/**
 * Makes a link for each name in the JSON object RETROARCH_BIOS_FILES. A player's own file of that name is kept.
 * @param env of the game
 * @throws {Error} if the variable is invalid or the home cannot be written
 */
export function linkBios(env: Readonly<Record<string, string>>): void {
  const text = env['RETROARCH_BIOS_FILES']
  if (text === undefined) return
  const wanted = v.parse(biosFiles, text, { message: 'RETROARCH_BIOS_FILES must be a JSON object of names and paths' })
  const config = new RetroArchConfig(env)
  const folder = config.pathOf('system_directory', 'system')
  const files = config.filesAt(folder)
  // Without these, RetroArch looks beside the ROM.
  if (!/^[~/]/.test(config.get('system_directory') ?? ''))
    config.set({ system_directory: folder.replace(config.home, '~') })
  config.set({ systemfiles_in_content_dir: 'false' })
  for (const [name, target] of Object.entries(wanted)) {
    const path = join(folder, name)
    const existing = files.list(dirname(path)).find((entry) => entry.name === basename(path))
    if (existing === undefined || existing.isSymbolicLink()) files.link(path, target)
  }
}
