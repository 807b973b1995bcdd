// SPDX-License-Identifier: Apache-2.0
// Writes a backup to a file or to standard output. An earlier file stays until the new one is complete.

import { randomBytes } from 'node:crypto'
import { createReadStream, existsSync, fstatSync } from 'node:fs'
import { open, realpath, rename, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createGunzip } from 'node:zlib'
import { printable, standardError } from '@nestri/runtime'
import { membersOf } from './members.ts'

/** The backup is written, but some files are missing from it or may be torn. */
const EXIT_INCOMPLETE = 2
const SHOWN_WARNINGS = 20

/** Options of GNU tar. One file that cannot be read must not prevent all backups. */
export const TOLERANT_TAR: readonly string[] = [
  '--ignore-failed-read',
  '--warning=no-file-ignored',
  '--warning=no-file-removed',
]

export interface BackupWriter {
  /** May refuse before anything is written. It gets a path on the disk that will fill. */
  admit?: (disk: string) => Promise<void>
  /** Returns the parts that it has written, such as `homes/ada`. `disks` is empty for a pipe. */
  write: (output: Writable, disks: string[]) => Promise<{ parts: string[]; warnings: string[] }>
}

/**
 * Stores a backup so that only its owner can read it, and returns the warnings.
 * @param target an absolute path, or `-`
 */
export async function storeBackup(
  target: string,
  { admit, write }: BackupWriter,
  signal: AbortSignal,
): Promise<string[]> {
  if (target === '-') {
    const disks = fstatSync(process.stdout.fd).isFile() ? ['/dev/stdout'] : []
    for (const disk of disks) await admit?.(disk)
    return (await write(process.stdout, disks)).warnings
  }
  const file = await realpath(target).catch(() => target)
  if (!existsSync(dirname(file))) throw new Error(`the folder ${dirname(file)} does not exist`)
  if (existsSync(file) && !(await stat(file)).isFile())
    throw new Error(`${target} is not a file; name one like nestri.tar.gz`)
  await admit?.(dirname(file))
  const draft = `${file}.${randomBytes(4).toString('hex')}.part`
  const output = (await open(draft, 'wx', 0o600)).createWriteStream({ flush: true })
  try {
    const { parts, warnings } = await write(output, [dirname(file)])
    const kept = await keepIfFuller(file, parts, signal)
    await rename(draft, file)
    return [...kept, ...warnings]
  } finally {
    output.destroy()
    await rm(draft, { force: true })
  }
}

/** Homes go missing when their disk is not mounted, and a nightly backup would then replace their last copy. */
async function keepIfFuller(file: string, parts: readonly string[], signal: AbortSignal): Promise<string[]> {
  const gone = (await listHomes(file, signal)).filter((home) => !parts.includes(home))
  if (gone.length === 0) return []
  const kept = join(dirname(file), `kept-${new Date().toISOString().replaceAll(':', '')}-${basename(file)}`)
  await rename(file, kept)
  return [`${gone.join(', ')}: gone since the earlier backup, which is kept as ${kept}`]
}

/** The homes in a backup, as far as it can be read. */
async function listHomes(file: string, signal: AbortSignal): Promise<string[]> {
  const homes: string[] = []
  const list = async (chunks: AsyncIterable<Buffer>): Promise<void> => {
    for await (const { path, type } of membersOf(chunks))
      if (type === 'Directory' && /^(homes\/[\w-]+|volumes\/[\w.-]+)$/.test(path)) homes.push(path)
  }
  await Promise.allSettled([pipeline(createReadStream(file), createGunzip(), list, { signal })])
  signal.throwIfAborted()
  return homes
}

/** Prints the outcome of a written backup, and returns the command's exit status. */
export function reportBackup(lines: readonly string[], warnings: readonly string[]): number {
  const count = warnings.length > 0 ? [`It may be incomplete. Warnings: ${warnings.length}`] : []
  standardError.write(`${[...lines, ...count, ...warnings.slice(0, SHOWN_WARNINGS)].map(printable).join('\n')}\n`)
  return warnings.length > 0 ? EXIT_INCOMPLETE : 0
}
