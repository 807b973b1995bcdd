// SPDX-License-Identifier: Apache-2.0
// A backup is written as a draft beside its file. The draft's name says which process writes it, so that the next backup
// can remove it after a kill. A file lock would not do: SMB enforces it against our own writes, and some NFS has none.

import { hash, randomBytes } from 'node:crypto'
import { readFileSync, readlinkSync } from 'node:fs'
import { lstat, readdir, rm } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'

const DRAFT = /\.nestri-(?<system>[\da-f]{12})-(?<pid>[1-9]\d*)-[\da-f]{8}\.part$/
/** What 0.2.0 and earlier added to the file's name. */
const RELEASED_SUFFIX = /^\.[\da-f]{8}\.part$/
/** For a writer that we cannot see. No running backup stalls this long, and the next nightly one comes later. */
const ABANDONED_AFTER_MS = 12 * 3_600_000
/** Leaves room for the suffix in a name of 255 bytes. */
const MAX_NAME_CHARS = 60

/** Names the processes that we can see: those of this boot in this PID namespace. */
function thisSystem(): string {
  const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8')
  return hash('sha256', `${boot}${readlinkSync('/proc/self/ns/pid')}`).slice(0, 12)
}

/** A new path for this process's draft of `file`. */
export function draftOf(file: string): string {
  const suffix = `nestri-${thisSystem()}-${process.pid}-${randomBytes(4).toString('hex')}.part`
  return join(dirname(file), `${basename(file).slice(0, MAX_NAME_CHARS)}.${suffix}`)
}

/** Removes the drafts beside `file` that nobody writes any more, also those of other names, as with a date in them. */
export async function removeAbandonedDrafts(file: string): Promise<void> {
  const [folder, ownName] = [dirname(file), basename(file)]
  const removeIfAbandoned = async (name: string): Promise<void> => {
    const writer = DRAFT.exec(name)?.groups
    if (writer === undefined && !(name.startsWith(ownName) && RELEASED_SUFFIX.test(name.slice(ownName.length)))) return
    const isAbandoned =
      writer?.['system'] === thisSystem()
        ? !isRunning(Number(writer['pid']))
        : Date.now() - (await lstat(join(folder, name))).mtimeMs > ABANDONED_AFTER_MS
    if (isAbandoned) await rm(join(folder, name))
  }
  // A folder that we may only write, or another user's draft, must not prevent the backup.
  await Promise.allSettled((await readdir(folder).catch(() => [])).map(removeIfAbandoned))
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
