// SPDX-License-Identifier: Apache-2.0
// The binary input messages of the two data channels. All integers are little-endian. The same bytes are decoded in C++
// (packages/native/input/input_decoder): the golden vectors in ../golden/input.json are checked by both.
//
//   channel `input`  (reliable, ordered)                     channel `motion` (unordered, maxPacketLifeTime 50 ms)
//   0x01 key      u8 type, u8 pressed, u16 code, u32 seq      0x11 relative u8 type, u8 0, u16 0, u32 seq, i16 dx, i16 dy
//   0x02 button   u8 type, u8 pressed, u16 code, u32 seq      0x12 absolute u8 type, u8 0, u16 0, u32 seq, u16 x, u16 y
//   0x03 wheel    u8 type, u8 0, u16 0, u32 seq, i16 x, i16 y
//   0x04 held     u8 type, u8 count, u16 0, u32 seq, u16 code[count]
//   0x05 release  u8 type, u8 0, u16 0, u32 seq
//   0x06 text     u8 type, u8 0, u16 byteLength, u32 seq, UTF-8
//   0x07 locks    u8 type, u8 caps + 2 * num, u16 0, u32 seq
//   0x08 phase    u8 type, u8 0, i16 laterUs, u32 seq        0x14 pad      u8 type, u8 pad, u16 buttons, u32 seq,
//   0x09 unplug   u8 type, u8 pad, u16 0, u32 seq                          i16 lx, ly, rx, ry, u8 lt, rt
//   0x0a clipboard u8 type, u8 more, u16 byteLength,      0x15 voice    u8 type, u8 0, u16 byteLength, u32 seq, Opus
//                 u32 seq, UTF-8
//   0x0b screen   u8 type, u8 0, u16 0, u32 seq, u16 widthPx, u16 heightPx
//   0x0c clock    u8 type, u8 0, i16 laterUs, u32 seq, u32 refreshNs
//   0x13 total    u8 type, u8 0, u16 0, u32 seq, i32 x, i32 y
//
// `code` is a Linux evdev code (linux/input-event-codes.h): KEY_* for keys, BTN_LEFT.. for buttons. `seq` counts every
// message of the page, over both channels. Wheel units are 1/120 of a notch, positive y scrolls down. Absolute
// positions are 0..65535 over the picture's width and height. Reserved bytes are 0; a receiver ignores them.
//
// Keys, buttons and the wheel act where the pointer is, so whatever moved since goes before them on `input`: `absolute`,
// or `relative` with what was not sent yet and `total` with the sum of all `relative` messages of both channels (modulo
// 2^32), which replaces those that were lost or are still on their way. A total of 0, 0 begins a new sum. A receiver that
// does not know a type refuses that message alone.
//
// `pad` is the whole state of a gamepad, one of those of the page; of two the one with the higher number holds, so it may
// come over either channel. Buttons are the bits of GAMEPAD_BUTTONS; sticks go down and to the right, triggers from 0 to 255.
//
// `clipboard` is what programs in the room paste from now on; `more`: the text goes on in the next one. `voice` is 20 ms of
// the player's microphone.
//
// `phase` is no input: pictures are wanted that many microseconds later, or earlier, so that each arrives shortly before
// the player's screen shows it. Nor is `screen`: the size of the player's video area in device pixels, sent every second
// to rooms whose stats have `followsPlayer`. `clock` is `phase` with the time between two refreshes of the screen, for
// rooms whose stats have `followsScreen`.

import { MAX_HELD_CODES } from '../messages/limits.ts'
import { MAX_GAMEPADS } from './gamepad.ts'
import type { GamepadState } from './gamepad.ts'

// Node and browsers both have these; the types of neither are loaded here.
const { TextEncoder, TextDecoder } = globalThis as unknown as {
  TextEncoder: new () => { encodeInto: (text: string, bytes: Uint8Array) => { written: number } }
  TextDecoder: new (
    label: string,
    options: { fatal: boolean; ignoreBOM: boolean },
  ) => { decode: (bytes: Uint8Array) => string }
}

