// SPDX-License-Identifier: Apache-2.0
// Captures keyboard, mouse and touch events on the stage and passes evdev codes to the sender. It releases all input
// whenever the page could miss a release event. The caller decides whether input is allowed.

import { pictureBox } from '../../shared/video-layout.ts'
import { Keyboard } from './input-capture-keyboard.ts'
import type { Clock, InputSender } from './input-sender.ts'
import type { KeyLabels } from './key-labels.ts'
import { BTN_LEFT, evdevButton } from './keymap.ts'
import { WheelCounter } from './keymap-wheel.ts'
import { isFullscreen, isPointerLocked } from './pointer.ts'
import { TouchGestures, type TouchMode } from './touch-gestures.ts'

export interface InputCaptureOptions {
  /** Aborts when the room is closed. */
  signal: AbortSignal
  /** Element that holds the picture, the pointer lock and the focus. */
  stage: HTMLElement
  sender: InputSender
  /** The shown video, for positions in the picture. */
  video: () => HTMLVideoElement | undefined
  /** Capture ended by itself: the window lost the focus, or the player left the lock or full screen. */
  onReleased: (why: ReleaseReason) => void
  /** Whether the mouse plays by pointer lock, so that its loss ends the capture. */
  locks: () => boolean
  /** Whether the room's pointer has gone elsewhere while the mouse rested at this place of the picture. */
  hasPointerLeft: (place: { x: number; y: number }) => boolean
  /** Factor of a captured mouse's movement. */
  speed: () => number
  clock: Clock
  touchMode: () => TouchMode
  /** Ctrl+V, or Command+V: `press` does it in the room. False = it is a key like any other. */
  onPaste: (press: () => void) => boolean
  /** Ctrl+C or Ctrl+X. */
  onCopy: () => void
  /** A shortcut of the page was pressed (with Ctrl+Alt); true = handled. */
  onShortcut: (letter: string) => boolean
  onMenuKey: () => void
  labels: KeyLabels
  /** Offers a key to the keyboard's gamepad, also while nothing is captured; true = taken. */
  onGamepadKey: (code: string, pressed: boolean) => boolean
}

export type ReleaseReason = 'blur' | 'hidden' | 'pointer-lock' | 'fullscreen'

export const MENU_KEY = 'F10'
/** As evdev codes. */
const LEFT_CTRL_ALT = [29, 56]
/** These need the focus, and all keys. */
const FIELDS = 'input[type="text"], select, dialog'

/** Captures input while it is engaged. */
export class InputCapture {
  readonly #options: InputCaptureOptions
  readonly #keyboard: Keyboard
  readonly #wheelCounter: WheelCounter
  readonly #fingers: TouchGestures
  readonly #isApple: boolean = /^(Mac|iP)/.test(navigator.platform)
  /** Code of the key whose press waits for the clipboard, and whether it is up again. */
  #pasting: { code: string; isUp: boolean } | undefined
  #engaged = false
  #wasFullscreen = false
  #rawSeen = false

