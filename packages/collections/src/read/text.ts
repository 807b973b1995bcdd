// SPDX-License-Identifier: Apache-2.0
// Decodes other programs' lists as editors and Windows tools save them, and tidies the text in them. Pure.

import { printable } from '@nestri/runtime'

const MAX_TITLE_CHARS = 120
/** Every description stays in memory. */
const MAX_DESCRIPTION_CHARS = 400

/** Decodes the chunks of one file in order: UTF-8, UTF-16, the encoding that XML declares, or else Windows-1252. */
export class ListDecoder {
  #decoder: InstanceType<typeof TextDecoder> | undefined
  #declared: string | undefined

  decode(chunk: Buffer): string {
    this.#decoder ??= this.#choose(chunk)
    return this.#decoder?.decode(chunk, { stream: true }) ?? chunk.toString()
  }

  /** Undefined while all is ASCII. The bytes decide, because editors convert a file and leave its declaration. */
  #choose(chunk: Buffer): InstanceType<typeof TextDecoder> | undefined {
    if (this.#declared === undefined) {
      const start = chunk.toString('hex', 0, 2)
      if (/^(fffe|..00)/.test(start)) return new TextDecoder('utf-16le')
      if (/^(feff|00)/.test(start)) return new TextDecoder('utf-16be')
      this.#declared =
        /^\s*<\?xml[^>]*encoding=["'](?!utf)([\w-]+)/i.exec(chunk.toString('latin1', 0, 200))?.[1] ?? 'windows-1252'
    }
    if (chunk.every((byte) => byte < 0x80)) return undefined
    const others = new TextDecoder().decode(chunk, { stream: true }).replaceAll(/\p{ASCII}+/gu, '')
    const isMostlyValid = others.replaceAll('\ufffd', '').length * 2 >= others.length
    return new TextDecoder(isMostlyValid ? 'utf-8' : this.#declared)
  }
}

/** One line of at most 120 characters. */
export function titleText(text: string): string {
  return oneLine(text, MAX_TITLE_CHARS)
}

/** One line of at most 400 characters, or undefined if there is no text. */
export function descriptionText(text = ''): string | undefined {
  return oneLine(text, MAX_DESCRIPTION_CHARS) || undefined
}

function oneLine(text: string, maxChars: number): string {
  // Joiners are part of emoji and of Persian words.
  const line = text
    .replaceAll(/[^\u200c-\u200d]+/g, printable)
    .replaceAll(/\s{2,}/g, ' ')
    .trim()
  const short = line.length > maxChars ? `${line.slice(0, maxChars - 3).replace(/ \S{0,20}$/, '')}...` : line
  // A copy, because a slice would keep its whole file in memory.
  return Buffer.from(short).toString()
}

/** The form in which file names from Windows and macOS are compared. */
export function folded(name: string): string {
  return name.toLowerCase().normalize()
}