export const MAX_TEXT_BYTES = 1024

export type InputEvent =
  | { type: 'key'; code: number; pressed: boolean }
  | { type: 'button'; code: number; pressed: boolean }
  | { type: 'wheel'; x: number; y: number }
  /** Everything that is down right now: the receiver presses and releases what differs. */
  | { type: 'held'; codes: readonly number[] }
  | { type: 'release' }
  | { type: 'text'; text: string }
  /** Whether Caps Lock and Num Lock are on at the player's keyboard. */
  | { type: 'locks'; caps: boolean; num: boolean }
  | { type: 'relative'; dx: number; dy: number }
  | { type: 'absolute'; x: number; y: number }
  /** The sum of all relative motion so far, wrapped to 32 bits. */
  | { type: 'total'; x: number; y: number }
  | { type: 'phase'; laterUs: number }
  | { type: 'clock'; laterUs: number; refreshNs: number }
  | { type: 'screen'; widthPx: number; heightPx: number }
  | ({ type: 'pad'; pad: number } & GamepadState)
  | { type: 'unplug'; pad: number }
  | { type: 'clipboard'; text: string; more: boolean }
  | { type: 'voice'; packet: ArrayLike<number> }

export type InputMessage = InputEvent & { seq: number }

const TYPE = {
  key: 1,
  button: 2,
  wheel: 3,
  held: 4,
  release: 5,
  text: 6,
  locks: 7,
  phase: 8,
  unplug: 9,
  clipboard: 10,
  screen: 11,
  clock: 12,
  relative: 0x11,
  absolute: 0x12,
  total: 0x13,
  pad: 0x14,
  voice: 0x15,
} as const
const HEADER_BYTES = 8
/** Sticks and triggers of a gamepad. */
const GAMEPAD_BYTES = 10

/** Which data channel an event belongs on, unless motion goes before a press. */
export function channelOf(event: InputEvent): 'input' | 'motion' {
  return event.type === 'relative' || event.type === 'absolute' || event.type === 'voice' ? 'motion' : 'input'
}

/** Encodes one message. Values outside their range are clamped, a longer text or list is cut. */
export function encodeInput(message: InputMessage): Uint8Array<ArrayBuffer> {
  const body = bodyOf(message)
  const codes = message.type === 'held' ? message.codes.slice(0, MAX_HELD_CODES) : []
  const bytes = new Uint8Array(HEADER_BYTES + bodyLength(message, body, codes))
  const view = new DataView(bytes.buffer)
  view.setUint8(0, TYPE[message.type])
  view.setUint32(4, message.seq >>> 0, true)
  switch (message.type) {
    case 'key':
    case 'button':
      view.setUint8(1, message.pressed ? 1 : 0)
      view.setUint16(2, message.code, true)
      break
    case 'wheel':
      writePair(view, int16(message.x), int16(message.y))
      break
    case 'relative':
      writePair(view, int16(message.dx), int16(message.dy))
      break
    case 'absolute':
      writePair(view, uint16(message.x), uint16(message.y))
      break
    case 'screen':
      writePair(view, uint16(message.widthPx), uint16(message.heightPx))
      break
    case 'held':
      writeHeld(view, codes)
      break
    case 'text':
    case 'clipboard':
    case 'voice':
      view.setUint8(1, message.type === 'clipboard' && message.more ? 1 : 0)
      view.setUint16(2, body?.length ?? 0, true)
      bytes.set(body ?? [], HEADER_BYTES)
      break
    case 'locks':
      view.setUint8(1, (message.caps ? 1 : 0) + (message.num ? 2 : 0))
      break
    case 'total':
      view.setInt32(8, message.x, true)
      view.setInt32(12, message.y, true)
      break
    case 'phase':
    case 'clock':
      writeTimes(view, message)
      break
    case 'unplug':
      view.setUint8(1, message.pad)
      break
    case 'pad':
      writeGamepad(view, message)
      break
    case 'release':
      break
  }
  return bytes
}

