// SPDX-License-Identifier: Apache-2.0
// Part of `npm run format`: wraps the paragraphs and lists of documents, so that a change of a sentence is a small
// difference. Code, tables, headings and generated documents stay as they are.
// Usage: wrap-documents.mjs [--check] [FILE ...]. With --check it writes nothing and fails if a file would change.

import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { parseArgs } from 'node:util'
import { projectFiles } from './project-files.mjs'
import { root } from './setup/paths.mjs'

const COLUMNS = 120
/** What a space must not break: code and links. */
const WHOLE = /`[^`]*`|\[[^\][]*\]\([^)\s]*\)/g
const ITEM = /^(\s*(?:[-*]|\d+\.) )(.*)$/
/** Lines that stand for themselves: headings, tables, pictures, HTML. */
const ALONE = /^\s*(?:#|\||!\[|<|---+$)/
/** A word that would make a list, a heading or a table of the line that it begins. */
const MARK = /^(?:[-+*]|\d+[.)]|#+|[|>=].*)$/
const GENERATED = /^<!-- (?:Generated|Written) /

/** Words of a paragraph in lines, the first of which begins with `first`, the others as far to the right. */
function wrapped(words, first) {
  const rest = ' '.repeat(first.length)
  const lines = [[]]
  const fits = (word) => first.length + [...lines.at(-1), word].join(' ').length <= COLUMNS
  for (const word of words) {
    if (lines.at(-1).length === 0 || fits(word)) lines.at(-1).push(word)
    else if (MARK.test(word)) lines.push([lines.at(-1).pop(), word])
    else lines.push([word])
  }
  return lines.map((line, index) => (index === 0 ? first : rest) + line.join(' '))
}

/**
 * A document with its paragraphs and lists wrapped.
 * @param {string} text
 */
export function wrapDocument(text) {
  const result = []
  let first = ''
  let paragraph = []
  const flush = () => {
    if (paragraph.length === 0) return
    const whole = paragraph.join(' ').replace(WHOLE, (part) => part.replaceAll(' ', '\0'))
    result.push(...wrapped(whole.split(' ').filter(Boolean), first).map((line) => line.replaceAll('\0', ' ')))
    paragraph = []
  }
  let isCode = false
  for (const line of text.split('\n')) {
    const isFence = /^\s*```/.test(line)
    const [, mark, item] = ITEM.exec(line) ?? []
    if (isCode || isFence || line.trim() === '' || ALONE.test(line)) {
      flush()
      result.push(line)
      if (isFence) isCode = !isCode
    } else if (mark === undefined) {
      if (paragraph.length === 0) first = /^\s*/.exec(line)[0]
      paragraph.push(line.trim())
    } else {
      flush()
      first = mark
      paragraph.push(item)
    }
  }
  flush()
  return result.join('\n')
}

/**
 * Wraps the files in place, or with `check` only reports them.
 * @param {string[]} files paths, relative to the repository's root or absolute
 * @param {{check: boolean}} options
 * @returns {string[]} the files that were not wrapped yet
 */
function wrapFiles(files, { check }) {
  return files.filter((file) => {
    const text = readFileSync(resolve(root, file), 'utf8')
    const formatted = GENERATED.test(text) ? text : wrapDocument(text)
    if (formatted !== text && !check) writeFileSync(resolve(root, file), formatted)
    return formatted !== text
  })
}

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const { values, positionals } = parseArgs({ options: { check: { type: 'boolean' } }, allowPositionals: true })
  const check = values.check === true
  const unwrapped = wrapFiles(positionals.length > 0 ? positionals : projectFiles(/\.md$/), { check })
  if (check && unwrapped.length > 0) {
    console.error(`not wrapped at ${COLUMNS} columns: ${unwrapped.join(', ')}\nRun: npm run format`)
    process.exitCode = 1
  }
}
