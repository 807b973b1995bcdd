// SPDX-License-Identifier: Apache-2.0
// The hidden folder in which one installation is put together, beside its game. The game's folder changes whole or not at
// all, and a record in the data folder lets the next start clean up after a crash.

import { randomBytes } from 'node:crypto'
import fs from 'node:fs'
import { readdir, readFile, rm } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { Folder, onDisk } from '@nestri/homes'
import { isWithin, logFailure, replaceFile, spawnChild } from '@nestri/runtime'
import * as v from 'valibot'
import { find } from '../../sandbox/find.ts'
import { readMounts } from '../../sandbox/mount-table.ts'
import { removeGameFolder } from '../../sandbox/remove-folder.ts'
import { mergeTree, openBelow, removeEntry, requireRoom } from './merge-tree.ts'
import type { MergeOptions } from './merge-tree.ts'
import { removeTree } from './remove-tree.ts'

const WORK_PREFIX = '.nestri-install-'
const FOLDER_MODE = 0o755

const record = v.object({
  /** The real path of the game's folder. */
  target: v.string(),
  name: v.pipe(v.string(), v.regex(/^\.nestri-install-[\da-f]+$/)),
  /** Whether the folder above the game is ours, and goes if it stays empty. */
  isParentNew: v.boolean(),
})
type WorkRecord = v.InferOutput<typeof record>

export interface CommitOptions extends Pick<MergeOptions, 'freeDisk' | 'signal' | 'foldsCase'> {
  /** Where programs are found. */
  path: string
  /** Whether the game's present files stay. */
  isPatch: boolean
  /** Lets `changes` alone take the place of the game's folder. A new game never replaces one. */
  replaces?: boolean
  /** Paths of the game that go before the changes are added. */
  removed: readonly (readonly string[])[]
  /** Gets the complete new folder before it counts. It must replace files, and not write into them. */
  finish: (folder: string) => Promise<void>
}

/** Disposing of it removes all that is not committed. */
export class Workspace implements AsyncDisposable {
  readonly folder: string
  /** Takes the new files, at their paths in the game's folder. */
  readonly changes: string
  readonly #record: WorkRecord
  readonly #recordFile: string
  readonly #targetInode: string | undefined

