// SPDX-License-Identifier: Apache-2.0
// Counters for the stats that runners report once a second. Those stats are totals since the runner started; here each
// frame is counted once, on the relay that carried the room at that time.

import type { StreamStats } from '@nestri/protocol'
import type { Counter, Registry } from 'prom-client'
import { begin, Declaration } from './declare.ts'

/** Runners that are remembered: more than a relay carries. */
const MAX_RUNNERS = 4_096
/**
 * A runner whose first report here has more frames than this has streamed elsewhere, or before this relay was restarted:
 * that was counted then. Ten seconds at 60 frames a second.
 */
const NEW_RUNNER_FRAMES = 600

const STAGES = ['capture', 'queue', 'encoder', 'send', 'network'] as const
const REASONS = ['start', 'join', 'pli', 'drop', 'request', 'unasked'] as const

export class RunnerMetrics {
  /** The last report of each runner, the one that reported last at the end. */
  readonly #last = new Map<string, StreamStats>()
  readonly #frames: Counter<'stage'>
  readonly #drops: Counter<'stage'>
  readonly #keyFrames: Counter<'reason'>
  readonly #inputs: Counter<'result'>

  constructor(registry: Registry) {
    const declare = new Declaration(registry)
    this.#frames = declare.counter('runner_frames_total', 'Frames that runners captured and encoded', 'stage')
    this.#drops = declare.counter('runner_frames_dropped_total', 'Frames that runners dropped, by stage', 'stage')
    this.#keyFrames = declare.counter('runner_key_frames_total', 'Key frames of runners, by reason', 'reason')
    this.#inputs = declare.counter('runner_inputs_total', 'Input events that runners accepted and rejected', 'result')
    begin(this.#drops, 'stage', STAGES)
    begin(this.#keyFrames, 'reason', REASONS)
  }

  /** @param runner tells one run of a room from the others */
  reported(runner: string, now: StreamStats): void {
    const known = this.#last.get(runner)
    this.#last.delete(runner)
    this.#last.set(runner, now)
    const [oldest] = this.#last.keys()
    if (this.#last.size > MAX_RUNNERS && oldest !== undefined) this.#last.delete(oldest)
    const before = known ?? (now.framesEncoded > NEW_RUNNER_FRAMES ? now : undefined)
    const grown = (read: (stats: StreamStats) => number): number => {
      const [from, to] = [before === undefined ? 0 : read(before), read(now)]
      // A container that was started again counts from zero.
      return to >= from ? to - from : to
    }
    this.#frames.inc(
      { stage: 'captured' },
      grown(({ framesCaptured }) => framesCaptured),
    )
    this.#frames.inc(
      { stage: 'encoded' },
      grown(({ framesEncoded }) => framesEncoded),
    )
    for (const stage of STAGES)
      this.#drops.inc(
        { stage },
        grown(({ drops }) => drops[stage] ?? 0),
      )
    for (const reason of REASONS)
      this.#keyFrames.inc(
        { reason },
        grown(({ keyFrames }) => keyFrames[reason]),
      )
    this.#inputs.inc(
      { result: 'taken' },
      grown(({ inputEvents }) => inputEvents),
    )
    this.#inputs.inc(
      { result: 'rejected' },
      grown(({ inputRejected }) => inputRejected),
    )
  }
}