/** Decodes one message, or returns undefined where the bytes are not exactly one message of the format. */
export function decodeInput(bytes: Uint8Array): InputMessage | undefined {
  if (bytes.length < HEADER_BYTES) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const seq = view.getUint32(4, true)
  const type = view.getUint8(0)
  const exact = (length: number): boolean => bytes.length === HEADER_BYTES + length
  switch (type) {
    case TYPE.key:
    case TYPE.button: {
      const pressed = view.getUint8(1)
      if (!exact(0) || pressed > 1) return undefined
      return { type: type === TYPE.key ? 'key' : 'button', code: view.getUint16(2, true), pressed: pressed === 1, seq }
    }
    case TYPE.phase:
      return exact(0) ? { type: 'phase', laterUs: view.getInt16(2, true), seq } : undefined
    case TYPE.held: {
      const count = view.getUint8(1)
      if (count > MAX_HELD_CODES || !exact(2 * count)) return undefined
      const codes = Array.from({ length: count }, (_, i) => view.getUint16(HEADER_BYTES + 2 * i, true))
      return { type: 'held', codes, seq }
    }
    case TYPE.release:
      return exact(0) ? { type: 'release', seq } : undefined
    case TYPE.locks: {
      const locks = view.getUint8(1)
      return exact(0) ? { type: 'locks', caps: (locks & 1) !== 0, num: (locks & 2) !== 0, seq } : undefined
    }
    default: {
      const event = decodeMotion(type, view) ?? decodeGamepad(type, view) ?? decodeContents(type, bytes)
      return event === undefined ? undefined : { ...event, seq }
    }
  }
}

/** Two 16-bit values, signed or not: a negative one is stored as its two's complement. */
function writePair(view: DataView, first: number, second: number): void {
  view.setUint16(HEADER_BYTES, first, true)
  view.setUint16(HEADER_BYTES + 2, second, true)
}

function writeHeld(view: DataView, codes: readonly number[]): void {
  view.setUint8(1, codes.length)
  for (const [i, code] of codes.entries()) view.setUint16(HEADER_BYTES + 2 * i, code, true)
}

function writeTimes(view: DataView, { laterUs, refreshNs }: { laterUs: number; refreshNs?: number }): void {
  view.setInt16(2, int16(laterUs), true)
  if (refreshNs !== undefined) view.setUint32(HEADER_BYTES, refreshNs, true)
}

function writeGamepad(view: DataView, { pad, buttons, sticks, triggers }: GamepadState & { pad: number }): void {
  view.setUint8(1, pad)
  view.setUint16(2, buttons, true)
  sticks.forEach((value, i) => {
    view.setInt16(HEADER_BYTES + 2 * i, int16(value), true)
  })
  view.setUint8(16, triggers[0])
  view.setUint8(17, triggers[1])
}

/** The messages about one of the page's gamepads. */
function decodeGamepad(type: number, view: DataView): InputEvent | undefined {
  const pad = view.getUint8(1)
  if (pad >= MAX_GAMEPADS) return undefined
  if (type === TYPE.unplug && view.byteLength === HEADER_BYTES) return { type: 'unplug', pad }
  if (type !== TYPE.pad || view.byteLength !== HEADER_BYTES + GAMEPAD_BYTES) return undefined
  const stick = (i: number): number => view.getInt16(HEADER_BYTES + 2 * i, true)
  return {
    type: 'pad',
    pad,
    buttons: view.getUint16(2, true),
    sticks: [stick(0), stick(1), stick(2), stick(3)],
    triggers: [view.getUint8(16), view.getUint8(17)],
  }
}

