// SPDX-License-Identifier: Apache-2.0
// Shares the clipboard between the player and the room, once the player has agreed. Ctrl+V can be an ordinary key
// combination in a game, so no clipboard content is sent without that consent.

import { MAX_CLIPBOARD_BYTES, MAX_TEXT_BYTES } from '@nestri/protocol'
import { copyText } from '../../shared/copy-text.ts'
import { button, el } from '../../shared/dom.ts'
import type { Clock } from './input-sender.ts'
import { remember, remembered } from '../../shared/storage.ts'

export interface SharedClipboardOptions {
  /** Aborts when the room is closed. */
  signal: AbortSignal
  /** Whether the room shares its clipboard, and we have its keyboard. */
  isOpen: () => boolean
  /** Sends a part of a text; false = the channel is full. */
  send: (text: string, more: boolean) => boolean
  clock: Clock
  onNote: (text: string) => void
  onChange: () => void
}

const PREFERENCE_KEY = 'nestri:clipboard'
/** Browsers tell what is pasted within a moment of the key, or never. */
const PASTE_MS = 100
const RETRY_MS = 20
/** Copying in a game's chat takes a moment: text that comes so soon after Ctrl+C or Ctrl+X is what was asked for. */
const COPY_MS = 2_000

export class SharedClipboard {
  /** Asks once; over the picture. */
  readonly question: HTMLElement
  readonly #options: SharedClipboardOptions
  #preference = remembered(PREFERENCE_KEY)
  #copiedAtMs = Number.NEGATIVE_INFINITY
  /** What was copied in the room last, as long as it is not on the player's own clipboard. */
  #waiting: string | undefined
  /** Ctrl+V was pressed: goes on when the text is in the room. */
  #onPasted: (() => void) | undefined

  constructor(options: SharedClipboardOptions) {
    this.#options = options
    this.question = el(
      'div',
      { class: 'ask', attributes: { hidden: '' } },
      el('span', { text: 'Copy and paste between this device and the room? You can also answer under F10, Settings.' }),
      button('Share the clipboard', () => this.share(true), { class: 'button small primary' }),
      button('No', () => this.share(false), { class: 'button small' }),
    )
    document.addEventListener('paste', (event) => this.#onPaste(event), { signal: options.signal })
  }

  /** Undefined = not asked yet, or the room shares none. */
  get isShared(): boolean | undefined {
    return this.#options.isOpen() ? this.#preference === 'yes' : undefined
  }

  /** Text of the room that the browser did not let us copy without a click. */
  get waiting(): string | undefined {
    return this.isShared === true ? this.#waiting : undefined
  }

  share(enabled: boolean): void {
    this.#preference = enabled ? 'yes' : 'no'
    remember(PREFERENCE_KEY, this.#preference)
    this.question.hidden = true
    if (enabled && this.#waiting !== undefined) void this.take()
    this.#options.onChange()
  }

  /** The player pressed Ctrl+V: `press` does the same in the room, once it has the text. False = it is a key like any other. */
  paste(press: () => void): boolean {
    if (!this.#options.isOpen()) return false
    if (this.#preference !== 'yes') {
      this.#ask()
      return false
    }
    this.#onPasted?.()
    const cancel = this.#options.clock.after(PASTE_MS, () => this.#onPasted?.())
    this.#onPasted = () => {
      this.#onPasted = undefined
      cancel()
      press()
    }
    return true
  }

  /** The player pressed Ctrl+C or Ctrl+X. */
  expect(): void {
    this.#copiedAtMs = this.#options.clock.nowMs()
  }

  /** A program in the room has copied text. */
  copied(text: string): void {
    if (!this.#options.isOpen() || this.#preference === 'no') return
    this.#waiting = text
    if (this.#preference === 'yes') void this.take()
    else if (this.#options.clock.nowMs() - this.#copiedAtMs < COPY_MS) this.#ask()
  }

  /** Puts what was copied in the room on the player's own clipboard. */
  async take(): Promise<void> {
    const text = this.#waiting
    if (text !== undefined && document.hasFocus() && (await copyText(text))) this.#waiting = undefined
    this.#options.onChange()
  }

  #ask(): void {
    if (this.#preference === undefined) this.question.hidden = false
  }

  #onPaste(event: ClipboardEvent): void {
    const onPasted = this.#onPasted
    if (onPasted === undefined) return
    event.preventDefault()
    this.#onPasted = undefined
    void this.#sendText(event.clipboardData?.getData('text/plain') ?? '').then(onPasted)
  }

  /** Brings a text to the room's clipboard. */
  async #sendText(text: string): Promise<void> {
    const { send, onNote } = this.#options
    if (text === '') return
    if (new TextEncoder().encode(text).length > MAX_CLIPBOARD_BYTES) {
      onNote(`The text is too long to paste into the room: the limit is ${MAX_CLIPBOARD_BYTES / 1024} KB.`)
      return
    }
    // A character has four bytes at most; one that two halves make is never cut.
    const parts = text.match(new RegExp(`.{1,${MAX_TEXT_BYTES / 4}}`, 'gsu')) ?? []
    for (const [i, part] of parts.entries()) {
      while (!send(part, i < parts.length - 1)) {
        if (!this.#options.isOpen()) return
        await new Promise<void>((resolve) => this.#options.clock.after(RETRY_MS, resolve))
      }
    }
  }
}
