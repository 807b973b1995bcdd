// SPDX-License-Identifier: Apache-2.0
// Decides whether the page sends input now, and captures or releases mouse and keyboard. The relay enforces seats; the
// page only avoids sending input that would be discarded.

import type { InputEvent, RelayToViewer, ViewerMessage } from '@nestri/protocol'
import { GamepadNotice } from '@nestri/viewer'
import { isTv } from '../shared/browser-needs.ts'
import { el } from '../shared/dom.ts'
import { GamepadControl, type SeatOptions } from './gamepad-control.ts'
import { DrawnPointer } from './input/drawn-pointer.ts'
import { type KeyLabels, watchKeyLabels } from './input/key-labels.ts'
import { InputCapture, type ReleaseReason } from './input/input-capture.ts'
import { type Clock, InputSender } from './input/input-sender.ts'
import { KEY_ESC } from './input/keymap.ts'
import { isConsole } from './input/system-gamepads.ts'
import {
  canFillScreen,
  canFullscreen,
  canLockPointer,
  enterFullscreen,
  isFullscreen,
  isPointerLocked,
  leaveFullscreen,
  lockPointer,
  unlockPointer,
} from './input/pointer.ts'
import { remember, remembered } from '../shared/storage.ts'
import { ScreenReporter } from './screen-reporter.ts'
import { TextBox } from './ui/text-box.ts'
import type { OpenMenu } from './visit.ts'
import type { TouchMode } from './input/touch-gestures.ts'

/** How the mouse plays: `captured` = relative motion under pointer lock, `free` = the pointer's own position. */
export type MouseMode = 'captured' | 'free'

export interface PlayControlOptions extends SeatOptions {
  stage: HTMLElement
  video: () => HTMLVideoElement | undefined
  send: (channel: 'input' | 'motion', bytes: Uint8Array<ArrayBuffer>) => boolean
  sendMessage: (message: ViewerMessage) => boolean
  onSent: (seq: number, atMs: number, event: InputEvent) => void
  onShortcut: (letter: string) => boolean
  onMenu: OpenMenu
  /** See InputCaptureOptions. */
  onPaste: (press: () => void) => boolean
  onCopy: () => void
  onChange: () => void
  /** Something to tell the player in a few words. */
  onNote: (text: string) => void
}

/** A click that asked for the seat counts as the wish to play until then; browsers keep its activation as long. */
const PLAY_REQUEST_MS = 4_000
/** Control and Meta: with them a key may be one of the browser's own shortcuts. */
const BROWSER_KEYS: readonly number[] = [29, 97, 125, 126]
const MOUSE_MODE_KEY = 'nestri:mouse'
const MOUSE_SPEED_KEY = 'nestri:mouse-speed'
const TOUCH_MODE_KEY = 'nestri:touch'

export const clock: Clock = {
  nowMs: () => performance.now(),
  after: (ms, callback) => {
    const timer = setTimeout(callback, ms)
    return () => clearTimeout(timer)
  },
}

