// SPDX-License-Identifier: Apache-2.0
// Proposes a game's title from the name of its download. Pure.

import { MAX_GAME_NAME_CHARS } from '@nestri/protocol/library'

const NO_TITLE = /^(setup|install(er)?|autorun|gog|win(dows|32|64)?|linux(32|64)?|x64|x86|amd64|(32|64)bit)$/i
/** A version or a build's number, and all that follows it. */
const VERSION = /[-_ ]+(v?\d+\.\d|v\d|\(|\d+_\d+_\d).*$/i

/** A disc's `setup.exe` is named after its folder. */
export function titleOfDownload(path: string): string {
  const [file = '', folder = ''] = path.split('/').reverse()
  const wordsOf = (name: string): string[] =>
    name
      .replace(/x86_64/i, '')
      .replace(VERSION, '')
      .split(/[-_ ]+/)
      .filter((word) => word !== '' && !NO_TITLE.test(word))
  const own = wordsOf(file.replace(/(\.(tar|zip|7z|part\d+))?\.\w+$/i, ''))
  return (own.length > 0 ? own : wordsOf(folder))
    .map((word) => word.charAt(0).toUpperCase() + word.slice(1))
    .join(' ')
    .slice(0, MAX_GAME_NAME_CHARS)
}
