// SPDX-License-Identifier: Apache-2.0
// Polls the player's gamepads every few milliseconds, because browsers have no button events, and sends the changes. An
// idle gamepad sends nothing. No DOM: gamepads, clock and sender are injected.

import { MAX_GAMEPADS, type GamepadRumble, type GamepadState } from '@nestri/protocol'
import { type GamepadReading, readGamepad } from './gamepad-layout.ts'
import { type Clock, HELD_INTERVAL_MS } from './input-sender.ts'
import { SessionChord } from './session-chord.ts'

/** Browsers read pads about as often themselves. */
export const POLL_MS = 4
/** How often after a while in which nobody has touched any. */
const IDLE_POLL_MS = 16
const IDLE_AFTER_MS = 10_000
/** Movement may get lost; where it ends is told again on the reliable channel after so long. */
const SETTLED_MS = 30
/** Longest time that browsers let a pad rumble at once. */
const MAX_RUMBLE_MS = 5_000
const AT_REST: GamepadState = { buttons: 0, sticks: [0, 0, 0, 0], triggers: [0, 0] }

/** A browser's `Gamepad`, as far as it is used. */
export interface BrowserGamepad extends GamepadReading {
  readonly index: number
  readonly connected: boolean
  /** Fingers or keys play it. It is part of the first gamepad, and calls `start()` itself when it changes. */
  readonly isVirtual?: boolean
  readonly vibrationActuator?: {
    playEffect(type: string, effect: Readonly<Record<string, number>>): Promise<unknown>
    reset?(): Promise<unknown>
  } | null
}

/** Where pads are sent to. False: not taken, because the player has no seat or the channel is full. */
export interface GamepadSender {
  gamepad(pad: number, state: GamepadState, channel: 'input' | 'motion'): boolean
  /** False = not sent. */
  unplug(pad: number): boolean
}

export interface GamepadsOptions {
  gamepads: () => readonly (BrowserGamepad | null)[]
  sender: GamepadSender
  clock: Clock
  /** A button was pressed that nobody took: the player wants to play. */
  onJoin: () => void
  /** Whether a chord opens the menu. */
  hasChord?: boolean
}

interface Sent {
  state: GamepadState
  atMs: number
  /** Told on the reliable channel. */
  settled: boolean
}

export class Gamepads {
  readonly #options: GamepadsOptions
  readonly #sent = new Map<number, Sent>()
  /** Outlasts `forget`, so that the room learns of a gamepad that went while the menu was open. */
  readonly #plugged = new Set<number>()
  /** Buttons that were down when somebody last looked, taken or not. */
  readonly #down = new Map<number, number>()
  /** By the browser's index, which need not start at 0. `pad` is the number that the room knows. */
  readonly #physical = new Map<number, { pad: number; chord: SessionChord; wasPressed?: boolean }>()
  #isPolling = false
  #changedAtMs = 0

  constructor(options: GamepadsOptions) {
    this.#options = options
  }

