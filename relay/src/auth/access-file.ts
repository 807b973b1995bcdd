// SPDX-License-Identifier: Apache-2.0
// Keeps the access list in `access.json` in PERSIST_DIR, so that revoked and removed links stay refused after a restart.

import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { accessRecord, NestriError, storedRoom } from '@nestri/protocol'
import { messageOf, replaceFile } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import * as v from 'valibot'
import { AccessList } from './access-list.ts'

const accessFile = v.object({
  version: v.literal(1),
  rooms: v.array(accessRecord),
  shortLinks: v.optional(v.array(storedRoom)),
})

export class AccessFile implements AsyncDisposable {
  readonly list: AccessList
  readonly #file: string
  readonly #log: Logger
  readonly #unwatch: () => void
  #writing: Promise<void> = Promise.resolve()
  #isQueued = false
  #hasFailed = false

  private constructor(file: string, list: AccessList, log: Logger) {
    this.#file = file
    this.#log = log
    this.list = list
    this.#unwatch = this.list.onChange(() => this.#queueWrite())
  }

  /** @throws {NestriError} ERR_ACCESS_FILE: a relay that ignored a damaged file would admit revoked links */
  static async open(folder: string, log: Logger): Promise<AccessFile> {
    const file = join(folder, 'access.json')
    return new AccessFile(file, await readList(file), log)
  }

  /** Resolves when all changes so far are on disk, or writing them has failed. */
  async flush(): Promise<void> {
    await this.#writing
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#unwatch()
    await this.flush()
  }

  /** Changes that come during a write share the next one. */
  #queueWrite(): void {
    if (this.#isQueued) return
    this.#isQueued = true
    this.#writing = this.#writing.then(async () => await this.#write())
  }

  async #write(): Promise<void> {
    this.#isQueued = false
    try {
      const shortLinks = this.list.shortLinks.all
      const stored = { version: 1, rooms: this.list.all, ...(shortLinks.length > 0 && { shortLinks }) }
      await replaceFile(this.#file, JSON.stringify(stored))
      this.#hasFailed = false
    } catch (error) {
      const claims = { file: this.#file, reason: messageOf(error) }
      if (!this.#hasFailed) this.#log.warn(claims, 'revocations are kept in memory only; make PERSIST_DIR writable')
      this.#hasFailed = true
    }
  }
}

async function readList(file: string): Promise<AccessList> {
  try {
    const { rooms, shortLinks } = v.parse(accessFile, JSON.parse(await readFile(file, 'utf8')))
    return new AccessList(rooms, shortLinks)
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined
    if (code === 'ENOENT' || code === 'ENOTDIR') return new AccessList()
    throw new NestriError('ERR_ACCESS_FILE', { file, detail: messageOf(error).slice(0, 200) }, { cause: error })
  }
}
