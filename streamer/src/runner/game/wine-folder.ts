// SPDX-License-Identifier: Apache-2.0
// Repairs an interrupted Wine prefix. Wine marks a prefix as initialized before it fills it, which takes 10 s. If the
// room ends meanwhile, no program would start in that prefix again.

import { existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { findProgram } from '@nestri/runtime'
import { winePrefixOf } from '../windows/wine-prefix.ts'

/** What Wine writes down last when it fills a folder, whether or not all files came: whose Windows this is. */
const LAST_ENTRY = 'ProfileImagePath'
/** The last of the files that every Windows has. */
const LAST_FILE = 'drive_c/windows/win.ini'

/** Wine refuses to make its folder in a home that another user owns, and the volumes of a pod belong to root. */
export function makeWineFolder(env: Readonly<Record<string, string>>): void {
  const folder = winePrefixOf(env)
  try {
    if (statSync(dirname(folder)).uid === process.getuid?.()) return
    if (findProgram('wine', env['PATH'] ?? '') !== undefined) mkdirSync(folder)
  } catch {
    // It is there already, or Wine will say what is wrong with the home.
  }
}

/** Lets Wine fill its folder again where it could not finish. Says which folder that is. */
export function refillWineFolder(env: Readonly<Record<string, string>>): string | undefined {
  const folder = winePrefixOf(env)
  const note = join(folder, '.update-timestamp')
  try {
    const begun = readFileSync(note, 'utf8').trim()
    // People write "disable" there to keep Wine from it.
    if (!/^\d+$/.test(begun)) return undefined
    const registered = readFileSync(join(folder, 'system.reg'), 'latin1').includes(LAST_ENTRY)
    if (registered && existsSync(join(folder, LAST_FILE))) return undefined
    rmSync(note)
    return folder
  } catch {
    // Wine is not used here, or never came far enough to leave a registry.
    return undefined
  }
}
