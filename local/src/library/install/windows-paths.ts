// SPDX-License-Identifier: Apache-2.0
// Translates between the paths in a game's folder and those that its Windows programs see.

import { readdir } from 'node:fs/promises'
import { dirname, join, win32 } from 'node:path'
import type { PcGame } from '@nestri/collections'
import { SETUP_FOLDER } from '@nestri/homes'

export const GAME_ON_DRIVE: string = String.raw`C:\Game`
const DRIVE = `${SETUP_FOLDER}/drive_c/`
/** Installers leave these in the game's top folder. */
const OF_INSTALLATION = /^(unins.*\.exe|goggame-\d+\.info)$/i
const BINARY_FOLDERS = /(\/(bin\w*|system|x64|x86|win(32|64)|dosbox|scummvm))+$/i

/** @param path counts from the game's folder */
export function windowsPathOf(path: string): string {
  return path.startsWith(DRIVE) ? win32.join('C:', '/', path.slice(DRIVE.length)) : win32.join(GAME_ON_DRIVE, path)
}

/** The folder of Windows into which a game was installed. Its patches go there, and its players' saves may lie there. */
export async function installedFolder(game: PcGame | undefined): Promise<string> {
  const program = game?.launch?.program ?? game?.candidates[0]
  if (game === undefined || program === undefined) return GAME_ON_DRIVE
  const isOnDrive = program.startsWith(DRIVE)
  const top = isOnDrive ? DRIVE.slice(0, -1) : '.'
  const folders = [dirname(program)]
  while (folders[0] !== top) folders.unshift(dirname(folders[0] ?? top))
  for (const folder of folders) {
    const names = await readdir(join(game.folder, folder)).catch(() => [])
    if (names.some((name) => OF_INSTALLATION.test(name)) && `${folder}/` !== DRIVE) return windowsPathOf(folder)
  }
  return isOnDrive ? windowsPathOf(dirname(program).replace(BINARY_FOLDERS, '')) : GAME_ON_DRIVE
}

/**
 * The opposite of `windowsPathOf`, or undefined if the file does not exist. Case does not count, and a path without Unicode
 * has `?` for the characters that it lacks.
 */
export async function pathInGame(windowsPath: string, gameFolder: string): Promise<string | undefined> {
  const [drive, ...names] = windowsPath
    .replaceAll('"', '')
    .toLowerCase()
    .split(/[\\/]+/)
    .filter(Boolean)
  if (drive !== 'c:') return undefined
  let path = '.'
  for (const wanted of names[0] === 'game' ? names.slice(1) : [SETUP_FOLDER, 'drive_c', ...names]) {
    const fits = (name: string): boolean =>
      name.length === wanted.length && name.split('').every((unit, at) => [unit, '?'].includes(wanted[at] ?? ''))
    const present = await readdir(join(gameFolder, path)).catch(() => [])
    const name = present.find((one) => fits(one.toLowerCase()))
    if (name === undefined) return undefined
    path = join(path, name)
  }
  return path
}
