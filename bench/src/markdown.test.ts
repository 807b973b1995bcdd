// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { BENCH_TEXTS, HEADLINES } from './bench-texts.ts'
import { meaningOf, parseNotes, renderPage, renderPlots, renderReadme, type Sources } from './markdown.ts'
import { axisTicks } from './plots.ts'
import { readReports, render, RESULTS } from './render.ts'
import { distributionRow, type Report, valueRow } from './report.ts'

const report: Report = {
  bench: 'latency',
  commit: 'abc',
  machine: { cpu: 'c', cores: 2, memoryGib: 8, kernel: '6', system: 'Debian', node: 'v24', date: '2026-01-01T00:00' },
  settings: '--starts 3',
  rows: [
    distributionRow({ name: 'join', unit: 'ms', target: { p50: 2 } }, [
      [1, 2, 30],
      [3, 3, 3],
      [4, 5, 6],
    ]),
    valueRow({ name: 'cpu', unit: '% of a core', target: { value: 60 } }, [30]),
    valueRow({ name: 'heal 3 relays, 10 rooms', unit: 'ms' }, [30]),
  ],
}
const texts = [
  {
    bench: 'latency',
    title: 'Latency',
    command: 'npm run bench:latency',
    about: 'about',
    rows: { join: 'From click to frame.', 'join again': 'The same later.' },
    plots: [
      { file: 'bench-join', title: 'Join & see', kind: 'distribution' as const, rows: ['join'] },
      { file: 'bench-none', title: 'None', kind: 'distribution' as const, rows: ['gone'] },
      { file: 'bench-stage', title: 'Stages', kind: 'stages' as const, rows: ['join', 'gone'] },
    ],
  },
]

const headlines = [
  { bench: 'latency', row: 'join', label: 'A viewer joins' },
  { bench: 'latency', row: 'gone', label: 'Not measured' },
]

function sources(notes = ''): Sources {
  return { texts, headlines, reports: [report], notes: parseNotes(notes) }
}

test('the README shows a missed target in bold, with the note that explains it', () => {
  const readme = renderReadme(sources('# join\nThe handshake does.\n'))
  assert.match(readme, /\| join \| \*\*3 \/ .* ms\*\* \| p50 ≤ 2 \| From click to frame\. \|$/m)
  assert.match(readme, /^- \*\*join\.\*\* The handshake does\.$/m)
  assert.match(readme, /\| cpu \| 30 % of a core \| ≤ 60 \|/m)
  assert.match(readme, /^\| heal 3 relays, 10 rooms \| 30 ms \| {2}\|/m)
  assert.equal(readme.match(/^\| join \|/gm)?.length, 1)
})

