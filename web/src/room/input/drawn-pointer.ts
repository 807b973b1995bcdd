// SPDX-License-Identifier: Apache-2.0
// Draws the room's pointer while the video is without it (ADR 75). While the pointer follows this page's free mouse, it
// is the browser's own cursor, which has no delay. Otherwise it is a canvas at the position that the room reports.

import type {
  DrawPointer,
  InputEvent,
  PointerImage,
  PointerPosition,
  RelayToViewer,
  VideoLayout,
} from '@nestri/protocol'
import { el } from '../../shared/dom.ts'
import { pictureBox } from '../../shared/video-layout.ts'
import { canFillScreen } from './pointer.ts'
import { desktopShare, HandTrail, type Point } from './pointer-position.ts'

export interface DrawnPointerOptions {
  signal: AbortSignal
  stage: HTMLElement
  video: () => HTMLVideoElement | undefined
  /** Whether this page's player has the room's mouse, and plays without capturing it. */
  isFree: () => boolean
  isEngaged: () => boolean
  /** False = not sent. */
  send: (message: DrawPointer) => boolean
}

/** Catches what has no event here: a change of the video's size or of the mouse's mode, and unconfirmed positions. */
const CHECK_MS = 100
/** Motion that is this old has reached the room or is lost. */
const AT_REST_MS = 250
/** On dense screens, motion has fractions of a pixel, and a click at the same place has none. */
const SAME_PLACE_PX = 1.5
/** Browsers refuse a cursor above the first size, and above the second while it would reach beyond the page. */
const CURSOR_LIMITS_PX: readonly number[] = [128, 32]
/** Absolute positions of input messages end here. */
const POSITION_END = 65_535

export class DrawnPointer {
  readonly #options: DrawnPointerOptions
  readonly #canvas = el('canvas', { class: 'room-pointer', attributes: { hidden: '' } })
  readonly #trail = new HandTrail()
  #image: PointerImage | undefined
  #position: PointerPosition | undefined
  #layout: VideoLayout | undefined
  #isMouseOver = false
  /** The scale at which the stage has the image as its cursor; empty if it has not. */
  #cursorScale = ''
  /** Whether the room takes `draw-pointer`, and what it was told. */
  #mayAsk = false
  #toldFree: boolean | undefined

