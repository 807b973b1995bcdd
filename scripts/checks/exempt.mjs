// SPDX-License-Identifier: Apache-2.0
// @ts-check
// The scripts and C++ files that are older than their checks. Every file that is not listed is checked, so a new one
// needs no entry anywhere. Remove a line of exempt-files.txt when its file passes; never add one.

import { readFileSync } from 'node:fs'

/** Paths from the project's root. */
export const EXEMPT = readFileSync(new URL('exempt-files.txt', import.meta.url), 'utf8')
  .trimEnd()
  .split('\n')

/**
 * Returns a problem for each script that is not exempt and that the type checker would pass over.
 * @param {ReadonlyMap<string, string>} sources texts by path
 * @returns {string[]}
 */
export function uncheckedScripts(sources) {
  const header = /^(#!.*\n)?\/\/.*\n\/\/ @ts-check\n/
  return [...sources]
    .filter(([file, text]) => file.endsWith('.mjs') && !EXEMPT.includes(file) && !header.test(text))
    .map(([file]) => `${file}: the line after its licence is not "// @ts-check"`)
}

/**
 * Returns the C++ files among `files` that clang-tidy checks. The media worker follows its upstream's rules.
 * @param {readonly string[]} files
 * @returns {string[]}
 */
export function filesToTidy(files) {
  return files.filter(
    (file) => /\.(cpp|hpp|h)$/.test(file) && !file.startsWith('relay/worker/') && !EXEMPT.includes(file),
  )
}
