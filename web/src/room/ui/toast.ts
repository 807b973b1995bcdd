// SPDX-License-Identifier: Apache-2.0
// Short notifications that disappear automatically.

import { el, setText } from '../../shared/dom.ts'

const TOAST_MS = 5_000

/** One line over the picture; a new note replaces the one before. */
export class Toast {
  readonly element: HTMLElement = el('p', { class: 'note', attributes: { role: 'status' } })
  #timer: ReturnType<typeof setTimeout> | undefined

  show(text: string, durationMs: number = TOAST_MS): void {
    setText(this.element, text)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => setText(this.element, ''), durationMs)
  }
}
