// SPDX-License-Identifier: Apache-2.0
// The room page's outer elements. Its style sheets follow the data attributes that are set here.

import { el } from '../../shared/dom.ts'

/** Bars go away when neither mouse nor keyboard was used for so long. */
const IDLE_MS = 3_000
/** Narrower than any phone on its side. An open keyboard can make an upright phone wider than high. */
const UPRIGHT = '(max-width: 500px), (orientation: portrait)'
const NARROW_WINDOW = '(max-width: 600px)'

export interface FrameState {
  state: string
  cover: string
  engaged: boolean
  role: string
  mode: string
  touch: boolean
  /** What has the place beside the video. */
  panel: 'text' | 'stats' | 'pad' | 'none'
  /** Whether the touch gamepad has sticks. */
  sticks: boolean
  /** A console draws no pointer, so the page shows its own. */
  console: boolean
}

export class RoomFrame {
  readonly stage: HTMLElement = el('div', {
    class: 'stage',
    attributes: { tabindex: '0', role: 'group', 'aria-label': 'Game video' },
  })
  readonly page: HTMLElement = el('main', { class: 'room' })
  #activeAtMs = performance.now()

  constructor(signal: AbortSignal) {
    const onActivity = (): void => {
      this.#activeAtMs = performance.now()
      this.page.dataset['idle'] = 'false'
    }
    for (const type of ['pointermove', 'pointerdown', 'keydown', 'focusin'])
      this.page.addEventListener(type, onActivity, { passive: true })
    // In place of container query units, which older TVs lack.
    const observer = new ResizeObserver(() => {
      this.stage.style.setProperty('--stage-width', `${this.stage.clientWidth}px`)
      this.stage.style.setProperty('--stage-height', `${this.stage.clientHeight}px`)
    })
    observer.observe(this.stage)
    signal.addEventListener('abort', () => observer.disconnect())
  }

  show(state: FrameState): void {
    const idle = performance.now() - this.#activeAtMs > IDLE_MS
    Object.assign(this.page.dataset, state, { idle, layout: layoutOf(state) })
  }
}

function layoutOf({ touch, mode }: FrameState): 'upright' | 'sideways' | 'desktop' {
  // Reading an element's size instead would force a layout at every render.
  if (!touch && mode !== 'gamepad') return matchMedia(NARROW_WINDOW).matches ? 'upright' : 'desktop'
  return matchMedia(UPRIGHT).matches ? 'upright' : 'sideways'
}
