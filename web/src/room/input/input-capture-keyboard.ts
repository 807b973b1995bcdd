// SPDX-License-Identifier: Apache-2.0
// Handles keyboard events. Some keys have no release event, and the system can swallow a release (screenshots, system
// shortcuts). Each event includes the modifier and lock state, so the room's state is corrected from it.

import type { InputSender } from './input-sender.ts'
import { evdevKey, KEY_CAPSLOCK, LOCK_KEYS } from './keymap.ts'

/** What key, mouse and pointer events tell of the keyboard. */
export interface ModifierState {
  getModifierState(name: string): boolean
  readonly isTrusted: boolean
  readonly timeStamp: number
}

/** The part of a `KeyboardEvent` that counts. */
export interface KeyStroke extends ModifierState {
  readonly code: string
  readonly key: string
  readonly repeat: boolean
}

const KEY_LEFTCTRL = 29
const KEY_RIGHTALT = 100
const META_KEYS: readonly number[] = [125, 126]

/** Modifiers by their names in the browser (W3C UI Events KeyboardEvent key Values), with their keys, left before right. */
const MODIFIERS: readonly (readonly [name: string, codes: readonly number[]])[] = [
  ['Shift', [42, 54]],
  ['Control', [KEY_LEFTCTRL, 97]],
  ['Alt', [56, KEY_RIGHTALT]],
  ['Meta', META_KEYS],
]
const MODIFIER_KEYS: readonly number[] = MODIFIERS.flatMap(([, codes]) => codes)

/** Keys that switch an input method: Windows and many Korean keyboards never tell their release. */
const SWITCHING_KEYS: readonly string[] = [
  'Alphanumeric',
  'Eisu',
  'HangulMode',
  'Hankaku',
  'HanjaMode',
  'Hiragana',
  'HiraganaKatakana',
  'JunjaMode',
  'KanaMode',
  'KanjiMode',
  'Katakana',
  'Romaji',
  'Zenkaku',
  'ZenkakuHankaku',
]

/** Hands key strokes to the sender and keeps modifiers and locks as the player has them. */
export class Keyboard {
  readonly #sender: InputSender
  readonly #isApple: boolean
  #strokeAtMs = Number.NEGATIVE_INFINITY

  constructor(sender: InputSender, isApple: boolean) {
    this.#sender = sender
    this.#isApple = isApple
  }

  /** A key went down or up. False where the room has no such key. */
  stroke(event: KeyStroke, pressed: boolean): boolean {
    const code = evdevKey(event.code)
    if (code === undefined) return false
    this.#strokeAtMs = event.timeStamp
    if (event.repeat) return true
    this.#followModifiers(event, { code, pressed })
    this.#followLocks(event, code)
    // macOS tells Caps Lock once for each press: down when it goes on, up when it goes off.
    if ((this.#isApple && code === KEY_CAPSLOCK) || (pressed && this.#hasNoRelease(event, code))) {
      this.#sender.key(code, true, event.timeStamp)
      this.#sender.key(code, false, event.timeStamp)
      return true
    }
    // Windows reports AltGr as Control and Alt; the room's own layout knows AltGr by itself.
    if (pressed && code === KEY_RIGHTALT && event.getModifierState('AltGraph')) this.#sender.key(KEY_LEFTCTRL, false)
    this.#sender.key(code, pressed, event.timeStamp)
    // macOS never reports the release of a key that went up while Meta was down.
    if (!pressed && META_KEYS.includes(code)) this.#sender.releaseAll()
    return true
  }

  /** A shortcut of a Mac, as the room's programs know it: with Control instead of Command. */
  chord(event: KeyStroke): void {
    const code = evdevKey(event.code)
    if (code === undefined) return
    for (const meta of META_KEYS) this.#sender.key(meta, false)
    for (const pressed of [true, false]) {
      for (const key of pressed ? [KEY_LEFTCTRL, code] : [code, KEY_LEFTCTRL]) this.#sender.key(key, pressed)
    }
  }

  /** The mouse was used: what it tells of the modifiers holds, unless a key was pressed since. */
  follow(event: ModifierState): void {
    if (event.timeStamp >= this.#strokeAtMs) this.#followModifiers(event)
  }

  #followLocks(event: KeyStroke, code: number): void {
    // Browsers do not agree whether the event of a lock's own key tells the state before or after it.
    if (!event.isTrusted || LOCK_KEYS.includes(code)) return
    // The numeric pad of a Mac always types digits.
    this.#sender.locks(event.getModifierState('CapsLock'), this.#isApple || event.getModifierState('NumLock'))
  }

  /** Lets go of modifiers that are up and presses those that are down; `own` is the key that the event is about. */
  #followModifiers(event: ModifierState, own?: { code: number; pressed: boolean }): void {
    // Events that a script made name no modifiers.
    if (!event.isTrusted) return
    const altGraph = event.getModifierState('AltGraph')
    for (const [name, codes] of MODIFIERS) {
      // Windows takes AltGr for Control and Alt, and Control with Alt for AltGr.
      if (name === 'Control' && (altGraph || this.#sender.held.has(KEY_RIGHTALT))) continue
      const isAltGr = name === 'Alt' && altGraph
      const isOn = isAltGr || event.getModifierState(name)
      // Its own key is handled by the caller. Up with none of its kind left, it may be the only release of two keys.
      const isOwn = own !== undefined && codes.includes(own.code)
      if (!isOwn || !(own.pressed || isOn)) this.#hold(codes, isOn, isAltGr ? KEY_RIGHTALT : codes[0])
    }
  }

  /** Makes at least one of `codes` held, `first` where none is, or none of them. */
  #hold(codes: readonly number[], isOn: boolean, first: number | undefined): void {
    const down = codes.filter((code) => this.#sender.held.has(code))
    if (!isOn) for (const code of down) this.#sender.key(code, false)
    else if (down.length === 0 && first !== undefined) this.#sender.key(first, true)
  }

  #hasNoRelease(event: KeyStroke, code: number): boolean {
    if (MODIFIER_KEYS.includes(code)) return false
    if (SWITCHING_KEYS.includes(event.key)) return true
    // With Command down macOS tells no release of other keys; elsewhere such a shortcut is a tap as well.
    return META_KEYS.some((meta) => this.#sender.held.has(meta))
  }
}