test('the page shows only headline rows, with their method and a link to the full table', () => {
  const page = renderPage(sources('# introduction\nhello\n# summary latency\nBy a clock.\n# join\nThe handshake.\n'))
  assert.match(page, /# Benchmarks\n\nhello\n\n## Latency\n\nBy a clock\.\n\n\| what \|/)
  assert.match(page, /^\| A viewer joins \| 3 ms \(p95: [\d.]+\) \|$/m)
  assert.match(page, /`npm run bench:latency` at commit `abc`, on 2 cores of c\. .*bench\/README\.md#latency\)/)
  assert.doesNotMatch(page, /≤|\*\*|handshake|cpu|Not measured/)
})

test('the page leaves out a bench without headline rows', () => {
  const elsewhere = [{ bench: 'hop', row: 'join', label: 'Of another bench' }]
  assert.doesNotMatch(renderPage({ ...sources(), headlines: elsewhere }), /Latency/)
})

test('every bench with a headline row has its method in the notes', async () => {
  const notes = parseNotes(await readFile(new URL('../notes.md', import.meta.url), 'utf8'))
  for (const { bench } of HEADLINES) assert.ok(notes.has(`summary ${bench}`), bench)
})

test('every headline row is recorded', async () => {
  const recorded = (await readReports(RESULTS)).flatMap(({ bench, rows }) => rows.map(({ name }) => `${bench} ${name}`))
  assert.deepEqual(
    HEADLINES.filter(({ bench, row }) => !recorded.includes(`${bench} ${row}`)),
    [],
  )
})

test("no recorded time, rate or memory size has a target, except the budgets of automatic states, the gateway, a phone's delay and the WebSocket", async () => {
  const absolute = new Set(['µs', 'ms', 's', 'ms/s', '1/s', '% of a core', 'MiB'])
  // The times of `lines` follow from the emulated line, and not from the machine.
  const reports = (await readReports(RESULTS)).filter(({ bench }) => bench !== 'lines')
  const rows = reports.flatMap((one) => one.rows).filter(({ unit }) => absolute.has(unit))
  assert.ok(rows.length > 100)
  assert.deepEqual(
    // The sound's delay follows from buffer lengths, and a home's size from its files.
    rows
      .filter(({ name, target }) => target !== null && !/^(sound-behind|home) /.test(`${name} `))
      .map(({ name }) => name),
    [
      'delay game-boy',
      'delay playstation',
      'later-than-view',
      'gateway-cpu',
      'added delay',
      'first-frame chromium websocket',
      'added-delay chromium',
      'first-frame firefox websocket',
      'added-delay firefox',
      'fresh-after drop-1.5M websocket',
      'crowd-cpu',
      'stalled-memory',
    ],
  )
})

test('the committed pages and plots match the recorded results', async () => {
  for (const [file, text] of await render()) {
    assert.ok(
      (await readFile(file, 'utf8')) === text,
      `${file} is out of date: run node --conditions=source bench/src/render.ts`,
    )
  }
})

test('a row has the sentence of the longest name that fits', () => {
  const [text = assert.fail()] = texts
  assert.equal(meaningOf(text, 'join 720p'), 'From click to frame.')
  assert.equal(meaningOf(text, 'join again 720p'), 'The same later.')
  assert.equal(meaningOf(text, 'cpu'), '')
})

test('every row of the page says what it measures', async () => {
  const reports = await readReports(RESULTS)
  assert.ok(reports.length > 5)
  const silent = reports.flatMap(({ bench, rows }) => {
    const text = BENCH_TEXTS.find((one) => one.bench === bench)
    return rows
      .filter(({ name }) => text === undefined || meaningOf(text, name) === '')
      .map(({ name }) => `${bench}: ${name}`)
  })
  assert.deepEqual(silent, [])
})

test('a missed target without a note says that its cause is not known', () => {
  assert.match(renderReadme(sources()), /cause is not known yet/)
})

test('an SVG exists for every plot that has rows, and only for those', () => {
  const files = renderPlots(texts, [report])
  assert.deepEqual([...files.keys()], ['bench-join.svg', 'bench-stage.svg'])
  for (const svg of files.values()) {
    assert.match(svg, /^<svg xmlns="http:\/\/www.w3.org\/2000\/svg"/)
    assert.match(svg, /prefers-color-scheme:dark/)
    assert.doesNotMatch(svg, /NaN|undefined|Infinity/)
  }
  assert.match(files.get('bench-join.svg') ?? '', /Join &amp; see/)
  const page = renderReadme(sources())
  assert.match(page, /img\/bench-stage\.svg/)
  assert.doesNotMatch(page, /bench-none/)
})

test('rendering twice gives the same bytes', () => {
  assert.equal(renderPage(sources()), renderPage(sources()))
})

test('axis marks are round and cover the largest value', () => {
  assert.deepEqual(axisTicks(60), [0, 10, 20, 30, 40, 50, 60])
  assert.deepEqual(axisTicks(0.7), [0, 0.2, 0.4, 0.6, 0.8])
  assert.deepEqual(axisTicks(0), [0, 1])
  assert.ok((axisTicks(437).at(-1) ?? 0) >= 437)
})
