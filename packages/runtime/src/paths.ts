// SPDX-License-Identifier: Apache-2.0
// Compares paths without reading the disk.

import { resolve } from 'node:path'

/** Matches unless a path is absolute, has no empty, `.` or `..` name, and is longer than `/`. */
const NEEDS_RESOLVING = /^(?!\/)|\/\.{0,2}(\/|$)/

/**
 * Whether `path` is `folder` or lies below it. Both are read as by `path.resolve`: `..` and a trailing slash are
 * removed, and a relative or empty path starts at the working directory. Links are not followed.
 */
export function isWithin(folder: string, path: string): boolean {
  const outer = resolved(folder)
  const inner = resolved(path)
  return outer === '/' || inner === outer || (inner[outer.length] === '/' && inner.startsWith(outer))
}

/** A scan compares each of 50,000 ROMs with many folders, and `resolve` is slow. */
function resolved(path: string): string {
  return NEEDS_RESOLVING.test(path) ? resolve(path) : path
}
