// SPDX-License-Identifier: Apache-2.0
// A field for typing or pasting text into the game, in any script, and the keys that a phone's keyboard lacks.

import { button, el } from '../../shared/dom.ts'
import type { InputSender } from '../input/input-sender.ts'
import { evdevKey, KEY_ENTER } from '../input/keymap.ts'

type Key = readonly [code: string, label: string, symbol?: string]

const KEYS: readonly Key[] = [
  ['Escape', 'Esc'],
  ['Tab', 'Tab'],
  ['ArrowLeft', 'Left arrow', '←'],
  ['ArrowUp', 'Up arrow', '↑'],
  ['ArrowDown', 'Down arrow', '↓'],
  ['ArrowRight', 'Right arrow', '→'],
  ['Backspace', 'Backspace', '⌫'],
  ['Delete', 'Del'],
  ['Space', 'Space'],
  ['Enter', 'Enter'],
]
const FUNCTION_KEYS = Array.from({ length: 12 }, (_, i): Key => [`F${i + 1}`, `F${i + 1}`])
const MODIFIERS: readonly Key[] = [
  ['ControlLeft', 'Ctrl'],
  ['AltLeft', 'Alt'],
  ['ShiftLeft', 'Shift'],
]
/** Games that poll the keyboard once a frame miss a shorter press. */
const PRESS_MS = 60

export class TextBox {
  readonly element: HTMLFormElement
  readonly #input: HTMLInputElement = el('input', {
    class: 'text-input',
    attributes: {
      type: 'text',
      'aria-label': 'Text for the game',
      placeholder: 'Type or paste',
      autocomplete: 'off',
      autocapitalize: 'off',
    },
  })
  /** The modifiers that apply to the next key. */
  readonly #latched = new Map<string, HTMLElement>()
  readonly #sender: InputSender
  readonly #codeOf: (letter: string) => string
  readonly #onClosed: () => void
  #endPress: (() => void) | undefined

  /** `codeOf` finds the key of a letter or digit. */
  constructor(sender: InputSender, codeOf: (letter: string) => string, onClosed: () => void) {
    this.#sender = sender
    this.#codeOf = codeOf
    this.#onClosed = onClosed
    this.element = el(
      'form',
      { class: 'text-box', attributes: { 'aria-label': 'Keyboard', hidden: '' } },
      this.#input,
      button('Type', () => this.#type(), { class: 'button small primary' }),
      button('Close', () => this.close(), { class: 'button small' }),
      this.#keyRow(),
    )
    this.element.addEventListener('submit', (event) => {
      event.preventDefault()
      this.#type()
      for (const pressed of [true, false]) sender.key(KEY_ENTER, pressed)
      this.close()
    })
    this.element.addEventListener('keydown', ({ key }) => {
      if (key === 'Escape') this.close()
      if (key === 'Backspace' && this.#input.value === '') this.#press('Backspace')
    })
    // The field keeps the focus, or a phone would hide its keyboard at each key.
    this.element.addEventListener('mousedown', (event) => {
      if (event.target !== this.#input) event.preventDefault()
    })
    this.#input.addEventListener('input', () => this.#pressShortcut())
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
    this.#unlatch()
    this.element.hidden = true
    this.#onClosed()
  }

  /** Fn exchanges the keys for F1 to F12, because a phone has no room for both. */
  #keyRow(): HTMLElement {
    const plain = (key: Key): HTMLElement => keyButton(key, () => this.#press(key[0]))
    const modifiers = MODIFIERS.map((key) => keyButton(key, (element) => this.#latch(key[0], element)))
    const [first, second] = [[...KEYS.map(plain), ...modifiers], FUNCTION_KEYS.map(plain)]
    const fn = keyButton(['', 'Fn'], (element) => {
      for (const key of [...first, ...second]) key.hidden = !key.hidden
      element.setAttribute('aria-pressed', String(first[0]?.hidden))
    })
    for (const key of second) key.hidden = true
    for (const key of [...modifiers, fn]) key.setAttribute('aria-pressed', 'false')
    return el('div', { class: 'text-keys' }, ...first, ...second, fn)
  }

  #type(): void {
    this.#endPress?.()
    this.#sender.text(this.#input.value)
    this.#input.value = ''
  }

  /** A letter after a modifier is a shortcut, such as Ctrl+A. */
  #pressShortcut(): void {
    const { value } = this.#input
    if (this.#latched.size === 0 || !/^[a-z\d]$/i.test(value)) return
    this.#input.value = ''
    this.#press(this.#codeOf(value.toUpperCase()))
  }

  /** Text that waits in the field goes first. */
  #press(code: string): void {
    this.#type()
    const keys = [...this.#latched.keys(), code].flatMap((name) => evdevKey(name) ?? [])
    this.#unlatch()
    for (const key of keys) this.#sender.key(key, true)
    const timer = setTimeout(() => this.#endPress?.(), PRESS_MS)
    this.#endPress = () => {
      clearTimeout(timer)
      this.#endPress = undefined
      for (const key of keys) this.#sender.key(key, false)
    }
  }

  #latch(code: string, element: HTMLElement): void {
    this.#type()
    if (!this.#latched.delete(code)) this.#latched.set(code, element)
    element.setAttribute('aria-pressed', String(this.#latched.has(code)))
  }

  #unlatch(): void {
    for (const element of this.#latched.values()) element.setAttribute('aria-pressed', 'false')
    this.#latched.clear()
  }
}

function keyButton([, label, symbol = label]: Key, onPress: (element: HTMLElement) => void): HTMLElement {
  const element = button(symbol, () => onPress(element), {
    class: 'button text-key',
    attributes: { 'aria-label': label },
  })
  return element
}
