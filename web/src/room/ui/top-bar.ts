// SPDX-License-Identifier: Apache-2.0
// The bar above the video: the room's name, this page's player number, and the way into the menu.

import { button, el, setText } from '../../shared/dom.ts'
import { icon, logo } from '../../shared/icons.ts'
import type { OpenMenu, Visit } from '../visit.ts'
import { colourOf, numbersText, playersText, type Roster } from './players.ts'

export interface TopBarState {
  room: string
  live: boolean
  viewers: number | undefined
  hasSeat: boolean
  roster: Roster
  mode: 'gamepad' | 'screen' | undefined
}

export class TopBar {
  readonly element: HTMLElement
  /** The player's number, in place of the video on a page that is only a gamepad. */
  readonly large: HTMLElement = el('p', { class: 'player-large', attributes: { 'aria-hidden': 'true' } })
  readonly #brand: HTMLElement
  readonly #room: HTMLElement = el('span', { class: 'top-room' })
  readonly #viewers: HTMLElement = el('span', { class: 'top-viewers' })
  readonly #badge: HTMLElement

  constructor(visit: Visit | undefined, onMenu: OpenMenu) {
    const home = { href: './', 'aria-label': visit ? 'Nestri, library' : 'Nestri, all rooms' }
    const attributes = { 'aria-haspopup': 'dialog' }
    const name = [logo(), el('span', { text: 'Nestri' })]
    this.#brand = visit?.isTester
      ? el('span', { class: 'brand' }, ...name)
      : el('a', { class: 'brand', attributes: home }, ...name)
    this.#badge = button('', () => onMenu('players'), { class: 'button small player-badge', attributes })
    const menu = button('Menu', () => onMenu(), { class: 'button small', icon: icon('menu'), attributes })
    this.element = el(
      'header',
      { class: 'top' },
      this.#brand,
      el('span', { class: 'top-live', text: 'Live' }),
      this.#room,
      this.#viewers,
      el('div', { class: 'top-actions' }, this.#badge, menu),
    )
  }

  show({ room, live, viewers, hasSeat, roster, mode }: TopBarState): void {
    setText(this.#room, room)
    setText(this.#viewers, viewers === undefined ? '' : `${viewers} viewer${viewers === 1 ? '' : 's'}`)
    this.element.dataset['live'] = String(live)
    // On a gamepad the logo lies beside a shoulder button, and a slip of the thumb must not leave the game.
    this.#brand.toggleAttribute('inert', mode === 'gamepad')
    this.#badge.hidden = !hasSeat
    setText(this.#badge, mode === 'screen' ? 'Screen' : roster.waits ? 'Waiting' : playersText(roster.own))
    setText(this.large, numbersText(roster.own))
    for (const element of [this.#badge, this.large]) element.dataset['colour'] = colourOf(roster.own)
  }
}
