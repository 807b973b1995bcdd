// SPDX-License-Identifier: Apache-2.0
// Finds the names in a zip that Windows has written in its code page, and guesses which one that was. Pure.

import { isUtf8 } from 'node:buffer'
import { findLanguage } from '@nestri/protocol/library'
import type { Language } from '@nestri/protocol/library'

const MAX_NAMES = 500
const SPACE = Buffer.from(' ')
/** Text in a wrong code page rarely has whole words of one script. The stricter patterns come first. */
const SCRIPTS: readonly [code: string, encoding: string, word: RegExp][] = [
  ['ja', 'shift_jis', /[\u3040-\u30ff\u4e00-\u9fff]{2,}/gu],
  ['ru', 'ibm866', /(?<![\p{L}\u2500-\u25ff])([А-ЯЁ]?[а-яё]{3,}|[А-ЯЁ]{4,})(?![\p{L}\u2500-\u25ff])/gu],
  ['zh-Hans', 'gbk', /[\u4e00-\u9fff]{2,}/gu],
]
/** The share of the characters beyond ASCII that must be in such words. */
const MIN_SHARE = 0.7

/** The bytes of a line of `bsdtar -tv`, if they are not UTF-8. It prints such bytes as octal escapes. */
export function legacyName(line: string): Buffer[] {
  if (!/\\[23]\d\d/.test(line)) return []
  const text = Buffer.from(line)
    .toString('latin1')
    .replaceAll(/\\([0-3][0-7]{2}|\\)/g, (_, code: string) =>
      code === '\\' ? code : String.fromCharCode(Number.parseInt(code, 8)),
    )
  return [Buffer.from(text, 'latin1')].filter((bytes) => !isUtf8(bytes))
}

/** English stands for code page 437, which the zip format prescribes. */
export function guessLanguage(names: readonly Buffer[]): Language | undefined {
  const bytes = Buffer.concat(names.slice(0, MAX_NAMES).flatMap((name) => [name, SPACE]))
  const fitting = SCRIPTS.find(([, encoding, word]) => {
    const text = new TextDecoder(encoding).decode(bytes)
    const inWords = (text.match(word) ?? []).join('').length
    return !text.includes('\uFFFD') && inWords >= MIN_SHARE * text.replaceAll(/\p{ASCII}/gu, '').length
  })
  return findLanguage(fitting?.[0] ?? 'en')
}
