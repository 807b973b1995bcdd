// SPDX-License-Identifier: Apache-2.0
// The page's Ctrl+Alt shortcuts. All other keys go to the game.

export interface ShortcutActions {
  toggleStats: () => void
  toggleMouseMode: () => void
  releaseInput: () => void
  toggleFullscreen: () => void
  toggleText: () => void
}

const SHORTCUTS: Readonly<Record<string, keyof ShortcutActions>> = {
  KeyS: 'toggleStats',
  KeyM: 'toggleMouseMode',
  KeyQ: 'releaseInput',
  KeyF: 'toggleFullscreen',
  KeyT: 'toggleText',
}

/** Does what the key of this `code` stands for; false where it is none of the page's. */
export function runShortcut(code: string, actions: ShortcutActions): boolean {
  const name = SHORTCUTS[code]
  if (name !== undefined) actions[name]()
  return name !== undefined
}
