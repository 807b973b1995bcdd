// SPDX-License-Identifier: Apache-2.0
// The start order of a room's processes, their dependencies and their retries. Pure: takes a state and an event, and
// returns the next state and the effects that the supervisor executes.

import { restartAfter } from '@nestri/runtime'

export type StepId = 'desktop' | 'audio' | 'streamer' | 'game'

/**
 * What a step may wait for, apart from other steps. A gate stays open once it is.
 * - `gamepads`: their server listens, and has plugged in the first ones.
 * - `admission`: the relay has taken this runner, so it is neither refused nor superseded.
 */
export type Gate = 'gamepads' | 'admission'

export interface StepRule {
  id: StepId
  /** Steps that must be ready while this one runs: when one of them is replaced, this one is replaced too. */
  needs: readonly StepId[]
  /** Gates that must be open before it starts. */
  after: readonly Gate[]
  /** Once it has been ready, the room ends with it. */
  endsRoom: boolean
}

/** Which steps a room has. */
export interface RoomParts {
  desktop: boolean
  audio: boolean
  game: boolean
}

/** The steps of a room. Each starts as soon as it can, and they end in the opposite order. */
export function roomRules(parts: RoomParts, onExit: 'restart' | 'end' = 'restart'): StepRule[] {
  const all: Omit<StepRule, 'endsRoom'>[] = [
    { id: 'desktop', needs: [], after: [] },
    { id: 'audio', needs: [], after: [] },
    { id: 'streamer', needs: ['desktop', 'audio'], after: ['gamepads'] },
    // The encoder may come and go under a running game.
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

/** `failures` counts the ends in a row that nobody asked for and that came early. */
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
  /** The step's process is gone and cleaned up after. */
  | ({ type: 'ended'; step: StepId } & EndInfo)
  /** Time has passed. */
  | { type: 'tick' }
  | { type: 'end' }

export interface EndInfo {
  /** Starting it again is of no use. */
  fatal: boolean
  /** It ended by itself with status 0. */
  inOrder: boolean
  /** It has done its work, as an installer does, however soon. The room ends with it. */
  isDone?: boolean | undefined
  /** A step that it found gone, although that one's processes live. */
  lacks?: StepId | undefined
}

export type RoomEffect =
  | { type: 'start'; step: StepId }
  | { type: 'stop'; step: StepId }
  /** The step is tried again after `waitMs`. */
  | { type: 'retry'; step: StepId; waitMs: number }
  /** The room cannot be: it ends. */
  | { type: 'give-up'; step: StepId }
  /** The game was quit, and the room ends with it. */
  | { type: 'finish'; step: StepId }
  /** Everything has ended. */
  | { type: 'done' }

export interface Transition {
  state: RoomState
  effects: RoomEffect[]
}

/** When a step is repeated; its runs count from when it was ready. */
export const STEP_RESTARTS = { baseMs: 500, maxMs: 30_000, goodRunMs: 60_000 }
/** A game that was there this long and ended in order was quit by its player, or is over: it comes back at once. */
export const PLAYED_MS = 2_000
/** Failures in a row of a step that never worked, after which nothing else is to be expected. */
export const MAX_EARLY_FAILURES = 5
/** The same for a game that the room ends with, as in a library: its player waits at a loading screen meanwhile. */
const MAX_FAILED_GAME_STARTS = 3

export function initialState(rules: readonly StepRule[]): RoomState {
  const steps = Object.fromEntries(rules.map(({ id }) => [id, { kind: 'waiting', failures: 0 }]))
  return { rules, steps, everReady: [], openGates: [], ending: false }
}

/**
 * What follows from an event.
 * @param nowMs monotonic time
 * @param random a number in [0, 1), spreads the waits
 */
export function next(state: RoomState, event: RoomEvent, nowMs: number, random: number): Transition {
  const applied = apply(state, event, nowMs, random)
  const settled = applied.state.ending ? stopLast(applied.state) : startWaiting(applied.state, nowMs)
  return { state: settled.state, effects: [...applied.effects, ...settled.effects] }
}

/** When the next tick is due, in monotonic ms; undefined = only events move the room. */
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
      return { state: becameReady(state, event.step, nowMs), effects: [] }
    case 'ended':
      return replaceLacking(ended(state, event, nowMs, random), event.lacks)
  }
}

