// SPDX-License-Identifier: Apache-2.0
// What is printed on this device's keys. Only Chromium says so, and only with HTTPS. Elsewhere the language gives a
// guess, which each key press corrects.

type Stroke = Pick<KeyboardEvent, 'code' | 'key'>

const NAMES: Readonly<Record<string, string>> = {
  ArrowUp: '↑',
  ArrowDown: '↓',
  ArrowLeft: '←',
  ArrowRight: '→',
  Escape: 'Esc',
}
const GUESSES: readonly (readonly [RegExp, Readonly<Record<string, string>>])[] = [
  [/^(de|cs|sk|hu|sl|hr|\w+-CH)\b/i, { KeyZ: 'Y', KeyY: 'Z' }],
  [/^(fr(?!-CA)|nl-BE)\b/i, { KeyQ: 'A', KeyA: 'Q', KeyW: 'Z', KeyZ: 'W', KeyM: ',', Semicolon: 'M' }],
]
const LATIN_LETTER = /^[a-z]$/i
const ASCII_SIGN = /^[!-~]$/

export class KeyLabels {
  readonly #guessed: Readonly<Record<string, string>>
  readonly #known = new Map<string, string>()

  constructor(language: string) {
    this.#guessed = GUESSES.find(([languages]) => languages.test(language))?.[1] ?? {}
  }

  /** Notes what a key types without modifiers. Keyboards for other scripts also carry the US letters, which stay. */
  learn({ code, key }: Stroke): void {
    if (ASCII_SIGN.test(key) && !/^(Digit|Numpad)/.test(code)) this.#known.set(code, key.toUpperCase())
  }

  labelOf(code: string): string {
    const fromCode = code.replace(/^(Key|Digit)/, '').replace(/^(\w+)(Left|Right)$/, '$2 $1')
    return NAMES[code] ?? this.#known.get(code) ?? this.#guessed[code] ?? fromCode
  }

  /** The key of an upper-case letter or a digit. */
  codeOf(sign: string): string {
    const moved = [...this.#known.keys(), ...Object.keys(this.#guessed)].find((code) => this.labelOf(code) === sign)
    return moved ?? `${LATIN_LETTER.test(sign) ? 'Key' : 'Digit'}${sign}`
  }

  /** A shortcut's letter in upper case: the Latin letter typed, else the key's own sign, else that of a US keyboard. */
  letterOf({ code, key }: Stroke): string {
    return LATIN_LETTER.test(key) ? key.toUpperCase() : (this.#known.get(code) ?? code.replace(/^Key/, ''))
  }
}

/** Labels that follow this device's keyboard until `signal` aborts. */
export function watchKeyLabels(signal: AbortSignal): KeyLabels {
  const labels = new KeyLabels(navigator.language)
  const { keyboard } = navigator as { keyboard?: { getLayoutMap?: () => Promise<ReadonlyMap<string, string>> } | null }
  const learnAll = (layout: ReadonlyMap<string, string>): void => {
    for (const [code, key] of layout) labels.learn({ code, key })
  }
  // A frame's permissions policy may refuse it.
  keyboard?.getLayoutMap?.().then(learnAll, () => undefined)
  const onKey = (event: KeyboardEvent): void => {
    // Autofill sends key events that are no KeyboardEvent.
    if (!(event instanceof KeyboardEvent)) return
    if (!['Control', 'Alt', 'AltGraph', 'Shift', 'Meta'].some((name) => event.getModifierState(name)))
      labels.learn(event)
  }
  addEventListener('keydown', onKey, { capture: true, signal })
  return labels
}
