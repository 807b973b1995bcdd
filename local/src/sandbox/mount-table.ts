// SPDX-License-Identifier: Apache-2.0
// Finds the other paths at which bind mounts, or a second mount of a disk, show the same files.

import { readFileSync, statSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'

export interface Mount {
  device: string
  /** The folder of the file system that is mounted. */
  root: string
  point: string
}

/** The mounts of this process (proc_pid_mountinfo(5)). */
export function readMounts(): Mount[] {
  const decode = (field: string): string =>
    field.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCodePoint(Number.parseInt(octal, 8)))
  const lines = readFileSync('/proc/self/mountinfo', 'utf8').matchAll(/^\d+ \d+ ([^ ]+) ([^ ]+) ([^ ]+)/gm)
  return [...lines].map(([, device = '', root = '', point = '']) => ({
    device,
    root: decode(root),
    point: decode(point),
  }))
}

/**
 * Every path that shows `real` or a part of it, `real` included; none if it is missing. A folder that cannot be entered
 * stands for the paths below it, because a game that has removed its permissions can put them back.
 */
export function viewsOf(real: string, mounts: readonly Mount[]): string[] {
  const own = reach(real)
  if (own === undefined) return []
  const views = new Set([own.path])
  for (const holder of mounts.filter(({ point }) => isWithin(point, real))) {
    const onDisk = join(holder.root, relative(holder.point, real))
    for (const { root, point } of mounts.filter(({ device }) => device === holder.device)) {
      if (!isWithin(root, onDisk) && !isWithin(onDisk, root)) continue
      const common = isWithin(root, onDisk) ? onDisk : root
      const here = reach(join(real, relative(onDisk, common)))
      const there = reach(join(point, relative(root, common)))
      // The table also lists mounts that others cover.
      if (here && there && (here.id === there.id || !here.id || !there.id)) views.add(there.path)
    }
  }
  return [...views]
}

/** The file with its identity, or else the folder that denies access to it. Undefined if it is missing. */
function reach(path: string): { path: string; id?: string } | undefined {
  try {
    const { dev, ino } = statSync(path, { bigint: true })
    return { path, id: `${dev}:${ino}` }
  } catch (error) {
    const outer = (error as NodeJS.ErrnoException).code === 'EACCES' ? reach(dirname(path)) : undefined
    return outer && { path: outer.path }
  }
}
