// SPDX-License-Identifier: Apache-2.0
// Lets the user drag the controls of the on-screen gamepad. Positions are stored as fractions of the screen size, so
// they survive rotation.

import { remember, remembered } from '../../shared/storage.ts'

const KEY = 'nestri:pad-places'
/** As far as a part may go from where it was made to stand. */
const MAX_OFFSET = 0.6

type Positions = Readonly<Record<string, readonly [x: number, y: number]>>

export class TouchGamepadPositions {
  readonly #parts: ReadonlyMap<string, HTMLElement>
  #positions: Positions = stored()
  #isArranging = false

  constructor(parts: ReadonlyMap<string, HTMLElement>) {
    this.#parts = parts
    for (const [name, part] of parts) {
      this.#apply(name)
      // Before the buttons themselves hear of it.
      part.addEventListener('pointerdown', (event) => this.#drag(name, part, event), { capture: true })
    }
  }

  get isArranging(): boolean {
    return this.#isArranging
  }

  /** While it is on, parts are dragged and press nothing. */
  toggle(): void {
    this.#isArranging = !this.#isArranging
  }

  #drag(name: string, part: HTMLElement, down: PointerEvent): void {
    if (!this.#isArranging || (down.target instanceof Element && down.target.closest('[data-arranges]') !== null))
      return
    down.preventDefault()
    down.stopPropagation()
    const [fromX, fromY] = this.#positions[name] ?? [0, 0]
    const ending = new AbortController()
    const { signal } = ending
    const move = ({ clientX, clientY }: PointerEvent): void => {
      const x = limited(fromX + (clientX - down.clientX) / innerWidth)
      const y = limited(fromY + (clientY - down.clientY) / innerHeight)
      this.#positions = { ...this.#positions, [name]: [x, y] }
      this.#apply(name)
    }
    const end = (): void => {
      ending.abort()
      remember(KEY, JSON.stringify(this.#positions))
    }
    part.setPointerCapture(down.pointerId)
    part.addEventListener('pointermove', move, { signal })
    part.addEventListener('lostpointercapture', end, { signal })
  }

  #apply(name: string): void {
    const [x, y] = this.#positions[name] ?? [0, 0]
    this.#parts.get(name)?.style.setProperty('translate', `${100 * x}vw ${100 * y}vh`)
  }
}

function limited(share: number): number {
  return Math.max(-MAX_OFFSET, Math.min(MAX_OFFSET, share))
}

function stored(): Positions {
  try {
    const positions: unknown = JSON.parse(remembered(KEY) ?? '{}')
    const isPosition = (value: unknown): value is [number, number] =>
      Array.isArray(value) && value.length === 2 && value.every((share) => Number.isFinite(share))
    return Object.fromEntries(
      Object.entries(positions ?? {}).filter((entry): entry is [string, [number, number]] => isPosition(entry[1])),
    )
  } catch {
    return {}
  }
}
