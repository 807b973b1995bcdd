// SPDX-License-Identifier: Apache-2.0
// Finds the folders that other users may not pass on the way to a game's files. The kubelet opens each mounted path as
// root, and a share that squashes root treats it as such a user. Only a mount shows whether this share does.

import { realpath, stat } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'
import * as v from 'valibot'
import { MAX_CLOSED_GROUPS, mountablePath } from './listing.ts'
import type { ClosedFolders, ScanRequest, VolumeRom } from './listing.ts'
import { Overrides } from './overrides.ts'
import { MOUNT_PATH, volumePath, volumeRoom } from './volume-room.ts'

const OTHERS_SEARCH = 0o001
/** The kubelet opens the volume's root for reading, and only passes through the folders below. */
const OTHERS_READ_AND_SEARCH = 0o005

/**
 * The closed folders, grouped by owner, group and mode, because a server answers alike for such folders. Those with the
 * most games come first. Games that cannot start anyway do not count.
 * @param root the volume's folder, without links
 */
export async function findClosedFolders(
  root: string,
  roms: readonly VolumeRom[],
  request: Pick<ScanRequest, 'coresPath' | 'overrides'>,
): Promise<ClosedFolders[]> {
  const overrides = new Overrides(request.overrides)
  const rights = new Map<string, string | undefined>()
  const groups = new Map<string, { samples: Map<string, string>; games: Set<string> }>()
  for (const rom of roms.filter(({ problem }) => problem === undefined))
    for (const [folder, entry] of await stepsTo(root, mountedPaths(rom, request.coresPath, overrides))) {
      if (!rights.has(folder)) rights.set(folder, await rightsIfClosed(root, folder))
      const key = rights.get(folder)
      if (key === undefined) continue
      const group = groups.get(key) ?? { samples: new Map<string, string>(), games: new Set<string>() }
      groups.set(key, group)
      if (!group.samples.has(folder)) group.samples.set(folder, entry)
      group.games.add(rom.path)
    }
  return [...groups]
    .sort(([, a], [, b]) => b.games.size - a.games.size)
    .slice(0, MAX_CLOSED_GROUPS)
    .map(([key, { samples, games }]) => {
      const folders = [...samples.keys()].sort((a, b) => depthOf(a) - depthOf(b) || (a < b ? -1 : 1))
      return { rights: key, folders, sample: samples.get(folders[0] ?? '') ?? '', games: [...games] }
    })
}

/** What the game's pod mounts, from the volume's root. A path inside a mounted folder is opened by the game itself. */
function mountedPaths(rom: VolumeRom, coresPath: string, overrides: Overrides): string[] {
  const start = rom.pc?.launch && volumeRoom(rom.path, rom.pc.launch, overrides)
  const paths = new Set([
    ...rom.files,
    ...(rom.isExtraCore ? [volumePath(`${coresPath}/${rom.core}_libretro.so`)] : []),
    ...(start && 'folders' in start ? start.folders.map((folder) => relative(MOUNT_PATH, folder)) : []),
  ])
  return [...paths].filter((path) => !stepsOf(path).some(([folder]) => paths.has(folder)))
}

/** The steps to each path, and to its target if it leads through a link. */
async function stepsTo(root: string, paths: readonly string[]): Promise<[folder: string, entry: string][]> {
  const targets = await Promise.all(paths.map(async (path) => await realpath(join(root, path)).catch(() => root)))
  const inside = targets.filter((target) => isWithin(root, target)).map((target) => relative(root, target))
  // The operator refuses a whole listing whose sample is no valid path.
  return [...new Set([...inside, ...paths])].filter((path) => v.is(mountablePath, path)).flatMap(stepsOf)
}

/** Each folder above `path` with its entry that leads there. The volume's root is empty. */
function stepsOf(path: string): [folder: string, entry: string][] {
  if (path === '') return []
  const folder = dirname(`/${path}`).slice(1)
  return [...stepsOf(folder), [folder, path]]
}

function depthOf(folder: string): number {
  return folder === '' ? 0 : folder.split('/').length
}

async function rightsIfClosed(root: string, folder: string): Promise<string | undefined> {
  const stats = await stat(join(root, folder)).catch(() => undefined)
  const needed = folder === '' ? OTHERS_READ_AND_SEARCH : OTHERS_SEARCH
  return stats === undefined || (stats.mode & needed) === needed ? undefined : [stats.uid, stats.gid, stats.mode].join()
}
