// SPDX-License-Identifier: Apache-2.0

import { equal, match, ok } from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { wrapDocument } from './wrap-documents.mjs'

const WORDS = Array.from({ length: 60 }, (_, index) => `word${index}`).join(' ')

test('paragraphs and items are wrapped, and stay so', () => {
  const text = `# Title\n\n${WORDS}\n\n- ${WORDS}\n  ${WORDS}\n- short\n`
  const once = wrapDocument(text)
  ok(once.split('\n').every((line) => line.length <= 120))
  equal(once.replaceAll(/\s+/g, ' '), text.replaceAll(/\s+/g, ' '))
  ok(once.includes('\n  word'), 'an item goes on below its words')
  equal(wrapDocument(once), once)
})

test('code, tables and headings stay as they are', () => {
  const text = `## ${WORDS}\n\n\`\`\`\n${WORDS}\n\n- a\n\`\`\`\n\n| a |\n|---|\n| ${WORDS} |\n`
  equal(wrapDocument(text), text)
})

test('code and links within a line are not broken, and no line becomes a list', () => {
  const long = `${'x'.repeat(110)} \`npm run format\` and [two words](a.md) 500. - end`
  const lines = wrapDocument(long).split('\n')
  ok(
    lines.some((line) => line.includes('`npm run format`')) && lines.some((line) => line.includes('[two words](a.md)')),
  )
  const number = wrapDocument(`${'x'.repeat(100)} of at most 500. Then more`).split('\n')
  ok(!number.some((line) => /^(\d+\.|[-+*]) /.test(line)), number.join('\n'))
})

test('--check fails on a document that npm run format would rewrite, and leaves it unchanged', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'nestri-wrap-'))
  t.after(() => rmSync(folder, { recursive: true }))
  const file = join(folder, 'notes.md')
  const script = fileURLToPath(new URL('wrap-documents.mjs', import.meta.url))
  const run = (...args) => spawnSync(process.execPath, [script, ...args, file], { encoding: 'utf8' })
  writeFileSync(file, 'wrapped\ntoo early\n')
  const failed = run('--check')
  equal(failed.status, 1)
  match(failed.stderr, /notes\.md\nRun: npm run format/)
  equal(readFileSync(file, 'utf8'), 'wrapped\ntoo early\n')
  equal(run().status, 0)
  equal(run('--check').status, 0)
})
