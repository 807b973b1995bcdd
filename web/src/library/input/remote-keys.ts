// SPDX-License-Identifier: Apache-2.0
// What the keys of a TV's remote and of a keyboard mean to the library. Pure.

import type { Direction } from './nearest.ts'

/** `back` is a remote's alone, and never reaches a game. `escape` and `menu` count only if no game takes them. */
export type KeyAction = Direction | 'ok' | 'back' | 'escape' | 'menu' | 'pageUp' | 'pageDown'

const BY_NAME: ReadonlyMap<string, KeyAction> = new Map([
  ['ArrowUp', 'up'],
  ['ArrowDown', 'down'],
  ['ArrowLeft', 'left'],
  ['ArrowRight', 'right'],
  ['Enter', 'ok'],
  ['Escape', 'escape'],
  ['GoBack', 'back'],
  ['BrowserBack', 'back'],
  ['XF86Back', 'back'],
  ['ContextMenu', 'menu'],
  ['PageUp', 'pageUp'],
  ['PageDown', 'pageDown'],
  ['ChannelUp', 'pageUp'],
  ['ChannelDown', 'pageDown'],
])
/** Some TVs give a key only a number. Back is 4 on Fire TV, 461 on webOS and 10009 on Tizen. */
const BY_NUMBER: ReadonlyMap<number, KeyAction> = new Map([
  [4, 'back'],
  [13, 'ok'],
  [37, 'left'],
  [38, 'up'],
  [39, 'right'],
  [40, 'down'],
  [461, 'back'],
  [10_009, 'back'],
])

/** Undefined for a key that has no meaning here. */
export function actionOf(
  { key, code, keyCode }: { key: string; code: string; keyCode: number },
  { userAgent, isInField }: { userAgent: string; isInField: boolean },
): KeyAction | undefined {
  // Hisense's remotes send Backspace for Back.
  if (key === 'Backspace' && /vidaa/i.test(userAgent) && !isInField) return 'back'
  // A keyboard's key has a position.
  if (key === 'Escape' && code === '') return 'back'
  return BY_NUMBER.get(keyCode) ?? BY_NAME.get(key)
}
