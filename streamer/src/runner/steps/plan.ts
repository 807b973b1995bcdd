// SPDX-License-Identifier: Apache-2.0
// The start order of a room's processes, their dependencies and their retries. Pure: takes a state and an event, and
// returns the next state and the effects that the supervisor executes.

import { restartAfter } from '@nestri/runtime'

/** A step is one supervised part of a room, with its processes. */
export type StepId = 'desktop' | 'audio' | 'streamer' | 'game'

/**
 * A precondition of a step that is not another step. Once a gate is open, it stays open.
 * - `gamepads`: the gamepad server listens, and has plugged in the initial gamepads.
 * - `admission`: the relay has accepted this runner, so it was neither refused nor replaced by a newer one.
 */
export type Gate = 'gamepads' | 'admission'

export interface StepRule {
  id: StepId
  /** The steps that must be ready while this one runs. If one of them restarts, this one restarts too. */
  needs: readonly StepId[]
  /** Gates that must be open before it starts. */
  after: readonly Gate[]
  /** Whether the room ends when this step exits after it was ready. */
  endsRoom: boolean
}

/** Which steps a room has. */
export interface RoomParts {
  desktop: boolean
  audio: boolean
  game: boolean
}

/** Returns the rules for a room's steps, in start order. Each step starts as soon as it can; they stop in reverse. */
export function roomRules(parts: RoomParts, onExit: 'restart' | 'end' = 'restart'): StepRule[] {
  const all: Omit<StepRule, 'endsRoom'>[] = [
    { id: 'desktop', needs: [], after: [] },
    { id: 'audio', needs: [], after: [] },
    { id: 'streamer', needs: ['desktop', 'audio'], after: ['gamepads'] },
    // The game does not need the streamer, so that it keeps running while the streamer restarts.
    { id: 'game', needs: ['desktop', 'audio'], after: ['gamepads', 'admission'] },
  ]
  const exists = (id: StepId): boolean => id === 'streamer' || parts[id]
  return all
    .filter(({ id }) => exists(id))
    .map(({ id, needs, after }) => ({
      id,
      needs: needs.filter(exists),
      after,
      endsRoom: id === 'game' && onExit === 'end',
    }))
}

/** The state of one step. `failures` counts how often in a row the step has failed before running for `goodRunMs`. */
export type StepState =
  | { kind: 'waiting'; failures: number }
  | { kind: 'starting'; failures: number }
  | { kind: 'ready'; failures: number; sinceMs: number }
  | { kind: 'stopping'; failures: number }
  | { kind: 'backoff'; failures: number; untilMs: number }
  | { kind: 'stopped' }

export interface RoomState {
  rules: readonly StepRule[]
  steps: Readonly<Partial<Record<StepId, StepState>>>
  /** Steps that have been ready at least once. */
  everReady: readonly StepId[]
  openGates: readonly Gate[]
  ending: boolean
}

export type RoomEvent =
  | { type: 'begin' }
  | { type: 'ready'; step: StepId }
  | { type: 'open'; gate: Gate }
  /** The step's processes have exited, and their files are removed. */
  | ({ type: 'ended'; step: StepId } & EndInfo)
  /** The time from `nextTickMs` has come, so a retry may be due. */
  | { type: 'tick' }
  | { type: 'end' }

export interface EndInfo {
  /** Whether a restart would fail in the same way. */
  fatal: boolean
  /** Whether the step exited by itself with status 0. */
  inOrder: boolean
  /** Whether the step has finished its work, as an installer does. The room then ends, however short the run was. */
  isDone?: boolean | undefined
  /** A step whose processes still run, but which the exited step could not reach. The unreachable step is restarted. */
  lacks?: StepId | undefined
}

export type RoomEffect =
  | { type: 'start'; step: StepId }
  | { type: 'stop'; step: StepId }
  /** The step is tried again after `waitMs`. */
  | { type: 'retry'; step: StepId; waitMs: number }
  /** The step has failed for good, so the room ends with an error. */
  | { type: 'give-up'; step: StepId }
  /** The game was quit, and the room ends with it. */
  | { type: 'finish'; step: StepId }
  /** All steps have stopped. */
  | { type: 'done' }

export interface Transition {
  state: RoomState
  effects: RoomEffect[]
}

