// SPDX-License-Identifier: Apache-2.0
// Text that was copied in the room, on its way to the players' pages. It comes where echoes come, which is told to all
// players and keeps no order, in parts:
//
//   u8 type = 2, u8 0, u32 number of the copy, u16 part, u16 parts, then bytes of UTF-8
//
// Text that goes into the room is an input message (input.ts).

/** Longest text of either direction, in bytes of UTF-8. */
export const MAX_CLIPBOARD_BYTES = 131_072

const TYPE = 2
const HEADER_BYTES = 10
const MAX_PARTS = 64

// Node and browsers both have it; the types of neither are loaded here.
const { TextDecoder } = globalThis as unknown as {
  TextDecoder: new () => { decode: (bytes: Uint8Array, options: { stream: boolean }) => string }
}

/** Puts the parts of one copy together at a time. */
export class CopiedText {
  #number = -1
  #parts: (Uint8Array | undefined)[] = []

  /** Takes a message; the text when its last part has come. Undefined = not yet, or it is another kind of message. */
  take(bytes: Uint8Array): string | undefined {
    if (bytes.length < HEADER_BYTES || bytes[0] !== TYPE) return undefined
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    const [number, part, parts] = [view.getUint32(2, true), view.getUint16(6, true), view.getUint16(8, true)]
    if (part >= parts || parts > MAX_PARTS) return undefined
    if (number !== this.#number) {
      this.#number = number
      this.#parts = Array.from({ length: parts })
    }
    this.#parts[part] = bytes.slice(HEADER_BYTES)
    if (this.#parts.includes(undefined)) return undefined
    const decoder = new TextDecoder()
    return this.#parts.map((one) => decoder.decode(one ?? new Uint8Array(), { stream: true })).join('')
  }
}
