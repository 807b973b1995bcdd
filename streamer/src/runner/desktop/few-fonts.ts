// SPDX-License-Identifier: Apache-2.0
// Our window managers draw text only for Alt-Tab, but look at every installed font when they start. If the system's
// font cache is stale, as in an unpacked image, they read all of them.

import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const DEJAVU = '/usr/share/fonts/truetype/dejavu'
const CONFIGURATION = `<fontconfig><dir>${DEJAVU}</dir><cachedir>/var/cache/fontconfig</cachedir></fontconfig>\n`

/** The variable that shows a program only Debian's default font, by a file in `folder`. Empty on a system without it. */
export function fewFontsEnv(folder: string): Record<string, string> {
  if (!existsSync(DEJAVU)) return {}
  const file = join(folder, 'fonts.conf')
  // Before a desktop's restart, the game may have put a link there.
  rmSync(file, { force: true, recursive: true })
  writeFileSync(file, CONFIGURATION, { flag: 'wx' })
  return { FONTCONFIG_FILE: file }
}
