// SPDX-License-Identifier: Apache-2.0
// Jobs on homes take longer than a request may, so they run here and their callers poll. A restart forgets them.

import { randomBytes } from 'node:crypto'
import { createWriteStream } from 'node:fs'
import { mkdir, rm, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { NestriError } from '@nestri/protocol'
import { formatBytes, MAX_ARCHIVE_BYTES } from '@nestri/protocol/library'
import type { HomeJobResult } from '@nestri/protocol/library'
import { logFailure } from '@nestri/runtime'
import type { HomeJobs } from '../backend.ts'
import { MINUTE_MS, refusal } from '../core/facts.ts'

/** How long a result, a download or half an upload is kept after its last use. */
const KEEP_MS = 10 * MINUTE_MS
const RUN_MS = 15 * MINUTE_MS
/** Well below the 15 s after which a relay gives a request up. */
const POLL_MS = 5_000
const MAX_RUNNING_PER_PERSON = 4
/** All transfers together may be as large as this many of the largest size. */
const MAX_FULL_TRANSFERS = 3

export interface JobRequest {
  person: string
  home: string
  /** Set if it has a file, with the most bytes that this may have. */
  transfer?: { kind: 'upload' | 'download'; bytes: number } | undefined
  /** `confirms` is the id of the preview that its first run gave. */
  work: (file: string, signal: AbortSignal, confirms?: string) => Promise<HomeJobResult>
}

export interface Job extends JobRequest {
  id: string
  file: string
  receivedBytes: number
  usedAtMs: number
  isRunning: boolean
  outcome?: Promise<HomeJobResult> | undefined
  /** Set while a previewed upload waits for its confirmation. */
  previewId?: string | undefined
}

export class SavesJobs implements AsyncDisposable {
  /** Bytes on the disk, by home. A home is measured again after each use. */
  readonly sizes = new Map<string, number>()
  readonly #jobs = new Map<string, Job>()
  readonly #end = new AbortController()
  readonly #folder: string
  readonly #spareBytes: () => number
  readonly #now: () => number

  constructor(homeJobs: HomeJobs | undefined, now: () => number) {
    this.#folder = homeJobs?.transferFolder ?? ''
    this.#spareBytes = () => homeJobs?.spareBytes?.() ?? Infinity
    this.#now = now
  }

  /** Adds a job, and starts it unless it waits for an upload. A person's new transfer replaces their last one. */
  async add(request: JobRequest): Promise<Job> {
    const { person, transfer } = request
    if (transfer !== undefined) await mkdir(this.#folder, { recursive: true, mode: 0o700 })
    const own = this.#all.filter((job) => job.person === person)
    const transfers = own.filter((job) => transfer !== undefined && job.transfer !== undefined)
    if (own.filter((job) => job.isRunning).length >= MAX_RUNNING_PER_PERSON || transfers.some((job) => job.isRunning))
      throw refusal('your last request for saved games is still running')
    if (transfers.length > 0) {
      // The check below has to see their space free. Another request may come meanwhile, so it starts again.
      await Promise.all(transfers.map(async (job) => await this.#drop(job)))
      return await this.add(request)
    }
    if (transfer !== undefined) this.#requireRoom(transfer)
    const id = randomBytes(16).toString('hex')
    const job = {
      ...request,
      id,
      file: join(this.#folder, id),
      receivedBytes: 0,
      usedAtMs: this.#now(),
      isRunning: false,
    }
    this.#jobs.set(id, job)
    if (transfer?.kind !== 'upload') this.#start(job)
    return job
  }

  /** Stores an upload's next part, and starts its job after the last. A failed part ends the upload, and frees its space. */
  async receive(job: Job, offset: number, part: Buffer): Promise<void> {
    const end = offset + part.length
    // The answer to this part was lost.
    if (end === job.receivedBytes) return
    const total = job.transfer?.kind === 'upload' ? job.transfer.bytes : 0
    if (offset !== job.receivedBytes || end > total) throw refusal('this part does not continue the upload')
    try {
      if (total - offset > this.#spareBytes()) throw tooFull(total)
      await pipeline(
        [part],
        createWriteStream(job.file, { flags: offset === 0 ? 'w' : 'r+', start: offset, mode: 0o600 }),
      )
    } catch (error) {
      await this.#drop(job)
      throw error
    }
    job.receivedBytes = Math.max(job.receivedBytes, end)
    if (end === total) this.#start(job)
  }

  /** Runs a previewed upload again, now in earnest. */
  confirm(job: Job): void {
    if (job.previewId === undefined || job.isRunning) throw refusal('this request does not wait for a confirmation')
    job.outcome = undefined
    this.#start(job)
  }

  /** @throws {NestriError} unless the person has this job */
  find(id: string, person: string): Job {
    const job = this.#jobs.get(id)
    if (job?.person !== person)
      throw new NestriError('ERR_JOB_LOST', { detail: 'it has expired, or the library has restarted' })
    job.usedAtMs = this.#now()
    return job
  }

  /** The job's result or error. Undefined if it has none within a few seconds. */
  async poll({ outcome }: Job): Promise<HomeJobResult | undefined> {
    const late = Promise.withResolvers<undefined>()
    using _timer = setTimeout(() => late.resolve(undefined), POLL_MS)
    return await Promise.race([outcome ?? late.promise, late.promise])
  }

  /** Forgets the jobs that nobody has asked about for a while, and removes their files. */
  expire(): void {
    for (const job of this.#all)
      if (!job.isRunning && Math.abs(this.#now() - job.usedAtMs) > KEEP_MS) void this.#drop(job)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#end.abort(refusal('the library is shutting down'))
    await Promise.allSettled(this.#outcomes(() => true))
    for (const job of this.#all) await this.#drop(job)
  }

  get #all(): Job[] {
    return [...this.#jobs.values()]
  }

  /** Runs a job once, after the earlier ones of its home. */
  #start(job: Job): void {
    if (job.outcome !== undefined) return
    job.outcome = this.#run(
      job,
      this.#outcomes((other) => other.home === job.home),
    )
    // Its caller may never ask.
    job.outcome.catch(() => undefined)
  }

  /** Other uploads count with the parts that they have yet to send. */
  #requireRoom({ kind, bytes }: NonNullable<Job['transfer']>): void {
    const sizes = [bytes, ...this.#all.map((job) => job.transfer?.bytes ?? 0)]
    const most = MAX_FULL_TRANSFERS * Math.max(MAX_ARCHIVE_BYTES, ...sizes)
    const uploads = this.#all.filter((job) => job.transfer?.kind === 'upload')
    const awaited = uploads.reduce((sum, job) => sum + (job.transfer?.bytes ?? 0) - job.receivedBytes, 0)
    const spare = kind === 'upload' ? this.#spareBytes() : Infinity
    if (bytes > spare) throw tooFull(bytes)
    if (bytes + awaited > spare || sizes.reduce((sum, size) => sum + size) > most)
      throw refusal('too many saved games are being transferred; try again in a few minutes')
  }

  #outcomes(isWanted: (job: Job) => boolean): Promise<HomeJobResult>[] {
    return this.#all.filter(isWanted).flatMap(({ outcome }) => outcome ?? [])
  }

  async #run(job: Job, earlier: Promise<unknown>[]): Promise<HomeJobResult> {
    job.isRunning = true
    await Promise.allSettled(earlier)
    const late = new AbortController()
    using _timer = setTimeout(() => late.abort(refusal('it took too long')), RUN_MS)
    let kept: Pick<Job, 'transfer' | 'previewId'> = { transfer: undefined, previewId: undefined }
    try {
      const result = await job.work(job.file, AbortSignal.any([this.#end.signal, late.signal]), job.previewId)
      if (job.transfer?.kind === 'download') kept.transfer = { kind: 'download', bytes: (await stat(job.file)).size }
      else if (job.transfer && result.preview) kept = { transfer: job.transfer, previewId: result.preview.id }
      return result
    } finally {
      if (kept.transfer === undefined) await removeFile(job)
      Object.assign(job, kept, { isRunning: false, usedAtMs: this.#now() })
    }
  }

  async #drop(job: Job): Promise<void> {
    this.#jobs.delete(job.id)
    await removeFile(job)
  }
}

/** A file that cannot be removed goes with its folder at the next start. */
async function removeFile({ transfer, file }: Job): Promise<void> {
  if (transfer !== undefined)
    await logFailure(rm(file, { force: true }), 'the file of a download or upload was not removed')
}

function tooFull(bytes: number): NestriError {
  return refusal(`the library's disk is too full for an upload of ${formatBytes(bytes)}`)
}
