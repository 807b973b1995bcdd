// SPDX-License-Identifier: Apache-2.0
// The room page's outer elements. Its style sheets follow the data attributes that are set here.

import { el } from '../../shared/dom.ts'
import { icon } from '../../shared/icons.ts'
import type { ScreenView } from './screen-view.ts'
import type { SeatBar } from './seat-bar.ts'
import type { Toolbar } from './toolbar.ts'

/** Bars go away when neither mouse nor keyboard was used for so long. */
const IDLE_MS = 3_000

interface Parts extends Record<'stats' | 'toast' | 'menu' | 'question', HTMLElement> {
  screen: ScreenView
  toolbar: Toolbar
  seats: SeatBar
}

export class RoomFrame {
  readonly stage: HTMLElement = el('div', {
    class: 'stage',
    attributes: { tabindex: '0', role: 'group', 'aria-label': 'Game video' },
  })
  readonly page: HTMLElement = el('main', { class: 'room' })
  #activeAtMs = performance.now()

  mount(root: HTMLElement, { screen, toolbar, seats, stats, toast, menu, question }: Parts): void {
    this.stage.append(screen.play, screen.element)
    this.page.append(
      toolbar.top,
      this.stage,
      stats,
      toolbar.card,
      seats.requests,
      el('div', { class: 'asks' }, question),
      toast,
      menu,
      el('footer', { class: 'bar' }, seats.element, toolbar.controls),
      el('p', { class: 'rotate' }, icon('rotate'), 'Turn the phone for a larger picture.'),
      screen.live,
    )
    root.replaceChildren(this.page)
    const onActivity = (): void => {
      this.#activeAtMs = performance.now()
      this.page.dataset['idle'] = 'false'
    }
    for (const type of ['pointermove', 'pointerdown', 'keydown', 'focusin'])
      this.page.addEventListener(type, onActivity, { passive: true })
  }

  show(data: { state: string; cover: string; engaged: boolean; role: string }): void {
    Object.assign(this.page.dataset, data, { idle: performance.now() - this.#activeAtMs > IDLE_MS })
  }
}
