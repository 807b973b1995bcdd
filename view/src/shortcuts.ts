// SPDX-License-Identifier: Apache-2.0
// The window's shortcuts, all with Ctrl and left Alt. They match those of the web page.

export const SHORTCUTS = {
  'let-go': ['q', 'give mouse and keyboard back'],
  leave: ['x', 'leave'],
  fullscreen: ['f', 'full screen'],
  stats: ['s', 'statistics'],
  mouse: ['m', 'mouse for games or for desktops'],
  mute: ['u', 'mute'],
  screenshot: ['p', 'save a screenshot'],
  clipboard: ['c', 'share the clipboard'],
  microphone: ['v', 'microphone'],
  join: ['j', 'ask for a seat, or wake the room'],
  give: ['g', 'give up the seat, to whoever asks'],
  lend: ['k', 'lend keyboard and mouse'],
  trust: ['y', 'trust a certificate'],
  help: ['h', 'this list'],
} as const

export type Shortcut = keyof typeof SHORTCUTS

export function keysOf(name: Shortcut): string {
  return `Ctrl+Alt+${SHORTCUTS[name][0].toUpperCase()}`
}

/** One line for each, with a tab. */
export function shortcutLines(): string[] {
  return (Object.keys(SHORTCUTS) as Shortcut[]).map((name) => `${keysOf(name)}\t${SHORTCUTS[name][1]}`)
}

export const SHORTCUTS_BY_LETTER: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(SHORTCUTS).map(([name, [letter]]) => [letter, name]),
)
