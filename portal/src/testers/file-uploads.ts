// SPDX-License-Identifier: Apache-2.0
// Receives a session's files from its collector on a cluster. They wait in a temporary file, so that the tester's pod can
// end before their volume is open.

import { randomUUID } from 'node:crypto'
import { appendFileSync, createReadStream, mkdirSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { bytesOfFiles, RESULT_FILE_LIMITS } from '@nestri/protocol/library'
import type { CommandBody, ResultOffer } from '@nestri/protocol/library'
import { logFailure } from '@nestri/runtime'
import type { HomeJobs } from '../backend.ts'
import { MINUTE_MS, refusal } from '../core/facts.ts'
import { requireWithinLimits } from './files.ts'
import type { ResultFiles } from './files.ts'

/** Longer than a collector tries. */
const KEEP_MS = MINUTE_MS
/** The most that the store keeps. More would only push itself out. */
const MAX_WAITING_BYTES = RESULT_FILE_LIMITS.allBytes

interface Upload {
  offer: ResultOffer
  file: string
  bytes: number
  receivedBytes: number
  startedMs: number
}

type Disk = Pick<HomeJobs, 'transferFolder' | 'spareBytes'>

export class FileUploads {
  readonly #files: ResultFiles
  readonly #disk: Disk
  /** By session. */
  readonly #unfinished = new Map<string, Upload>()
  /** These and the finished ones that are not stored yet. */
  readonly #waiting = new Set<Upload>()

  constructor(files: ResultFiles, disk: Disk = { transferFolder: tmpdir() }) {
    this.#files = files
    this.#disk = disk
  }

  /**
   * Takes a part whose token has been checked. It is synchronous, so that parts cannot overtake each other.
   * @throws {NestriError} ERR_LIBRARY_STATE
   */
  receive(session: string, { files, note, offset, data }: CommandBody<'add-result-files'>, nowMs: number): void {
    if (offset === 0) this.#begin(session, { files, note }, nowMs)
    const upload = this.#unfinished.get(session)
    const part = Buffer.from(data, 'base64')
    if (upload?.receivedBytes !== offset || offset + part.length > upload.bytes)
      throw refusal('this part does not continue the upload')
    appendFileSync(upload.file, part, { mode: 0o600 })
    upload.receivedBytes += part.length
    if (upload.receivedBytes < upload.bytes) return
    this.#unfinished.delete(session)
    void this.#files.add(session, upload.offer, () => createReadStream(upload.file)).then(() => this.#remove(upload))
  }

  /** Gives up the uploads whose collectors have. */
  expire(nowMs: number): void {
    for (const [session, upload] of this.#unfinished) {
      if (Math.abs(nowMs - upload.startedMs) < KEEP_MS) continue
      this.#abandon(session)
      this.#files.note(session, 'The files did not arrive in time.')
    }
  }

  #begin(session: string, offer: ResultOffer, startedMs: number): void {
    requireWithinLimits(offer)
    this.#abandon(session)
    const { transferFolder } = this.#disk
    mkdirSync(transferFolder, { recursive: true, mode: 0o700 })
    const bytes = bytesOfFiles(offer.files)
    const sum = (of: (upload: Upload) => number): number =>
      [...this.#waiting].reduce((all, one) => all + of(one), bytes)
    const fits = sum((one) => one.bytes - one.receivedBytes) <= (this.#disk.spareBytes?.() ?? Infinity)
    if (!fits || sum((one) => one.bytes) > MAX_WAITING_BYTES) {
      this.#files.note(session, "The files were refused, because the portal's disk was too full.")
      throw refusal("the portal's disk is too full")
    }
    const upload = { offer, file: join(transferFolder, randomUUID()), bytes, receivedBytes: 0, startedMs }
    this.#unfinished.set(session, upload)
    this.#waiting.add(upload)
  }

  #abandon(session: string): void {
    const upload = this.#unfinished.get(session)
    this.#unfinished.delete(session)
    if (upload !== undefined) this.#remove(upload)
  }

  #remove(upload: Upload): void {
    this.#waiting.delete(upload)
    void logFailure(rm(upload.file, { force: true }), "the upload of a tester's files was not removed")
  }
}