  constructor(options: DrawnPointerOptions) {
    this.#options = options
    const { stage, signal } = options
    stage.append(this.#canvas)
    for (const type of ['pointermove', 'pointerdown', 'pointerleave'] as const) {
      stage.addEventListener(type, ({ pointerType }) => {
        const isOver = pointerType === 'mouse' && type !== 'pointerleave'
        if (isOver === this.#isMouseOver) return
        this.#isMouseOver = isOver
        this.#render()
      })
    }
    const timer = setInterval(() => {
      this.#ask()
      this.#render()
    }, CHECK_MS)
    signal.addEventListener('abort', () => clearInterval(timer))
  }

  onMessage(message: RelayToViewer): void {
    if (message.type === 'pointer') {
      if (message.image !== undefined) this.#setImage(message.image)
      this.#position = message.position
      this.#render()
    } else if (message.type === 'room-stats') {
      this.#mayAsk = message.stats?.sendsPointer === true
      if (!this.#mayAsk) this.#position = undefined
      this.#ask()
    } else if (message.type === 'welcome' || message.type === 'room-state') {
      // The room may be on another relay now, which has not been asked, or which would refuse the message.
      this.#mayAsk = false
      this.#toldFree = undefined
      if (message.type === 'welcome') this.#position = undefined
      else this.#layout = message.layout ?? this.#layout
    }
  }

  /** To be called for each input that was sent. */
  onInput(event: InputEvent): void {
    if (event.type === 'absolute')
      this.#trail.add({ x: event.x / POSITION_END, y: event.y / POSITION_END }, performance.now())
  }

  /**
   * Whether the mouse rests at this place of the frame (0..1) while the pointer is shown elsewhere. A click then belongs
   * where the pointer is.
   */
  hasLeft({ x, y }: Point): boolean {
    const [{ last }, video] = [this.#trail, this.#options.video()]
    if (this.#canvas.hidden || !this.#isMouseOver || last === undefined || video === undefined) return false
    const { width, height } = pictureBox(video)
    const distancePx = Math.hypot((x - last.x) * width, (y - last.y) * height)
    return distancePx < SAME_PLACE_PX && performance.now() - last.atMs >= AT_REST_MS
  }

  #ask(): void {
    const isFree = this.#options.isFree()
    // An iPhone's full screen shows the video alone.
    if (!this.#mayAsk || isFree === this.#toldFree || canFillScreen(HTMLVideoElement.prototype)) return
    if (this.#options.send({ type: 'draw-pointer', isFree })) this.#toldFree = isFree
  }

  /** The message's schema has checked the image's size and length. */
  #setImage(image: PointerImage): void {
    const pixels = Uint8ClampedArray.from(atob(image.rgba), (byte) => byte.charCodeAt(0))
    this.#canvas.width = image.widthPx
    this.#canvas.height = image.heightPx
    this.#canvas.getContext('2d')?.putImageData(new ImageData(pixels, image.widthPx), 0, 0)
    this.#image = image
    this.#cursorScale = ''
  }

  #render(): void {
    const { stage, isFree, isEngaged } = this.#options
    const [video, image, position] = [this.#options.video(), this.#image, this.#position]
    if (video === undefined || video.videoWidth === 0 || image === undefined || position === undefined) {
      this.#canvas.toggleAttribute('hidden', true)
      return this.#clearCursor()
    }
    const box = pictureBox(video)
    const share = desktopShare(position, { x: video.videoWidth, y: video.videoHeight }, this.#layout)
    const scale = { x: (box.width * share.x) / position.widthPx, y: (box.height * share.y) / position.heightPx }
    const isLed = this.#trail.leads(position, share, performance.now())
    const isCursor = isLed && this.#isMouseOver && isFree() && isEngaged()
    this.#canvas.toggleAttribute('hidden', isCursor)
    if (isCursor) return this.#setCursor(image, scale)
    this.#clearCursor()
    const origin = stage.getBoundingClientRect()
    const left = box.left - origin.left + (box.width * (1 - share.x)) / 2 + (position.x - image.hotX) * scale.x
    const top = box.top - origin.top + (box.height * (1 - share.y)) / 2 + (position.y - image.hotY) * scale.y
    this.#canvas.style.transform = `translate(${left}px, ${top}px) scale(${scale.x}, ${scale.y})`
  }

  #setCursor(image: PointerImage, scale: Point): void {
    const key = `${scale.x} ${scale.y} ${devicePixelRatio}`
    if (key === this.#cursorScale) return
    this.#cursorScale = key
    const cursors = CURSOR_LIMITS_PX.map((limitPx) => cursorOf(this.#canvas, image, scale, limitPx))
    this.#options.stage.style.cursor = [...new Set(cursors), 'default'].join(', ')
  }

  #clearCursor(): void {
    this.#cursorScale = ''
    this.#options.stage.style.removeProperty('cursor')
  }
}

/** One entry of the CSS property `cursor`, with the screen's own density. Its longer side has at most `limitPx`. */
function cursorOf(source: HTMLCanvasElement, image: PointerImage, scale: Point, limitPx: number): string {
  const fit = Math.min(1, limitPx / Math.max(image.widthPx * scale.x, image.heightPx * scale.y))
  const [x, y] = [scale.x * fit, scale.y * fit]
  const canvas = el('canvas')
  canvas.width = Math.max(1, Math.floor(image.widthPx * x * devicePixelRatio))
  canvas.height = Math.max(1, Math.floor(image.heightPx * y * devicePixelRatio))
  canvas.getContext('2d')?.drawImage(source, 0, 0, canvas.width, canvas.height)
  const hotSpot = `${Math.floor((image.hotX + 0.5) * x)} ${Math.floor((image.hotY + 0.5) * y)}`
  // Chromium before 113 and Safari 16 know only the prefixed name.
  return `-webkit-image-set(url("${canvas.toDataURL()}") ${devicePixelRatio}x) ${hotSpot}`
}
