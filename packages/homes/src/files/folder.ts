// SPDX-License-Identifier: Apache-2.0
// An open folder whose contents a game may have written. Names are resolved from its descriptor, as openat(2) would, so no
// link is followed. They are Latin-1 strings with one character for each byte, so that they need not be UTF-8.

import { spawn } from 'node:child_process'
import { once } from 'node:events'
import fs from 'node:fs'
import { buffer, text } from 'node:stream/consumers'

const { O_DIRECTORY, O_NOFOLLOW, O_NONBLOCK } = fs.constants
const CHUNK_BYTES = 256 * 1024
export const OWNER_ALL = 0o700
/** The folder, for a program that it runs. */
export const HERE = '/proc/self/fd/3/'

export class Folder implements Disposable {
  readonly #descriptor: number

  private constructor(descriptor: number) {
    this.#descriptor = descriptor
  }

  /** `path` is trusted, and may be a link. */
  static at(path: string): Folder {
    return new Folder(fs.openSync(path, O_DIRECTORY))
  }

  /** Leads to this folder while it is open, even if it has been moved. */
  get path(): string {
    return `/proc/self/fd/${this.#descriptor}`
  }

  /** A path for system calls that do not follow a link at its end. It is valid while the folder is open. */
  place(name: string): Buffer {
    return Buffer.from(`${this.path}/${name}`, 'latin1')
  }

  open(name = '.', ...below: string[]): Folder {
    const child = new Folder(fs.openSync(this.place(name), O_DIRECTORY | O_NOFOLLOW))
    if (below.length === 0) return child
    using parent = child
    return parent.open(...below)
  }

  /** Opens a folder of ours. It replaces anything else of that name. */
  make(name: string): Folder {
    if (this.stat(name)?.isDirectory() === false) fs.unlinkSync(this.place(name))
    if (this.stat(name) === undefined) fs.mkdirSync(this.place(name), OWNER_ALL)
    return this.open(name)
  }

  stat(name: string): fs.Stats | undefined {
    return fs.lstatSync(this.place(name), { throwIfNoEntry: false })
  }

  /** At most `most` names. */
  list(most: number): string[] {
    using folder = fs.opendirSync(this.place('.'), { encoding: 'latin1', bufferSize: 256 })
    const names: string[] = []
    for (let entry = folder.readSync(); entry !== null && names.length < most; entry = folder.readSync())
      names.push(entry.name)
    return names
  }

  /** Opens an entry for reading. It throws for a link, and does not wait for a FIFO's writer. */
  openFile(name: string): Disposable & { descriptor: number; readonly stats: fs.Stats } {
    const descriptor = fs.openSync(this.place(name), O_NOFOLLOW | O_NONBLOCK)
    return {
      descriptor,
      get stats() {
        return fs.fstatSync(descriptor)
      },
      [Symbol.dispose]: () => fs.closeSync(descriptor),
    }
  }

  /**
   * Yields exactly `bytes`, and throws unless `name` is a regular file of that size.
   * @param reused takes every chunk, which is then valid only until the next one
   */
  *read(name: string, bytes: number, reused?: Buffer): Generator<Buffer> {
    using file = this.openFile(name)
    const { descriptor, stats } = file
    if (!stats.isFile() || stats.size !== bytes) throw changed()
    for (let left = bytes; left > 0;) {
      const chunk = reused?.subarray(0, left) ?? Buffer.allocUnsafe(Math.min(left, CHUNK_BYTES))
      const count = fs.readSync(descriptor, chunk)
      if (count === 0) throw changed()
      left -= count
      yield chunk.subarray(0, count)
    }
  }

  /** A game may have made the folder read-only. */
  allowWriting(): void {
    const { mode, uid } = fs.fstatSync(this.#descriptor)
    if ((mode & OWNER_ALL) !== OWNER_ALL && uid === process.getuid?.())
      fs.fchmodSync(this.#descriptor, mode | OWNER_ALL)
  }

  /** Removes an entry, also a tree that lacks permissions or is deeper than a path can name. */
  async remove(name: string): Promise<void> {
    const stats = this.stat(name)
    if (stats === undefined) return
    if (!stats.isDirectory()) return fs.unlinkSync(this.place(name))
    await this.run('chmod', ['-R', 'u+rwX', HERE + name])
    await this.run('rm', ['-rf', HERE + name])
  }

  /** Writes the folder's whole file system to the disk. That is much faster than thousands of fsyncs. */
  async flush(): Promise<void> {
    await this.run('sync', ['--file-system', HERE])
  }

  /** Runs a program that finds the folder at `HERE`, and returns its output. Throws if it fails. */
  async run(program: string, args: readonly string[], input?: Buffer): Promise<Buffer> {
    const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'pipe', this.#descriptor] })
    // The exit status tells why it stopped reading.
    child.stdin?.on('error', () => undefined).end(input)
    const [output, errors] = await Promise.all([
      child.stdout && buffer(child.stdout),
      child.stderr && text(child.stderr),
      once(child, 'exit'),
    ])
    if (child.exitCode !== 0) throw Object.assign(new Error(`${program} failed: ${errors}`), { code: 'EIO' })
    return output ?? Buffer.alloc(0)
  }

  [Symbol.dispose](): void {
    fs.closeSync(this.#descriptor)
  }
}

function changed(): Error {
  return Object.assign(new Error('a file changed while it was read'), { code: 'EBUSY' })
}