/** The backoff between restarts of a step. A run that stays ready for `goodRunMs` resets it. */
export const STEP_RESTARTS = { baseMs: 500, maxMs: 30_000, goodRunMs: 60_000 }
/** A game that exits with status 0 after at least this long counts as quit by its player, not as failed. */
export const PLAYED_MS = 2_000
/** The room gives up on a step that has never been ready after this many consecutive failures. */
export const MAX_EARLY_FAILURES = 5
/** Replaces MAX_EARLY_FAILURES for a game whose exit ends the room, as in a library, where its player is waiting. */
const MAX_FAILED_GAME_STARTS = 3

/** Returns the state before the start: every step waits, and every gate is closed. */
export function initialState(rules: readonly StepRule[]): RoomState {
  const steps = Object.fromEntries(rules.map(({ id }) => [id, { kind: 'waiting', failures: 0 }]))
  return { rules, steps, everReady: [], openGates: [], ending: false }
}

/**
 * Applies an event, and returns the new state with the effects to execute, in order.
 * @param nowMs the monotonic time
 * @param random a number in [0, 1) that adds jitter to the backoff
 */
export function next(state: RoomState, event: RoomEvent, nowMs: number, random: number): Transition {
  const applied = apply(state, event, nowMs, random)
  const followUp = applied.state.ending ? stopNextInReverse(applied.state) : startWaiting(applied.state, nowMs)
  return { state: followUp.state, effects: [...applied.effects, ...followUp.effects] }
}

/** Returns when the next `tick` event is due, in monotonic ms. Undefined if no retry is pending. */
export function nextTickMs(state: RoomState): number | undefined {
  const times = Object.values(state.steps).flatMap((step) => (step.kind === 'backoff' ? [step.untilMs] : []))
  return times.length === 0 || state.ending ? undefined : Math.min(...times)
}

function apply(state: RoomState, event: RoomEvent, nowMs: number, random: number): Transition {
  switch (event.type) {
    case 'begin':
    case 'tick':
      return { state, effects: [] }
    case 'end':
      return { state: { ...state, ending: true }, effects: [] }
    case 'open':
      return { state: { ...state, openGates: [...new Set([...state.openGates, event.gate])] }, effects: [] }
    case 'ready':
      return { state: applyReady(state, event.step, nowMs), effects: [] }
    case 'ended':
      return restartUnreachable(applyExit(state, event, nowMs, random), event.lacks)
  }
}

function applyReady(state: RoomState, id: StepId, nowMs: number): RoomState {
  const step = state.steps[id]
  if (step?.kind !== 'starting') return state
  const everReady = state.everReady.includes(id) ? state.everReady : [...state.everReady, id]
  return { ...withStep(state, id, { kind: 'ready', failures: step.failures, sinceMs: nowMs }), everReady }
}

/** Decides what follows a step's exit: a restart, at once or after a backoff, or the end of the room. */
function applyExit(
  state: RoomState,
  { step: id, fatal, inOrder, isDone, lacks }: { step: StepId } & EndInfo,
  nowMs: number,
  random: number,
): Transition {
  const step = state.steps[id]
  if (step === undefined || step.kind === 'stopped') return { state, effects: [] }
  if (state.ending) return { state: withStep(state, id, { kind: 'stopped' }), effects: [] }
  // The stop was requested, so it is no failure. The step starts again once its dependencies are ready.
  if (step.kind === 'stopping') {
    return { state: withStep(state, id, { kind: 'waiting', failures: step.failures }), effects: [] }
  }
  if (isDone === true) return endRoom(state, 'finish', id)
  const ranMs = step.kind === 'ready' ? nowMs - step.sinceMs : 0
  const wasQuit = id === 'game' && inOrder && ranMs >= PLAYED_MS
  if (lacks === undefined && exitEndsRoom(state, id)) return endRoom(state, wasQuit ? 'finish' : 'give-up', id)
  if (wasQuit) {
    return {
      state: withStep(state, id, { kind: 'waiting', failures: 0 }),
      effects: [{ type: 'retry', step: id, waitMs: 0 }],
    }
  }
  const { earlyEnds: failures, waitMs } = restartAfter({ ranMs, earlyEnds: step.failures }, STEP_RESTARTS, random)
  if (fatal || isOutOfAttempts(state, id, failures)) return endRoom(state, 'give-up', id)
  const inBackoff = withStep(state, id, { kind: 'backoff', failures, untilMs: nowMs + waitMs })
  const stopped = stopDependants(inBackoff, id)
  return { state: stopped.state, effects: [{ type: 'retry', step: id, waitMs }, ...stopped.effects] }
}