/** The messages that hold two distances, a position, a size or a time. */
function decodeMotion(type: number, view: DataView): InputEvent | undefined {
  if (view.byteLength !== HEADER_BYTES + (type === TYPE.total ? 8 : 4)) return undefined
  switch (type) {
    case TYPE.wheel:
      return { type: 'wheel', x: view.getInt16(8, true), y: view.getInt16(10, true) }
    case TYPE.relative:
      return { type: 'relative', dx: view.getInt16(8, true), dy: view.getInt16(10, true) }
    case TYPE.absolute:
      return { type: 'absolute', x: view.getUint16(8, true), y: view.getUint16(10, true) }
    case TYPE.screen:
      return { type: 'screen', widthPx: view.getUint16(8, true), heightPx: view.getUint16(10, true) }
    case TYPE.clock:
      return { type: 'clock', laterUs: view.getInt16(2, true), refreshNs: view.getUint32(8, true) }
    case TYPE.total:
      return { type: 'total', x: view.getInt32(8, true), y: view.getInt32(12, true) }
    default:
      return undefined
  }
}

/** The messages that carry something of any length. */
function decodeContents(type: number, bytes: Uint8Array): InputEvent | undefined {
  if (type === TYPE.voice) {
    const packet = followingBytes(bytes)
    return packet === undefined ? undefined : { type: 'voice', packet: [...packet] }
  }
  if (type !== TYPE.text && type !== TYPE.clipboard) return undefined
  const text = decodeText(bytes)
  if (text === undefined) return undefined
  return type === TYPE.text ? { type: 'text', text } : { type: 'clipboard', text, more: bytes[1] !== 0 }
}

/** What follows the header, as long as that says. */
function followingBytes(bytes: Uint8Array): Uint8Array | undefined {
  const length = (bytes[2] ?? 0) + 256 * (bytes[3] ?? 0)
  return length > MAX_TEXT_BYTES || bytes.length !== HEADER_BYTES + length ? undefined : bytes.subarray(HEADER_BYTES)
}

function decodeText(bytes: Uint8Array): string | undefined {
  const encoded = followingBytes(bytes)
  if (encoded === undefined) return undefined
  try {
    // A byte order mark is a character like any other here.
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(encoded)
  } catch {
    return undefined
  }
}

/** The runner's echo, 8 bytes: the first frame captured after the input message `seq` had been injected. */
export interface FrameEcho {
  /** RTP timestamp of that frame, as on the wire. */
  rtpTimestamp: number
  seq: number
}

/** Encodes a frame echo: u32 rtpTimestamp, u32 seq. */
export function encodeEcho(echo: FrameEcho): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(8)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, echo.rtpTimestamp >>> 0, true)
  view.setUint32(4, echo.seq >>> 0, true)
  return bytes
}

/** Decodes a frame echo, or returns undefined where the length is wrong. */
export function decodeEcho(bytes: Uint8Array): FrameEcho | undefined {
  if (bytes.length !== 8) return undefined
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  return { rtpTimestamp: view.getUint32(0, true), seq: view.getUint32(4, true) }
}

/** Bytes of a message that has any number of them. */
function bodyOf(event: InputEvent): Uint8Array | undefined {
  if (event.type === 'voice') return Uint8Array.from(event.packet).subarray(0, MAX_TEXT_BYTES)
  return event.type === 'text' || event.type === 'clipboard' ? utf8(event.text) : undefined
}

function bodyLength(message: InputMessage, body: Uint8Array | undefined, codes: readonly number[]): number {
  switch (message.type) {
    case 'wheel':
    case 'relative':
    case 'absolute':
    case 'screen':
    case 'clock':
      return 4
    case 'total':
      return 8
    case 'held':
      return 2 * codes.length
    case 'text':
    case 'clipboard':
    case 'voice':
      return body?.length ?? 0
    case 'key':
    case 'button':
    case 'release':
    case 'locks':
    case 'phase':
    case 'unplug':
      return 0
    case 'pad':
      return GAMEPAD_BYTES
  }
}

/** The text's first MAX_TEXT_BYTES, cut between two characters. */
function utf8(text: string): Uint8Array {
  const bytes = new Uint8Array(MAX_TEXT_BYTES)
  return bytes.subarray(0, new TextEncoder().encodeInto(text, bytes).written)
}

function int16(value: number): number {
  return Math.max(-32768, Math.min(32767, Math.round(value)))
}

function uint16(value: number): number {
  return Math.max(0, Math.min(65535, Math.round(value)))
}
