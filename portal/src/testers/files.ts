// SPDX-License-Identifier: Apache-2.0
// Keeps the files that were collected from testers' sessions (ADR 73). A record lists them only once they are stored, and
// says when they are dropped. The records decide what is kept; the store has no list of its own.

import { Readable } from 'node:stream'
import { NestriError } from '@nestri/protocol'
import { bytesOfFiles, formatBytes, RESULT_FILE_LIMITS, withCleanNames } from '@nestri/protocol/library'
import type { ResultOffer, TestResult } from '@nestri/protocol/library'
import { logFailure, messageOf, printable } from '@nestri/runtime'
import type { ResultStore } from '../backend.ts'
import { DAY_MS, MINUTE_MS, refusal } from '../core/facts.ts'
import type { Facts } from '../core/facts.ts'
import type { Results } from './results.ts'

const SWEEP_MS = 60 * MINUTE_MS

const NOTES = {
  // It stays if the portal stops meanwhile.
  arrived: 'The files have arrived, but are not stored.',
  old: `The files were dropped after ${RESULT_FILE_LIMITS.days} days.`,
  full: `The files were dropped, because all sessions together keep at most ${formatBytes(RESULT_FILE_LIMITS.allBytes)}.`,
  lost: 'The files are no longer stored. Backups do not hold them.',
}

/** Without `start` and `bytes`, the whole file. */
export interface WantedFile {
  session: string
  name: string
  start?: number
  bytes?: number
}

export class ResultFiles {
  readonly #results: Results
  /** Undefined once this is closed. */
  #store: ResultStore | undefined
  /** The sessions that were last known to have content. One that loses its record is removed at the next sweep. */
  #stored = new Set<string>()
  #sweptAtMs = -Infinity
  /** Files of sessions that began earlier are dropped. It follows only a clock that can be trusted. */
  #oldestMs = -Infinity
  #turn: Promise<unknown> = Promise.resolve()

  constructor(results: Results, store: ResultStore | undefined) {
    this.#results = results.on('dropped', (sessions) => {
      if (sessions.some((session) => this.#stored.has(session))) void this.#inTurn(async (to) => await this.#sweep(to))
    })
    this.#store = store
  }

  /**
   * Stores a session's files in place of any earlier ones. Never rejects: the record tells of a failure.
   * @param content yields exactly the bytes of `offer.files`
   */
  async add(session: string, offer: ResultOffer, content: Buffer | (() => AsyncIterable<Buffer>)): Promise<void> {
    const open = typeof content === 'function' ? content : () => Readable.from([content])
    await this.#inTurn(async (store) => await this.#add(store, session, offer, open))
  }

