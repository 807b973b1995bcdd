// SPDX-License-Identifier: Apache-2.0
// Unpacks a backup onto the disks of a data folder. Each has its own tar, which skips the members of the others.

import { constants, statSync } from 'node:fs'
import { chmod, copyFile, lstat, realpath, utimes } from 'node:fs/promises'
import { addAbortSignal } from 'node:stream'
import type { Readable } from 'node:stream'
import { inspectBackup, PATH_MAX_BYTES } from '@nestri/homes/backup'
import type { BackupHeader, Inventory, Reserve, Sizes } from '@nestri/homes/backup'
import { isWithin } from '@nestri/runtime'
import { startTar } from './archive.ts'
import type { Program, TarOptions } from './archive.ts'
import { below, makeWritable } from './game-paths.ts'
import { unescaped } from './listing.ts'
import { targetOf } from './targets.ts'
import type { Target, Targets } from './targets.ts'

/** With --ignore-zeros, tar reads up to the checksum. */
const EXTRACT = ['--extract', '--ignore-zeros', '--no-same-owner', '--no-same-permissions', '--warning=no-timestamp']
/** A backup need not have anything for a disk. */
const HARMLESS = /: Not found in archive$|^Exiting with failure status due to previous errors$/
const LINK_TO_OTHER_DISK = /^((?:\\.|[^\\:])+): Cannot hard link to [‘'](.+)[’']: No such file or directory$/

type UnpackOptions = Pick<TarOptions, 'path' | 'signal'> & { reserve: Reserve }

/**
 * Unpacks a backup into the targets' empty staging folders. It is checked on its way to tar.
 * @returns what the backup has
 * @throws with the reason if it is damaged, newer, too large or no backup. The folders may then hold a part of it
 */
export async function unpack(
  input: Readable,
  targets: Targets,
  { path, signal, reserve }: UnpackOptions,
): Promise<Inventory> {
  const tars = await Promise.all(
    targets.map(
      async (target) =>
        await startTar([...EXTRACT, ...membersOf(target, targets)], { folder: target.staging, path, signal }),
    ),
  )
  const admit = ({ sizes, isCluster }: BackupHeader): void => {
    if (isCluster) throw new Error('it is the backup of a cluster, so add --namespace')
    requireSpace(sizes, targets, reserve)
  }
  const guard = reserve.guard(targets.map(({ folder }) => folder))
  const [sent] = await Promise.allSettled([
    inspectBackup(addAbortSignal(signal, input), { admit, through: (chunks) => feed(tars, guard(chunks)) }),
  ])
  for (const { stdin } of tars) stdin.end()
  const messages = (await Promise.all(tars.map(async ({ ended }) => await ended))).flatMap((end) => {
    if (end.status === null) return ['tar was killed']
    return end.status === 0
      ? []
      : end.messages.filter((message) => !HARMLESS.test(message) && !isAboutDeepPath(message))
  })
  const problem = messages.find((message) => !LINK_TO_OTHER_DISK.test(message))
  if (sent.status === 'rejected') {
    const { code = '', message } = sent.reason as NodeJS.ErrnoException
    const hasTarEnded = problem !== undefined && ['EPIPE', 'ERR_STREAM_DESTROYED'].includes(code)
    throw hasTarEnded ? tarError(problem) : new Error(message)
  }
  if (problem !== undefined) throw tarError(problem)
  for (const message of messages) await copyHardLink(message, targets, reserve)
  return sent.value
}

function tarError(message: string): Error {
  return new Error(/Wrote only|No space left|quota/.test(message) ? 'the disk has no space for it' : message)
}

/** One game's endless folders must not prevent everybody's restore. The check warns of them. */
function isAboutDeepPath(message: string): boolean {
  return message.endsWith('File name too long') && Buffer.byteLength(message) > PATH_MAX_BYTES
}

function membersOf({ path }: Target, targets: Targets): string[] {
  const inner = targets.filter((other) => other.path !== path && isWithin(path, other.path))
  return [
    '--anchored',
    '--no-wildcards',
    ...inner.map((other) => `--exclude=${other.path}`),
    ...(path ? ['--', path] : []),
  ]
}

function requireSpace(sizes: Sizes, targets: Targets, reserve: Reserve): void {
  const deviceOf = ({ folder }: Target): number => statSync(folder).dev
  const byDevice = Map.groupBy(sizes, ([path]) => deviceOf(targetOf(targets, path)))
  for (const target of targets)
    reserve.require(
      target.folder,
      byDevice.get(deviceOf(target))?.reduce((sum, [, bytes]) => sum + bytes, 0),
    )
}

async function* feed(tars: readonly Program[], chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  // The callback of the write gets the same error.
  for (const { stdin } of tars) stdin.on('error', () => undefined)
  for await (const chunk of chunks) {
    // The check comes first, because it words the damage better than tar.
    yield chunk
    for (const { stdin } of tars)
      await new Promise<void>((resolve, reject) => {
        stdin.write(chunk, (error) => (error ? reject(error) : resolve()))
      })
  }
}

/** A tool that merges equal files may have linked two parts, which are now on different disks. */
async function copyHardLink(message: string, targets: Targets, reserve: Reserve): Promise<void> {
  const [, link = '', original = ''] = LINK_TO_OTHER_DISK.exec(message) ?? []
  const staged = (name: string): Buffer => below(targetOf(targets, name).staging, unescaped(name.replace('/./', '/')))
  const [from, to] = [staged(original), staged(link)]
  const folder = to.subarray(0, to.lastIndexOf('/'))
  for (const path of [from, folder]) if (!path.equals(await realpath(path, 'buffer'))) throw new Error(message)
  const file = await lstat(from)
  if (!file.isFile()) throw new Error(message)
  reserve.require(targetOf(targets, link).folder, file.size)
  const mode = await makeWritable(folder)
  await copyFile(from, to, constants.COPYFILE_EXCL)
  await utimes(to, file.atime, file.mtime)
  if (mode !== undefined) await chmod(folder, mode)
}