  /** Whether somebody has pressed a physical gamepad that is still there. Phones also list devices that are none. */
  get isPhysicalInUse(): boolean {
    return [...this.#physical.values()].some(({ wasPressed }) => wasPressed === true)
  }

  /** A pad is there: looks at all of them until none is left. */
  start(): void {
    if (!this.#isPolling) this.#options.clock.after(0, () => this.#poll())
    this.#isPolling = true
  }

  /** The room has let go of the pads: what they do is told anew. */
  forget(): void {
    this.#sent.clear()
  }

  /** Releases everything in the room. Otherwise a mapped key would repeat there until the room notices the silence. */
  release(): void {
    for (const index of this.#sent.keys()) this.#options.sender.gamepad(index, AT_REST, 'input')
    this.forget()
  }

  /** The game lets a pad rumble. */
  rumble({ pad, strong, weak, lengthMs }: GamepadRumble): void {
    const actuator = this.#connected().find(
      (one) => one.vibrationActuator && (one.isVirtual === true ? 0 : this.#physical.get(one.index)?.pad) === pad,
    )?.vibrationActuator
    if (actuator === null || actuator === undefined) return
    const effect = {
      duration: Math.min(MAX_RUMBLE_MS, lengthMs),
      strongMagnitude: strong / 0xffff,
      weakMagnitude: weak / 0xffff,
    }
    const played = strong + weak === 0 ? actuator.reset?.() : actuator.playEffect('dual-rumble', effect)
    // A page that is not seen may not rumble.
    played?.catch(() => undefined)
  }

  #connected(): BrowserGamepad[] {
    return this.#options.gamepads().filter((gamepad): gamepad is BrowserGamepad => gamepad?.connected === true)
  }

  /** States by the numbers that the room knows. A new gamepad takes the lowest free number, and keeps it. */
  #read(gamepads: readonly BrowserGamepad[]): Map<number, GamepadState> {
    const { hasChord = false, clock } = this.#options
    const physical = gamepads.filter(({ isVirtual }) => isVirtual !== true).slice(0, MAX_GAMEPADS)
    for (const index of this.#physical.keys())
      if (!physical.some((gamepad) => gamepad.index === index)) this.#physical.delete(index)
    const states = new Map<number, GamepadState>()
    for (const gamepad of physical) {
      const known = this.#physical.get(gamepad.index) ?? { pad: this.#freeNumber(), chord: new SessionChord() }
      this.#physical.set(gamepad.index, known)
      const state = readGamepad(gamepad)
      known.wasPressed ||= state.buttons !== 0
      if (hasChord) state.buttons = known.chord.filter(state.buttons, clock.nowMs())
      states.set(known.pad, state)
    }
    for (const gamepad of gamepads)
      if (gamepad.isVirtual === true) states.set(0, merge(readGamepad(gamepad), states.get(0) ?? AT_REST))
    return states
  }

  #freeNumber(): number {
    const taken = new Set([...this.#physical.values()].map(({ pad }) => pad))
    let pad = 0
    while (taken.has(pad)) pad++
    return pad
  }

  #poll(): void {
    const gamepads = this.#connected()
    const states = this.#read(gamepads)
    for (const index of this.#plugged) {
      if (states.has(index)) continue
      this.#sent.delete(index)
      this.#down.delete(index)
      if (this.#options.sender.unplug(index)) this.#plugged.delete(index)
    }
    for (const [pad, state] of states) this.#follow(pad, state)
    this.#isPolling = gamepads.some(({ isVirtual }) => isVirtual !== true || !this.#isAsleep(0))
    const idleMs = this.#options.clock.nowMs() - this.#changedAtMs
    const pauseMs = idleMs > IDLE_AFTER_MS ? IDLE_POLL_MS : POLL_MS
    if (this.#isPolling) this.#options.clock.after(pauseMs, () => this.#poll())
  }

  /** Whether the room knows for sure that nobody touches the pad. */
  #isAsleep(index: number): boolean {
    const sent = this.#sent.get(index)
    return sent?.settled === true && isAtRest(sent.state)
  }

  #follow(index: number, state: GamepadState): void {
    const { sender, clock, onJoin } = this.#options
    const nowMs = clock.nowMs()
    const sent = this.#sent.get(index)
    const hasChanged = sent === undefined || !isSame(sent.state, state)
    const isPress = (state.buttons & ~(this.#down.get(index) ?? 0)) !== 0
    this.#down.set(index, state.buttons)
    if (hasChanged) {
      this.#changedAtMs = nowMs
      const settled = sent?.state.buttons !== state.buttons
      if (sender.gamepad(index, state, settled ? 'input' : 'motion')) {
        this.#sent.set(index, { state, atMs: nowMs, settled })
        this.#plugged.add(index)
      } else if (isPress) onJoin()
      return
    }
    // While it is held somewhere the room wants to know that the player is still there.
    const isDue = nowMs - sent.atMs >= (sent.settled ? HELD_INTERVAL_MS : SETTLED_MS)
    if (!isDue || (sent.settled && isAtRest(state))) return
    if (sender.gamepad(index, state, 'input')) this.#sent.set(index, { state, atMs: nowMs, settled: true })
  }
}

/** Pads of this device, as the browser reads them. Pages without HTTPS are shown none by some browsers. */
export function rawGamepads(): Gamepad[] {
  try {
    // Older Chromiums return a list that is no array.
    return 'getGamepads' in navigator ? [...navigator.getGamepads()].filter((gamepad) => gamepad !== null) : []
  } catch {
    // A frame's permissions policy may refuse it.
    return []
  }
}

function merge(a: GamepadState, b: GamepadState): GamepadState {
  const axis = (i: 0 | 1 | 2 | 3): number => a.sticks[i] || b.sticks[i]
  return {
    buttons: a.buttons | b.buttons,
    sticks: [axis(0), axis(1), axis(2), axis(3)],
    triggers: [a.triggers[0] || b.triggers[0], a.triggers[1] || b.triggers[1]],
  }
}

function isSame(a: GamepadState, b: GamepadState): boolean {
  return (
    a.buttons === b.buttons &&
    a.sticks.every((value, i) => value === b.sticks[i]) &&
    a.triggers.every((value, i) => value === b.triggers[i])
  )
}

function isAtRest({ buttons, sticks, triggers }: GamepadState): boolean {
  return buttons === 0 && [...sticks, ...triggers].every((value) => value === 0)
}
