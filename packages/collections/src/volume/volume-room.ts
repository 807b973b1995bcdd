// SPDX-License-Identifier: Apache-2.0
// The room of a volume's PC game. Scanner and operator both work it out, so that they agree on what cannot start. Pure.

import { posix } from 'node:path'
import type { PcLaunch } from '../pc/pc-game.ts'
import { pcRoom } from '../pc/pc-room.ts'
import type { PcRoom } from '../pc/pc-room.ts'
import type { Override } from './listing.ts'
import type { Overrides } from './overrides.ts'

/** Where games and the scanner have the volume. */
export const MOUNT_PATH = '/games'

/** A path from the volume's root without `.`, `..` and spare slashes. The root is empty. */
export function volumePath(path: string): string {
  return posix.resolve('/', path).slice(1)
}

/** The Wine or Proton that an override names, with the files that its folder must have. */
export function runtimeOf({
  wine,
  proton,
}: Pick<Override, 'wine' | 'proton'>): { name: 'Wine' | 'Proton'; folder: string; files: string[] } | undefined {
  if (proton) return { name: 'Proton', folder: volumePath(proton), files: ['proton', 'umu-run'] }
  return wine ? { name: 'Wine', folder: volumePath(wine), files: ['bin/wine'] } : undefined
}

/** @param path the game's folder in the volume */
export function volumeRoom(path: string, launch: PcLaunch, overrides: Overrides): PcRoom | { problem: string } {
  const { wine, proton, ...choice } = overrides.startOf(path)
  const mounted = (folder: string): string => posix.join(MOUNT_PATH, volumePath(folder))
  return pcRoom(launch, mounted(path), {
    ...choice,
    wine: wine && mounted(wine),
    proton: proton && mounted(proton),
    // No image has it. A pod mounts the folder of its program, so it must not lie among other things.
    umuRun: proton && mounted(`${proton}/umu-run`),
  })
}
