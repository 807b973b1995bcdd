// SPDX-License-Identifier: Apache-2.0
// The seat bar: shows who is playing, and offers a seat to a page without one.

import type { SeatOffer } from '@nestri/viewer'
import { button, el, setText } from '../../shared/dom.ts'

/** What the button for a seat says. A session's owner needs nobody's consent. */
export function askLabel({ free }: NonNullable<SeatOffer['ask']>, isOwner = false): string {
  if (free) return 'Take the seat'
  return isOwner ? 'Take the gamepad back' : 'Ask to play'
}

/** The line below the video. */
export class SeatBar {
  readonly element: HTMLElement
  readonly #onAsk: (seat: number) => void
  readonly #text: HTMLElement = el('span', { class: 'seat-text' })
  readonly #action: HTMLElement = el('span', { class: 'seat-action' })
  #shown = ''

  constructor(onAsk: (seat: number) => void) {
    this.#onAsk = onAsk
    this.element = el('div', { class: 'seat' }, el('span', { class: 'seat-dot' }), this.#text, this.#action)
  }

  /** Shows an offer. */
  show(offer: SeatOffer, isOwner: boolean): void {
    const key = JSON.stringify(offer)
    if (key === this.#shown) return
    this.#shown = key
    this.element.hidden = offer.text === ''
    this.element.dataset['mine'] = String(offer.mine !== undefined)
    setText(this.#text, offer.text)
    this.#action.replaceChildren(...this.#actions(offer, isOwner))
  }

  #actions({ ask, asked }: SeatOffer, isOwner: boolean): HTMLElement[] {
    if (ask !== undefined)
      return [button(askLabel(ask, isOwner), () => this.#onAsk(ask.seat), { class: 'button small primary' })]
    return asked ? [el('span', { class: 'seat-note', text: 'Asked' })] : []
  }
}
