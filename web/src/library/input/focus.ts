// SPDX-License-Identifier: Apache-2.0
// Moves the real focus between the controls of a screen or dialog, and scrolls to text that has none.

import { type Direction, nearest } from './nearest.ts'

const CONTROLS = 'a[href], button:enabled, input, textarea, summary'
/** Of the screen's height. */
const PAGE_SHARE = 0.6

interface Control {
  element: HTMLElement
  box: DOMRect
}

/** The control that has the focus, if it is one of `within`. */
export function focusedControl(within: HTMLElement): HTMLElement | undefined {
  return controlsOf(within).find(hasFocus)?.element
}

/** Moves to the next control, or with `isPage` by most of a screen. Without a focused control, it takes the first. */
export function moveFocus(within: HTMLElement, direction: Direction, isPage = false): void {
  const controls = controlsOf(within)
  const current = controls.find(hasFocus)
  if (current === undefined) return focus(controls[0])
  if (!current.element.matches(CONTROLS) && scroll(current.element, direction)) return
  let next = nearest(current.box, direction, controls)
  while (isPage && next !== undefined && Math.abs(next.box.top - current.box.top) < innerHeight * PAGE_SHARE) {
    const further = nearest(next.box, direction, controls)
    if (further === undefined) break
    next = further
  }
  if (next !== undefined) focus(next)
  // Text beyond the last control has to be reachable too.
  else if (direction === 'up' || direction === 'down')
    scroll(within instanceof HTMLDialogElement ? within : document.documentElement, direction)
}

/** A list that scrolls counts as a control, because nothing else would show its end. */
function controlsOf(within: HTMLElement): Control[] {
  const scrolls = (one: HTMLElement): boolean =>
    one.scrollHeight > one.clientHeight || one.scrollWidth > one.clientWidth
  return [...within.querySelectorAll<HTMLElement>(`${CONTROLS}, [tabindex="0"]:not(.stage)`)]
    .filter((element) => element.matches(CONTROLS) || scrolls(element))
    .map((element) => ({ element, box: element.getBoundingClientRect() }))
    .filter(({ box }) => box.width > 0)
}

function hasFocus({ element }: Control): boolean {
  return element === document.activeElement
}

function focus(control: Control | undefined): void {
  control?.element.focus({ preventScroll: true })
  control?.element.scrollIntoView({ block: 'nearest' })
}

/** False if it is at that end already. */
function scroll(element: HTMLElement, direction: Direction): boolean {
  const [axis, size] =
    direction === 'up' || direction === 'down'
      ? (['scrollTop', element.clientHeight] as const)
      : (['scrollLeft', element.clientWidth] as const)
  const before = element[axis]
  element[axis] += (direction === 'up' || direction === 'left' ? -size : size) / 3
  return element[axis] !== before
}