function becameReady(state: RoomState, id: StepId, nowMs: number): RoomState {
  const step = state.steps[id]
  if (step?.kind !== 'starting') return state
  const everReady = state.everReady.includes(id) ? state.everReady : [...state.everReady, id]
  return { ...withStep(state, id, { kind: 'ready', failures: step.failures, sinceMs: nowMs }), everReady }
}

function ended(
  state: RoomState,
  { step: id, fatal, inOrder, isDone, lacks }: { step: StepId } & EndInfo,
  nowMs: number,
  random: number,
): Transition {
  const step = state.steps[id]
  if (step === undefined || step.kind === 'stopped') return { state, effects: [] }
  if (state.ending) return { state: withStep(state, id, { kind: 'stopped' }), effects: [] }
  // Asked for, because something that it needs was replaced.
  if (step.kind === 'stopping') {
    return { state: withStep(state, id, { kind: 'waiting', failures: step.failures }), effects: [] }
  }
  if (isDone === true) return endRoom(state, 'finish', id)
  const ranMs = step.kind === 'ready' ? nowMs - step.sinceMs : 0
  const wasQuit = id === 'game' && inOrder && ranMs >= PLAYED_MS
  if (lacks === undefined && endsRoom(state, id)) return endRoom(state, wasQuit ? 'finish' : 'give-up', id)
  if (wasQuit) {
    return {
      state: withStep(state, id, { kind: 'waiting', failures: 0 }),
      effects: [{ type: 'retry', step: id, waitMs: 0 }],
    }
  }
  const { earlyEnds: failures, waitMs } = restartAfter({ ranMs, earlyEnds: step.failures }, STEP_RESTARTS, random)
  if (fatal || cannotStart(state, id, failures)) return endRoom(state, 'give-up', id)
  const waiting = withStep(state, id, { kind: 'backoff', failures, untilMs: nowMs + waitMs })
  const fallen = stopDependants(waiting, id)
  return { state: fallen.state, effects: [{ type: 'retry', step: id, waitMs }, ...fallen.effects] }
}

function cannotStart({ rules, everReady }: RoomState, id: StepId, failures: number): boolean {
  const limit = rules.some((rule) => rule.id === id && rule.endsRoom) ? MAX_FAILED_GAME_STARTS : MAX_EARLY_FAILURES
  return failures >= limit && !everReady.includes(id)
}

function endsRoom({ rules, steps }: RoomState, id: StepId): boolean {
  return steps[id]?.kind === 'ready' && rules.some((rule) => rule.id === id && rule.endsRoom)
}

function endRoom(state: RoomState, type: 'finish' | 'give-up', step: StepId): Transition {
  return { state: { ...withStep(state, step, { kind: 'stopped' }), ending: true }, effects: [{ type, step }] }
}

/** Stops a step that lives and cannot be reached, with all that need it: they start again after it. */
function replaceLacking({ state, effects }: Transition, id: StepId | undefined): Transition {
  const step = id === undefined ? undefined : state.steps[id]
  if (id === undefined || step?.kind !== 'ready' || state.ending) return { state, effects }
  const fallen = stopDependants(withStep(state, id, { kind: 'stopping', failures: step.failures }), id)
  return { state: fallen.state, effects: [...effects, ...fallen.effects, { type: 'stop', step: id }] }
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

/** Starts every step whose turn it is. */
function startWaiting(state: RoomState, nowMs: number): Transition {
  const effects: RoomEffect[] = []
  let result = state
  for (const rule of state.rules) {
    const step = result.steps[rule.id]
    const isDue = step?.kind === 'waiting' || (step?.kind === 'backoff' && step.untilMs <= nowMs)
    if (!isDue || !isFree(result, rule)) continue
    result = withStep(result, rule.id, { kind: 'starting', failures: step.failures })
    effects.push({ type: 'start', step: rule.id })
  }
  return { state: result, effects }
}

/** What it needs is there, its gates are open, and nothing that fell with it is still running. */
function isFree(state: RoomState, rule: StepRule): boolean {
  const isRunning = (id: StepId): boolean =>
    ['starting', 'ready', 'stopping'].includes(state.steps[id]?.kind ?? 'stopped')
  return (
    rule.needs.every((id) => state.steps[id]?.kind === 'ready') &&
    rule.after.every((gate) => state.openGates.includes(gate)) &&
    !state.rules.some((other) => other.needs.includes(rule.id) && isRunning(other.id))
  )
}

/** Ends the steps one by one, the last one first. */
function stopLast(state: RoomState): Transition {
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
