// SPDX-License-Identifier: Apache-2.0
// Message framing for byte streams: each message is prefixed with its length as an unsigned varint (LEB128, as in
// libp2p). Pure, and linear in the input size however the input is split.

/** Largest message, in bytes. */
export const MAX_FRAME_BYTES: number = 64 * 1024

/** A message with its length before it. */
export function encodeFrame(body: Uint8Array): Buffer {
  const prefix: number[] = []
  let rest = body.length
  while (rest >= 0x80) {
    prefix.push((rest & 0x7f) | 0x80)
    rest >>>= 7
  }
  return Buffer.concat([Buffer.from([...prefix, rest]), body])
}

export class FrameDecoder {
  #length = 0
  #shift = 0
  #body: Buffer | undefined
  #filled = 0

  /**
   * The messages that are complete with `chunk`.
   * @throws {RangeError} for a message that is larger than MAX_FRAME_BYTES; what comes after it means nothing
   */
  push(chunk: Uint8Array): Buffer[] {
    const frames: Buffer[] = []
    let at = 0
    while (at < chunk.length) {
      if (this.#body === undefined) {
        this.#takeLength(chunk[at] ?? 0)
        at += 1
      } else {
        const part = chunk.subarray(at, at + this.#body.length - this.#filled)
        this.#body.set(part, this.#filled)
        this.#filled += part.length
        at += part.length
      }
      if (this.#body !== undefined && this.#filled === this.#body.length) {
        frames.push(this.#body)
        this.#body = undefined
        this.#filled = 0
      }
    }
    return frames
  }

  #takeLength(byte: number): void {
    this.#length |= (byte & 0x7f) << this.#shift
    this.#shift += 7
    if (this.#length > MAX_FRAME_BYTES || this.#shift > 21) {
      throw new RangeError(`a message is larger than ${MAX_FRAME_BYTES} bytes`)
    }
    if ((byte & 0x80) !== 0) return
    this.#body = Buffer.alloc(this.#length)
    this.#length = 0
    this.#shift = 0
  }
}
