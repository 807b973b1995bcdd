// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { TestResult } from '@nestri/protocol/library'
import * as fc from 'fast-check'
import { toCsv } from './csv.ts'

const RESULT: TestResult = {
  session: 'portal-0123456789ab',
  game: 'racer',
  build: '42',
  link: 'id',
  linkName: 'alpha',
  tester: 3,
  startedUnixMs: Date.UTC(2027, 0, 5, 12),
  playedSeconds: 90,
  crashes: 0,
}

/** Reads as RFC 4180 says. */
function parse(csv: string): Record<string, string>[] {
  const rows: string[][] = [[]]
  for (const [, quoted, plain = '', end] of csv.slice(1).matchAll(/(?:"((?:[^"]|"")*)"|([^,"\r\n]*))(,|\r\n)/gy)) {
    rows.at(-1)?.push(quoted?.replaceAll('""', '"') ?? plain)
    if (end !== ',') rows.push([])
  }
  const [names = [], ...values] = rows.slice(0, -1)
  return values.map((row) => Object.fromEntries(names.map((name, at) => [name, row[at] ?? assert.fail(name)])))
}

test('a session is one row, with its minutes and its text', () => {
  const feedback = 'Too "fast", and\n<b>bunt</b>'
  assert.partialDeepStrictEqual(parse(toCsv([{ ...RESULT, feedback }])), [
    { started: '2027-01-05T12:00:00Z', link: 'alpha', played_minutes: '1.5', end: 'running', rating: '', feedback },
  ])
})

test('no cell begins a formula, whichever separator a spreadsheet assumes', async () => {
  const text = fc.string({ unit: fc.constantFrom(...'=+-@ ",;\t\r\na1'.split('')), maxLength: 12 })
  const property = fc.property(text, (feedback) => {
    const csv = toCsv([{ ...RESULT, feedback }])
    const rows = parse(csv)
    assert.deepEqual(
      rows.map((row) => row['feedback']?.replaceAll("'", '')),
      [feedback],
    )
    for (const cell of [rows[0]?.['feedback'] ?? '', ...csv.split(/[;\t\r\n]/)])
      assert.doesNotMatch(cell, /^[\s"]*[=+\-@]/)
  })
  await fc.assert(property, { seed: 111, numRuns: 500 })
})
