// SPDX-License-Identifier: Apache-2.0
// Turns player actions into numbered input messages. It coalesces motion every few milliseconds, sends the pointer
// position before each press, repeats the set of held keys, and can release everything. No DOM: events, clock and
// channels are injected.

import { encodeInput, type InputEvent, channelOf, MAX_HELD_CODES, type GamepadState } from '@nestri/protocol'
import { LOCK_KEYS } from './keymap.ts'

/** Longest time that motion is collected before it is sent. Faster than any frame, slower than an 8 kHz mouse. */
export const MOTION_FLUSH_MS = 4
/** Pause before motion that a full channel refused is tried again. */
const RETRY_MS = 20
/** Interval of the snapshot of everything that is held: heals a press or release that went missing. */
export const HELD_INTERVAL_MS = 250

/** Time as the sender needs it; milliseconds of `performance.now()` in the page. */
export interface Clock {
  nowMs(): number
  /** Calls back once after `ms`; the result cancels. */
  after(ms: number, callback: () => void): () => void
}

/** Where messages go. False: not taken (channel closed or full), nothing was sent. */
export type SendInput = (channel: 'input' | 'motion', bytes: Uint8Array<ArrayBuffer>) => boolean

export interface InputSenderOptions {
  send: SendInput
  clock: Clock
  /** Told of every message that was sent: its number and when the player did it (clock of `Clock`). */
  onSent?: (seq: number, atMs: number, event: InputEvent) => void
}

/** Motion that has not been sent yet. Positions replace each other, movements add up. */
type Pending =
  | { kind: 'none' }
  | { kind: 'relative'; dx: number; dy: number; atMs: number }
  | { kind: 'absolute'; x: number; y: number; atMs: number }

/** One player's input. Codes are evdev codes. */
export class InputSender {
  readonly #options: InputSenderOptions
  readonly #held = new Set<number>()
  #seq = 0
  #pending: Pending = { kind: 'none' }
  #residual = { x: 0, y: 0 }
  #wheelResidual = { x: 0, y: 0 }
  /** Where the pointer is, while it is told by positions. */
  #position: { x: number; y: number } | undefined
  /** All movements sent since the room was told that their sum begins; undefined until then. */
  #total: { x: number; y: number } | undefined
  /** Motion went out that may be lost or late: the next press has to bring it along. */
  #unsettled = false
  #locks: { caps: boolean; num: boolean } | undefined
  #lastFlushMs = Number.NEGATIVE_INFINITY
  #cancelFlush: (() => void) | undefined
  #cancelHeld: (() => void) | undefined

  constructor(options: InputSenderOptions) {
    this.#options = options
  }

  /** Codes of the keys and buttons that are down. */
  get held(): ReadonlySet<number> {
    return this.#held
  }

  /** Number of the last message. */
  get seq(): number {
    return this.#seq
  }

  /**
   * A key went down or up. Repeats of a key that is down are left out: the room repeats by itself. Like a button and the
   * wheel it acts where the pointer is, so what the pointer did before goes first, on the same ordered channel.
   */
  key(code: number, pressed: boolean, atMs: number = this.#options.clock.nowMs()): void {
    this.#press({ type: 'key', code, pressed }, atMs)
  }

  /** A button went down or up. */
  button(code: number, pressed: boolean, atMs: number = this.#options.clock.nowMs()): void {
    this.#press({ type: 'button', code, pressed }, atMs)
  }

