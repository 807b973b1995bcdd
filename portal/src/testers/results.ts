// SPDX-License-Identifier: Apache-2.0
// Keeps a record of each tester's session (ADR 72). The records have a store of their own, which is written in the
// background, so neither its size nor its failure affects sign-in and Play.

import { EventEmitter } from 'node:events'
import { NestriError } from '@nestri/protocol'
import { RESULT_LIMITS } from '@nestri/protocol/library'
import type { CommandBody, LagSample, TestResult, TestResults } from '@nestri/protocol/library'
import { messageOf, printable } from '@nestri/runtime'
import type { DocumentStore, Warning } from '../backend.ts'
import { DAY_MS, MINUTE_MS, refusal } from '../core/facts.ts'
import type { EndEvent, Facts, TestProgress } from '../core/facts.ts'
import { testProgress } from '../core/usage.ts'
import type { Library } from '../state/library.ts'
import { decodeRecords, encodeRecords, resultOf, withSample } from './records.ts'
import type { TestRecord } from './records.ts'

/** How long a change may wait, so that many share one write. `progress` is what a running session adds each second. */
const SAVE_WITHIN_MS = { event: 2_000, progress: MINUTE_MS, retry: 10_000, expiry: 60 * MINUTE_MS }
const MAX_DETAIL_CHARS = 400
/** From its start. A session can last a day. */
const RATED_WITHIN_MS = 2 * DAY_MS

interface Events {
  /** `version` has changed. */
  change: []
  /** The limits have dropped the records of these sessions. */
  dropped: [sessions: string[]]
}

export class Results extends EventEmitter<Events> {
  /** Changes with everything but a running session's progress. It differs from that of earlier processes. */
  version: number
  readonly #store: DocumentStore
  readonly #library: Library
  readonly #now: () => number
  /** By session, the oldest first. */
  #records = new Map<string, TestRecord>()
  /** By tester's handle: their latest session. */
  readonly #latest = new Map<string, string>()
  /** The sessions whose record has no end. */
  readonly #running = new Set<string>()
  #dropped = 0
  /** What the store was last seen to hold. */
  #text: string | undefined
  #isLoaded = false
  #hasUnsaved = false
  #isClockSettled = false
  #failure: unknown
  /** When the next write is due. A clock that is set back makes it due at once. */
  #due = { sinceMs: 0, withinMs: 0 }
  #turn: Promise<unknown> = Promise.resolve()
  #isBusy = false

  constructor(store: DocumentStore, library: Library, now: () => number) {
    super()
    this.#store = store
    this.#library = library
    this.#now = now
    this.version = now()
  }

  get size(): number {
    return this.#records.size
  }

