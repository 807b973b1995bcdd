// SPDX-License-Identifier: Apache-2.0
// Gives a game the locale that its variables name, also if the machine has not generated it. Wine takes its language and
// code page from the locale's name, as translated Linux games do. So the C library's own UTF-8 locale is enough under
// that name, which needs neither root, nor a package, nor time.

import { existsSync, mkdirSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { outputOf } from '../../system/output-of.ts'

type Variables = Readonly<Record<string, string>>

const NEUTRAL_LOCALE = '/usr/lib/locale/C.utf8'
const UTF8_LOCALE = /^[a-z]{2,3}(_[A-Z]{2})?\.(UTF|utf)-?8(@[a-z]+)?$/

/**
 * Returns the variables that the game needs beside `env`; none if the machine has its locales.
 * @param folder the run's private folder, before any game has run in it
 */
export async function provideLocales(env: Variables, folder: string): Promise<Variables> {
  const named = Object.entries(env).filter(([name, value]) => /^(LANG|LC_\w+)$/.test(name) && UTF8_LOCALE.test(value))
  if (named.length === 0 || 'LOCPATH' in env || !existsSync(NEUTRAL_LOCALE)) return {}
  const locales = new Set(named.map(([, locale]) => locale))
  const installed = (await outputOf('locale', ['-a'], env))?.split('\n') ?? []
  if ([...locales].every((locale) => installed.includes(locale.replace(/utf-?8/i, 'utf8')))) return {}
  const links = join(folder, 'locales')
  mkdirSync(links)
  // Each one gets a link, because LOCPATH hides the archive with the installed ones.
  for (const locale of locales) symlinkSync(NEUTRAL_LOCALE, join(links, locale))
  return { LOCPATH: links }
}
