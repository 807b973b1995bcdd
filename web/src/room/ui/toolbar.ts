// SPDX-License-Identifier: Apache-2.0
// The control bar below the video, and the card that appears when the mouse is released.

import { button, el, setText } from '../../shared/dom.ts'
import { icon, type IconName, logo } from '../../shared/icons.ts'

/** How the mouse plays: `captured` = relative motion under pointer lock, `free` = the pointer's own position. */
export type MouseMode = 'captured' | 'free'

export interface ToolbarHandlers {
  /** Set in a session of the library. */
  onSession: (() => void) | undefined
  onMute(): void
  onVolume(volume: number): void
  onMouseMode(): void
  onMouseSpeed(speed: number): void
  onText(): void
  onTouchGamepad(): void
  onControls(): void
  onStats(): void
  onFullscreen(): void
  onMenu(): void
  onResume(): void
  onSendEscape(): void
}

/** What the bar shows. */
export interface ToolbarState {
  room: string
  live: boolean
  viewers: number | undefined
  muted: boolean
  volume: number
  mouseMode: MouseMode | undefined
  mouseSpeed: number
  /** Whether the gamepad on the screen is shown; undefined where none can be. */
  touchGamepad: boolean | undefined
  /** Whether the player has a seat. */
  plays: boolean
  isTouchDevice: boolean
  /** False on a page that is only a gamepad. */
  hasMedia: boolean
  /** Whether the text box is open; undefined if this page may not type. */
  text: boolean | undefined
  stats: boolean
  menu: boolean
  fullscreen: boolean | undefined
  /** The player may play but does not: the seat is new, or mouse and keyboard were let go. */
  released: 'seat' | 'free' | undefined
  /** Whether Esc would reach the game in full screen. */
  keyboardLock: boolean
}

/** Bars and card; the caller places them. */
export class Toolbar {
  readonly top: HTMLElement
  readonly controls: HTMLElement
  readonly card: HTMLElement
  readonly #room: HTMLElement = el('span', { class: 'top-room' })
  readonly #viewers: HTMLElement = el('span', { class: 'top-viewers' })
  readonly #mute: HTMLButtonElement
  readonly #volume: HTMLInputElement
  readonly #mouse: HTMLButtonElement
  readonly #text: HTMLButtonElement
  readonly #touchGamepad: HTMLButtonElement
  readonly #help: HTMLButtonElement
  readonly #speed: HTMLInputElement
  readonly #stats: HTMLButtonElement
  readonly #fullscreen: HTMLButtonElement
  readonly #menu: HTMLButtonElement
  readonly #cardTitle: HTMLElement = el('h2')
  readonly #cardHint: HTMLElement = el('p', { class: 'card-hint' })
  readonly #cardFullscreen: HTMLButtonElement

