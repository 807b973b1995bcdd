// SPDX-License-Identifier: Apache-2.0
// The queue between watches and workers, with the guarantees of client-go's: a key waits once however often it is added,
// is never worked on twice at once, and runs again when it was added meanwhile. Pure: time and timers are parameters.

import type { Clock } from '@nestri/runtime'
import { DelayedKeys } from './delayed-keys.ts'

/** What changed a moment ago. */
export const PRIORITY_CHANGE = 0
/** What was only listed at the start: it waits behind changes, as in controller-runtime. */
export const PRIORITY_LISTED = -100

/** Timers of the machine, or of a test. */
export interface Timers {
  set: (action: () => void, ms: number) => unknown
  clear: (timer: unknown) => void
}

export const systemTimers: Timers = {
  set: (action, ms) => setTimeout(action, ms),
  clear: (timer) => clearTimeout(timer as NodeJS.Timeout),
}

/** Told of what happens, for metrics. */
export interface QueueObserver {
  depth: (priority: number, keys: number) => void
  added: () => void
  retried: () => void
  /** A key was taken after waiting that long, in ms. */
  taken: (waitedMs: number) => void
  /** A key was worked on for that long, in ms. */
  done: (workedMs: number) => void
}

export interface WorkQueueOptions {
  clock: Clock
  timers?: Timers
  /** Back-off of a key that fails again and again: 5 ms, 10 ms, ... 1000 s. */
  backoff?: { baseMs: number; maxMs: number }
  observer?: QueueObserver
}

export interface AddOptions {
  /** Higher first. The higher one holds where the key waits already. */
  priority?: number
  /** Not before this time, in ms. Where the key waits already the sooner one holds. */
  afterMs?: number
}

/** A key that a worker has. */
export interface TakenKey {
  key: string
  priority: number
}

interface Waiting {
  key: string
  priority: number
  /** Order of arrival; an entry in a line with another number than the key's is void. */
  ticket: number
  sinceMs: number
}

const BACKOFF = { baseMs: 5, maxMs: 1_000_000 }
/** After this many keys of higher priority in a row, one of the others gets its turn. */
const TURNS_BEFORE_OTHERS = 20
/** Node fires longer timers at once. */
const MAX_TIMER_MS = 2 ** 31 - 1

/** Keys to work on. */
export class WorkQueue {
  readonly #clock: Clock
  readonly #timers: Timers
  readonly #backoff: { baseMs: number; maxMs: number }
  readonly #observer: QueueObserver | undefined
  readonly #waiting = new Map<string, Waiting>()
  readonly #lines = new Lines()
  readonly #delayed = new DelayedKeys()
  readonly #processing = new Map<string, { sinceMs: number; again: number | undefined }>()
  readonly #failures = new Map<string, number>()
  readonly #takers: ((taken: TakenKey | undefined) => void)[] = []
  #ticket = 0
  #timer: { handle: unknown; atMs: number } | undefined
  #closed = false

  constructor({ clock, timers = systemTimers, backoff = BACKOFF, observer }: WorkQueueOptions) {
    this.#clock = clock
    this.#timers = timers
    this.#backoff = backoff
    this.#observer = observer
  }

  /** Keys that can be taken now. */
  get length(): number {
    return this.#waiting.size
  }

  /** Keys that wait for their time. */
  get delayed(): number {
    return this.#delayed.size
  }

  /** Keys that workers have. */
  get processing(): number {
    return this.#processing.size
  }

