// SPDX-License-Identifier: Apache-2.0
// Moves the present data aside and an unpacked backup into its place, or undoes both.

import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { chmod, mkdtemp, readdir, rename } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { makeFolder, messageOf } from '@nestri/runtime'
import { isData } from './contents.ts'
import type { Part } from './contents.ts'
import { below, makeWritable } from './game-paths.ts'
import { targetOf } from './targets.ts'
import type { Targets } from './targets.ts'
import { markFinished, markUnfinished, unfinishedRestore } from './unfinished.ts'

/** A restore has failed, and so has putting the earlier data back. */
export class PartialRestoreError extends Error {}

type Move = [from: Buffer, to: Buffer]
const run = promisify(execFile)

/**
 * Moves part by part, because our locks must stay where they are. Returns the folders that hold the earlier data.
 * @param path where programs are found
 */
export async function swap(before: Part[], after: Part[], targets: Targets, path: string): Promise<string[]> {
  const env = { PATH: path }
  const dataFolder = targets[0].folder
  const sync = async () => await run('sync', ['--file-system', ...targets.map(({ staging }) => staging)], { env })
  // A power cut must not leave empty files in place of the saves.
  await sync()
  const wasUnfinished = unfinishedRestore(dataFolder) !== undefined
  await markUnfinished(dataFolder)
  const asides: string[] = []
  const undo: Move[] = []
  const movePart = async (part: string, fromRoot: string, toRoot: string): Promise<void> => {
    const isTarget = targetOf(targets, part).path === part
    for (const [from, to] of await prepareMoves(join(fromRoot, part), join(toRoot, part), isTarget)) {
      await move([from, to], path)
      undo.unshift([to, from])
    }
  }
  try {
    for (const [target, parts] of Map.groupBy(before, (part) => targetOf(targets, part.path))) {
      const aside = await mkdtemp(`${target.asidePrefix}${new Date().toISOString().slice(0, 10)}-`)
      asides.push(aside)
      for (const part of parts) await movePart(part.path, dataFolder, aside)
    }
    for (const part of after) await movePart(part.path, targetOf(targets, part.path).staging, dataFolder)
    await sync()
    await markFinished(dataFolder)
    return asides
  } catch (error) {
    const reason = messageOf(error).trim().split('\n').at(-1)
    const left = (): string => asides.filter((aside) => existsSync(aside)).join(' and ')
    try {
      for (const step of undo) await move(step, path)
    } catch {
      throw new PartialRestoreError(`${reason}. The earlier data is now partly in ${left()}`)
    }
    if (!wasUnfinished) await markFinished(dataFolder)
    // One stays if a failed move has left a file in it, which may be the only copy.
    for (const aside of asides) await run('find', [aside, '-type', 'd', '-empty', '-delete'], { env })
    throw left() ? new PartialRestoreError(`${reason}. Some earlier files are in ${left()}`) : new Error(reason)
  }
}

/** A part that is a link or a mount point stays, so its entries move. */
async function prepareMoves(from: string, to: string, isTarget: boolean): Promise<Move[]> {
  await makeFolder(isTarget ? to : dirname(to), { mode: 0o700 })
  if (!isTarget) return [[Buffer.from(from), Buffer.from(to)]]
  await makeWritable(`${from}/`)
  const names = await readdir(from, 'buffer')
  return names.filter((name) => isData(String(name))).map((name) => [below(from, name), below(to, name)])
}

async function move([from, to]: Move, path: string): Promise<void> {
  // Moving a folder rewrites its `..` entry.
  const mode = await makeWritable(from)
  try {
    await rename(from, to)
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EXDEV') throw error
    // Union file systems refuse some renames within one mount.
    await run('mv', ['--no-target-directory', '--', String(from), String(to)], { env: { PATH: path } })
  }
  if (mode !== undefined) await chmod(to, mode)
}
