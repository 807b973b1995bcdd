// SPDX-License-Identifier: Apache-2.0
// Finds the disks of a data folder. A restore unpacks and sets aside on each of them, so that it then only renames.

import { constants } from 'node:fs'
import { access, lstat, open, readdir, readFile, realpath } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { ASIDE_PREFIX, isLeftOut, STAGING_FOLDER, WORK_PREFIX } from './contents.ts'
import type { Part } from './contents.ts'

/** The data folder, or a link or mount point in it. It stays in place, and its contents are replaced. */
export interface Target {
  /** Relative to the data folder: empty, or like `homes` or `homes/ada`. */
  path: string
  /** Its real path. */
  folder: string
  /** Where its share of the backup is unpacked, in the layout of a data folder. */
  staging: string
  /** Starts the path of the folder for what is replaced, which has that layout too. */
  asidePrefix: string
}

/** The data folder is first, and parents come before their children. */
export type Targets = readonly [Target, ...Target[]]

/** The target that receives a path of the data folder. */
export function targetOf(targets: Targets, path: string): Target {
  return targets.findLast((target) => isWithin(target.path, path)) ?? targets[0]
}

/** @param parts what the data folder has now */
export async function findTargets(dataFolder: string, parts: readonly Part[]): Promise<Targets> {
  const root = await realpath(dataFolder)
  const targets: [Target, ...Target[]] = [
    { path: '', folder: root, staging: join(root, STAGING_FOLDER), asidePrefix: join(root, ASIDE_PREFIX) },
  ]
  const add = (path: string, folder: string, workIn: string): void => {
    const work = join(workIn, WORK_PREFIX)
    targets.push({ path, folder, staging: `${work}-new-${path.replace('/', '-')}`, asidePrefix: `${work}-old-` })
  }
  for (const path of (await readdir(root)).filter((name) => !isLeftOut(name))) {
    const folder = await realpath(join(root, path))
    if ((await lstat(folder)).isDirectory() && !(await canRename(folder, root))) add(path, folder, folder)
  }
  // The sandbox's few records are merged with the backup's, as plain folders.
  for (const { path } of parts.filter((part) => part.isFolder && !isWithin('sandbox', part.path))) {
    const folder = await realpath(join(root, path))
    const isMovable = await canRename(folder, dirname(folder))
    const isPlain = isMovable && dirname(folder) === (await realpath(join(root, dirname(path))))
    // A link to a folder that holds other data of ours is replaced itself.
    if (isPlain || targets.some((target) => isWithin(folder, target.folder))) continue
    // Beside a home, its games cannot reach what is set aside.
    add(path, folder, isMovable ? dirname(folder) : folder)
  }
  return targets
}

/** Whether we can rename entries of one folder into another. */
async function canRename(from: string, to: string): Promise<boolean> {
  const [writable] = await Promise.allSettled([access(to, constants.W_OK)])
  return writable.status === 'fulfilled' && (await mountOf(from)) === (await mountOf(to))
}

/** Opens a folder without needing its permissions. Node has no name for it. */
const O_PATH = 0o10000000

/** A bind mount differs only in its id, and a Btrfs subvolume only in its device. */
async function mountOf(folder: string): Promise<string> {
  await using handle = await open(folder, O_PATH)
  const info = await readFile(`/proc/self/fdinfo/${handle.fd}`, 'utf8')
  return `${(await handle.stat()).dev} ${/^mnt_id:.*/m.exec(info)?.[0]}`
}