  constructor(badge: HTMLElement, handlers: ToolbarHandlers) {
    this.top = this.#makeTop(badge, handlers.onSession)
    this.#mute = tool(() => handlers.onMute())
    this.#volume = el('input', {
      class: 'volume',
      attributes: { type: 'range', min: '0', max: '1', step: '0.05', value: '1', 'aria-label': 'Volume' },
    })
    this.#volume.addEventListener('input', () => handlers.onVolume(this.#volume.valueAsNumber))
    this.#mouse = tool(() => handlers.onMouseMode())
    this.#text = tool(() => handlers.onText())
    this.#touchGamepad = tool(() => handlers.onTouchGamepad())
    this.#help = tool(() => handlers.onControls())
    this.#stats = tool(() => handlers.onStats())
    this.#fullscreen = tool(() => handlers.onFullscreen())
    this.#menu = tool(() => handlers.onMenu())
    this.controls = el(
      'div',
      { class: 'tools' },
      this.#mute,
      this.#volume,
      this.#mouse,
      this.#touchGamepad,
      this.#text,
      this.#help,
      this.#stats,
      this.#fullscreen,
      this.#menu,
    )
    // Steps of a quarter of an octave: twice as fast is as far from the middle as half as fast.
    this.#speed = el('input', { class: 'volume', attributes: { type: 'range', min: '-2', max: '2', step: '0.25' } })
    this.#speed.addEventListener('input', () => handlers.onMouseSpeed(2 ** this.#speed.valueAsNumber))
    this.#cardFullscreen = button('Full screen', () => handlers.onFullscreen())
    this.card = el(
      'section',
      { class: 'card', attributes: { 'aria-label': 'Game input is paused', hidden: '' } },
      this.#cardTitle,
      el('p', { text: 'The game goes on, but it gets no input from you.' }),
      el(
        'div',
        { class: 'card-actions' },
        button('Play on', () => handlers.onResume(), { class: 'button primary' }),
        button('Show controls', () => handlers.onControls()),
        this.#cardFullscreen,
        button('Send Esc', () => handlers.onSendEscape()),
      ),
      el('label', { class: 'card-speed' }, 'Mouse speed', this.#speed),
      this.#cardHint,
    )
  }

  show(state: ToolbarState): void {
    setText(this.#room, state.room)
    setText(this.#viewers, viewersText(state.viewers))
    this.top.dataset['live'] = String(state.live)
    label(this.#mute, state.muted ? 'muted' : 'sound', state.muted ? 'Unmute' : 'Mute', state.muted)
    this.#volume.value = String(state.muted ? 0 : state.volume)
    for (const element of [this.#mute, this.#stats, this.#menu]) element.hidden = !state.hasMedia
    // On a gamepad the logo lies beside a shoulder button, and a slip of the thumb must not leave the game.
    this.top.querySelector('.brand')?.toggleAttribute('inert', !state.hasMedia)
    // Phones have buttons for it, and an iPhone ignores a page's volume.
    this.#volume.hidden = !state.hasMedia || state.isTouchDevice
    this.#showTools(state)
    this.#showCard(state)
  }

  #makeTop(badge: HTMLElement, onSession: ToolbarHandlers['onSession']): HTMLElement {
    const home = onSession ? 'Nestri, library' : 'Nestri, all rooms'
    return el(
      'header',
      { class: 'top' },
      el(
        'a',
        { class: 'brand', attributes: { href: './', 'aria-label': home } },
        logo(),
        el('span', { text: 'Nestri' }),
      ),
      el('span', { class: 'top-live', text: 'Live' }),
      this.#room,
      this.#viewers,
      el('div', { class: 'top-actions' }, badge, onSession && button('Session', onSession, { class: 'button small' })),
    )
  }

  #showTools(state: ToolbarState): void {
    const named = (text: string, letter: string): string =>
      state.isTouchDevice ? text : `${text} (Ctrl+Alt+${letter})`
    this.#mouse.hidden = state.mouseMode === undefined || !state.hasMedia
    if (state.mouseMode === 'free') label(this.#mouse, 'pointer', named('Mouse: free for desktop programs', 'M'), false)
    else label(this.#mouse, 'target', named('Mouse: captured for games', 'M'), true)
    this.#touchGamepad.hidden = !state.plays || state.touchGamepad === undefined
    if (state.hasMedia) label(this.#touchGamepad, 'pad', 'Gamepad on the screen', state.touchGamepad === true)
    else label(this.#touchGamepad, 'pad', 'Arrange the gamepad', false)
    this.#text.hidden = state.text === undefined
    label(this.#text, 'keyboard', named('Type or paste text', 'T'), state.text === true)
    this.#help.hidden = !state.plays
    label(this.#help, 'help', named('Show controls', 'C'), false)
    label(this.#stats, 'chart', named('Statistics', 'S'), state.stats)
    label(this.#menu, 'more', 'More', state.menu)
    this.#fullscreen.hidden = state.fullscreen === undefined
    if (state.fullscreen === true) label(this.#fullscreen, 'shrink', named('Leave full screen', 'F'), true)
    else label(this.#fullscreen, 'expand', named('Full screen', 'F'), false)
  }

  #showCard(state: ToolbarState): void {
    this.#speed.value = String(Math.log2(state.mouseSpeed))
    this.#speed.parentElement?.toggleAttribute('hidden', state.mouseMode !== 'captured')
    this.card.hidden = state.released === undefined
    setText(this.#cardTitle, state.released === 'seat' ? 'The seat is yours' : 'Your mouse is free')
    this.#cardFullscreen.hidden = state.fullscreen !== false
    setText(
      this.#cardHint,
      state.keyboardLock ? 'In full screen the game gets Esc and Alt+Tab too; hold Esc to leave.' : '',
    )
  }
}

function viewersText(viewers: number | undefined): string {
  if (viewers === undefined) return ''
  return viewers === 1 ? '1 viewer' : `${viewers} viewers`
}

function tool(onClick: () => void): HTMLButtonElement {
  return el('button', { class: 'tool', attributes: { type: 'button' }, onClick: () => onClick() })
}

/** Gives a tool its icon and name; the icon is replaced only when it changes, so that a press is not lost. */
function label(element: HTMLButtonElement, name: IconName, text: string, pressed: boolean): void {
  element.setAttribute('aria-pressed', String(pressed))
  if (element.title === text) return
  element.title = text
  element.setAttribute('aria-label', text)
  element.replaceChildren(icon(name))
}
