// SPDX-License-Identifier: Apache-2.0
// Moves the real focus by gamepad, arrow keys and a TV's remote.

import { GAMEPAD_BUTTONS } from '@nestri/protocol'
import { readGamepad } from '../../room/input/gamepad-layout.ts'
import { physicalGamepads } from '../../room/input/gamepads.ts'
import { type Direction, nearest } from './nearest.ts'

type Action = Direction | 'south' | 'east' | 'menu'

const POLL_MS = 16
const REPEAT_MS = { first: 350, next: 120 }
const STICK_THRESHOLD = 18_000
const DIRECTIONS: readonly Direction[] = ['up', 'down', 'left', 'right']
const KEYS: Readonly<Record<string, Action>> = {
  ArrowUp: 'up',
  ArrowDown: 'down',
  ArrowLeft: 'left',
  ArrowRight: 'right',
  Escape: 'east',
  GoBack: 'east',
}
/** Sent to `window` when both shoulders, Back and Start are pressed. */
export const MENU_EVENT = 'nestri-menu'

export function startNavigation(onBack: () => void): void {
  addEventListener('keydown', (event) => {
    const action = KEYS[event.key]
    if (
      action === undefined ||
      event.altKey ||
      event.metaKey ||
      event.shiftKey ||
      scope() === undefined ||
      isTyping(action)
    )
      return
    event.preventDefault()
    run(action, onBack)
  })
  addEventListener('pointerdown', () => delete document.documentElement.dataset['gamepad'])
  let due = new Map<Action, number>()
  const poll = (): void => {
    const [before, nowMs] = [due, performance.now()]
    due = new Map(heldActions().map((action) => [action, before.get(action) ?? 0]))
    for (const [action, atMs] of due) {
      if (nowMs < atMs) continue
      due.set(action, isDirection(action) ? nowMs + REPEAT_MS[atMs === 0 ? 'first' : 'next'] : Infinity)
      // Browsers draw no focus ring after a script's focus() unless a key was used last.
      document.documentElement.dataset['gamepad'] = ''
      if (document.hasFocus()) run(action, onBack)
    }
    setTimeout(poll, physicalGamepads().some(Boolean) ? POLL_MS : REPEAT_MS.next)
  }
  poll()
}

function heldActions(): Action[] {
  return physicalGamepads().flatMap((gamepad) => {
    if (gamepad === null) return []
    const {
      buttons,
      sticks: [x, y],
    } = readGamepad(gamepad)
    const down: string[] = GAMEPAD_BUTTONS.filter((_, bit) => (buttons & (1 << bit)) !== 0)
    if (['leftShoulder', 'rightShoulder', 'back', 'start'].every((name) => down.includes(name))) return ['menu']
    if (Math.hypot(x, y) > STICK_THRESHOLD)
      down.push(Math.abs(x) > Math.abs(y) ? (x < 0 ? 'left' : 'right') : y < 0 ? 'up' : 'down')
    return ([...DIRECTIONS, 'south', 'east'] as const).filter((name) => down.includes(name))
  })
}

function isDirection(action: Action): action is Direction {
  return DIRECTIONS.some((direction) => direction === action)
}

/** In a field, left and right move the caret until it is at an end. */
function isTyping(action: Action): boolean {
  const field = document.activeElement
  if (!(field instanceof HTMLInputElement)) return false
  return (
    (action === 'left' && field.selectionEnd !== 0) ||
    (action === 'right' && field.selectionStart !== field.value.length)
  )
}

/** What can be navigated. Undefined while a game has the input. */
function scope(): HTMLElement | undefined {
  const selectors = ['dialog[open]', '.library', '.room[data-cover="full"]', '.room[data-role="spectator"]']
  return selectors.map((selector) => [...document.querySelectorAll<HTMLElement>(selector)].at(-1)).find(Boolean)
}

function run(action: Action, onBack: () => void): void {
  const within = scope()
  if (action === 'menu') dispatchEvent(new Event(MENU_EVENT))
  else if (within === undefined) return
  else if (action !== 'east') operate(within, action)
  else if (within instanceof HTMLDialogElement) within.close()
  else onBack()
}

function operate(within: HTMLElement, action: Direction | 'south'): void {
  const controls = [...within.querySelectorAll<HTMLElement>('a[href], button:enabled, input')]
    .map((element) => ({ element, box: element.getBoundingClientRect() }))
    .filter(({ box }) => box.width > 0)
  const current = controls.find(({ element }) => element === document.activeElement)
  if (current !== undefined && action === 'south') return current.element.click()
  const next = current === undefined || action === 'south' ? controls[0] : nearest(current.box, action, controls)
  next?.element.focus({ preventScroll: true })
  next?.element.scrollIntoView({ block: 'nearest' })
  // Text beyond the last control has to be reachable too.
  if (next === undefined && (action === 'up' || action === 'down'))
    (within instanceof HTMLDialogElement ? within : window).scrollBy(
      0,
      (action === 'up' ? -innerHeight : innerHeight) / 3,
    )
}