  /** Set while new records exist only in memory. */
  get warning(): Warning | undefined {
    if (this.#failure === undefined || !this.#hasUnsaved) return undefined
    const message = `The records of testers cannot be stored in ${this.#store.name}: ${messageOf(this.#failure)}.`
    return { message, hint: 'Testers can still play, but a restart before this is fixed loses their new records.' }
  }

  get(session: string): TestResult | undefined {
    const record = this.#records.get(session)
    return record && resultOf(record)
  }

  /**
   * It reads the store first, which a restore may have replaced.
   * @throws {NestriError} ERR_LIBRARY_STATE if the stored records have never been read
   */
  async list({ game, link }: CommandBody<'list-results'> = {}): Promise<TestResults> {
    await this.#inTurn(async () => await this.#load()).catch((error: unknown) => {
      if (!this.#isLoaded) throw refusal(`the records of testers cannot be read: ${messageOf(error)}`)
    })
    this.follow()
    const isWanted = (record: TestRecord): boolean =>
      record.game === (game ?? record.game) && record.link === (link ?? record.link)
    return { results: [...this.#records.values()].filter(isWanted).map(resultOf).toReversed(), dropped: this.#dropped }
  }

  /** A tester's latest session, while they can rate it. */
  toRate(handle: string): { session: string; isRated: boolean } | undefined {
    const record = this.#records.get(this.#latest.get(handle) ?? '')
    if (record === undefined || !this.#isRateable(record)) return undefined
    return { session: record.session, isRated: (record.rating ?? record.feedback) !== undefined }
  }

  /** Updates the records of running sessions, and starts a write if one is due. Call it after each change and tick. */
  follow(facts: Facts = this.#library.facts()): void {
    const { accounts, play } = this.#library.state
    this.#isClockSettled = facts.isClockSettled
    const tests = play.sessions.flatMap((session) => testProgress(accounts, session, facts) ?? [])
    for (const progress of tests) this.#update(progress)
    for (const session of this.#running.difference(new Set(tests.map((one) => one.session)))) this.#abandon(session)
    const waitedMs = facts.nowMs - this.#due.sinceMs
    if (!this.#isBusy && (waitedMs < 0 || waitedMs >= this.#due.withinMs)) void this.trySave(0)
  }

  onEnd({ test, reason, detail, hint }: EndEvent): void {
    if (test === undefined) return
    const record = this.#update(test)
    record.end = test.end
    // The hint guesses why a game does not start, which misleads after it has run.
    const why = reason === 'failed' ? [detail, test.end !== 'crashed' && hint].filter(Boolean).join(' ') : ''
    if (why !== '') record.detail = printable(why).slice(0, MAX_DETAIL_CHARS).toWellFormed()
    this.#running.delete(test.session)
    this.#changed()
  }

  addLag(session: string, sample: LagSample): void {
    const record = this.#records.get(session)
    if (record !== undefined) record.lag = withSample(record.lag, sample)
  }

  /**
   * Stores a tester's answer before it returns.
   * @throws {NestriError} ERR_NO_SESSION or ERR_PORTAL_STORAGE
   */
  async rate(
    session: string,
    handle: string,
    { rating, feedback }: Pick<CommandBody<'rate-test'>, 'rating' | 'feedback'>,
  ): Promise<void> {
    if (!this.#isLoaded) await this.save()
    const record = this.#records.get(session)
    if (record?.handle !== handle || !this.#isRateable(record)) throw new NestriError('ERR_NO_SESSION')
    // Unlike `printable`, this keeps the joiners of Persian and of emoji.
    const text = feedback
      .replace(/[^\P{Cc}\n]|\p{Bidi_Control}/gu, ' ')
      .toWellFormed()
      .trim()
    if (rating === undefined) delete record.rating
    else record.rating = rating
    if (text === '') delete record.feedback
    else record.feedback = text
    this.#changed()
    await this.save()
  }

  /** Does nothing for a session without a record. */
  setFiles(session: string, files: NonNullable<TestResult['files']>, note = ''): void {
    const record = this.#records.get(session)
    if (record === undefined) return
    if (files.length === 0) delete record.files
    else record.files = files
    if (note === '') delete record.filesNote
    else record.filesNote = note
    this.#changed()
  }

  /**
   * Returns once the store has all changes so far.
   * @throws {NestriError} ERR_PORTAL_STORAGE
   */
  async save(): Promise<void> {
    await this.#inTurn(async () => {
      this.#due = { sinceMs: this.#now(), withinMs: SAVE_WITHIN_MS.expiry }
      try {
        // After a failure, somebody else may have written the store. A damaged one is never overwritten.
        if (!this.#isLoaded || this.#failure !== undefined) await this.#load()
        this.#expire()
        if (this.#hasUnsaved) await this.#write()
        this.#failure = undefined
      } catch (cause) {
        this.#failure = cause
        this.#due = { sinceMs: this.#now(), withinMs: SAVE_WITHIN_MS.retry }
        throw new NestriError('ERR_PORTAL_STORAGE', {}, { cause })
      }
    })
  }

  /** Waits for `save` at most `withinMs`. Never rejects: `warning` tells of a failure. */
  async trySave(withinMs: number): Promise<void> {
    const late = Promise.withResolvers<void>()
    using _timer = setTimeout(late.resolve, withinMs)
    await Promise.race([Promise.allSettled([this.save()]), late.promise])
  }

  #isRateable({ startedUnixMs }: TestRecord): boolean {
    return this.#now() - startedUnixMs < RATED_WITHIN_MS
  }

  #update({ output, ...progress }: TestProgress): TestRecord {
    const { session, handle } = progress
    const record: TestRecord = this.#records.get(session) ?? { ...progress }
    const hasProgress = record.playedSeconds !== progress.playedSeconds || record.crashes !== progress.crashes
    Object.assign(record, progress, { build: progress.build || record.build })
    if (output !== undefined)
      record.output = output.map(printable).join('\n').slice(-RESULT_LIMITS.outputChars).toWellFormed()
    // A stored record without played time looks like that of a session which never started, so the first is stored soon.
    const playedMs = Math.max(SAVE_WITHIN_MS.event, progress.playedSeconds * 1_000)
    if (hasProgress) this.#saveWithin(Math.min(SAVE_WITHIN_MS.progress, playedMs))
    if (this.#running.has(session)) return record
    // It may have an end from a portal that crashed before it could store the session's end.
    delete record.end
    this.#records.set(session, record)
    this.#latest.set(handle, session)
    this.#running.add(session)
    this.#changed()
    return record
  }

  /** The session went back into the queue, or ended with an earlier process. */
  #abandon(session: string): void {
    const record = this.#records.get(session)
    this.#running.delete(session)
    if (record?.playedSeconds === 0 && record.crashes === 0 && record.files === undefined) this.#records.delete(session)
    else if (record !== undefined) record.end = 'interrupted'
    this.#changed()
  }

  #changed(): void {
    this.version += 1
    this.#saveWithin(SAVE_WITHIN_MS.event)
    this.emit('change')
  }

  #saveWithin(ms: number): void {
    this.#hasUnsaved = true
    const { sinceMs, withinMs } = this.#due
    if (this.#failure === undefined) this.#due = { sinceMs, withinMs: Math.min(withinMs, this.#now() - sinceMs + ms) }
  }

  /** Adds the stored records to ours. Of a session that both have, our fields win. */
  async #load(): Promise<void> {
    const text = await this.#store.read()
    if (text !== undefined && text !== this.#text) {
      const { records, dropped } = await decodeRecords(text, this.#store.name)
      this.#hasUnsaved ||= this.#records.size > 0
      for (const stored of records) {
        const ours = this.#records.get(stored.session)
        const merged = { ...stored, ...ours }
        if (this.#running.has(stored.session)) delete merged.end
        this.#records.set(stored.session, merged)
      }
      this.#dropped = Math.max(this.#dropped, dropped)
      this.#index()
    }
    this.#text = text
    this.#isLoaded = true
  }

  #index(): void {
    const records = [...this.#records.values()].toSorted((a, b) => a.startedUnixMs - b.startedUnixMs)
    this.#records = new Map(records.map((record) => [record.session, record]))
    for (const { session, handle, end } of records) {
      this.#latest.set(handle, session)
      if (end === undefined) this.#running.add(session)
    }
    this.version += 1
    this.emit('change')
  }

  #expire(): void {
    const oldestMs = this.#now() - RESULT_LIMITS.days * DAY_MS
    const old = [...this.#records.values()].filter(({ startedUnixMs }) => startedUnixMs < oldestMs)
    if (old.length === 0 || !this.#isClockSettled) return
    this.#hasUnsaved = true
    this.#drop(old)
  }

  async #write(): Promise<void> {
    this.#hasUnsaved = false
    try {
      const { text, left } = await encodeRecords({ records: [...this.#records.values()], dropped: this.#dropped })
      await this.#store.write(text)
      this.#text = text
      if (left.length > 0) this.#drop(left)
    } catch (error) {
      this.#hasUnsaved = true
      throw error
    }
  }

  #drop(records: readonly TestRecord[]): void {
    for (const { session, handle } of records) {
      this.#records.delete(session)
      if (this.#latest.get(handle) === session) this.#latest.delete(handle)
    }
    this.#dropped += records.length
    this.version += 1
    this.emit('change')
    const sessions = records.map(({ session }) => session)
    this.emit('dropped', sessions)
  }

  async #inTurn(job: () => Promise<void>): Promise<void> {
    this.#isBusy = true
    const result: Promise<void> = this.#turn.then(job, job).finally(() => (this.#isBusy = this.#turn !== result))
    this.#turn = result
    await result
  }
}