/** The player's hand on the game. */
export class PlayControl {
  readonly sender: InputSender
  readonly gamepads: GamepadControl
  readonly labels: KeyLabels
  readonly text: TextBox
  readonly #gamepadNotice: GamepadNotice = new GamepadNotice((text) => this.#options.onNote(text))
  readonly screen: ScreenReporter
  readonly #options: PlayControlOptions
  readonly #capture: InputCapture
  readonly #pointer: DrawnPointer
  /** Opens the menu while a free mouse or a finger plays, and the top bar is hidden. */
  readonly #grip: HTMLElement = el('button', {
    class: 'grip',
    attributes: { type: 'button', title: 'Menu', 'aria-label': 'Menu' },
    onClick: () => this.#options.onMenu(),
  })
  /** Matches for fingers and for a TV's remote. Neither has a mouse to capture or free. */
  readonly #fingers: MediaQueryList = matchMedia('(pointer: coarse)')
  #mouseMode: MouseMode
  #mouseSpeed = Number(remembered(MOUSE_SPEED_KEY) ?? 1) || 1
  #requestedUntilMs = 0
  #hasPlayed = false
  #explained = false

  constructor(options: PlayControlOptions) {
    this.#options = options
    this.#mouseMode = isConsole(options.visit?.system) || remembered(MOUSE_MODE_KEY) === 'free' ? 'free' : 'captured'
    this.#pointer = this.#makePointer(options)
    this.sender = new InputSender({
      clock,
      send: (channel, bytes) => options.permission() === 'yes' && options.send(channel, bytes),
      onSent: (seq, atMs, event) => {
        this.#pointer.onInput(event)
        options.onSent(seq, atMs, event)
      },
    })
    this.screen = new ScreenReporter(options.page, options.stage, this.sender)
    this.labels = watchKeyLabels(options.signal)
    this.text = new TextBox(
      this.sender,
      (letter) => this.labels.codeOf(letter),
      () => this.play(),
    )
    this.gamepads = new GamepadControl({
      ...options,
      sender: this.sender,
      clock,
      isTouchDevice: () => this.isTouchDevice,
      isEngaged: () => this.engaged,
      onStickTap: (event) => this.#capture.tap(event),
    })
    this.#capture = new InputCapture({
      signal: options.signal,
      stage: options.stage,
      sender: this.sender,
      video: options.video,
      onReleased: (why) => this.#onReleased(why),
      locks: () => this.mouseMode === 'captured',
      hasPointerLeft: (place) => this.#pointer.hasLeft(place),
      speed: () => this.#mouseSpeed,
      clock,
      touchMode: () => this.touchMode ?? 'direct',
      onShortcut: options.onShortcut,
      onMenuKey: () => options.onMenu('toggle'),
      labels: this.labels,
      onGamepadKey: (code, pressed) => this.gamepads.takeKey(code, pressed),
      onPaste: options.onPaste,
      onCopy: options.onCopy,
    })
    options.page.append(this.#grip)
    options.stage.addEventListener('click', () => {
      if (!this.#capture.engaged || !this.#holdsPointer()) this.play()
    })
    this.#watchPage(options)
  }

  #makePointer({ signal, stage, video, permission, hasKeys, visit, sendMessage }: PlayControlOptions): DrawnPointer {
    // A console has no pointer to draw.
    const isFree = (): boolean =>
      this.mouseMode === 'free' && permission() !== 'no' && hasKeys() && !isConsole(visit?.system)
    return new DrawnPointer({ signal, stage, video, isFree, isEngaged: () => this.engaged, send: sendMessage })
  }

  #watchPage({ signal, onChange }: PlayControlOptions): void {
    signal.addEventListener('abort', () => this.screen.setWanted(false))
    for (const type of ['gamepadconnected', 'gamepaddisconnected'])
      addEventListener(type, () => this.update(), { signal })
    this.#fingers.addEventListener('change', () => this.update(), { signal })
    document.addEventListener('fullscreenchange', onChange, { signal })
    // Ctrl+W may be crouch and walk; without keyboard lock it closes the tab, so the browser asks first.
    addEventListener(
      'beforeunload',
      (event) => {
        if (this.engaged && BROWSER_KEYS.some((code) => this.sender.held.has(code))) event.preventDefault()
      },
      { signal },
    )
  }

  get engaged(): boolean {
    return this.#capture.engaged
  }

  /** Whether the game has the whole page, without the bars: they would lie under the thumbs of who plays by pad. */
  get fillsScreen(): boolean {
    return this.engaged || (this.isTouchDevice && this.#options.permission() !== 'no')
  }

  /** The player may play, but mouse and keyboard are free: `seat` = the seat is new, `free` = they were let go. */
  get released(): 'seat' | 'free' | undefined {
    const requested = performance.now() < this.#requestedUntilMs
    const { permission, hasKeys, visit } = this.#options
    // Fingers have nothing to free, and on a shared screen the note would cover other people's game.
    if (this.#fingers.matches || visit?.mode === 'screen') return undefined
    if (this.engaged || requested || this.text.isOpen || permission() !== 'yes' || !hasKeys()) return undefined
    return this.#hasPlayed ? 'free' : 'seat'
  }

  /** How the mouse plays; undefined where this device has no pointer to lock. */
  get mouseMode(): MouseMode | undefined {
    return canLockPointer() && !this.#fingers.matches ? this.#mouseMode : undefined
  }

  /** Undefined where the browser has no full screen for pages. */
  get fullscreen(): boolean | undefined {
    return canFullscreen() || canFillScreen(this.#options.video()) ? isFullscreen() : undefined
  }

  /** Follows what the relay says. `viewer` is this page's id. */
  onMessage(message: RelayToViewer, viewer: string | undefined): void {
    this.#pointer.onMessage(message)
    if (message.type !== 'room-stats') return
    this.#gamepadNotice.update(message.stats, viewer)
    if (message.stats !== null) this.screen.setWanted(message.stats.followsPlayer === true)
  }

  /** A person wants to play: takes mouse and keyboard now, or as soon as the seat is given. Needs a gesture. */
  play(): void {
    this.#requestedUntilMs = performance.now() + PLAY_REQUEST_MS
    this.update()
  }

  /** Seat, connection or window changed. */
  update(): void {
    const permission = this.#options.permission()
    if (permission === 'no') this.#stop()
    if (permission === 'paused') this.sender.releaseAll()
    const { hasKeys } = this.#options
    if (permission === 'yes' && !hasKeys()) this.#stop()
    if (permission === 'yes' && hasKeys() && this.#wantsInput()) this.#engage()
    this.#grip.hidden = this.mouseMode === 'captured'
    this.gamepads.update()
    if (!this.canType) this.text.close()
    this.#options.onChange()
  }

  /** Gives mouse and keyboard back to the page; the seat is kept. */
  releaseInput(): void {
    this.#requestedUntilMs = 0
    this.#capture.disengage()
    unlockPointer()
    this.#options.onChange()
  }

  /** Releases the gamepads too, before a dialog takes all input. */
  pause(): void {
    this.releaseInput()
    this.gamepads.release()
  }

  /** The channels to the room are gone or new: nothing is held any more, there or here. */
  releaseHeld(): void {
    this.sender.releaseAll()
    this.gamepads.all.forget()
    this.gamepads.all.start()
  }

  /** Whether this page may send text and keys. */
  get canType(): boolean {
    const { isGamepad, canSwitch } = this.gamepads.keyboardUse
    return this.#options.permission() !== 'no' && (canSwitch || !isGamepad)
  }

  /** What fingers on the picture do; undefined where there are none. */
  get touchMode(): TouchMode | undefined {
    if (!this.isTouchDevice) return undefined
    return remembered(TOUCH_MODE_KEY) === 'trackpad' ? 'trackpad' : 'direct'
  }

  set touchMode(mode: TouchMode) {
    remember(TOUCH_MODE_KEY, mode)
    this.#options.onChange()
  }

  /** Whether the person holds a device that is played with fingers. */
  get isTouchDevice(): boolean {
    return this.#fingers.matches && navigator.maxTouchPoints > 0 && !isTv()
  }

  /** How far a captured mouse goes in the game, against the hand's own movement. */
  get mouseSpeed(): number {
    return this.#mouseSpeed
  }

  set mouseSpeed(speed: number) {
    this.#mouseSpeed = speed
    remember(MOUSE_SPEED_KEY, String(speed))
  }

  /** Opens a line for text, or closes it. */
  toggleText(): void {
    if (this.text.isOpen) {
      this.text.close()
      return
    }
    if (!this.canType) return
    // A finger can still point in the game meanwhile.
    if (!this.#fingers.matches) this.releaseInput()
    this.text.open()
    this.update()
  }

  toggleMouseMode(): void {
    this.#mouseMode = this.#mouseMode === 'captured' ? 'free' : 'captured'
    if (!isConsole(this.#options.visit?.system)) remember(MOUSE_MODE_KEY, this.#mouseMode)
    if (this.#capture.engaged) {
      this.#capture.disengage()
      unlockPointer()
      this.play()
    }
    this.#options.onChange()
  }

  async toggleFullscreen(): Promise<void> {
    if (isFullscreen()) {
      await leaveFullscreen()
      return
    }
    const video = this.#options.video()
    if (canFillScreen(video)) {
      // The system's player takes no input, and would hide the note.
      if (this.#options.permission() === 'no') video.webkitEnterFullscreen()
      this.#options.onNote('To play in full screen, add this page to the Home Screen and open it there.')
      return
    }
    // The lock first: going to full screen uses the click up.
    this.play()
    if (!(await enterFullscreen(document.documentElement))) this.#options.onNote('The browser refused full screen.')
  }

  /** Presses Esc in the room: without keyboard lock the browser keeps that key. */
  sendEscape(): void {
    this.sender.key(KEY_ESC, true)
    this.sender.key(KEY_ESC, false)
    this.play()
  }

  #wantsInput(): boolean {
    const isRequested = performance.now() < this.#requestedUntilMs
    if (this.#fingers.matches) return isRequested || !this.engaged
    // A console needs no pointer lock, and so no click, when its seat comes back.
    return !this.text.isOpen && (isRequested || (!this.#hasPlayed && isConsole(this.#options.visit?.system)))
  }

  #engage(): void {
    this.#requestedUntilMs = 0
    this.#hasPlayed = true
    this.#capture.engage({ isTyping: this.text.isOpen })
    if (this.mouseMode === 'captured') void this.#lock()
    else if (!this.#fingers.matches) this.#explain('F10 or the handle at the top opens the menu.')
  }

  /** Tells once per visit how to get out. */
  #explain(text: string): void {
    if (!this.#explained && !isTv()) this.#options.onNote(text)
    this.#explained = true
  }

  async #lock(): Promise<void> {
    const { stage, onNote, onChange } = this.#options
    const locked = await lockPointer(stage)
    if (!locked) onNote('Click the picture once more to capture the mouse.')
    else if (!this.#capture.engaged) unlockPointer()
    else this.#explain('F10 opens the menu, and Ctrl+Alt+Q frees your mouse.')
    onChange()
  }

  #holdsPointer(): boolean {
    return this.mouseMode !== 'captured' || isPointerLocked(this.#options.stage)
  }

  #stop(): void {
    this.#hasPlayed = false
    if (!this.#capture.engaged) return
    this.#capture.disengage()
    unlockPointer()
  }

  #onReleased(why: ReleaseReason): void {
    if (why !== 'pointer-lock') unlockPointer()
    this.update()
  }
}
