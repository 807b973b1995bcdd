// SPDX-License-Identifier: Apache-2.0
// Executes the effects of plan.ts: starts and stops steps, sets timers and reports changes. Owns every step that it
// starts.

import { NestriError } from '@nestri/protocol'
import { messageOf, systemClock } from '@nestri/runtime'
import type { Clock, Logger } from '@nestri/runtime'
import { initialState, next, nextTickMs } from './plan.ts'
import type { Gate, RoomEffect, RoomEvent, RoomState, StepId, StepRule } from './plan.ts'
import type { StepChange } from './step-change.ts'
import type { Offers, RunningStep, Step, StepEnd } from './step.ts'

export interface SupervisorOptions {
  rules: readonly StepRule[]
  steps: readonly Step[]
  /** Variables that every step gets from outside the room, such as the DISPLAY of an existing desktop. */
  given: Offers
  onChange: (change: StepChange) => void
  log: Logger
  clock?: Clock
  random?: () => number
}

/** Runs the steps of a room. It passes every event to `next` of plan.ts, and executes the effects that it returns. */
export class Supervisor implements AsyncDisposable {
  /** Resolves when the room ends with its game. Rejects when a step has failed for good. */
  readonly ended: Promise<void>
  readonly #options: Required<SupervisorOptions>
  readonly #running = new Map<StepId, RunningStep>()
  /** The variables, such as DISPLAY, that each ready step gives to the steps that start after it. */
  readonly #offers = new Map<StepId, Offers>()
  /** The last exit of each step, for the messages about retrying it or giving up. */
  readonly #lastExits = new Map<StepId, StepEnd>()
  readonly #outcome: PromiseWithResolvers<void> = Promise.withResolvers()
  readonly #allStopped: Promise<void>
  readonly #resolveAllStopped: () => void
  #state: RoomState
  #timer: NodeJS.Timeout | undefined

  constructor(options: SupervisorOptions) {
    this.#options = { clock: systemClock, random: Math.random, ...options }
    this.#state = initialState(options.rules)
    this.ended = this.#outcome.promise
    this.ended.catch(() => undefined)
    const done = Promise.withResolvers<void>()
    this.#allStopped = done.promise
    this.#resolveAllStopped = done.resolve
  }

  /** Starts the steps that have no dependencies. The others start as their dependencies become ready. */
  start(): void {
    this.#dispatch({ type: 'begin' })
  }

  /** Opens a gate for good, and starts the steps that were waiting only for it. */
  open(gate: Gate): void {
    this.#dispatch({ type: 'open', gate })
  }

  /** Stops all steps in reverse start order, and resolves once they have all exited. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#dispatch({ type: 'end' })
    await this.#allStopped
    clearTimeout(this.#timer)
  }

  #dispatch(event: RoomEvent): void {
    const { clock, random } = this.#options
    const { state, effects } = next(this.#state, event, clock.monotonicMs(), random())
    this.#state = state
    for (const effect of effects) this.#carryOut(effect)
    clearTimeout(this.#timer)
    const tickMs = nextTickMs(this.#state)
    if (tickMs === undefined) return
    this.#timer = setTimeout(() => this.#dispatch({ type: 'tick' }), Math.max(0, tickMs - clock.monotonicMs()) + 1)
  }

  #carryOut(effect: RoomEffect): void {
    switch (effect.type) {
      case 'start':
        this.#start(effect.step)
        break
      case 'stop':
        void this.#running.get(effect.step)?.stop(this.#step(effect.step)?.graceMs ?? 0)
        break
      case 'retry':
        this.#onRetry(effect.step, effect.waitMs)
        break
      case 'give-up':
        this.#giveUp(effect.step)
        break
      case 'finish':
        this.#options.onChange({ step: effect.step, state: 'ended', reason: 'has quit; the room ends', endsRoom: true })
        this.#outcome.resolve()
        break
      case 'done':
        this.#resolveAllStopped()
        break
    }
  }

  #onRetry(step: StepId, waitMs: number): void {
    const { reason = '', inOrder = false, output } = this.#lastExits.get(step) ?? {}
    // A restart without a delay means that the player quit the game. Nothing failed, so leave the game's output out.
    const outputField = waitMs === 0 || output === undefined ? {} : { output }
    this.#options.log.warn({ step, reason, waitMs, ...outputField }, 'step ended, starting it again')
    this.#options.onChange({ step, state: inOrder ? 'ended' : 'failed', reason, againInMs: waitMs, ...outputField })
  }

  #giveUp(step: StepId): void {
    const { reason = 'unknown', fatal, cause, output } = this.#lastExits.get(step) ?? {}
    this.#options.onChange({ step, state: 'failed', reason, ...(output && { output }) })
    const program = this.#step(step)?.programs[0] ?? step
    // On a cluster, the room's condition shows only this error. So append the step's last line of output, unless the
    // reason already has a detail after a colon.
    const lastLine = reason.includes(': ') ? undefined : output?.at(-1)
    const status = `${reason.replace(/^ended (with|by) /, '')}${lastLine === undefined ? '' : `: ${lastLine}`}`
    this.#outcome.reject(fatal ?? cause ?? new NestriError('ERR_PROGRAM_EXIT', { program, status }))
  }

  #start(id: StepId): void {
    const step = this.#step(id)
    if (step === undefined) return
    this.#options.onChange({ step: id, state: 'starting', reason: '' })
    const offers = Object.assign({}, this.#options.given, ...this.#offers.values()) as Offers
    const running = step.start(offers)
    this.#running.set(id, running)
    running.ready.then(
      (offered) => this.#onReady(id, running, offered),
      (error: unknown) => this.#options.log.debug({ step: id, reason: messageOf(error) }, 'step did not become ready'),
    )
    running.ended.then(
      (end) => this.#onEnded(id, end),
      (error: unknown) => this.#onEnded(id, { reason: messageOf(error), inOrder: false }),
    )
  }

  #onReady(id: StepId, running: RunningStep, offers: Offers): void {
    if (this.#running.get(id) !== running) return
    this.#offers.set(id, offers)
    this.#options.log.info({ step: id, ...offers }, 'step is ready')
    this.#options.onChange({ step: id, state: 'ready', reason: '' })
    this.#dispatch({ type: 'ready', step: id })
  }

  #onEnded(id: StepId, end: StepEnd): void {
    const wasStopRequested = this.#state.steps[id]?.kind === 'stopping'
    this.#running.delete(id)
    this.#offers.delete(id)
    this.#lastExits.set(id, end)
    if (wasStopRequested) this.#options.onChange({ step: id, state: 'stopped', reason: '' })
    const { inOrder, isDone, lacks } = end
    this.#dispatch({ type: 'ended', step: id, fatal: end.fatal !== undefined, inOrder, isDone, lacks })
  }

  #step(id: StepId): Step | undefined {
    return this.#options.steps.find((step) => step.id === id)
  }
}
