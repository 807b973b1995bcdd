// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { readFile } from 'node:fs/promises'
import { test } from 'node:test'
import { FRONT_SECTIONS, isOneRecording, quotedReports, withPerformance } from './front-page.ts'
import { parseNotes } from '../markdown.ts'
import { readReports, RESULTS } from '../render.ts'
import { distributionRow, type Report, valueRow } from '../report.ts'

const PAGE = '# A\n\n## Performance\n\nold\n\n- figures\n\n## B\n\nb\n\n## C\n'
const report: Report = {
  bench: 'roms',
  commit: 'abc',
  machine: { cpu: 'Z80', cores: 2, memoryGib: 8, kernel: '6', system: 'Debian', node: 'v24', date: '2026-01-01T00:00' },
  settings: '',
  rows: [
    valueRow({ name: 'cpu', unit: '%' }, [2.345]),
    distributionRow({ name: 'key', unit: 'ms' }, [[1, 127.6, 300]]),
  ],
}

test('fills in rounded medians, and leaves the other sections alone', () => {
  assert.equal(
    withPerformance(PAGE, '{roms: key} ms and {roms: cpu} % on a {roms: CPU}', [report]),
    '# A\n\n## Performance\n\n128 ms and 2.3 % on a Z80\n\n## B\n\nb\n\n## C\n',
  )
})

test("fills in the number of a row's samples", () => {
  assert.match(withPerformance(PAGE, '{roms: count of key} samples', [report]), /^3 samples$/m)
})

test('names a figure that is not recorded', () => {
  assert.throws(() => withPerformance(PAGE, '{roms: memory}', [report]), /\{roms: memory\}, which is not recorded/)
})

test('figures of two commits, of two machines or of changed sources are not one recording', () => {
  const { machine } = report
  const first = { ...report, commit: 'abc1' }
  const isOneWith = (other: Partial<Report>) =>
    isOneRecording('{roms: key} {peers: key}', [first, { ...first, bench: 'peers', ...other }])
  const others = [{}, { commit: 'abc2' }, { machine: { ...machine, cpu: '6502' } }]
  assert.deepEqual(others.map(isOneWith), [true, false, false])
  assert.equal(isOneRecording('{roms: key}', [{ ...first, commit: 'abc1+changes' }]), false)
})

test("the figures of each of the README's sections come from one commit on one machine", async () => {
  const notes = parseNotes(await readFile(new URL('../../notes.md', import.meta.url), 'utf8'))
  const reports = await readReports(RESULTS)
  assert.ok(quotedReports(notes.get('front page') ?? '', reports).length > 1)
  for (const note of Object.keys(FRONT_SECTIONS))
    assert.ok(
      isOneRecording(notes.get(note) ?? '', reports),
      'run npm run bench -- --readme without uncommitted changes',
    )
})
