// SPDX-License-Identifier: Apache-2.0
// Writes a backup to a file or to standard output, and checks it. An earlier file stays until the new one has been read
// back, and is kept under another name if it may have saves or accounts that the new one lacks.

import { createReadStream, existsSync, fstatSync } from 'node:fs'
import { open, realpath, rename, rm, stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { PassThrough } from 'node:stream'
import type { Writable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { crc32 } from 'node:zlib'
import { messageOf, printable, standardError } from '@nestri/runtime'
import { accountsIn } from './accounts.ts'
import { shownPart } from './counts.ts'
import { draftOf, removeAbandonedDrafts } from './drafts.ts'
import { CHUNK_BYTES, inspectBackup, lossWarnings } from './inventory.ts'
import type { Inventory } from './inventory.ts'
import { HomeFiles } from './lost-homes.ts'
import { NoGzipError } from './members.ts'

/** The backup is written or restored, but some files are missing from it or may be torn. */
export const EXIT_INCOMPLETE = 2
const SHOWN_WARNINGS = 20
/** Lets compression, the disk and the check work at the same time. The reserve allows for what is queued. */
const QUEUE_BYTES = 512 * 1024

/** Options of GNU tar. One file that cannot be read must not prevent all backups. */
export const TOLERANT_TAR: readonly string[] = [
  '--ignore-failed-read',
  '--warning=no-file-ignored',
  '--warning=no-file-removed',
]

export interface BackupWriter {
  /** May refuse before anything is written. It gets a path on the disk that will fill. */
  admit?: (disk: string) => Promise<void>
  /** Writes the whole .tar.gz, and ends `output`. `disks` is empty for a pipe. */
  write: (output: Writable, disks: string[]) => Promise<{ warnings: string[] }>
  /** Gets what the check of a file has found, once the file has been read back. */
  onChecked?: (checked: Checked) => void
}

export interface Checked {
  files: HomeFiles
  inventory: Inventory
}

interface Written extends Checked {
  warnings: string[]
  /** The CRC-32 of the bytes that passed the check. */
  checksum: number
}

/**
 * Stores a backup so that only its owner can read it, and returns the warnings.
 * @param target an absolute path, or `-`
 * @throws with the reason if the backup is not whole. An earlier file is then unchanged
 */
export async function storeBackup(
  target: string,
  { admit, write, onChecked }: BackupWriter,
  signal: AbortSignal,
): Promise<string[]> {
  if (target === '-') {
    const disks = fstatSync(process.stdout.fd).isFile() ? ['/dev/stdout'] : []
    for (const disk of disks) await admit?.(disk)
    return (await writeChecked(write, process.stdout, disks)).warnings
  }
  const file = await realpath(target).catch(() => target)
  if (!existsSync(dirname(file))) throw new Error(`the folder ${dirname(file)} does not exist`)
  if (existsSync(file) && !(await stat(file)).isFile())
    throw new Error(`${target} is not a file; name one like nestri.tar.gz`)
  await removeAbandonedDrafts(file)
  await admit?.(dirname(file))
  const draft = draftOf(file)
  const output = (await open(draft, 'wx', 0o600)).createWriteStream({ flush: true, highWaterMark: QUEUE_BYTES })
  try {
    const written = await writeChecked(write, output, [dirname(file)])
    if ((await checksumOf(draft, signal)) !== written.checksum)
      throw new Error(`the disk of ${dirname(file)} returns other bytes than were written to it`)
    onChecked?.(written)
    const kept = await keepIfNeeded(file, written, signal)
    await rename(draft, file)
    await syncFolder(dirname(file))
    return [...kept, ...written.warnings]
  } finally {
    output.destroy()
    await rm(draft, { force: true })
  }
}

/** The check runs while the backup is written, so reading the file back takes only a checksum. */
async function writeChecked(write: BackupWriter['write'], output: Writable, disks: string[]): Promise<Written> {
  const files = new HomeFiles()
  let checksum = 0
  const [input, toStore] = [new PassThrough(), new PassThrough()]
  const toCheck = new PassThrough({ highWaterMark: QUEUE_BYTES })
  input.pipe(toStore)
  input.pipe(toCheck)
  input.on('data', (chunk: Buffer) => (checksum = crc32(chunk, checksum)))
  // The first error is the cause of the others. All three steps still end, because the writer may have a pod to remove.
  const errors: unknown[] = []
  const stop = (error: unknown): undefined => {
    errors.push(error)
    for (const stream of [input, toStore, toCheck]) stream.destroy()
  }
  const check = async (): Promise<Inventory> => {
    try {
      return await inspectBackup(toCheck, { visit: (member) => files.add(member) })
    } catch (cause) {
      throw new Error(`the new backup did not pass its check: ${messageOf(cause)}`, { cause })
    }
  }
  const [written, inventory] = await Promise.all([
    write(input, disks).catch(stop),
    check().catch(stop),
    pipeline(toStore, output).catch(stop),
  ])
  if (errors.length > 0 || written === undefined || inventory === undefined) throw errors[0]
  files.addAccounts(accountsIn(inventory.documents))
  return { warnings: [...lossWarnings(inventory), ...written.warnings], files, inventory, checksum }
}

async function checksumOf(file: string, signal: AbortSignal): Promise<number> {
  await using handle = await open(file)
  const space = Buffer.allocUnsafe(QUEUE_BYTES)
  for (let checksum = 0; ;) {
    signal.throwIfAborted()
    const { bytesRead } = await handle.read(space)
    if (bytesRead === 0) return checksum
    checksum = crc32(space.subarray(0, bytesRead), checksum)
  }
}

/** Homes go missing when their disk is not mounted, and a nightly backup would then replace their last copy. */
async function keepIfNeeded(file: string, { files, inventory }: Written, signal: AbortSignal): Promise<string[]> {
  // Scripts make an empty file with mktemp.
  if (!existsSync(file) || (await stat(file)).size === 0) return []
  const kept = join(dirname(file), `kept-${new Date().toISOString().replaceAll(':', '')}-${basename(file)}`)
  const earlier = new HomeFiles()
  const warnings: string[] = []
  try {
    const chunks = createReadStream(file, { highWaterMark: CHUNK_BYTES, signal })
    const before = await inspectBackup(chunks, { visit: (member) => earlier.add(member) })
    earlier.addAccounts(accountsIn(before.documents))
    // A file that stays unreadable must not add a kept backup every night.
    const unreadable = [...inventory.unreadFiles].flatMap(([part, unread]) =>
      before.parts.has(part) && unread > (before.unreadFiles.get(part) ?? 0) ? shownPart(part) : [],
    )
    for (const [state, parts] of Object.entries({ ...earlier.lostIn(files), 'partly unreadable': unreadable }))
      if (parts.length > 0)
        warnings.push(`${parts.join(', ')}: ${state} since the earlier backup, which is kept as ${kept}`)
  } catch (error) {
    signal.throwIfAborted()
    await rename(file, kept)
    const line = `The earlier file is kept as ${kept}, because it cannot be listed: ${messageOf(error)}`
    if (!(error instanceof NoGzipError)) return [line]
    // It is most likely no backup, so nothing suggests that the new one lacks a home.
    standardError.write(`${printable(line)}.\n`)
  }
  if (warnings.length > 0) await rename(file, kept)
  return warnings
}

/** Without it, a power cut can undo the renames after the command has reported success. */
export async function syncFolder(path: string): Promise<void> {
  try {
    await using folder = await open(path)
    await folder.sync()
  } catch {
    // Some network file systems cannot sync a folder. The file is in place all the same.
  }
}

/** Prints the outcome of a written backup, and returns the command's exit status. */
export function reportBackup(lines: readonly string[], warnings: readonly string[]): number {
  const count = warnings.length > 0 ? [`It may be incomplete. Warnings: ${warnings.length}`] : []
  standardError.write(`${[...lines, ...count, ...warnings.slice(0, SHOWN_WARNINGS)].map(printable).join('\n')}\n`)
  return warnings.length > 0 ? EXIT_INCOMPLETE : 0
}
