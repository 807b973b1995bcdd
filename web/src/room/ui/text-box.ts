// SPDX-License-Identifier: Apache-2.0
// A text field for typing or pasting text into the game, in any script, with a physical or on-screen keyboard.

import { button, el } from '../../shared/dom.ts'

export interface TextBoxHandlers {
  /** The text goes to the game; `enters`: with the Enter key behind it. */
  onText: (text: string, enters: boolean) => void
  onClosed: () => void
}

export class TextBox {
  readonly element: HTMLFormElement
  readonly #input: HTMLInputElement = el('input', {
    class: 'text-input',
    attributes: { type: 'text', 'aria-label': 'Text for the game', placeholder: 'Type or paste', autocomplete: 'off' },
  })
  readonly #onClosed: () => void

  constructor({ onText, onClosed }: TextBoxHandlers) {
    this.#onClosed = onClosed
    const send = (enters: boolean): void => {
      onText(this.#input.value, enters)
      this.close()
    }
    this.element = el(
      'form',
      { class: 'text-box', attributes: { hidden: '' } },
      this.#input,
      button('Type', () => send(false), { class: 'button small' }),
      el('button', { class: 'button small primary', text: 'Type and press Enter', attributes: { type: 'submit' } }),
    )
    this.element.addEventListener('submit', (event) => {
      event.preventDefault()
      send(true)
    })
    this.element.addEventListener('keydown', (event) => {
      if (event.key === 'Escape') this.close()
    })
  }

  get isOpen(): boolean {
    return !this.element.hidden
  }

  open(): void {
    this.element.hidden = false
    this.#input.value = ''
    this.#input.focus()
  }

  close(): void {
    if (!this.isOpen) return
    this.element.hidden = true
    this.#onClosed()
  }
}
