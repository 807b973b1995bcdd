// SPDX-License-Identifier: Apache-2.0
// Lists the other viewers for the player in the first seat, who can remove them. Removal cannot be undone, so it needs
// a second click.

import type { ListedViewer } from '@nestri/protocol'
import { viewerName } from '@nestri/protocol/viewer'
import { button, el } from '../../shared/dom.ts'

export class ViewerList {
  readonly element: HTMLElement = el('section', {
    class: 'viewers',
    attributes: { 'aria-label': 'In this room', hidden: '' },
  })
  readonly #onRemove: (viewer: string) => void
  #viewers: readonly ListedViewer[] = []
  /** The viewer whose removal waits for the second click. */
  #confirming: string | undefined

  constructor(onRemove: (viewer: string) => void) {
    this.#onRemove = onRemove
  }

  show(viewers: readonly ListedViewer[]): void {
    // Rebuilding an unchanged list would take the focus away.
    if (JSON.stringify(viewers) === JSON.stringify(this.#viewers)) return
    this.#viewers = viewers
    if (!viewers.some(({ viewer }) => viewer === this.#confirming)) this.#confirming = undefined
    this.#render()
  }

  #render(): void {
    this.element.hidden = this.#viewers.length === 0
    const rows = this.#viewers.map((one) => (one.viewer === this.#confirming ? this.#question(one) : this.#row(one)))
    this.element.replaceChildren(el('h2', { class: 'menu-hint', text: 'In this room' }), ...rows)
  }

  #row(listed: ListedViewer): HTMLElement {
    const name = nameOf(listed)
    const action = listed.removable
      ? button('Remove', () => this.#confirm(listed.viewer), {
          class: 'button small',
          attributes: { 'aria-label': `Remove ${name}` },
        })
      : el('span', {
          class: 'menu-hint',
          text: 'no link of their own',
          attributes: { title: 'Only people who joined with a link of their own can be removed.' },
        })
    const text = listed.role === 'player' ? name : `${name} (watches)`
    return el('div', { class: 'menu-row' }, el('span', { class: 'viewers-name', text }), action)
  }

  #question(listed: ListedViewer): HTMLElement {
    const { viewer, others } = listed
    const also = others === 0 ? '' : ` ${others} more ${others === 1 ? 'person depends' : 'people depend'} on it.`
    const remove = (): void => {
      this.#onRemove(viewer)
      this.#confirm(undefined)
    }
    return el(
      'div',
      { class: 'viewers-question', attributes: { role: 'alert' } },
      el('p', { text: `Remove ${nameOf(listed)}? Their link stops working.${also}` }),
      button('Cancel', () => this.#confirm(undefined), { class: 'button small' }),
      button('Remove', remove, { class: 'button small primary' }),
    )
  }

  #confirm(viewer: string | undefined): void {
    this.#confirming = viewer
    this.#render()
    const next = this.element.querySelector<HTMLElement>('.viewers-question button') ?? this.element.parentElement
    next?.focus()
  }
}

function nameOf({ name, viewer }: ListedViewer): string {
  return name ?? viewerName(viewer)
}
