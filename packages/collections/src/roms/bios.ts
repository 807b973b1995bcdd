// SPDX-License-Identifier: Apache-2.0
// Finds the BIOS files that a core's `.info` file names, and says which one a game lacks.

import type { Core, Firmware } from './cores.ts'
import type { Disk } from './disk.ts'

/** An `.info` file names one file of these folders, but the core needs all of them. */
const DATA_FOLDER = /^(PPSSPP|dolphin-emu\/Sys|Machines|Databases|scummvm)(?=\/)/
/** Optional for the core, but needed by these kinds of media. */
const NEEDED_BY_MEDIA = [
  [/^fds$/, /^disksys/],
  [/^(cue|chd|iso|ccd|toc|m3u)$/, /^(bios_CD_|syscard3|panafz|goldstar|sanyotry)/],
] as const
const REGIONS: Readonly<Record<string, string>> = { USA: 'US', Europe: 'EU', Japan: 'JP' }

/** The host's path for each name in RetroArch's system folder. The first folder wins, and case does not matter. */
export async function findBios(
  { firmware }: Core,
  folders: readonly string[],
  disk: Disk,
): Promise<Record<string, string>> {
  const found: Record<string, string> = {}
  for (const folder of await disk.listAll(folders)) {
    for (const name of firmware.map(nameOf)) {
      // Other frontends keep the files without the core's subfolder.
      const entry =
        (await disk.find(folder, name)) ??
        (await disk.below(folder, name)) ??
        (await disk.find(folder, name.replace(/^.*\//, '')))
      if (entry !== undefined && entry !== folder) found[name] ??= entry.path
    }
  }
  return found
}

/** `US`, `EU` or `JP` if a ROM's name has that region alone, and otherwise empty. */
export function regionOf(name: string): string {
  return REGIONS[/\((USA|Europe|Japan)\)/.exec(name)?.[1] ?? ''] ?? ''
}

/**
 * The files of which a game needs at least one; empty if it has one. An `.info` file marks the BIOS of every region and
 * model as required, so demanding all would refuse games that run.
 */
export function missingBios(
  { firmware }: Core,
  found: Readonly<Record<string, string>>,
  media: string,
  region: string,
): string[] {
  const needed = firmware.filter(
    ({ path, isOptional }) =>
      !isOptional || NEEDED_BY_MEDIA.some(([kind, name]) => kind.test(media) && name.test(path)),
  )
  const regional = needed.filter(({ description }) => region !== '' && description.split(/\W/).includes(region))
  const names = (regional.length > 0 ? regional : needed).map(nameOf)
  return names.some((name) => name in found) ? [] : names
}

function nameOf({ path }: Firmware): string {
  return DATA_FOLDER.exec(path)?.[0] ?? path
}
