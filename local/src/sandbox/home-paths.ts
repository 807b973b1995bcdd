// SPDX-License-Identifier: Apache-2.0
// The paths at which a sandbox shows the player's home.

import { join, relative } from 'node:path'
import { isWithin } from '@nestri/runtime'
import { followLinks } from './paths.ts'
import { SYSTEM } from './places.ts'
import type { ResolvedShare } from './shares.ts'

/** The sandbox's own folders. Desktops mount disks in /run/media. */
const RESERVED = /^\/(proc\/|dev\/|run\/(?!media\/)|tmp\/\.)/

/** Where to mount the home so that its path leads there, through those of the host's links that the sandbox shows. */
export function homeMountPoint(home: string, shares: readonly ResolvedShare[], covered: readonly string[]): string {
  const shown = [...SYSTEM, ...shares.filter(({ access }) => access !== 'empty').map(({ real }) => real)]
  const hidden = [...covered, ...shares.filter(({ access }) => access === 'hidden').map(({ real }) => real)]
  const outer = shares.find(({ path }) => isWithin(path, home))
  return followLinks(
    outer === undefined ? home : join(outer.real, relative(outer.path, home)),
    (link) => shown.some((folder) => isWithin(folder, link)) && !hidden.some((folder) => isWithin(folder, link)),
  )
}

/**
 * Those of a home's earlier paths that can become links to it. A game can choose them, so none may lie in or above
 * anything else that the sandbox has. Pure.
 * @param taken the paths of its mounts and links, besides the system's
 */
export function homeAliases(earlierPaths: readonly string[], taken: readonly string[]): string[] {
  const aliases: string[] = []
  for (const path of earlierPaths) {
    const overlaps = (other: string): boolean => isWithin(other, path) || isWithin(path, other)
    // A `$` in any argument would turn the session's cgroup off.
    if (!RESERVED.test(path) && !path.includes('$') && ![...SYSTEM, ...taken, ...aliases].some(overlaps))
      aliases.push(path)
  }
  return aliases
}
