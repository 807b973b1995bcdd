// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { controlLink, type LinkDecision, type LinkReport, startLink } from '@nestri/protocol'
import { CalmReports } from './calm-reports.ts'

const EVERY_MS = 50
/** 4.8 Mbit/s. */
const BYTES = 30_000
const FAULT_AT_MS = 3_100
type Fault = (sinceMs: number) => Partial<LinkReport>
type Timed = { atMs: number; report: LinkReport }

function reports(seconds: number, fault: Fault = () => ({}), faultAtMs = FAULT_AT_MS): Timed[] {
  return Array.from({ length: (seconds * 1_000) / EVERY_MS }, (_, i) => {
    const atMs = i * EVERY_MS
    const calm = { delayMs: 40, arrivedMs: atMs, ageMs: 5, receivedBytes: BYTES, lostBytes: 0, mediaBytes: BYTES }
    return { atMs, report: { ...calm, inFlightBytes: 3_000, ...(atMs >= faultAtMs && fault(atMs - faultAtMs)) } }
  })
}

function merged(all: readonly Timed[]): Timed[] {
  const calm = new CalmReports()
  return all.flatMap(({ atMs, report }) => calm.take(report, atMs).map((one) => ({ atMs, report: one })))
}

function decisions(all: readonly Timed[], startKbps = 6_000): (LinkDecision & { atMs: number })[] {
  let state = startLink(startKbps)
  return all.flatMap((input) => {
    const step = controlLink(state, { ...input, range: { minKbps: 500, maxKbps: 6_000 } })
    state = step.state
    return step.decision === undefined ? [] : { ...step.decision, atMs: input.atMs }
  })
}

test('passes a quarter of the reports of a clean connection, with all their bytes', () => {
  const passed = merged(reports(2)).map(({ report }) => [report.receivedBytes, report.mediaBytes])
  assert.deepEqual(passed, [[BYTES, BYTES], ...Array.from({ length: 9 }, () => [4 * BYTES, 4 * BYTES])])
})

test('passes every report for ten seconds after a loss, and then merges again', () => {
  const passed = merged(reports(15, (sinceMs) => (sinceMs === 0 ? { lostBytes: 1_200 } : {})))
  const countIn = (second: number): number => passed.filter(({ atMs }) => Math.floor(atMs / 1_000) === second).length
  assert.deepEqual([2, 4, 12, 14].map(countIn), [5, 20, 20, 5])
})

test('a pause after a loss does not use up the reports that pass singly', () => {
  const all = reports(60, (sinceMs) => (sinceMs === 0 ? { lostBytes: 1_200 } : {}))
  const passed = merged(all.filter(({ atMs }) => atMs < 4_000 || atMs >= 59_000))
  assert.equal(passed.filter(({ atMs }) => atMs >= 59_000).length, 20)
})

const FAULTS: Readonly<Record<string, Fault>> = {
  'a growing queue': (sinceMs) => ({ delayMs: 70 + sinceMs / 2, receivedBytes: BYTES / 2, inFlightBytes: 60_000 }),
  'heavy loss': () => ({ receivedBytes: BYTES * 0.6, lostBytes: BYTES * 0.4 }),
}
for (const [name, fault] of Object.entries(FAULTS)) {
  test(`the first cut for ${name} comes no later than with every report`, () => {
    for (let phase = 0; phase < 4; phase++) {
      const all = reports(5, fault, FAULT_AT_MS + phase * EVERY_MS)
      const [[dense = assert.fail()], [sparse = assert.fail()]] = [decisions(all), decisions(merged(all))]
      assert.ok(sparse.atMs <= dense.atMs, `${sparse.atMs} against ${dense.atMs} ms`)
      assert.ok(Math.abs(sparse.targetKbps / dense.targetKbps - 1) < 0.05, `${sparse.targetKbps} kbit/s`)
    }
  })
}

test('the bitrate climbs about as fast as with every report', () => {
  const topAtMs = (all: readonly Timed[]): number => decisions(all, 1_500).at(-1)?.atMs ?? assert.fail()
  assert.ok(topAtMs(merged(reports(10))) < 1.2 * topAtMs(reports(10)))
})
