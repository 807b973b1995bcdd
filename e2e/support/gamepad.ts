// SPDX-License-Identifier: Apache-2.0
// A gamepad that a test or bench plays: browsers without a screen have none. Everything behind `getGamepads` is real.

import { waitFor } from '@nestri/runtime'
import type { Page } from 'playwright-core'

interface Played {
  press: (button: number, isDown: boolean) => number
  tilt: (axis: number, value: number) => void
  rumbles: Rumble[]
}

/** What a game asked of the pad. */
export interface Rumble {
  strongMagnitude: number
  weakMagnitude: number
}

/** Runs in the page, from its start or later: gives it one pad in the standard layout. */
export function plugInGamepad(): void {
  const rumbles: Rumble[] = []
  const pad = {
    index: 0,
    connected: true,
    mapping: 'standard',
    axes: [0, 0, 0, 0],
    buttons: Array.from({ length: 17 }, () => ({ pressed: false, value: 0 })),
    vibrationActuator: {
      playEffect: (_: string, effect: Rumble) => {
        rumbles.push(effect)
        return Promise.resolve('complete')
      },
      reset: () => Promise.resolve('complete'),
    },
  }
  navigator.getGamepads = () => [pad as unknown as Gamepad]
  const played: Played = {
    press: (button, isDown) => {
      pad.buttons[button] = { pressed: isDown, value: isDown ? 1 : 0 }
      return performance.timeOrigin + performance.now()
    },
    tilt: (axis, value) => {
      pad.axes[axis] = value
    },
    rumbles,
  }
  Object.assign(window, { played })
  const notify = (): boolean => dispatchEvent(new Event('gamepadconnected'))
  if (document.readyState === 'complete') notify()
  else addEventListener('load', notify)
}

/** Presses or releases a button, by its place in the standard layout. Returns when, in Unix ms. */
export async function pressGamepad(page: Page, button: number, isDown: boolean): Promise<number> {
  return await page.evaluate(([which, down]) => (window as unknown as { played: Played }).played.press(which, down), [
    button,
    isDown,
  ] as const)
}

/** Presses a button again and again until `hasEffect`. */
export async function pressUntil(
  page: Page,
  button: number,
  what: string,
  hasEffect: () => Promise<boolean>,
): Promise<void> {
  let isDown = false
  const press = async (): Promise<boolean> => {
    isDown = !isDown
    await pressGamepad(page, button, isDown)
    return await hasEffect()
  }
  await waitFor(press, { what, deadlineMs: 30_000, everyMs: 100 })
  await pressGamepad(page, button, false)
}

/** Moves an axis of the standard layout to -1..1. */
export async function tiltGamepad(page: Page, axis: number, value: number): Promise<void> {
  await page.evaluate(([which, to]) => (window as unknown as { played: Played }).played.tilt(which, to), [
    axis,
    value,
  ] as const)
}

export async function rumblesOf(page: Page): Promise<Rumble[]> {
  return await page.evaluate(() => (window as unknown as { played: Played }).played.rumbles)
}

/** A shell command that prints the events of a room's gamepad, once that is plugged in. */
export function evtestCommand(pad: number | string): string {
  const node = `/dev/input/event${pad}`
  // A node exists a moment before it can be opened, and evtest tries only once.
  return `until true 2>/dev/null <${node}; do sleep 0.1; done; exec stdbuf -oL evtest ${node}`
}
