// SPDX-License-Identifier: Apache-2.0
// The page's Ctrl+Alt shortcuts. All other keys go to the game.

export interface ShortcutActions {
  toggleStats: () => void
  toggleMouseMode: () => void
  releaseInput: () => void
  toggleFullscreen: () => void
  toggleText: () => void
  showControls: () => void
}

const SHORTCUTS: Readonly<Record<string, keyof ShortcutActions>> = {
  S: 'toggleStats',
  M: 'toggleMouseMode',
  Q: 'releaseInput',
  F: 'toggleFullscreen',
  T: 'toggleText',
  C: 'showControls',
}

/** Does what an upper-case letter stands for; false if it is none of the page's. */
export function runShortcut(letter: string, actions: ShortcutActions): boolean {
  const name = SHORTCUTS[letter]
  if (name !== undefined) actions[name]()
  return name !== undefined
}
