// SPDX-License-Identifier: Apache-2.0
// Events for `kubectl describe` (events.k8s.io/v1): repetitions become a series, many alike become one, an object that
// makes too many is held back, and a server that does not take them holds nothing up.

import { hash } from 'node:crypto'
import { messageOf, systemClock, withDeadline } from '@nestri/runtime'
import type { Clock, Logger } from '@nestri/runtime'
import type { EventRecorder, KubeClient, RecordedEvent } from './contract.ts'
import { isNotFound } from './errors.ts'
import { microTime } from './leader-election.ts'
import type { KubeMetrics } from './metrics.ts'
import { resources } from './objects.ts'
import type { Event, KubeObject, ObjectKey } from './objects.ts'

export interface EventRecorderOptions {
  /** A client without a fence: what is told here does no harm. */
  client: KubeClient
  /** As `nestri.io/operator`. */
  reportingController: string
  /** The pod's name. */
  reportingInstance: string
  metrics: KubeMetrics
  log: Logger
  clock?: Clock
}

/** A recorder whose waiting events can be sent before the program ends. */
export interface QueuedEventRecorder extends EventRecorder {
  /** Sends what waits, for at most that long. */
  flush: (timeoutMs: number) => Promise<void>
}

/** Longest note that the API server takes, in bytes. */
const NOTE_BYTES = 1024
/** client-go's EventAggregator: from this many alike (all but the note) within this time, they become one. */
const AGGREGATION = { events: 10, withinMs: 600_000 }
/** client-go's EventSourceObjectSpamFilter: per object so many at once, and one more after this time. */
const SPAM = { burst: 25, refillMs: 300_000 }
/** A series is written no more often than this, in ms. */
const SERIES_EVERY_MS = 10_000
/** An event that was not repeated for this long is started anew: the API server forgets it after an hour. */
const SERIES_TTL_MS = 1_800_000
const MAX_WAITING = 1_000
const MAX_REMEMBERED = 4_096

/** An event that was stored, or is about to be. */
interface Series {
  key: ObjectKey
  count: number
  lastMs: number
  writtenMs: number
  stored: boolean
  /** In the queue. */
  waiting?: boolean
}

interface Alike {
  notes: Set<string>
  startMs: number
}

/** Makes a recorder; it sends one event at a time in the background. */
export function createEventRecorder(options: EventRecorderOptions): QueuedEventRecorder {
  return new CorrelatingRecorder(options)
}

class CorrelatingRecorder implements QueuedEventRecorder {
  readonly #options: EventRecorderOptions
  readonly #clock: Clock
  readonly #series = new Remembered<Series>(MAX_REMEMBERED)
  readonly #alike = new Remembered<Alike>(MAX_REMEMBERED)
  readonly #budgets = new Remembered<{ tokens: number; atMs: number }>(MAX_REMEMBERED)
  readonly #waiting: (() => Promise<void>)[] = []
  #sending: Promise<void> | undefined
  #serial = 0

  constructor(options: EventRecorderOptions) {
    this.#options = options
    this.#clock = options.clock ?? systemClock
  }

  record(regarding: KubeObject, event: RecordedEvent): void {
    const nowMs = this.#clock.monotonicMs()
    const note = cutToBytes(this.#noteFor(regarding, event, nowMs), NOTE_BYTES)
    const id = textOf(regarding, event, note)
    const known = this.#series.get(id)
    if (known !== undefined && nowMs - known.lastMs < SERIES_TTL_MS) {
      known.count += 1
      known.lastMs = nowMs
      if (known.waiting !== true && nowMs - known.writtenMs >= SERIES_EVERY_MS)
        this.#repeat(regarding, { ...event, note }, known)
      return
    }
    if (!this.#takeToken(regarding, nowMs)) return this.#drop('spam')
    const series: Series = { key: this.#newKey(regarding), count: 1, lastMs: nowMs, writtenMs: nowMs, stored: false }
    this.#series.set(id, series)
    this.#send(series, async () => await this.#create(regarding, { ...event, note }, series))
  }

  async flush(timeoutMs: number): Promise<void> {
    await withDeadline(this.#sending ?? Promise.resolve(), timeoutMs, 'sending events').catch((error: unknown) => {
      this.#options.log.warn({ cause: messageOf(error) }, 'events were not sent')
    })
  }

  #repeat(regarding: KubeObject, event: RecordedEvent, series: Series): void {
    if (!this.#takeToken(regarding, series.lastMs)) return this.#drop('spam')
    this.#send(series, async () => {
      if (series.stored && (await this.#patch(series))) return
      series.key = this.#newKey(regarding)
      await this.#create(regarding, event, series)
    })
  }

  /** The note, or from the tenth one alike a common beginning that makes them one series. */
  #noteFor(regarding: KubeObject, event: RecordedEvent, nowMs: number): string {
    const id = textOf(regarding, event, '')
    const known = this.#alike.get(id)
    const alike = known !== undefined && nowMs - known.startMs < AGGREGATION.withinMs ? known : newAlike(nowMs)
    this.#alike.set(id, alike)
    if (alike.notes.size < AGGREGATION.events) alike.notes.add(event.note)
    if (alike.notes.has(event.note)) return event.note
    return `(combined from similar events) ${[...alike.notes].at(-1) ?? ''}`
  }

