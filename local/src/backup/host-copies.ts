// SPDX-License-Identifier: Apache-2.0
// Tells tar and du which files of the layers are known to be unchanged copies of a game's own files.

import { chmodSync, closeSync, existsSync, mkdtempDisposableSync, openSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { findHostCopies } from '@nestri/homes'
import type { Part } from './contents.ts'

/** Patterns are read line by line, without the space at their ends. Such a file stays in the backup. */
const NO_PATTERN = /\n|\s$/

/** A pattern for each copy, as the lines of a file for `--exclude-from`. */
export async function hostCopyPatterns(folder: string, parts: readonly Part[], signal: AbortSignal): Promise<Buffer> {
  const lines: string[] = []
  for (const part of parts.filter(({ path, isFolder }) => isFolder && path.startsWith('layers/'))) {
    for (const { path, reason } of await findHostCopies({ layers: join(folder, part.path) }, signal)) {
      const name = `${Buffer.from(part.path).toString('latin1')}/.${path.slice('layers'.length)}`
      if (reason === 'installed' && !NO_PATTERN.test(name)) lines.push(`${name.replaceAll(/[\\*?[\]]/g, '\\$&')}\n`)
    }
  }
  return Buffer.from(lines.join(''), 'latin1')
}

/** A warning for each file of `earlier` patterns that a game has changed since. */
export async function changedHostCopies(
  earlier: Buffer,
  parts: readonly Part[],
  { folder, signal }: { folder: string; signal: AbortSignal },
): Promise<string[]> {
  if (earlier.length === 0) return []
  const still = new Set((await hostCopyPatterns(folder, parts, signal)).toString('latin1').split('\n'))
  const changed = earlier
    .toString('latin1')
    .split('\n')
    .filter((line) => !still.has(line))
  return changed
    .map((line) => Buffer.from(line.replaceAll(/\\(.)/g, '$1').replace('/./', '/'), 'latin1'))
    .filter((name) => existsSync(Buffer.concat([Buffer.from(`${folder}/`), name])))
    .map((name) => `${name.toString()}: a game changed it during the backup, which lacks it`)
}

/** An open file without a name. A child can open it again through /dev/fd, also as another user. */
export function namelessFile(content: Buffer): Disposable & { descriptor: number } {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-backup-'))
  const file = join(folder.path, 'patterns')
  writeFileSync(file, content)
  chmodSync(file, 0o644)
  const descriptor = openSync(file, 'r')
  return { descriptor, [Symbol.dispose]: () => closeSync(descriptor) }
}
