// SPDX-License-Identifier: Apache-2.0
// Chooses among the languages of an Inno Setup file, whose names are its author's own.

import { findLanguage, LANGUAGES } from '@nestri/protocol/library'
import type { Language } from '@nestri/protocol/library'
import { printable } from '@nestri/runtime'
import { findTool, makeToolFolder, runTool, UnpackError } from './run-tool.ts'
import type { ToolOptions } from './run-tool.ts'

const MAX_LANGUAGES = 100

export interface InnoLanguage {
  /** For `/LANG`. Undefined leaves the choice to the installer. */
  name: string | undefined
  /** Set if the installer lacks the wanted language. */
  warning?: string
}

/** Each line has a language's name, and then its title. Empty if innoextract is missing or does not know the file's version. */
export async function listInnoLanguages(options: ToolOptions): Promise<string[]> {
  if (findTool(['innoextract']) === undefined) return []
  const lines: string[] = []
  const command = ['innoextract', '--silent', '--list-languages', '--']
  await runTool(options, await makeToolFolder(options), command, (line) => {
    if (/^\w[\w-]{0,63}( |$)/.test(line) && lines.length < MAX_LANGUAGES) lines.push(line)
  }).catch((error: unknown) => {
    if (!(error instanceof UnpackError)) throw error
  })
  return lines
}

/**
 * Takes the wanted language, or else English, or else the first. Pure.
 * @param lines from `listInnoLanguages`
 */
export function chooseInnoLanguage(lines: readonly string[], wanted: Language | undefined): InnoLanguage {
  // An installer that does not know the name goes by the locale.
  if (lines.length === 0) return { name: wanted?.name.toLowerCase().replaceAll(' ', '') }
  const offered = lines.map((line) => {
    const [name = '', ...title] = line.trim().split(' ')
    return { name, language: languageOf(name) ?? languageOf(title.join(' ')) ?? languageOf(name.split(/[-_]/)[0]) }
  })
  const named = (language: Language | undefined): (typeof offered)[number] | undefined =>
    language && offered.find((one) => one.language === language)
  const chosen = named(wanted) ?? named(findLanguage('en')) ?? offered[0]
  // An installer with one language says nothing about those of its game.
  if (wanted === undefined || chosen?.language === wanted || offered.length === 1) return { name: chosen?.name }
  const titles = offered.map(({ name, language }) => language?.name ?? name)
  const warning = `The installer has no ${wanted.name}, so it used ${chosen?.language?.name ?? chosen?.name}. It has ${titles.join(', ')}.`
  return { name: chosen?.name, warning: printable(warning) }
}

function languageOf(text = ''): Language | undefined {
  const plain = (name: string): string => name.toLowerCase().replaceAll(/[^\p{L}]/gu, '')
  return LANGUAGES.find(({ code, name, locale, innoNames }) =>
    [code, name, locale, ...innoNames].some((one) => plain(one) === plain(text)),
  )
}