  /** Caps Lock and Num Lock of the player's keyboard; told where it is not what the room was told last. */
  locks(caps: boolean, num: boolean): void {
    if (this.#locks?.caps === caps && this.#locks.num === num) return
    if (this.#send({ type: 'locks', caps, num }, this.#options.clock.nowMs())) this.#locks = { caps, num }
  }

  /** The wheel turned by `x`, `y` in 1/120 notch; fractions are carried over. */
  wheel(x: number, y: number, atMs: number = this.#options.clock.nowMs()): void {
    const carried = this.#wheelResidual
    const [wholeX, restX] = split(x + carried.x)
    const [wholeY, restY] = split(y + carried.y)
    this.#wheelResidual = { x: restX, y: restY }
    if (wholeX === 0 && wholeY === 0) return
    this.#settle()
    this.#send({ type: 'wheel', x: wholeX, y: wholeY }, atMs)
  }

  /** The pointer moved by `dx`, `dy` counts; fractions are carried over. */
  moveBy(dx: number, dy: number, atMs: number = this.#options.clock.nowMs()): void {
    if (this.#pending.kind === 'absolute') this.flush()
    this.#position = undefined
    const before = this.#pending.kind === 'relative' ? this.#pending : { dx: 0, dy: 0, atMs }
    this.#pending = { kind: 'relative', dx: before.dx + dx, dy: before.dy + dy, atMs: before.atMs }
    this.#flushSoon()
  }

  /** The pointer is at `x`, `y`: 0..1 over the picture, clamped. */
  moveTo(x: number, y: number, atMs: number = this.#options.clock.nowMs()): void {
    if (this.#pending.kind === 'relative') this.flush()
    this.#total = undefined
    this.#position = { x: Math.round(clamp01(x) * 65535), y: Math.round(clamp01(y) * 65535) }
    this.#unsettled = true
    this.#pending = { kind: 'absolute', ...this.#position, atMs }
    this.#flushSoon()
  }

  /** The room has moved the pointer from the last position: the next press acts where it is now. */
  forgetPosition(): void {
    this.#position = undefined
  }

  /** Types a text of any length and script. */
  text(text: string): void {
    const nowMs = this.#options.clock.nowMs()
    // A character has four bytes at most; one that two halves make is never cut.
    for (const part of text.match(/.{1,256}/gsu) ?? []) this.#send({ type: 'text', text: part }, nowMs)
  }

  /** A part of a text for the room's clipboard; `more` follows. False = the channel is full. */
  clipboard(text: string, more: boolean): boolean {
    return this.#send({ type: 'clipboard', text, more }, this.#options.clock.nowMs())
  }

  /** What the player says, if there is room for it. */
  voice(packet: Uint8Array): void {
    this.#transmit({ type: 'voice', packet }, 'motion')
  }

  /** A gamepad is as `state` says. */
  gamepad(pad: number, state: GamepadState, channel: 'input' | 'motion'): boolean {
    return this.#send({ type: 'pad', pad, ...state }, this.#options.clock.nowMs(), channel)
  }

  /** A gamepad is gone. */
  unplug(pad: number): boolean {
    return this.#send({ type: 'unplug', pad }, this.#options.clock.nowMs())
  }

  /** Asks for pictures that come later, or earlier. Nobody waits to see the effect. */
  phase(laterMs: number): void {
    this.#transmit({ type: 'phase', laterUs: Math.round(1_000 * laterMs) }, 'input')
  }

  /** The same for a game that can also take the screen's rate. */
  clock(laterMs: number, refreshMs: number): void {
    const times = { laterUs: Math.round(1_000 * laterMs), refreshNs: Math.round(1_000_000 * refreshMs) }
    this.#transmit({ type: 'clock', ...times }, 'input')
  }

  /** Reports the size of the video area in device pixels. False = not sent. */
  screen(widthPx: number, heightPx: number): boolean {
    return this.#transmit({ type: 'screen', widthPx, heightPx }, 'input')
  }

  /** Sends the motion that waits. What the channel does not take is kept and grows. */
  flush(): void {
    this.#flushTo('motion')
  }

  /** Brings the pointer's place to the room in the order of the presses, whatever becomes of the motion channel. */
  #settle(): void {
    const nowMs = this.#options.clock.nowMs()
    if (this.#position !== undefined) {
      if (!this.#unsettled || !this.#send({ type: 'absolute', ...this.#position }, nowMs, 'input')) return
      this.#pending = { kind: 'none' }
    } else {
      this.#flushTo('input')
      const total = this.#unsettled ? this.#total : undefined
      if (total === undefined || !this.#send({ type: 'total', ...total }, nowMs)) return
    }
    this.#unsettled = false
  }

  #flushTo(channel: 'input' | 'motion'): void {
    this.#cancelFlush?.()
    this.#cancelFlush = undefined
    const pending = this.#pending
    if (pending.kind === 'none') return
    this.#lastFlushMs = this.#options.clock.nowMs()
    const isSent =
      pending.kind === 'absolute'
        ? this.#send({ type: 'absolute', x: pending.x, y: pending.y }, pending.atMs, channel)
        : this.#sendMovement(pending, channel)
    if (isSent) this.#pending = { kind: 'none' }
    else this.#flushLater(RETRY_MS)
  }

  #sendMovement(pending: Extract<Pending, { kind: 'relative' }>, channel: 'input' | 'motion'): boolean {
    const [dx, restX] = split(pending.dx + this.#residual.x)
    const [dy, restY] = split(pending.dy + this.#residual.y)
    if (dx !== 0 || dy !== 0) {
      if (this.#total === undefined && this.#send({ type: 'total', x: 0, y: 0 }, pending.atMs)) {
        this.#total = { x: 0, y: 0 }
      }
      if (!this.#send({ type: 'relative', dx, dy }, pending.atMs, channel)) return false
      if (this.#total !== undefined) this.#total = { x: (this.#total.x + dx) | 0, y: (this.#total.y + dy) | 0 }
      if (channel === 'motion') this.#unsettled = true
    }
    this.#residual = { x: restX, y: restY }
    return true
  }

  /** Lets go of everything: told to the room when anything is held or `always`, forgotten here in any case. */
  releaseAll(options: { always?: boolean } = {}): void {
    this.#pending = { kind: 'none' }
    this.#residual = { x: 0, y: 0 }
    this.#wheelResidual = { x: 0, y: 0 }
    this.#position = undefined
    this.#total = undefined
    this.#unsettled = false
    this.#locks = undefined
    this.#cancelFlush?.()
    this.#cancelFlush = undefined
    this.#stopHeld()
    const any = this.#held.size > 0
    this.#held.clear()
    if (any || options.always === true) this.#send({ type: 'release' }, this.#options.clock.nowMs())
  }

  #press(event: Extract<InputEvent, { type: 'key' | 'button' }>, atMs: number): void {
    if (event.pressed === this.#held.has(event.code)) return
    if (event.pressed && this.#held.size >= MAX_HELD_CODES) return
    this.#settle()
    if (!this.#send(event, atMs) && event.pressed) return
    if (LOCK_KEYS.includes(event.code)) this.#locks = undefined
    if (event.pressed) this.#held.add(event.code)
    else this.#held.delete(event.code)
    if (this.#held.size === 0) this.#stopHeld()
    else this.#cancelHeld ??= this.#options.clock.after(HELD_INTERVAL_MS, () => this.#repeatHeld())
  }

  #repeatHeld(): void {
    this.#cancelHeld = undefined
    if (this.#held.size === 0) return
    this.#send({ type: 'held', codes: [...this.#held] }, this.#options.clock.nowMs())
    this.#cancelHeld = this.#options.clock.after(HELD_INTERVAL_MS, () => this.#repeatHeld())
  }

  #stopHeld(): void {
    this.#cancelHeld?.()
    this.#cancelHeld = undefined
  }

  #flushSoon(): void {
    const waitedMs = this.#options.clock.nowMs() - this.#lastFlushMs
    if (waitedMs >= MOTION_FLUSH_MS) this.flush()
    else this.#flushLater(MOTION_FLUSH_MS - waitedMs)
  }

  #flushLater(ms: number): void {
    this.#cancelFlush ??= this.#options.clock.after(ms, () => this.flush())
  }

  #send(event: InputEvent, atMs: number, channel: 'input' | 'motion' = channelOf(event)): boolean {
    if (!this.#transmit(event, channel)) return false
    this.#options.onSent?.(this.#seq, atMs, event)
    return true
  }

  #transmit(event: InputEvent, channel: 'input' | 'motion'): boolean {
    const seq = (this.#seq + 1) >>> 0
    if (!this.#options.send(channel, encodeInput({ ...event, seq }))) return false
    this.#seq = seq
    return true
  }
}

/** The whole part that fits the wire (i16), and what is left. */
function split(value: number): [whole: number, rest: number] {
  const whole = Math.max(-32768, Math.min(32767, Math.trunc(value)))
  // `+ 0` turns -0 into 0.
  return [whole + 0, value - whole]
}

function clamp01(value: number): number {
  return Math.max(0, Math.min(1, value))
}
