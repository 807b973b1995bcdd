// SPDX-License-Identifier: Apache-2.0
// Operates the library by gamepad, arrow keys and a TV's remote.

import { GAMEPAD_BUTTONS } from '@nestri/protocol'
import { readGamepad } from '../../room/input/gamepad-layout.ts'
import type { Gesture } from '../../room/input/gamepad-setup.ts'
import { physicalGamepads } from '../../room/input/setups.ts'
import { pageHistory, update } from '../data/store.ts'
import { takeBack, topDialog } from './back.ts'
import { focusedControl, moveFocus } from './focus.ts'
import { actionOf, type KeyAction } from './remote-keys.ts'

const POLL_MS = 16
const REPEAT_MS = { first: 350, next: 120 }
const STICK_THRESHOLD = 18_000
/** Some TVs send Back as a key and also step back. The step follows within this time. */
const SAME_BACK_MS = 500
const BUTTONS: Readonly<Record<string, KeyAction>> = {
  up: 'up',
  down: 'down',
  left: 'left',
  right: 'right',
  south: 'ok',
  east: 'escape',
  leftShoulder: 'pageUp',
  rightShoulder: 'pageDown',
}
const SINGLE: readonly KeyAction[] = ['ok', 'back', 'escape', 'menu']
/** Sent to `window` for the menu key, and when both shoulders, Back and Start are pressed. */
export const MENU_EVENT = 'nestri-menu'

/** From an arrow until somebody types or points. Meanwhile, OK in a field asks for keys on the screen. */
let isByArrows = false

/** While set, gamepads do not navigate. */
let areGamepadsHeld = false

/** Keeps gamepads from navigating until the result is called. What is pressed by then has to be released first. */
export function holdGamepads(): () => void {
  areGamepadsHeld = true
  return () => void setTimeout(() => (areGamepadsHeld = false), REPEAT_MS.first)
}

/** Browsers draw no focus ring after a script's focus() unless a key was used last. This lasts until somebody points. */
export function showFocusRing(): void {
  document.documentElement.dataset['gamepad'] = ''
}

/** For a gamepad of unknown layout: a tap moves to the top dialog's next button, and a hold presses the one that has the focus. */
export function operateByOneButton(gesture: Gesture): void {
  const buttons = [...(topDialog()?.querySelectorAll('button') ?? [])]
  const at = buttons.findIndex((button) => button === document.activeElement)
  if (gesture === 'hold') buttons[at]?.click()
  else buttons[(at + 1) % buttons.length]?.focus()
}

/** Whether the focus is moved by a remote, a gamepad or arrow keys, and not by a pointer. */
export function isNavigatingByArrows(): boolean {
  return isByArrows
}

/** `onLeave` gets a Back key that no dialog or screen has a use for. Call it before a game listens for keys. */
export function startNavigation(onLeave: () => void): void {
  let backKeyMs = -Infinity
  const onKey = (event: KeyboardEvent): void => {
    const isInField = isField(event.target)
    const action = actionOf(event, { userAgent: navigator.userAgent, isInField })
    if (action === undefined || event.altKey || event.metaKey || event.shiftKey) return
    // Only Back comes before the game, which stops the keys that it takes.
    if (action !== 'back' && (event.eventPhase === Event.CAPTURING_PHASE || !isForNavigation(action, event))) return
    event.preventDefault()
    event.stopImmediatePropagation()
    if (action === 'back') backKeyMs = performance.now()
    if (!event.repeat || !SINGLE.includes(action)) run(action, onLeave)
  }
  for (const capture of [true, false]) addEventListener('keydown', onKey, { capture })
  addEventListener('popstate', () => {
    pageHistory.onStep(() => performance.now() - backKeyMs < SAME_BACK_MS || takeBack())
    update()
  })
  addEventListener('beforeinput', () => (isByArrows = false))
  addEventListener('pointerdown', () => {
    isByArrows = false
    delete document.documentElement.dataset['gamepad']
  })
  pollGamepads(onLeave)
}