  #takeToken(regarding: KubeObject, nowMs: number): boolean {
    const id = `${regarding.kind}/${regarding.metadata.uid ?? regarding.metadata.name}`
    const budget = this.#budgets.get(id) ?? { tokens: SPAM.burst, atMs: nowMs }
    budget.tokens = Math.min(SPAM.burst, budget.tokens + (nowMs - budget.atMs) / SPAM.refillMs)
    budget.atMs = nowMs
    this.#budgets.set(id, budget)
    if (budget.tokens < 1) return false
    budget.tokens -= 1
    return true
  }

  #drop(cause: 'spam' | 'overflow' | 'refused'): void {
    this.#options.metrics.eventsDropped.inc({ cause })
  }

  #send(series: Series, task: () => Promise<void>): void {
    if (this.#waiting.length >= MAX_WAITING) return this.#drop('overflow')
    series.waiting = true
    this.#waiting.push(task)
    this.#sending ??= this.#sendAll()
  }

  async #sendAll(): Promise<void> {
    // After what is being recorded now.
    await Promise.resolve()
    for (let task = this.#waiting.shift(); task !== undefined; task = this.#waiting.shift()) {
      try {
        await task()
      } catch (error) {
        this.#drop('refused')
        this.#options.log.debug({ cause: messageOf(error) }, 'an event was not stored')
      }
    }
    this.#sending = undefined
  }

  async #create(regarding: KubeObject, event: RecordedEvent, series: Series): Promise<void> {
    const { client, reportingController, reportingInstance } = this.#options
    series.waiting = false
    series.writtenMs = this.#clock.monotonicMs()
    const object = {
      apiVersion: 'events.k8s.io/v1',
      kind: 'Event',
      metadata: { ...series.key },
      eventTime: microTime(this.#clock.unixMs()),
      type: event.type,
      reason: event.reason,
      action: event.action,
      note: event.note,
      reportingController,
      reportingInstance,
      regarding: reference(regarding),
    }
    await client.create(resources.events, object)
    series.stored = true
  }

  /** Returns false where the API server has forgotten the event. */
  async #patch(series: Series): Promise<boolean> {
    series.waiting = false
    series.writtenMs = this.#clock.monotonicMs()
    const lastObservedTime = microTime(this.#clock.unixMs() - (series.writtenMs - series.lastMs))
    const patch = { series: { count: series.count, lastObservedTime } }
    try {
      await this.#options.client.mergePatch<Event>(resources.events, series.key, patch)
      return true
    } catch (error) {
      if (!isNotFound(error)) throw error
      series.count = 1
      return false
    }
  }

  #newKey({ metadata }: KubeObject): ObjectKey {
    this.#serial += 1
    const suffix = hash('sha256', `${this.#options.reportingInstance} ${this.#clock.unixMs()} ${this.#serial}`)
    return {
      namespace: metadata.namespace ?? 'default',
      // The longest name of an object is 253 characters.
      name: `${metadata.name.slice(0, 230)}.${suffix.slice(0, 16)}`,
    }
  }
}

/** A map that forgets what was set longest ago. */
class Remembered<T> {
  readonly #values = new Map<string, T>()
  readonly #limit: number

  constructor(limit: number) {
    this.#limit = limit
  }

  get(key: string): T | undefined {
    return this.#values.get(key)
  }

  set(key: string, value: T): void {
    this.#values.delete(key)
    this.#values.set(key, value)
    if (this.#values.size <= this.#limit) return
    const oldest = this.#values.keys().next()
    if (oldest.done !== true) this.#values.delete(oldest.value)
  }
}

function newAlike(startMs: number): Alike {
  return { notes: new Set(), startMs }
}

function textOf({ kind, metadata }: KubeObject, { type, reason, action }: RecordedEvent, note: string): string {
  return JSON.stringify([kind, metadata.uid ?? metadata.name, type, reason, action, note])
}

function reference({ apiVersion, kind, metadata }: KubeObject): object {
  const { name, namespace, uid, resourceVersion } = metadata
  return { apiVersion, kind, name, namespace, uid, resourceVersion }
}

/** The beginning of `text` that fits into `bytes` of UTF-8, without half a character at its end. */
export function cutToBytes(text: string, bytes: number): string {
  const encoded = Buffer.from(text)
  if (encoded.length <= bytes) return text
  let end = bytes - Buffer.byteLength('…')
  // Continuation bytes begin with the bits 10.
  while (end > 0 && ((encoded[end] ?? 0) & 0xc0) === 0x80) end -= 1
  return `${encoded.subarray(0, end).toString()}…`
}