function isOutOfAttempts({ rules, everReady }: RoomState, id: StepId, failures: number): boolean {
  const limit = rules.some((rule) => rule.id === id && rule.endsRoom) ? MAX_FAILED_GAME_STARTS : MAX_EARLY_FAILURES
  return failures >= limit && !everReady.includes(id)
}

function exitEndsRoom({ rules, steps }: RoomState, id: StepId): boolean {
  return steps[id]?.kind === 'ready' && rules.some((rule) => rule.id === id && rule.endsRoom)
}

function endRoom(state: RoomState, type: 'finish' | 'give-up', step: StepId): Transition {
  return { state: { ...withStep(state, step, { kind: 'stopped' }), ending: true }, effects: [{ type, step }] }
}

/** Stops a step that still runs but is unreachable, and the steps that depend on it. All of them then restart. */
function restartUnreachable({ state, effects }: Transition, id: StepId | undefined): Transition {
  const step = id === undefined ? undefined : state.steps[id]
  if (id === undefined || step?.kind !== 'ready' || state.ending) return { state, effects }
  const stopped = stopDependants(withStep(state, id, { kind: 'stopping', failures: step.failures }), id)
  return { state: stopped.state, effects: [...effects, ...stopped.effects, { type: 'stop', step: id }] }
}

function stopDependants(state: RoomState, id: StepId): Transition {
  const effects: RoomEffect[] = []
  let result = state
  for (const rule of state.rules.toReversed()) {
    const step = state.steps[rule.id]
    if (!rule.needs.includes(id) || (step?.kind !== 'starting' && step?.kind !== 'ready')) continue
    result = withStep(result, rule.id, { kind: 'stopping', failures: step.failures })
    effects.push({ type: 'stop', step: rule.id })
  }
  return { state: result, effects }
}

/** Starts every step that is waiting, or whose backoff is over, if `canStart` allows it. */
function startWaiting(state: RoomState, nowMs: number): Transition {
  const effects: RoomEffect[] = []
  let result = state
  for (const rule of state.rules) {
    const step = result.steps[rule.id]
    const isDue = step?.kind === 'waiting' || (step?.kind === 'backoff' && step.untilMs <= nowMs)
    if (!isDue || !canStart(result, rule)) continue
    result = withStep(result, rule.id, { kind: 'starting', failures: step.failures })
    effects.push({ type: 'start', step: rule.id })
  }
  return { state: result, effects }
}

/** Whether the step's dependencies are ready, its gates are open, and no step that depends on it still runs. */
function canStart(state: RoomState, rule: StepRule): boolean {
  const isRunning = (id: StepId): boolean =>
    ['starting', 'ready', 'stopping'].includes(state.steps[id]?.kind ?? 'stopped')
  return (
    rule.needs.every((id) => state.steps[id]?.kind === 'ready') &&
    rule.after.every((gate) => state.openGates.includes(gate)) &&
    !state.rules.some((other) => other.needs.includes(rule.id) && isRunning(other.id))
  )
}

/** Stops the last step that still runs, so that steps stop one at a time. Emits `done` when none is left. */
function stopNextInReverse(state: RoomState): Transition {
  let result = state
  for (const { id } of state.rules.toReversed()) {
    const step = result.steps[id]
    if (step === undefined || step.kind === 'stopped') continue
    if (step.kind === 'stopping') return { state: result, effects: [] }
    if (step.kind === 'starting' || step.kind === 'ready') {
      return {
        state: withStep(result, id, { kind: 'stopping', failures: step.failures }),
        effects: [{ type: 'stop', step: id }],
      }
    }
    result = withStep(result, id, { kind: 'stopped' })
  }
  return { state: result, effects: [{ type: 'done' }] }
}

function withStep(state: RoomState, id: StepId, step: StepState): RoomState {
  return { ...state, steps: { ...state.steps, [id]: step } }
}
