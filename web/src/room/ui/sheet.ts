// SPDX-License-Identifier: Apache-2.0
// A modal dialog over the game.

import { button, el } from '../../shared/dom.ts'

export function sheet(title: string, ...content: HTMLElement[]): HTMLDialogElement {
  const dialog = el('dialog', { class: 'sheet', attributes: { 'aria-label': title } })
  const done = button('Done', () => dialog.close(), { class: 'button small primary' })
  dialog.append(el('div', { class: 'sheet-head' }, el('h2', { text: title }), done), ...content)
  return dialog
}
