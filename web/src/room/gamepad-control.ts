// SPDX-License-Identifier: Apache-2.0
// The gamepads of this page: physical ones, the one on the screen, and the keyboard. Decides which of them play.

import { remember, remembered } from '../shared/storage.ts'
import { Gamepads } from './input/gamepads.ts'
import type { Clock, InputSender } from './input/input-sender.ts'
import {
  GAMEPAD_KEYS,
  type KeyBindings,
  KeyboardGamepad,
  type KeyboardUse,
  keyboardUse,
} from './input/keyboard-gamepad.ts'
import { ownKeys, physicalGamepads } from './input/setups.ts'
import { gamepadOf, isConsole } from './input/system-gamepads.ts'
import { TouchGamepad } from './input/touch-gamepad/touch-gamepad.ts'
import { VirtualGamepad } from './input/virtual-gamepad.ts'
import type { Visit } from './visit.ts'

/** `yes` = seat held and connected; `paused` = it will be so again in a moment; `no` = not ours. */
export type Permission = 'yes' | 'paused' | 'no'

export interface SeatOptions {
  /** Aborts when the room is closed. */
  signal: AbortSignal
  page: HTMLElement
  visit: Visit | undefined
  permission: () => Permission
  /** Whether keyboard and mouse are in our seat; gamepads are in every one. */
  hasKeys: () => boolean
  /** Our number in the game, from 0. */
  player: () => number | undefined
  /** The player pressed a button of a gamepad, and has no seat. */
  onJoin: () => void
}

interface GamepadControlOptions extends SeatOptions {
  sender: InputSender
  clock: Clock
  isTouchDevice: () => boolean
  /** Whether the keyboard is captured. */
  isEngaged: () => boolean
  onStickTap: (event: PointerEvent) => void
}

const TOUCH_GAMEPAD_KEY = 'nestri:touch-pad'
/** Keys of the emulator's menu, which move no player. */
const MENU_KEYS = /^(Escape|F\d+)$/

export class GamepadControl {
  readonly all: Gamepads
  readonly touch: TouchGamepad
  readonly #options: GamepadControlOptions
  readonly #keyboard: KeyboardGamepad
  /** Too small to hit anything in the video. */
  readonly #small: MediaQueryList = matchMedia('(max-width: 600px), (max-height: 500px)')
  /** The choice is for one game: in the next, it would take away keys that the player needs. */
  readonly #keyboardKey: string
  #isKeyboardGamepad = false
  /** The player has brought the touch gamepad back beside a physical one. */
  #keepsTouch = false

  constructor(options: GamepadControlOptions) {
    this.#options = options
    const { signal, page, visit, sender, clock, onJoin, onStickTap } = options
    this.#keyboardKey = `nestri:keyboard-pad:${visit?.title ?? location.search}`
    const fingers = new VirtualGamepad(clock, () => this.all.start())
    const keys = new VirtualGamepad(clock, () => this.all.start())
    this.all = new Gamepads({
      gamepads: () => (signal.aborted || visit?.mode === 'screen' ? [] : [...physicalGamepads(), fingers, keys]),
      hasChord: true,
      sender,
      clock,
      onJoin,
    })
    this.touch = new TouchGamepad({ signal, page, system: gamepadOf(visit?.system), output: fingers, onStickTap })
    this.#keyboard = new KeyboardGamepad(keys, () => this.keys)
    addEventListener('blur', () => this.#lift(), { signal })
    document.addEventListener('visibilitychange', () => this.#lift(), { signal })
  }

  get hasPhysical(): boolean {
    return physicalGamepads().some(({ buttons }) => buttons.length > 0)
  }

  /** The keys of the keyboard's gamepad. */
  get keys(): KeyBindings {
    return ownKeys() ?? GAMEPAD_KEYS
  }

  /** Whether the gamepad on the screen is wanted; undefined if this page cannot have one. */
  get wantsTouch(): boolean | undefined {
    const { isTouchDevice, visit, hasKeys } = this.#options
    if (!isTouchDevice() || visit?.mode === 'screen') return undefined
    if (this.all.isPhysicalInUse && !this.#keepsTouch) return false
    if (visit?.mode === 'gamepad') return true
    const preference = remembered(TOUCH_GAMEPAD_KEY)
    if (preference !== undefined) return preference === 'shown'
    return this.#small.matches || visit?.system !== undefined || !hasKeys()
  }

  get keyboardUse(): KeyboardUse {
    const { visit, hasKeys, player, permission } = this.#options
    if (visit?.mode === 'screen' || permission() === 'no') return { isGamepad: false, canSwitch: false }
    // An emulator knows only its own keys, so the player's reach a console as a gamepad.
    const choice = remembered(this.#keyboardKey) ?? (ownKeys() && isConsole(visit?.system) ? 'true' : undefined)
    return keyboardUse(
      { hasKeys: hasKeys(), player: player() },
      visit?.system,
      choice === undefined ? undefined : choice === 'true',
    )
  }

  showTouch(isShown: boolean): void {
    this.#keepsTouch = isShown && this.all.isPhysicalInUse
    if (isShown || !this.all.isPhysicalInUse) remember(TOUCH_GAMEPAD_KEY, isShown ? 'shown' : 'hidden')
  }

  useKeyboard(isGamepad: boolean): void {
    remember(this.#keyboardKey, String(isGamepad))
  }

  /** True if the key must not reach the game as a key. */
  takeKey(code: string, pressed: boolean): boolean {
    const { permission, hasKeys, isEngaged, visit } = this.#options
    // macOS reports no release of a key that went up while Meta was down.
    if (code.startsWith('Meta')) this.#keyboard.releaseAll()
    if (!pressed) return this.#keyboard.release(code)
    if (!this.#isKeyboardGamepad || permission() !== 'yes' || (hasKeys() && !isEngaged())) return false
    // In a ROM, any other key may be bound to player 1.
    return this.#keyboard.press(code) || (isEngaged() && visit?.system !== undefined && !MENU_KEYS.test(code))
  }

  /** Seat, connection or devices changed. */
  update(): void {
    const permission = this.#options.permission()
    const { isGamepad } = this.keyboardUse
    if (isGamepad !== this.#isKeyboardGamepad) {
      // A key that is held through a swap would go on moving the former player.
      this.#keyboard.releaseAll()
      this.#options.sender.releaseAll()
      this.#isKeyboardGamepad = isGamepad
    }
    // A game misses the press that plugs a gamepad in. Outside a library, an unused one would take the first place.
    if (isGamepad && this.#options.visit !== undefined) this.#keyboard.plugIn()
    if (permission !== 'yes') this.all.forget()
    this.touch.setShown(permission !== 'no' && this.wantsTouch === true)
    this.all.start()
  }

  /** Releases all controls, here and in the room. */
  release(): void {
    this.#lift()
    this.all.release()
  }

  #lift(): void {
    this.#keyboard.releaseAll()
    this.touch.release()
  }
}
