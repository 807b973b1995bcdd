// SPDX-License-Identifier: Apache-2.0
// Tells a person's input from what a page sends by itself, such as repeats and a stick's drift. Pure.

import type { InputEvent } from '@nestri/protocol'

const BY_HAND: readonly InputEvent['type'][] = ['key', 'button', 'wheel', 'text', 'relative', 'absolute', 'total']
/** A quarter of a stick's way. */
const DRIFT = 8_192
/** Presses and releases. Ctrl+Alt+Q and a few steps through a title screen stay below it. */
const PLAYING_FROM_KEY_EVENTS = 20

export class Activity {
  atMs: number
  #keyEvents = 0
  #hasUsedGamepad = false
  /** By gamepad: buttons and axes when it last counted. */
  readonly #counted = new Map<number, { buttons: number; axes: number[] }>()

  constructor(nowMs: number) {
    this.atMs = nowMs
  }

  /** Whether somebody plays here, and has not only opened the menu. */
  get hasPlayed(): boolean {
    return this.#hasUsedGamepad || this.#keyEvents >= PLAYING_FROM_KEY_EVENTS
  }

  take(event: InputEvent, nowMs: number): void {
    if (BY_HAND.includes(event.type)) this.atMs = nowMs
    if (event.type === 'key') this.#keyEvents++
    if (event.type !== 'pad') return
    const axes = [...event.sticks, ...event.triggers.map((value) => value * 128)]
    const before = this.#counted.get(event.pad)
    if (before?.buttons === event.buttons && axes.every((value, i) => Math.abs(value - (before.axes[i] ?? 0)) < DRIFT))
      return
    if (event.buttons !== 0) this.#hasUsedGamepad = true
    this.#counted.set(event.pad, { buttons: event.buttons, axes })
    this.atMs = nowMs
  }
}