  /** Says why a session has no files, unless it has some. */
  note(session: string, note: string): void {
    if (this.#results.get(session)?.files === undefined) this.#results.setFiles(session, [], plainNote(note))
  }

  /**
   * Hands a file to `use`, which is not called after a rejection.
   * @throws {NestriError} ERR_NO_RESULT_FILE, ERR_FILES_OPENING or ERR_LIBRARY_STATE
   */
  async read(
    { session, name, start = 0, bytes: mostBytes = Infinity }: WantedFile,
    openWithinMs: number,
    use: (chunks: AsyncIterable<Buffer>, bytes: number) => Promise<void>,
  ): Promise<void> {
    if (this.#results.get(session) === undefined) await this.#results.list()
    const files = this.#results.get(session)?.files ?? []
    const at = files.findIndex((file) => file.name === name)
    const missing = new NestriError('ERR_NO_RESULT_FILE')
    const bytes = Math.min(mostBytes, (files[at]?.bytes ?? -1) - start)
    if (bytes < 0 || this.#store === undefined) throw missing
    const range = { session, start: bytesOfFiles(files.slice(0, at)) + start, bytes, allBytes: bytesOfFiles(files) }
    const late = Promise.withResolvers<never>()
    let isLate = false
    using timer = setTimeout(() => {
      isLate = true
      late.reject(new NestriError('ERR_FILES_OPENING'))
    }, openWithinMs)
    const reading = this.#store.read(range, async (chunks) => {
      clearTimeout(timer)
      if (!isLate) await use(chunks, bytes)
    })
    const explained = reading.catch((error: unknown) => {
      throw refusal(`the files of testers cannot be read: ${reasonOf(error)}`)
    })
    if (await Promise.race([explained, late.promise])) return
    if (this.#results.get(session)?.files === files) this.#results.setFiles(session, [], NOTES.lost)
    throw missing
  }

  /** Starts a sweep if one is due. Call it at each tick. */
  follow({ nowMs, isClockSettled }: Pick<Facts, 'nowMs' | 'isClockSettled'>): void {
    if (isClockSettled) this.#oldestMs = nowMs - RESULT_FILE_LIMITS.days * DAY_MS
    if (!isClockSettled || Math.abs(nowMs - this.#sweptAtMs) < SWEEP_MS) return
    this.#sweptAtMs = nowMs
    void this.#inTurn(async (store) => await this.#sweep(store))
  }

  /** Waits at most `withinMs` for the work so far, and then gives up what has not begun. */
  async close(withinMs: number): Promise<void> {
    const late = Promise.withResolvers<void>()
    using _timer = setTimeout(late.resolve, withinMs)
    await Promise.race([this.#turn, late.promise])
    this.#store = undefined
  }

  async #add(
    store: ResultStore,
    session: string,
    offer: ResultOffer,
    content: () => AsyncIterable<Buffer>,
  ): Promise<void> {
    if (this.#results.get(session) === undefined) return
    if (offer.files.length === 0) return this.note(session, offer.note)
    const files = withCleanNames(offer.files).map(({ name, bytes }) => ({ name, bytes }))
    try {
      requireWithinLimits(offer)
      this.#results.setFiles(session, [], NOTES.arrived)
      await this.#sweep(store, bytesOfFiles(files))
      this.#stored.add(session)
      await store.put(session, content)
    } catch (error) {
      this.note(session, `The files could not be stored: ${reasonOf(error)}.`)
      throw error
    }
    this.#results.setFiles(session, files, plainNote(offer.note))
    await this.#results.save()
  }

  /** A cluster starts a pod for the store, so without `neededBytes` it is used only if something has to go. */
  async #sweep(store: ResultStore, neededBytes?: number): Promise<void> {
    const listed = (await this.#results.list()).results.filter(({ files }) => files !== undefined)
    const notes = dropNotes(listed, neededBytes ?? 0, this.#oldestMs)
    const kept = listed.map(({ session }) => session).filter((session) => !notes.has(session))
    for (const { session } of listed) this.#stored.add(session)
    if (neededBytes === undefined && this.#stored.size === kept.length) return
    // The records follow the store, so that a failure here is tried again.
    this.#stored = new Set(await store.retain(kept))
    for (const { session } of listed)
      if (!this.#stored.has(session)) this.#results.setFiles(session, [], notes.get(session) ?? NOTES.lost)
  }

  async #inTurn(job: (store: ResultStore) => Promise<void>): Promise<void> {
    const run = async (): Promise<void> => {
      if (this.#store !== undefined) await logFailure(job(this.#store), "testers' files were not stored or removed")
    }
    await (this.#turn = this.#turn.then(run))
  }
}

/** @throws {NestriError} ERR_LIBRARY_STATE */
export function requireWithinLimits({ files }: ResultOffer): void {
  const { files: most, sessionBytes } = RESULT_FILE_LIMITS
  if (files.length > most || bytesOfFiles(files) > sessionBytes)
    throw refusal(`a session keeps at most ${most} files with ${formatBytes(sessionBytes)}`)
}

/**
 * By session: why its files have to go. For space, the link with the most bytes loses its oldest ones, so that a public
 * demo does not cost other playtests their dumps.
 * @param newestFirst all have files
 */
function dropNotes(newestFirst: readonly TestResult[], neededBytes: number, oldestMs: number): Map<string, string> {
  const old = newestFirst.filter(({ startedUnixMs }) => startedUnixMs < oldestMs)
  const notes = new Map(old.map(({ session }) => [session, NOTES.old]))
  const byLink = Map.groupBy(newestFirst.slice(0, newestFirst.length - old.length), ({ link }) => link)
  const links = [...byLink.values()].map((results) => ({
    results,
    bytes: results.reduce((sum, { files }) => sum + bytesOfFiles(files), 0),
  }))
  while (links.reduce((sum, { bytes }) => sum + bytes, neededBytes) > RESULT_FILE_LIMITS.allBytes) {
    const largest = links.reduce((most, link) => (link.bytes > most.bytes ? link : most))
    const oldest = largest.results.pop()
    if (oldest === undefined) break
    largest.bytes -= bytesOfFiles(oldest.files)
    notes.set(oldest.session, NOTES.full)
  }
  return notes
}

function reasonOf(error: unknown): string {
  return messageOf(error).replace(/\.$/, '')
}

function plainNote(note: string): string {
  return printable(note).slice(0, RESULT_FILE_LIMITS.noteChars).toWellFormed()
}
