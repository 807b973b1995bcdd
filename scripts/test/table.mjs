// SPDX-License-Identifier: Apache-2.0
// @ts-check
// Reads table.txt, whose head explains the columns, and writes measured times into it.

import { readFileSync } from 'node:fs'

/**
 * @typedef {object} Row
 * @property {string} file or the folder of tests that one program runs
 * @property {string} tier
 * @property {string} when `ci`, `slow` or `named`
 * @property {boolean} needsIdle
 * @property {number | undefined} seconds
 * @property {string | undefined} part of `npm run verify:long`
 * @property {string[]} inputs paths, with the sets resolved
 * @property {string[]} slowTitles patterns
 */

export const TABLE_FILE = new URL('./table.txt', import.meta.url)
const ROW = /^(\S+) +(\S+) +(ci|slow|named) +(idle|shared) +(\d+|\?) +(\S+)(.*)$/

/**
 * @param {string} text
 * @returns {{rows: Row[], sets: Map<string, string[]>}}
 * @throws {SyntaxError} with the number of a line that is no row, set, title or comment
 */
export function parseTable(text) {
  /** @type {ReturnType<typeof parseTable>} */
  const { rows, sets } = { rows: [], sets: new Map() }
  const pathsOf = (words = '') => (words.match(/\S+/g) ?? []).flatMap((word) => sets.get(word) ?? word)
  for (const [index, line] of text.split('\n').entries()) {
    const [, set, members] = /^(@\S+) += (.*)/.exec(line) ?? []
    const [, title] = /^ +slow: (.+)/.exec(line) ?? []
    const row = ROW.exec(line)
    if (/^(#|$)/.test(line)) continue
    if (set !== undefined) sets.set(set, pathsOf(members))
    else if (title !== undefined) rows.at(-1)?.slowTitles.push(title)
    else if (row !== null) rows.push({ ...cellsOf(row), inputs: pathsOf(row.at(-1)), slowTitles: [] })
    else throw new SyntaxError(`scripts/test/table.txt:${index + 1} is not a row: ${line}`)
  }
  return { rows, sets }
}

/** @param {RegExpExecArray} match */
function cellsOf([, file = '', tier = '', when = '', machine, seconds, part]) {
  return {
    file,
    tier,
    when,
    needsIdle: machine === 'idle',
    seconds: seconds === '?' ? undefined : Number(seconds),
    part: part === '-' ? undefined : part,
  }
}

export const { rows: ROWS, sets: SETS } = parseTable(readFileSync(TABLE_FILE, 'utf8'))

/**
 * @param {string} file
 * @returns {Row | undefined} undefined for a unit test
 */
export function rowOf(file) {
  return ROWS.find((row) => row.file === file)
}

/**
 * The files whose rows have all the given values.
 * @param {Partial<Pick<Row, 'tier' | 'when' | 'part'>>} wanted
 * @returns {string[]}
 */
export function filesWith(wanted) {
  const columns = /** @type {(keyof typeof wanted)[]} */ (Object.keys(wanted))
  return ROWS.filter((row) => columns.every((column) => row[column] === wanted[column])).map(({ file }) => file)
}

/**
 * The files that a tier runs unless others are named.
 * @param {string} tier
 * @returns {string[]}
 */
export function filesOfTier(tier) {
  return filesWith({ tier }).filter((file) => rowOf(file)?.when !== 'named')
}

/**
 * The table's text with new times. Other rows keep theirs.
 * @param {string} text
 * @param {ReadonlyMap<string, number>} seconds by file
 * @returns {string}
 */
export function withSeconds(text, seconds) {
  const rewrite = (/** @type {string} */ line) => {
    const measured = seconds.get(ROW.exec(line)?.[1] ?? '')
    if (measured === undefined) return line
    return line.replace(/ +(\d+|\?)(?= )/, (cell) => ` ${measured}`.padStart(cell.length))
  }
  return text.split('\n').map(rewrite).join('\n')
}
