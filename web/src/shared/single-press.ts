// SPDX-License-Identifier: Apache-2.0
// Makes a double click, a double tap or a double Enter act once, for every button, link and form of the page. Buttons
// that send nothing, such as keys and steppers, can still be pressed at any speed.

/** The usual double-click time of desktops. */
const DOUBLE_MS = 500
/** How far apart the two taps of a finger may be. */
const SAME_SPOT_PIXELS = 24
/** Long enough to notice that something has appeared under the pointer. */
const NOTICE_MS = 1_000

interface Press {
  control: Element
  click: MouseEvent
  hasSent: boolean
  /** Its commands that wait for an answer. */
  unanswered: number
}

/** Undefined once there was other input. */
let last: Press | undefined
/** The press on whose behalf code is running. */
let running: Press | undefined
let isMouse = false

/** Call it once. Enter in a field is covered too, because the browser then clicks the form's button. */
export function ignoreDoublePresses(): void {
  const capture = { capture: true }
  addEventListener('pointerdown', ({ pointerType }) => (isMouse = pointerType === 'mouse'), capture)
  addEventListener('input', () => (last = undefined), capture)
  addEventListener('keydown', ({ key }) => (last = key === 'Enter' || key === ' ' ? last : undefined), capture)
  // The second click would also take the focus from the dialog that the first one has opened.
  addEventListener('mousedown', (event) => void (isSecondHalf(event) && event.preventDefault()), capture)
  addEventListener('click', onClick, capture)
}

/**
 * Notes that a command is being sent. If a press has caused it, that button does nothing until `answer` has settled, and
 * until the commands that follow from it have.
 */
export function noteCommand(answer?: Promise<unknown>): void {
  const press = running
  if (press === undefined) return
  press.hasSent = true
  if (answer === undefined) return
  press.unanswered++
  // Unlike `disabled`, this keeps the focus.
  press.control.setAttribute('aria-disabled', 'true')
  const onSettled = (): void => {
    if (--press.unanswered === 0) press.control.removeAttribute('aria-disabled')
    runAs(press)
  }
  answer.then(onSettled, onSettled)
}

/**
 * For a request that appears by itself: a click that was meant for what lay there must not answer it. Its buttons work
 * once they have been in sight for a moment without being pressed.
 */
export function ignoreEarlyPresses(request: Element): void {
  const buttons = [...request.querySelectorAll('button')]
  let timer: ReturnType<typeof setTimeout> | undefined
  const enable = (): void => {
    request.removeEventListener('pointerdown', wait)
    for (const one of buttons) one.removeAttribute('aria-disabled')
  }
  const wait = (): void => {
    clearTimeout(timer)
    timer = setTimeout(enable, NOTICE_MS)
  }
  for (const one of buttons) one.setAttribute('aria-disabled', 'true')
  request.addEventListener('pointerdown', wait)
  wait()
}

function onClick(click: MouseEvent): void {
  const control = controlOf(click)
  // A handler may click a hidden link or file field itself.
  if (!click.isTrusted && control !== document.activeElement) return
  if (control?.getAttribute('aria-disabled') === 'true' || isSecondHalf(click)) {
    click.preventDefault()
    click.stopImmediatePropagation()
    return
  }
  last = control && { control, click, hasSent: false, unanswered: 0 }
  if (last !== undefined) runAs(last)
}

/** Lasts until the next task, so that it includes the code that awaits an answer. */
function runAs(press: Press): void {
  running = press
  setTimeout(() => (running = running === press ? undefined : running))
}

/** Whether the event would repeat the last press's command, or hit a control that has appeared in its place. */
function isSecondHalf(event: MouseEvent): boolean {
  if (last === undefined) return false
  const { click: first, hasSent } = last
  const control = controlOf(event)
  const isSame = control === last.control
  const isSameSpot = Math.hypot(event.x - first.x, event.y - first.y) < SAME_SPOT_PIXELS
  // Android also counts quick taps on neighbouring keys.
  if (event.detail > 1) return hasSent || (!isSame && (isMouse || isSameSpot))
  if (event.timeStamp - first.timeStamp > DOUBLE_MS) return false
  // Safari does not count taps.
  if (event.detail === 1) return !isMouse && hasSent && isSameSpot
  if (first.detail > 0) return false
  return isSame ? hasSent : event.isTrusted && control?.matches('form [type=submit]') === true
}

function controlOf({ target }: Event): Element | undefined {
  return (target instanceof Element && target.closest('button, a[href]')) || undefined
}