  /**
   * Wants `key` worked on. Ignored once the queue is shut down.
   * @throws {RangeError} where the time is not a number: such a key would come again without a pause
   */
  add(key: string, { priority = PRIORITY_CHANGE, afterMs = 0 }: AddOptions = {}): void {
    if (Number.isNaN(afterMs)) throw new RangeError(`the delay for ${key} is not a number`)
    if (this.#closed) return
    if (afterMs > 0) this.#delay(key, priority, this.#clock.monotonicMs() + afterMs)
    else this.#addNow(key, priority)
    this.#serve()
  }

  /** Puts a key back that failed: each time in a row it waits twice as long. Returns the wait in ms. */
  retry(key: string, priority: number = PRIORITY_CHANGE): number {
    const failures = this.#failures.get(key) ?? 0
    this.#failures.set(key, failures + 1)
    const { baseMs, maxMs } = this.#backoff
    const afterMs = Math.min(maxMs, baseMs * 2 ** Math.min(failures, 60))
    this.#observer?.retried()
    this.add(key, { priority, afterMs })
    return afterMs
  }

  /** Forgets the failures of a key: the next one waits the shortest time. */
  forget(key: string): void {
    this.#failures.delete(key)
  }

  /** How often in a row the key has failed. */
  failures(key: string): number {
    return this.#failures.get(key) ?? 0
  }

  /** The next key, if there is one; `done` must follow. */
  tryTake(): TakenKey | undefined {
    if (this.#closed) return undefined
    this.#promote()
    const next = this.#lines.next((entry) => this.#waiting.get(entry.key)?.ticket === entry.ticket)
    if (next === undefined) return undefined
    this.#waiting.delete(next.key)
    const nowMs = this.#clock.monotonicMs()
    this.#processing.set(next.key, { sinceMs: nowMs, again: undefined })
    this.#depth(next.priority, -1)
    this.#observer?.taken(nowMs - next.sinceMs)
    return { key: next.key, priority: next.priority }
  }

  /** Waits for the next key; undefined = the queue is shut down. `done` must follow each key. */
  async take(): Promise<TakenKey | undefined> {
    if (this.#closed) return undefined
    const taken = this.#takers.length === 0 ? this.tryTake() : undefined
    if (taken !== undefined) return taken
    return await new Promise((resolve) => {
      this.#takers.push(resolve)
      this.#serve()
    })
  }

  /** Says that the worker has finished with the key. */
  done(key: string): void {
    const run = this.#processing.get(key)
    if (run === undefined) return
    this.#processing.delete(key)
    this.#observer?.done(this.#clock.monotonicMs() - run.sinceMs)
    if (run.again !== undefined && !this.#closed) this.#enqueue(key, run.again)
    this.#serve()
  }

  /** Times of the running keys, for metrics. */
  times(): { unfinishedMs: number; longestMs: number } {
    const nowMs = this.#clock.monotonicMs()
    let unfinishedMs = 0
    let longestMs = 0
    for (const { sinceMs } of this.#processing.values()) {
      unfinishedMs += nowMs - sinceMs
      longestMs = Math.max(longestMs, nowMs - sinceMs)
    }
    return { unfinishedMs, longestMs }
  }

  /** Hands out no more keys and takes no more. What workers have goes on. */
  shutDown(): void {
    if (this.#closed) return
    this.#closed = true
    if (this.#timer !== undefined) this.#timers.clear(this.#timer.handle)
    for (const resolve of this.#takers.splice(0)) resolve(undefined)
  }

  #addNow(key: string, priority: number): void {
    // What was to come later comes now.
    const delayed = this.#delayed.remove(key)
    const highest = Math.max(priority, delayed?.priority ?? priority)
    const run = this.#processing.get(key)
    if (run === undefined) this.#enqueue(key, highest)
    else run.again = Math.max(highest, run.again ?? highest)
  }

  #enqueue(key: string, priority: number): void {
    const waiting = this.#waiting.get(key)
    if (waiting !== undefined && waiting.priority >= priority) return
    const sinceMs = waiting?.sinceMs ?? this.#clock.monotonicMs()
    const entry: Waiting = { key, priority, ticket: this.#nextTicket(), sinceMs }
    this.#waiting.set(key, entry)
    this.#lines.push(entry)
    this.#depth(priority, 1)
    if (waiting === undefined) this.#observer?.added()
    else this.#depth(waiting.priority, -1)
  }

  #delay(key: string, priority: number, atMs: number): void {
    // It runs sooner anyhow.
    if (this.#waiting.has(key) || this.#processing.get(key)?.again !== undefined) return
    this.#delayed.add(key, priority, atMs)
  }

  /** Moves what has come to its time. */
  #promote(): void {
    const nowMs = this.#clock.monotonicMs()
    for (let first = this.#delayed.first(); first !== undefined; first = this.#delayed.first()) {
      if (first.atMs > nowMs) break
      this.#addNow(first.key, first.priority)
    }
  }

  /** Gives keys to workers that wait for them, and sets the timer for what comes later. */
  #serve(): void {
    if (this.#closed) return
    while (this.#takers.length > 0) {
      const taken = this.tryTake()
      if (taken === undefined) break
      this.#takers.shift()?.(taken)
    }
    this.#setTimer()
  }

  #setTimer(): void {
    const atMs = this.#takers.length === 0 ? undefined : this.#delayed.first()?.atMs
    if (atMs === this.#timer?.atMs) return
    if (this.#timer !== undefined) this.#timers.clear(this.#timer.handle)
    this.#timer = undefined
    if (atMs === undefined) return
    const waitMs = Math.min(MAX_TIMER_MS, Math.max(0, Math.ceil(atMs - this.#clock.monotonicMs())))
    const action = (): void => {
      this.#timer = undefined
      this.#serve()
    }
    this.#timer = { handle: this.#timers.set(action, waitMs), atMs }
  }

  #nextTicket(): number {
    this.#ticket += 1
    return this.#ticket
  }

  #depth(priority: number, change: number): void {
    this.#observer?.depth(priority, this.#lines.count(priority, change))
  }
}

/** One line of waiting keys for each priority. */
class Lines {
  readonly #lines = new Map<number, { entries: Waiting[]; head: number; live: number }>()
  /** Highest first. */
  #priorities: number[] = []
  #turns = 0

  push(entry: Waiting): void {
    const line = this.#lines.get(entry.priority)
    if (line === undefined) {
      this.#lines.set(entry.priority, { entries: [entry], head: 0, live: 0 })
      this.#priorities = [...this.#lines.keys()].toSorted((a, b) => b - a)
    } else line.entries.push(entry)
  }

  /** Adds `change` to the number of live keys of a priority and returns it. */
  count(priority: number, change: number): number {
    const line = this.#lines.get(priority)
    if (line === undefined) return 0
    line.live += change
    return line.live
  }

  /** Takes the first live entry of the highest priority, or of another one where that has waited for many turns. */
  next(isLive: (entry: Waiting) => boolean): Waiting | undefined {
    const first = this.#priorities.find((priority) => this.#head(priority, isLive) !== undefined)
    if (first === undefined) return undefined
    const others = this.#priorities.filter((p) => p < first && this.#head(p, isLive) !== undefined)
    this.#turns = others.length === 0 ? 0 : this.#turns + 1
    if (this.#turns <= TURNS_BEFORE_OTHERS) return this.#shift(first)
    this.#turns = 0
    return this.#shift(this.#oldest(others, isLive) ?? first)
  }

  #oldest(priorities: readonly number[], isLive: (entry: Waiting) => boolean): number | undefined {
    const ticket = (priority: number): number => this.#head(priority, isLive)?.ticket ?? Infinity
    return priorities.toSorted((a, b) => ticket(a) - ticket(b))[0]
  }

  #head(priority: number, isLive: (entry: Waiting) => boolean): Waiting | undefined {
    const line = this.#lines.get(priority)
    if (line === undefined) return undefined
    for (;;) {
      const entry = line.entries[line.head]
      if (entry === undefined || isLive(entry)) return entry
      advance(line)
    }
  }

  #shift(priority: number): Waiting | undefined {
    const line = this.#lines.get(priority)
    const entry = line?.entries[line.head]
    if (line !== undefined) advance(line)
    return entry
  }
}

/** Drops the first entry; the array is cut now and then, so that each costs constant time. */
function advance(line: { entries: Waiting[]; head: number }): void {
  line.head += 1
  if (line.head < 1024 && line.head < line.entries.length) return
  line.entries = line.entries.slice(line.head)
  line.head = 0
}
