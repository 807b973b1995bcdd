// SPDX-License-Identifier: Apache-2.0
// Stores the collected files of each session as one file with the session's name. The session's record says where each
// of them begins, so no name that a game has chosen reaches this disk.

import { createWriteStream } from 'node:fs'
import { open, readdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { SESSION_ROOM } from '@nestri/protocol/library'
import type { ContentRange } from '@nestri/protocol/library'
import { logFailure, makeFolder } from '@nestri/runtime'
import { codeOf } from '../files/problems.ts'
import { keepingReserve } from '../space.ts'

const DRAFT_SUFFIX = '.part'

/** Calls of `put` and `retain` must not overlap. */
export class ResultFolder {
  readonly #folder: string
  readonly #freeDisk: number | undefined

  /** @param freeDisk as for `reserveOf` */
  constructor(folder: string, freeDisk?: number) {
    this.#folder = folder
    this.#freeDisk = freeDisk
  }

  /**
   * Replaces a session's content, whole or not at all. It is on the disk when this resolves.
   * @throws if it would use the disk's reserve
   */
  async put(session: string, content: () => AsyncIterable<Buffer>): Promise<void> {
    const file = this.#fileOf(session)
    await makeFolder(this.#folder, { mode: 0o700 })
    try {
      const draft = createWriteStream(file + DRAFT_SUFFIX, { mode: 0o600, flush: true })
      await pipeline(keepingReserve(content(), this.#folder, this.#freeDisk), draft)
      await rename(file + DRAFT_SUFFIX, file)
    } catch (cause) {
      await rm(file + DRAFT_SUFFIX, { force: true })
      throw ['ENOSPC', 'EDQUOT'].includes(codeOf(cause)) ? new Error('their disk is too full', { cause }) : cause
    }
    await using folder = await open(this.#folder)
    // Some network file systems cannot sync a folder.
    await logFailure(folder.sync(), "a power cut could lose a tester's files")
  }

  /** Hands a range to `use`. Resolves with false instead if the content is missing, or is not that of the record. */
  async read(range: ContentRange, use: (chunks: AsyncIterable<Buffer>) => Promise<void>): Promise<boolean> {
    const { session, start, bytes, allBytes } = range
    await using file = await open(this.#fileOf(session)).catch(unlessMissing)
    if (file === undefined || (await file.stat()).size !== allBytes) return false
    // A stream's range cannot be empty.
    await use(bytes === 0 ? nothing() : file.createReadStream({ start, end: start + bytes - 1 }))
    return true
  }

  /** Removes all other sessions and what a crash has left, and returns those of `sessions` that it has. */
  async retain(sessions: readonly string[]): Promise<string[]> {
    const wanted = new Set(sessions)
    const names = (await readdir(this.#folder).catch(unlessMissing)) ?? []
    for (const name of names)
      if (!wanted.has(name) && SESSION_ROOM.test(name.replace(DRAFT_SUFFIX, ''))) await rm(join(this.#folder, name))
    return names.filter((name) => wanted.has(name))
  }

  #fileOf(session: string): string {
    if (!SESSION_ROOM.test(session)) throw new Error('this is not the id of a session')
    return join(this.#folder, session)
  }
}

async function* nothing(): AsyncGenerator<Buffer> {
  yield* []
}

function unlessMissing(error: unknown): undefined {
  if (codeOf(error) !== 'ENOENT') throw error
  return undefined
}
