// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { REPORT_WATCH_MS } from '@nestri/protocol'
import { PlayerReports } from './player-reports.ts'

test("a seated player's report reaches only those who watch, and only while they do", () => {
  const reports = new PlayerReports()
  const got: unknown[] = []
  const viewer = (id: string) => ({ id, send: (message: unknown) => void got.push([id, message]) })
  const report = { type: 'seat-report', rttMs: 20, isPressing: true } as const
  assert.equal(reports.isWanted(0), false)
  reports.take(viewer('ada'), { type: 'seat-watch' }, true, 0)
  reports.take(viewer('bob'), report, true, 1)
  reports.take(viewer('eve'), report, false, 1)
  reports.take(viewer('bob'), report, true, REPORT_WATCH_MS)
  assert.deepEqual(got, [['ada', { ...report, type: 'player-report', viewer: 'bob' }]])
  assert.equal(reports.isWanted(REPORT_WATCH_MS), false)
})
