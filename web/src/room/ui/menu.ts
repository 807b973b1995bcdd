// SPDX-License-Identifier: Apache-2.0
// The view of the "More" menu, for settings and occasional actions. If the browser lacks a feature, the menu says so
// instead of showing its switch.

import type { ListedViewer, Quality } from '@nestri/protocol'
import { button, el, setText } from '../../shared/dom.ts'
import type { TouchMode } from '../input/touch-gestures.ts'
import { ViewerList } from './viewer-list.ts'

export interface MenuHandlers {
  onName(name: string): void
  onInvite(role: 'player' | 'spectator'): void
  onRemove(viewer: string): void
  onScreenshot(): void
  onArrange(): void
  onQuality(quality: Quality): void
  onClipboard(shared: boolean): void
  onTakeText(): void
  onMicrophone(on: boolean): void
  onTouchMode(mode: TouchMode): void
}

export interface MenuState {
  /** Places for which there is a link to give away. */
  invites: readonly ('player' | 'spectator')[]
  /** The other viewers; empty unless this page holds the first seat. */
  viewers: readonly ListedViewer[]
  /** What the player wants more of; undefined where nobody asks him. */
  quality: Quality | undefined
  /** Whether the clipboard is shared; undefined where it cannot be. */
  clipboard: boolean | undefined
  /** Text of the room waits for a click, because the browser wants one. */
  hasText: boolean
  /** Whether the room hears the player; undefined where it does not listen. */
  microphone: boolean | undefined
  microphoneObstacle: string | undefined
  /** Undefined on devices without fingers. */
  touchMode: TouchMode | undefined
  hasTouchGamepad: boolean
}

const NO_HTTPS =
  'This page was loaded without HTTPS, so the browser disables some features: the microphone, Esc in full screen and, in Firefox, gamepads. The host of the room can change that: see HTTPS in the install guide.'

/** Where the link or the encoder cannot give everything. */
const QUALITIES: readonly (readonly [Quality, string])[] = [
  ['automatic', 'automatic'],
  ['sharper', 'sharper, half the frames'],
  ['smoother', 'smoother, less detail'],
]

export class Menu {
  readonly element: HTMLElement
  readonly #name: HTMLInputElement
  readonly #player: HTMLButtonElement
  readonly #spectator: HTMLButtonElement
  readonly #code: HTMLElement = el('div', { attributes: { hidden: '' } })
  readonly #viewers: ViewerList
  readonly #quality: HTMLSelectElement
  readonly #clipboard: Switch
  readonly #text: HTMLButtonElement
  readonly #microphone: Switch
  readonly #trackpad: Switch
  readonly #arrange: HTMLButtonElement

  constructor(name: string, maxNameChars: number, handlers: MenuHandlers) {
    this.#name = el('input', {
      class: 'menu-name',
      attributes: { type: 'text', maxlength: String(maxNameChars), autocomplete: 'nickname' },
    })
    this.#name.value = name
    this.#name.addEventListener('change', () => handlers.onName(this.#name.value))
    this.#spectator = button('Copy a link to watch', () => handlers.onInvite('spectator'))
    this.#player = button('Copy a link to play along', () => handlers.onInvite('player'))
    this.#viewers = new ViewerList((viewer) => handlers.onRemove(viewer))
    this.#quality = el(
      'select',
      { class: 'menu-name' },
      ...QUALITIES.map(([value, text]) => el('option', { text, attributes: { value } })),
    )
    this.#quality.addEventListener('change', () =>
      handlers.onQuality(QUALITIES[this.#quality.selectedIndex]?.[0] ?? 'automatic'),
    )
    this.#clipboard = new Switch('Share the clipboard with the room', (on) => handlers.onClipboard(on))
    this.#text = button('Copy the text from the room', () => handlers.onTakeText())
    this.#microphone = new Switch('Microphone', (on) => handlers.onMicrophone(on))
    this.#trackpad = new Switch('Use the screen as a trackpad', (on) =>
      handlers.onTouchMode(on ? 'trackpad' : 'direct'),
    )
    this.#arrange = button('Arrange the gamepad', () => handlers.onArrange())
    this.element = el(
      'section',
      { class: 'menu', attributes: { 'aria-label': 'More', tabindex: '-1', hidden: '' } },
      el('label', { class: 'menu-row' }, 'Your name', this.#name),
      el('label', { class: 'menu-row' }, 'Picture', this.#quality),
      this.#spectator,
      this.#player,
      this.#code,
      this.#viewers.element,
      this.#arrange,
      button('Save a screenshot', () => handlers.onScreenshot()),
      this.#clipboard.element,
      this.#text,
      this.#microphone.element,
      this.#trackpad.element,
      isSecureContext ? undefined : el('p', { class: 'menu-hint', text: NO_HTTPS }),
    )
    this.element.addEventListener('keydown', (event) => {
      if (event.key === 'Escape') this.isOpen = false
    })
  }

  get isOpen(): boolean {
    return !this.element.hidden
  }

  set isOpen(isOpen: boolean) {
    this.element.hidden = !isOpen
    this.#code.hidden = true
    // Not the first field: on a phone that would bring the keyboard up.
    if (isOpen) this.element.focus()
  }

  /** Until the menu closes. */
  async showCode(link: string, label: string): Promise<void> {
    const { qrCode } = await import('../../shared/qr-code.ts')
    this.#code.replaceChildren(qrCode(link, label))
    this.#code.hidden = false
  }

  show(state: MenuState): void {
    this.#player.hidden = !state.invites.includes('player')
    this.#spectator.hidden = !state.invites.includes('spectator')
    this.#arrange.hidden = !state.hasTouchGamepad
    this.#viewers.show(state.viewers)
    this.#quality.parentElement?.toggleAttribute('hidden', state.quality === undefined)
    if (state.quality !== undefined) this.#quality.value = state.quality
    this.#clipboard.show(state.clipboard)
    this.#text.hidden = !state.hasText
    this.#microphone.show(state.microphone, state.microphoneObstacle)
    this.#trackpad.show(state.touchMode === undefined ? undefined : state.touchMode === 'trackpad')
  }
}

/** Something that is on or off. */
export class Switch {
  readonly element: HTMLButtonElement
  readonly #text: string
  readonly #label: HTMLElement = el('span')

  constructor(text: string, onSwitch: (on: boolean) => void) {
    this.#text = text
    this.element = el(
      'button',
      {
        class: 'menu-switch',
        attributes: { type: 'button', role: 'switch' },
        onClick: () => onSwitch(this.element.getAttribute('aria-checked') !== 'true'),
      },
      this.#label,
      el('span', { class: 'menu-knob' }),
    )
  }

  /** Undefined = there is nothing to switch. `obstacle` = why it cannot be switched on. */
  show(on: boolean | undefined, obstacle?: string): void {
    this.element.hidden = on === undefined
    this.element.disabled = obstacle !== undefined
    setText(this.#label, obstacle === undefined ? this.#text : `${this.#text} (${obstacle})`)
    this.element.setAttribute('aria-checked', String(on === true))
  }
}
