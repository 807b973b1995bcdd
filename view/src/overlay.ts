// SPDX-License-Identifier: Apache-2.0
// The text shown over the video, and the toggles behind the shortcuts. Notices are also printed to the terminal.

import type { VideoLayout } from '@nestri/protocol'
import { printable } from '@nestri/runtime'
import type { InputRules } from './window/contract.ts'
import type { Switches } from './config.ts'
import type { SupervisedWindow } from './supervised-window.ts'
import { shortcutLines, SHORTCUTS_BY_LETTER } from './shortcuts.ts'
import { formatNotification } from './messages.ts'

const NOTE_MS = 5_000

/** What a switch says when it is off, and when it is on. Others are seen. */
const SWITCHED: Partial<Record<keyof Switches, readonly [string, string]>> = {
  mouse: ['The mouse points, as on a desktop.', 'The mouse looks around, as in a game.'],
  mute: ['Sound is on.', 'Sound is off.'],
  clipboard: ['The clipboard is not shared.', 'The clipboard is shared.'],
  microphone: ['The microphone is off.', 'The microphone is on.'],
}

export interface Content {
  title: string
  notice: readonly string[]
  /** Dark modules by row, below this notice. */
  qrCode?: readonly (readonly boolean[])[] | undefined
  statistics: readonly string[]
  layout?: VideoLayout | undefined
  /** What the room allows this player. */
  rights: Omit<InputRules, 'relative' | 'shortcuts'>
}

export const NO_RIGHTS: Content['rights'] = {
  viewer: '',
  seated: false,
  keys: false,
  clipboard: false,
  microphone: false,
  screen: false,
}

export class Overlay {
  readonly #window: SupervisedWindow
  readonly #switches: Switches
  readonly #print: (line: string) => void
  #content: Content = {
    title: 'Nestri',
    notice: [],
    statistics: [],
    rights: NO_RIGHTS,
  }
  #isFinished = false
  readonly #notes: string[] = []

  constructor(window: SupervisedWindow, switches: Switches, print: (line: string) => void) {
    this.#window = window
    this.#switches = switches
    this.#print = (line) => print(printable(line))
    window.on('event', (event) => {
      if (event.type !== 'notification') return
      if (event.what === 'shortcut' && event.text in switches) this.#toggle(event.text as keyof Switches)
      else this.note(formatNotification(event.what, event.text))
    })
  }

  show(change: Partial<Content> = {}): void {
    if (this.#isFinished) return
    const before = this.#content.notice[0]
    this.#content = { ...this.#content, ...(change.notice && { qrCode: undefined }), ...change }
    const { title, statistics, rights, qrCode, layout } = this.#content
    const notice = this.#content.notice.filter((line) => line !== '')
    if (notice[0] !== before) for (const line of notice) this.#print(line)
    const { fullscreen, mute, stats, help, mouse } = this.#switches
    const microphone = rights.microphone && this.#switches.microphone
    const clipboard = rights.clipboard && this.#switches.clipboard
    const table = help ? shortcutLines() : stats ? statistics : []
    const texts = {
      title: microphone ? `${title} (microphone on)` : title,
      notice: notice.join('\n') + (qrCode === undefined ? '' : `\f${qrCode.flat().map(Number).join('')}`),
      note: this.#notes.slice(-3).join('\n'),
      table: table.join('\n'),
    }
    this.#window.set({ type: 'surface', surface: { ...texts, fullscreen, muted: mute, layout } })
    this.#window.set({
      type: 'input',
      rules: { ...rights, microphone, clipboard, relative: mouse, shortcuts: SHORTCUTS_BY_LETTER },
    })
  }

  /** The last that it shows. The terminal is told by whoever ends the program. */
  finish(notice: readonly string[]): void {
    this.#content = { ...this.#content, notice, qrCode: undefined }
    this.show()
    this.#isFinished = true
  }

  /** Says something for a moment. */
  note(text: string | undefined): void {
    if (text === undefined || this.#isFinished) return
    this.#print(text)
    this.#notes.push(text)
    setTimeout(() => {
      this.#notes.shift()
      this.show()
    }, NOTE_MS)
    this.show()
  }

  #toggle(name: keyof Switches): void {
    const isOn = !this.#switches[name]
    if (isOn && (name === 'clipboard' || name === 'microphone') && !this.#content.rights[name]) {
      this.note(`The ${name} is not allowed: the room's host must enable it, and you need a seat.`)
      return
    }
    this.#switches[name] = isOn
    this.note(SWITCHED[name]?.[Number(isOn)])
    this.show()
  }
}
