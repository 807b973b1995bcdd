// SPDX-License-Identifier: Apache-2.0
// Divides a home by its paths. A shared folder is one in which many games keep their own. A part is any other folder
// directly in a shared one, or all loose files of a shared one together. Pure.

/** Ends the path of a shared folder's loose files. */
export const LOOSE_FILES = '/*'

const DOCUMENTS = '(My )?Documents(/My Games)?|Saved Games|Desktop|Downloads'
const STEAM = '(/userdata(/[^/]+)?|/steamapps(/compatdata)?)?'
const WINDOWS_USER = `${DOCUMENTS}|AppData(/Roaming|/Local|/LocalLow)?|Application Data|Local Settings(/Application Data)?`

/** Each pattern also matches the folders above. A wrong entry would split a save; a missing one only joins two. */
const SHARED_IN_HOME = [
  DOCUMENTS,
  '[.]config(/unity3d(/[^/]+)?|/retroarch(/saves|/states)?)?',
  `[.]local(/state|/share(/love|/godot(/app_userdata)?|/wineprefixes|/Steam${STEAM})?)?`,
  `[.]steam(/debian-installation${STEAM})?`,
  `[.]wine[^/]*(/drive_c(/ProgramData|/Games|/users(/[^/]+(/(${WINDOWS_USER}))?)?)?)?`,
  'Games(/Heroic(/Prefixes(/default)?)?)?',
  '[.]var(/app)?|[.]renpy|snap|[.]saved-beside|[.]windows-games',
]
const SHARED = new RegExp(`^(layers|home(/(${SHARED_IN_HOME.join('|')}))?)$`, 'i')

/** Whether a folder holds the saves of many games. */
export function isShared(folder: string): boolean {
  return SHARED.test(folder)
}

/** The path of the part that something belongs to. Undefined for a shared folder. */
export function partOf(path: string, isFolder: boolean): string | undefined {
  for (let end = path.indexOf('/'); end > 0; end = path.indexOf('/', end + 1))
    if (!isShared(path.slice(0, end))) return path.slice(0, end)
  if (isFolder) return isShared(path) ? undefined : path
  // Our own records belong to no game.
  return path.startsWith('home/.nestri-') ? path : path.slice(0, path.lastIndexOf('/')) + LOOSE_FILES
}

/** The part with the registry, if `part` is in a Wine prefix that games share. */
export function registryOf(part: string): string | undefined {
  const prefix = /^home\/\.wine[^/]*(?=\/drive_c\/)/i.exec(part)?.[0]
  return prefix && prefix + LOOSE_FILES
}
