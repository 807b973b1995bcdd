// SPDX-License-Identifier: Apache-2.0
// The portal's Prometheus metrics. No label names a person.

import { END_REASONS, STEPS } from '@nestri/protocol/library'
import { Counter, Gauge, Histogram, Registry } from 'prom-client'
import type { State } from '../core/documents.ts'
import type { Facts, SessionEvent } from '../core/facts.ts'
import { maxSessions } from '../core/sessions.ts'
import { playedMs } from '../core/usage.ts'

const SIGN_IN_METHODS = ['invite', 'code', 'oidc', 'proxy', 'moonlight'] as const
export type SignInMethod = (typeof SIGN_IN_METHODS)[number]
const BUCKETS_SECONDS = [0.25, 0.5, 1, 2, 4, 8, 15, 30, 60, 180, 600, 1_800, 7_200]

export class PortalMetrics {
  readonly registry: Registry
  readonly signIns: Counter
  readonly relays: Gauge
  readonly storageErrors: Counter
  readonly #sessions: Gauge
  readonly #limit: Gauge
  readonly #queue: Gauge
  readonly #closed: Gauge
  readonly #waited: Histogram
  readonly #steps: Histogram
  readonly #ends: Counter
  readonly #played: Counter
  /** By room: what `#played` has of its session. */
  #countedMs = new Map<string, number>()
  /** By room. */
  #current = new Map<string, { step: string; sinceMs: number }>()

  constructor(registry: Registry = new Registry()) {
    const named = (
      name: string,
      help: string,
      ...labelNames: string[]
    ): ConstructorParameters<typeof Counter>[0] & { collect?: never } => ({
      ...{ name: `nestri_portal_${name}`, help, labelNames, registers: [registry] },
    })
    const buckets = BUCKETS_SECONDS
    this.registry = registry
    this.#sessions = new Gauge(named('sessions', 'Sessions that are starting or playing', 'game', 'state'))
    this.#limit = new Gauge(named('session_limit', 'Sessions that may run at once'))
    this.#queue = new Gauge(named('queue_length', 'People who wait for a place'))
    this.#closed = new Gauge(
      named('closed', '1 while the library is closed for maintenance, also during the countdown'),
    )
    this.relays = new Gauge(named('relays_connected', 'Relays through which people reach the library'))
    this.#waited = new Histogram({ ...named('queue_wait_seconds', 'Time from Play to a place'), buckets })
    this.#steps = new Histogram({ ...named('start_step_seconds', 'Time in each step of a start', 'step'), buckets })
    this.#ends = new Counter(named('session_ends_total', 'Sessions that ended or left the queue', 'reason'))
    this.#played = new Counter(named('played_seconds_total', 'Time played, without pauses', 'game', 'player'))
    this.signIns = new Counter(named('sign_ins_total', 'Attempts to sign in', 'method', 'result'))
    this.storageErrors = new Counter(named('storage_errors_total', 'Failed reads and writes of accounts or sessions'))
    // A series that appears with the value 1 shows no increase.
    for (const reason of END_REASONS) this.#ends.inc({ reason }, 0)
    for (const step of STEPS.slice(1, -1)) this.#steps.zero({ step })
    for (const method of SIGN_IN_METHODS)
      for (const result of ['ok', 'refused']) this.signIns.inc({ method, result }, 0)
  }

  onSession(event: SessionEvent): void {
    if (event.type === 'start') this.#waited.observe(event.waitedMs / 1_000)
    else this.#ends.inc({ reason: event.reason })
  }

  observe(state: State, facts: Facts): void {
    const previous = this.#current
    this.#current = new Map()
    this.#limit.set(maxSessions(state, facts))
    this.#queue.set(state.play.queue.length)
    this.#closed.set(state.accounts.closed === undefined ? 0 : 1)
    this.#countPlay(state, facts)
    this.#sessions.reset()
    for (const { room, game, readyAt } of state.play.sessions) {
      this.#sessions.inc({ game, state: readyAt === undefined ? 'starting' : 'playing' })
      const step = readyAt === undefined ? (facts.rooms.get(room)?.step ?? 'node') : 'ready'
      const before = previous.get(room)
      if (before !== undefined && before.step !== step)
        this.#steps.observe({ step: before.step }, (facts.nowMs - before.sinceMs) / 1_000)
      this.#current.set(room, before?.step === step ? before : { step, sinceMs: facts.nowMs })
    }
  }

  /** A session counts from when this process first sees it, so a restart adds nothing twice. */
  #countPlay({ play }: State, { nowMs }: Facts): void {
    const before = this.#countedMs
    this.#countedMs = new Map()
    for (const session of play.sessions) {
      const ms = playedMs(session, nowMs)
      const countedMs = before.get(session.room) ?? ms
      const player = session.test === undefined ? 'member' : 'tester'
      this.#played.inc({ game: session.game, player }, Math.max(0, ms - countedMs) / 1_000)
      this.#countedMs.set(session.room, Math.max(ms, countedMs))
    }
  }
}