  /**
   * @param target the real path of the game's folder, which need not exist
   * @throws if a disk is mounted there
   */
  static async open(target: string, dataFolder: string): Promise<Workspace> {
    const mount = readMounts().find(({ point }) => isWithin(target, point))
    if (mount !== undefined) throw new Error(`a disk is mounted at ${mount.point}, so the folder cannot be replaced`)
    const name = WORK_PREFIX + randomBytes(6).toString('hex')
    const made = { target, name, isParentNew: !fs.existsSync(dirname(target)) }
    const workspace = new Workspace(made, dataFolder)
    await using stack = new AsyncDisposableStack()
    await replaceFile(stack.use(workspace).#recordFile, JSON.stringify(made))
    if (made.isParentNew) makeReadableFolder(dirname(target))
    fs.mkdirSync(workspace.folder, 0o700)
    makeReadableFolder(workspace.changes)
    stack.move()
    return workspace
  }

  /** Undoes the installations that a killed library has left, and returns their games' folders. Never rejects. */
  static async recover(dataFolder: string): Promise<string[]> {
    const targets: string[] = []
    const undo = async (file: string): Promise<void> => {
      const read = v.safeParse(v.pipe(v.string(), v.parseJson(), record), await readFile(file, 'utf8'))
      if (!read.success) await rm(file)
      // An unplugged disk is cleaned up at a later start.
      else if (read.output.isParentNew || fs.existsSync(dirname(read.output.target))) {
        await new Workspace(read.output, dataFolder)[Symbol.asyncDispose]()
        targets.push(read.output.target)
      }
    }
    for (const name of await readdir(recordsOf(dataFolder)).catch(() => []))
      await logFailure(undo(join(recordsOf(dataFolder), name)), 'an unfinished installation was not removed')
    return targets
  }

  private constructor(made: WorkRecord, dataFolder: string) {
    this.#record = made
    this.#targetInode = inodeOf(made.target)
    this.#recordFile = join(recordsOf(dataFolder), made.name.slice(WORK_PREFIX.length))
    this.folder = join(dirname(made.target), made.name)
    this.changes = join(this.folder, 'changes')
  }

  /**
   * Makes `changes` the game's folder, or adds them to it. No session of the game may run.
   * @throws with a sentence for the host, or the signal's reason
   */
  async commit(options: CommitOptions): Promise<void> {
    const { target } = this.#record
    const next = options.isPatch ? await this.#patchedCopy(options) : this.changes
    await options.finish(next)
    requireRoom(next, 0, options.freeDisk)
    using work = Folder.at(this.folder)
    // A power cut must not leave a game of empty files.
    await work.flush()
    options.signal.throwIfAborted()
    if (options.isPatch || options.replaces) {
      if (inodeOf(target) !== this.#targetInode)
        throw new Error(`${target} was moved or replaced meanwhile; start the installation again`)
      fs.renameSync(target, this.#previous)
    } else if (fs.existsSync(target)) throw new Error(`${target} has appeared meanwhile`)
    fs.renameSync(next, target)
    await logFailure(work.flush(), 'an installation may not be on the disk yet')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const { target, isParentNew } = this.#record
    if (fs.existsSync(this.#previous) && !fs.existsSync(target)) fs.renameSync(this.#previous, target)
    await removeTree(this.folder)
    // An archive can make a tree that is deeper than a path can name.
    await removeGameFolder(this.folder)
    if (isParentNew) await find([dirname(target), '-maxdepth', '0', '-empty', '-delete'])
    await rm(this.#recordFile, { force: true })
  }

  get #previous(): string {
    return join(this.folder, 'previous')
  }

  async #patchedCopy(options: CommitOptions): Promise<string> {
    const next = join(this.folder, 'next')
    await copyGame(this.#record.target, next, options)
    using root = Folder.at(next)
    for (const path of options.removed) {
      using parent = openBelow(root, path.slice(0, -1))
      if (parent !== undefined) await removeEntry(parent, path.at(-1) ?? '')
    }
    using changes = Folder.at(this.changes)
    await mergeTree(changes, root, options)
    return next
  }
}

/** A file system reuses the number of a deleted folder, but not its birth time. */
function inodeOf(folder: string): string | undefined {
  try {
    const { dev, ino, birthtimeNs } = fs.lstatSync(folder, { bigint: true })
    return `${dev} ${ino} ${birthtimeNs}`
  } catch {
    return undefined
  }
}

function recordsOf(dataFolder: string): string {
  return join(dataFolder, 'library', 'installs')
}

/** Whatever the umask is. */
function makeReadableFolder(folder: string): void {
  fs.mkdirSync(folder)
  fs.chmodSync(folder, FOLDER_MODE)
}

/** Hard links take neither time nor space. Some file systems have none, and a user cannot link the files of another. */
async function copyGame(from: string, to: string, { freeDisk, signal, path }: CommitOptions): Promise<void> {
  const copy = async (option: string): Promise<string | undefined> => {
    await using child = spawnChild({
      name: 'cp',
      command: 'cp',
      args: ['-aT', option, '--', from, to],
      env: { PATH: path },
    })
    const stop = (): void => child.signal('SIGKILL')
    signal.addEventListener('abort', stop)
    const { code } = await child.exited.finally(() => signal.removeEventListener('abort', stop))
    signal.throwIfAborted()
    return code === 0 ? undefined : (child.stderrTail()[0] ?? 'cp failed')
  }
  if ((await copy('--link')) === undefined) return
  await removeTree(to)
  const sizes = await find([from, '-printf', String.raw`%s\0`])
  requireRoom(
    dirname(to),
    sizes.reduce((sum, bytes) => sum + onDisk(Number(bytes)), 0),
    freeDisk,
  )
  const problem = await copy('--reflink=auto')
  if (problem !== undefined) throw new Error(`the game cannot be copied: ${problem}`)
}