  constructor(options: InputCaptureOptions) {
    this.#options = options
    this.#keyboard = new Keyboard(options.sender, this.#isApple)
    this.#wheelCounter = new WheelCounter(this.#isApple)
    this.#fingers = new TouchGestures({
      sender: options.sender,
      clock: options.clock,
      mode: options.touchMode,
      position: ({ x, y }) => this.#moveTo({ clientX: x, clientY: y, timeStamp: options.clock.nowMs() }),
      speed: options.speed,
      onLongPress: () => 'vibrate' in navigator && navigator.vibrate(20),
    })
    const { stage, signal } = options
    addEventListener('keydown', (event) => this.#key(event, true), { capture: true, signal })
    addEventListener('keyup', (event) => this.#key(event, false), { capture: true, signal })
    stage.addEventListener('pointerdown', (event) => this.#touch(event, true))
    addEventListener('pointerup', (event) => this.#touch(event, false), { signal })
    addEventListener('pointercancel', (event) => this.#touch(event, false), { signal })
    // A second button while one is down raises pointermove, not pointerdown; mouse events tell each button.
    stage.addEventListener('mousedown', (event) => this.#mouse(event, true))
    addEventListener('mouseup', (event) => this.#mouse(event, false), { signal })
    stage.addEventListener('pointerrawupdate', (event) => {
      if (event instanceof PointerEvent) this.#motion(event, true)
    })
    stage.addEventListener('pointermove', (event) => this.#motion(event, false))
    stage.addEventListener('wheel', (event) => this.#wheel(event), { passive: false })
    stage.addEventListener('contextmenu', (event) => event.preventDefault())
    // A control that was clicked keeps the focus, and with it the keys that are meant for the game.
    addEventListener('click', (event) => this.#afterClick(event), { signal })
    this.#watchLosses(signal)
  }

  get engaged(): boolean {
    return this.#engaged
  }

  /** From now on input goes to the room. With `isTyping`, the focus stays, or a phone would hide its keyboard. */
  engage({ isTyping }: { isTyping: boolean }): void {
    // The room may remember an earlier load of this page, whose numbers were higher.
    if (!this.#engaged) this.#options.sender.releaseAll({ always: true })
    this.#engaged = true
    if (!isTyping) this.#takeFocus()
  }

  /** No more input; everything that is held is released. */
  disengage(): void {
    if (!this.#engaged) return
    this.#engaged = false
    this.#fingers.cancel()
    this.#options.sender.releaseAll({ always: true })
  }

  /** Clicks for a tap that a control above the video has caught. */
  tap({ pointerId, clientX: x, clientY: y }: PointerEvent): void {
    if (!this.#engaged || !document.elementsFromPoint(x, y).includes(this.#options.stage)) return
    this.#fingers.down(pointerId, { x, y })
    this.#fingers.up(pointerId)
  }

  #watchLosses(signal: AbortSignal): void {
    const { stage, sender, locks } = this.#options
    addEventListener('blur', () => this.#lose('blur'), { signal })
    document.addEventListener(
      'visibilitychange',
      () => {
        if (document.visibilityState === 'hidden') this.#lose('hidden')
      },
      { signal },
    )
    document.addEventListener(
      'pointerlockchange',
      () => {
        if (isPointerLocked(stage)) sender.flush()
        else if (locks()) this.#lose('pointer-lock')
      },
      { signal },
    )
    document.addEventListener(
      'fullscreenchange',
      () => {
        const left = this.#wasFullscreen && !isFullscreen()
        this.#wasFullscreen = isFullscreen()
        if (left) this.#lose('fullscreen')
      },
      { signal },
    )
  }

  #lose(why: ReleaseReason): void {
    if (!this.#engaged) return
    this.disengage()
    this.#options.onReleased(why)
  }

  #takeFocus(): void {
    if (this.#engaged) this.#options.stage.focus({ preventScroll: true })
  }

  #afterClick({ detail }: MouseEvent): void {
    const isByPointer = detail > 0
    if (isInElement(document.activeElement, FIELDS)) return
    if (this.#engaged || (isByPointer && isInElement(document.activeElement, '.bar, .top, .ask')))
      this.#options.stage.focus({ preventScroll: true })
  }

  #key(event: KeyboardEvent, pressed: boolean): void {
    if (!this.#takesKey(event, pressed)) return
    event.preventDefault()
    event.stopPropagation()
  }

  #takesKey(event: KeyboardEvent, pressed: boolean): boolean {
    const { onShortcut, labels } = this.#options
    if (this.#isMenuKey(event, pressed)) return true
    if (pressed && this.#hasCtrlAlt(event) && onShortcut(labels.letterOf(event))) return true
    if (this.#isForGamepad(event, pressed)) return true
    if (!this.#engaged || this.#isForControl(event)) return false
    // The browser tells what is pasted only where the key is left to it.
    return !this.#pastes(event, pressed) && this.#keyboard.stroke(event, pressed)
  }

  /** With a modifier it stays the game's, as DOSBox's Ctrl+F10. Its release does too, in case it was pressed with one. */
  #isMenuKey({ code, repeat, ctrlKey, altKey, shiftKey, metaKey }: KeyboardEvent, pressed: boolean): boolean {
    if (code !== MENU_KEY || !pressed || ctrlKey || altKey || shiftKey || metaKey) return false
    if (!repeat) this.#options.onMenuKey()
    return true
  }

  /** Chromium on Windows reports the left Ctrl and Alt as AltGr if they type a character, such as @ on a German Q. */
  #hasCtrlAlt({ ctrlKey, altKey }: KeyboardEvent): boolean {
    return (ctrlKey && altKey) || LEFT_CTRL_ALT.every((code) => this.#options.sender.held.has(code))
  }

  #isForGamepad(event: KeyboardEvent, pressed: boolean): boolean {
    const isForBrowser = !this.#engaged && (event.ctrlKey || event.metaKey || event.altKey)
    const isForPage = isInElement(event.target, event.code === 'Enter' ? `${FIELDS}, button, a` : FIELDS)
    return !(pressed && (isForBrowser || isForPage)) && this.#options.onGamepadKey(event.code, pressed)
  }

  /** Whether a key is kept back until the room has the player's clipboard. */
  #pastes(event: KeyboardEvent, pressed: boolean): boolean {
    if (!pressed) {
      if (this.#pasting?.code === event.code) this.#pasting.isUp = true
      return false
    }
    const isShortcut = (this.#isApple ? event.metaKey : event.ctrlKey) && !event.altKey
    if (!isShortcut || event.repeat) return isShortcut && event.code === this.#pasting?.code
    const letter = this.#options.labels.letterOf(event)
    if (letter === 'C' || letter === 'X') this.#options.onCopy()
    if (letter !== 'V') return false
    const pasting = { code: event.code, isUp: false }
    const isKept = this.#options.onPaste(() => {
      this.#pasting = undefined
      if (!this.#engaged) return
      if (this.#isApple) this.#keyboard.chord(event)
      else {
        this.#keyboard.stroke(event, true)
        if (pasting.isUp) this.#keyboard.stroke(event, false)
      }
    })
    if (isKept) this.#pasting = pasting
    return isKept
  }

  /** Controls of the page keep their keys, except while the pointer is locked and nothing else can be meant. */
  #isForControl(event: KeyboardEvent): boolean {
    if (isPointerLocked(this.#options.stage)) return false
    return isInElement(event.target, 'input, select, button, a')
  }

  #mouse(event: MouseEvent, pressed: boolean): void {
    const code = evdevButton(event.button)
    if (!this.#engaged || code === undefined || isSynthetic(event)) return
    // A release counts wherever it is, but only of what was pressed in the picture.
    if (!pressed && !this.#options.sender.held.has(code)) return
    event.preventDefault()
    // The browser would do this by itself, had its default not been prevented.
    if (pressed) this.#takeFocus()
    this.#keyboard.follow(event)
    if (!isPointerLocked(this.#options.stage)) this.#moveTo(event)
    this.#options.sender.button(code, pressed, event.timeStamp)
  }

  #touch(event: PointerEvent, pressed: boolean): void {
    if (!this.#engaged) return
    if (event.pointerType === 'pen') this.#pen(event, pressed)
    if (event.pointerType !== 'touch') return
    event.preventDefault()
    const spot = { x: event.clientX, y: event.clientY }
    if (pressed) {
      this.#takeFocus()
      this.#fingers.down(event.pointerId, spot)
    } else if (event.type === 'pointercancel') this.#fingers.cancel()
    else this.#fingers.up(event.pointerId)
  }

  /** A pen is a mouse that touches the picture itself. */
  #pen(event: PointerEvent, pressed: boolean): void {
    if (!pressed && !this.#options.sender.held.has(BTN_LEFT)) return
    event.preventDefault()
    if (pressed) this.#takeFocus()
    // A touch that the browser took over (`pointercancel`) has no place.
    if (event.type !== 'pointercancel') this.#moveTo(event)
    this.#options.sender.button(BTN_LEFT, pressed, event.timeStamp)
  }

  #motion(event: PointerEvent, raw: boolean): void {
    if (!this.#engaged) return
    // Raw updates come before the frame-aligned moves and hold the same motion: whoever sends them is heard alone.
    if (raw) this.#rawSeen = true
    else if (this.#rawSeen && event.pointerType === 'mouse') return
    if (event.pointerType === 'touch') {
      this.#fingers.move(event.pointerId, { x: event.clientX, y: event.clientY })
      return
    }
    if (event.pointerType === 'mouse') this.#keyboard.follow(event)
    if (!isPointerLocked(this.#options.stage)) {
      this.#moveTo(event)
      return
    }
    let dx = 0
    let dy = 0
    for (const part of partsOf(event)) {
      dx += part.movementX
      dy += part.movementY
    }
    const speed = this.#options.speed()
    this.#options.sender.moveBy(speed * dx, speed * dy, event.timeStamp)
  }

  #moveTo(event: Pick<MouseEvent, 'clientX' | 'clientY' | 'timeStamp'>): void {
    const video = this.#options.video()
    if (video === undefined || video.videoWidth === 0) return
    const { left, top, width, height } = pictureBox(video)
    const [x, y] = [(event.clientX - left) / width, (event.clientY - top) / height]
    if (this.#options.hasPointerLeft({ x, y })) this.#options.sender.forgetPosition()
    else this.#options.sender.moveTo(x, y, event.timeStamp)
  }

  #wheel(event: WheelEvent): void {
    if (!this.#engaged) return
    event.preventDefault()
    if (!isPointerLocked(this.#options.stage)) this.#moveTo(event)
    const { x, y } = this.#wheelCounter.units(event)
    this.#options.sender.wheel(x, y, event.timeStamp)
  }
}

function isInElement(target: EventTarget | null, selector: string): boolean {
  return target instanceof Element && target.closest(selector) !== null
}

/** The movements that an event stands for. Pages without HTTPS, and older Safaris, are told their sum alone. */
function partsOf(event: PointerEvent): readonly PointerEvent[] {
  const parts = 'getCoalescedEvents' in event ? event.getCoalescedEvents() : []
  return parts.length === 0 ? [event] : parts
}

/** Browsers repeat a touch as a mouse click; the touch itself was heard. */
function isSynthetic(event: MouseEvent): boolean {
  return (
    'sourceCapabilities' in event &&
    (event.sourceCapabilities as { firesTouchEvents?: boolean } | null)?.firesTouchEvents === true
  )
}