function pollGamepads(onLeave: () => void): void {
  let due = new Map<KeyAction, number>()
  const poll = (): void => {
    const [before, nowMs] = [due, performance.now()]
    due = new Map(heldActions().map((action) => [action, before.get(action) ?? 0]))
    for (const [action, atMs] of due) {
      if (areGamepadsHeld) due.set(action, Infinity)
      if (areGamepadsHeld || nowMs < atMs) continue
      due.set(action, SINGLE.includes(action) ? Infinity : nowMs + REPEAT_MS[atMs === 0 ? 'first' : 'next'])
      showFocusRing()
      if (document.hasFocus()) run(action, onLeave)
    }
    setTimeout(poll, physicalGamepads().length > 0 ? POLL_MS : REPEAT_MS.next)
  }
  poll()
}

function heldActions(): KeyAction[] {
  return physicalGamepads().flatMap((gamepad) => {
    const {
      buttons,
      sticks: [x, y],
    } = readGamepad(gamepad)
    const down: string[] = GAMEPAD_BUTTONS.filter((_, bit) => (buttons & (1 << bit)) !== 0)
    if (['leftShoulder', 'rightShoulder', 'back', 'start'].every((name) => down.includes(name))) return ['menu']
    if (Math.hypot(x, y) > STICK_THRESHOLD)
      down.push(Math.abs(x) > Math.abs(y) ? (x < 0 ? 'left' : 'right') : y < 0 ? 'up' : 'down')
    return down.flatMap((name) => BUTTONS[name] ?? [])
  })
}

/** False for keys that the browser should handle. */
function isForNavigation(action: KeyAction, { target, repeat }: KeyboardEvent): boolean {
  if (action === 'menu') return scope()?.matches('dialog, .library') !== true
  if (!(target instanceof Element) || scope() === undefined) return false
  if (action === 'ok') return repeat || (isByArrows && isTextField(target))
  if (action === 'pageUp' || action === 'pageDown') return target.matches('.tile')
  return !(isField(target) && movesCaret(target, action))
}

type Field = HTMLInputElement | HTMLTextAreaElement

function isField(element: unknown): element is Field {
  return element instanceof HTMLInputElement || element instanceof HTMLTextAreaElement
}

/** Left and right move the caret until it is at an end. In a text of several lines, so do up and down. */
function movesCaret({ selectionStart, selectionEnd, value, type }: Field, action: KeyAction): boolean {
  const isBack = action === 'left' || (action === 'up' && type === 'textarea')
  const isForward = action === 'right' || (action === 'down' && type === 'textarea')
  return (isBack && selectionEnd !== 0) || (isForward && selectionStart !== value.length)
}

/** A field with `data-has-keys` has buttons for its characters beside it. */
function isTextField(element: unknown): element is Field {
  return isField(element) && element.matches('.library *, .panel *') && !element.matches('[readonly], [data-has-keys]')
}

/** What can be navigated. Undefined while a game has the input. */
function scope(): HTMLElement | undefined {
  const selectors = [
    '.library',
    '.room[data-cover="full"]',
    '.room:is([data-role="spectator"], [data-state="preview"])',
  ]
  return topDialog() ?? selectors.map((one) => [...document.querySelectorAll<HTMLElement>(one)].at(-1)).find(Boolean)
}

function run(action: KeyAction, onLeave: () => void): void {
  const within = scope()
  if (action === 'menu') return void dispatchEvent(new Event(MENU_EVENT))
  if (action === 'back') return takeBack() ? undefined : onLeave()
  if (within === undefined) return
  if (action === 'escape') return !within.matches('.room') && takeBack() ? undefined : onLeave()
  if (action === 'ok') return activate(within)
  if (action === 'pageUp' || action === 'pageDown') {
    if (within.matches('.library')) moveFocus(within, action === 'pageUp' ? 'up' : 'down', true)
    return
  }
  isByArrows = true
  moveFocus(within, action)
}

function activate(within: HTMLElement): void {
  const control = focusedControl(within)
  if (control === undefined) moveFocus(within, 'down')
  else if (isTextField(control)) update({ typedField: control })
  else control.click()
}
