// SPDX-License-Identifier: Apache-2.0
// Shows player numbers: this page's as a badge, or large if it is only a gamepad, and everybody's in a dialog.

import { button, el, renderer, setText } from '../../shared/dom.ts'
import { playersText, type Roster } from './players.ts'
import { sheet } from './sheet.ts'

type Row = Roster['rows'][number]

/** Players have one of this many colours. */
const COLOURS = 4

export class PlayersView {
  readonly ownButton: HTMLElement
  readonly large: HTMLElement = el('p', { class: 'player-large', attributes: { 'aria-hidden': 'true' } })
  readonly #list: HTMLElement = el('div', { class: 'player-list' })
  readonly dialog: HTMLDialogElement = sheet('Players', this.#list)
  readonly #showList = renderer<Roster | undefined>(this.#list, (roster) => (roster ? this.#build(roster) : []))
  readonly #onSwap: (seat: number, player: number) => void

  constructor(onOpen: () => void, onSwap: (seat: number, player: number) => void) {
    this.#onSwap = onSwap
    this.ownButton = button('', onOpen, {
      class: 'button small player-badge',
      attributes: { 'aria-haspopup': 'dialog' },
    })
  }

  show(roster: Roster, hasSeat: boolean, isScreen: boolean): void {
    this.ownButton.hidden = !hasSeat
    setText(this.ownButton, isScreen ? 'Screen' : playersText(roster.own))
    setText(this.large, numbers(roster.own))
    for (const element of [this.ownButton, this.large]) element.dataset['colour'] = colourOf(roster.own)
    const focused = [...this.#list.querySelectorAll('button')].findIndex((one) => one === document.activeElement)
    this.#showList(this.dialog.open ? roster : undefined)
    this.#list.querySelectorAll('button')[focused]?.focus({ preventScroll: true })
  }

  #build({ rows, choices }: Roster): HTMLElement[] {
    const [first, second] = rows
    if (first === undefined) return [el('p', { class: 'menu-hint', text: 'Nobody plays yet.' })]
    const list = rows.map((row) => this.#row(row, choices.length > 2 ? choices : []))
    if (choices.length === 0 || rows.length > 2) return list
    const other = second?.players[0] ?? (first.players[0] === 0 ? 1 : 0)
    return [...list, button('Swap players', () => this.#onSwap(first.seat, other))]
  }

  #row({ seat, name, players }: Row, choices: readonly number[]): HTMLElement {
    const choice = (player: number): HTMLElement =>
      button(String(player + 1), () => this.#onSwap(seat, player), {
        class: 'button small',
        attributes: { 'aria-label': `${name} as player ${player + 1}`, 'aria-pressed': String(player === players[0]) },
      })
    return el(
      'div',
      { class: 'player-row' },
      el('span', { class: 'player-number', text: numbers(players), attributes: { 'data-colour': colourOf(players) } }),
      el('bdi', { class: 'viewers-name', text: name }),
      ...choices.map(choice),
    )
  }
}

function numbers(players: readonly number[]): string {
  return players.map((player) => player + 1).join('+')
}

function colourOf([player]: readonly number[]): string {
  return player === undefined ? '' : String(player % COLOURS)
}
