// SPDX-License-Identifier: Apache-2.0
// Resolves the host's paths without trusting what a game may have left in them.

import { existsSync, lstatSync, readlinkSync, realpathSync } from 'node:fs'
import { isAbsolute, join } from 'node:path'
import { isWithin } from '@nestri/runtime'

/** As many links as the kernel follows in one path. */
const MAX_LINKS = 40

export interface Traced {
  /** The path with the host's own links resolved. */
  real: string
  /** The folder that holds it, if a game could write there. */
  writable?: string
  /** A link below that folder, which was not followed. */
  link?: string
}

/** Resolves all links. A missing path is returned as it is. */
export function realOrSame(path: string): string {
  return existsSync(path) ? realpathSync(path) : path
}

/**
 * Resolves an absolute path one name at a time, and stops at a link that a game could have made. The path need not exist.
 * @param writableFolders real paths
 */
export function tracePath(path: string, writableFolders: readonly string[]): Traced {
  const holderOf = (one: string): string | undefined => writableFolders.find((folder) => isWithin(folder, one))
  const stop: { link?: string } = {}
  const real = followLinks(path, (link) => {
    if (holderOf(link) !== undefined) stop.link = link
    return stop.link === undefined
  })
  const writable = holderOf(stop.link ?? real)
  return writable === undefined ? { real } : { real, writable, ...stop }
}

/** Resolves the links of an absolute path, up to the first one that `mayFollow` refuses. The path need not exist. */
export function followLinks(path: string, mayFollow: (link: string) => boolean): string {
  const names = path.split('/')
  let real = '/'
  for (let links = 0, name = names.shift(); name !== undefined; name = names.shift()) {
    const next = join(real, name)
    const target = links < MAX_LINKS ? linkTarget(next) : undefined
    if (target === undefined) real = next
    else if (!mayFollow(next)) return join(next, ...names)
    else {
      links++
      names.unshift(...target.split('/'))
      if (isAbsolute(target)) real = '/'
    }
  }
  return real
}

function linkTarget(path: string): string | undefined {
  try {
    return lstatSync(path).isSymbolicLink() ? readlinkSync(path) : undefined
  } catch {
    // Whoever opens the path reports why it cannot be reached.
    return undefined
  }
}
