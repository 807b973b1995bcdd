// SPDX-License-Identifier: Apache-2.0
// Shows the controls: all of them in a dialog, and the keys over the video when somebody begins to play.

import { el, renderer } from '../../shared/dom.ts'
import { type ControlRow, type ControlSection, controlSections, type ControlsInput, keyRows } from './controls.ts'
import { Switch } from './menu.ts'
import { sheet } from './sheet.ts'

const HINT_MS = 12_000

export class ControlsView {
  readonly dialog: HTMLDialogElement
  readonly hint: HTMLElement = el('dl', { class: 'key-hint' })
  readonly #sections: HTMLElement = el('div')
  readonly #switch: Switch
  readonly #showHint = renderer<ControlRow[]>(this.hint, (rows) => rows.map(row))
  readonly #showSections = renderer<ControlSection[]>(this.#sections, (sections) => sections.flatMap(section))
  #hintUntilMs: number | undefined

  constructor(onKeyboardGamepad: (isOn: boolean) => void) {
    this.#switch = new Switch('Use the keyboard as a gamepad', onKeyboardGamepad)
    this.dialog = sheet('Controls', this.#switch.element, this.#sections)
  }

  show(input: ControlsInput, isPlaying: boolean): void {
    const { keyboard, isTouchDevice, hasGamepad } = input
    const isDue = isPlaying && !isTouchDevice && !hasGamepad && performance.now() < (this.#hintUntilMs ?? Infinity)
    const rows = isDue ? keyRows(input) : []
    if (rows.length > 0) this.#hintUntilMs ??= performance.now() + HINT_MS
    this.#showHint(rows)
    this.#showSections(this.dialog.open ? controlSections(input) : [])
    this.#switch.show(keyboard.canSwitch && !isTouchDevice ? keyboard.isGamepad : undefined)
  }
}

function section({ title, rows, note }: ControlSection): HTMLElement[] {
  return [
    el('h3', { text: title }),
    el('dl', { class: 'key-list' }, ...rows.map(row)),
    el('p', { class: 'menu-hint', text: note ?? '' }),
  ]
}

function row([action, ...inputs]: ControlRow): HTMLElement {
  return el('div', {}, el('dt', { text: action }), el('dd', {}, ...inputs.map((text) => el('kbd', { text }))))
}
