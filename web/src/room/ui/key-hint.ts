// SPDX-License-Identifier: Apache-2.0
// Shows the keys over the video when somebody begins to play.

import { el, renderer } from '../../shared/dom.ts'
import { type ControlRow, type ControlsInput, keyRows } from './controls.ts'

const HINT_MS = 12_000

export class KeyHint {
  readonly element: HTMLElement = el('dl', { class: 'key-hint' })
  readonly #show = renderer<ControlRow[]>(this.element, (rows) => rows.map(row))
  #untilMs: number | undefined

  show(input: ControlsInput, isPlaying: boolean): void {
    const { isTouchDevice, hasGamepad } = input
    const isDue = isPlaying && !isTouchDevice && !hasGamepad && performance.now() < (this.#untilMs ?? Infinity)
    const rows = isDue ? keyRows(input) : []
    if (rows.length > 0) this.#untilMs ??= performance.now() + HINT_MS
    this.#show(rows)
  }
}

function row([action, ...inputs]: ControlRow): HTMLElement {
  return el('div', {}, el('dt', { text: action }), el('dd', {}, ...inputs.map((text) => el('kbd', { text }))))
}
