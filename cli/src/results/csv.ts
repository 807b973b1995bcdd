// SPDX-License-Identifier: Apache-2.0
// The records of testers' sessions as CSV (RFC 4180) that is safe to open in a spreadsheet. Pure.

import type { TestResult } from '@nestri/protocol/library'

type Cell = string | number | undefined

const COLUMNS: Readonly<Record<string, (result: TestResult) => Cell>> = {
  session: ({ session }) => session,
  started: ({ startedUnixMs }) => new Date(startedUnixMs).toISOString().replace(/\.\d+Z$/, 'Z'),
  game: ({ game }) => game,
  build: ({ build }) => build,
  link: ({ linkName }) => linkName,
  link_id: ({ link }) => link,
  tester: ({ tester }) => tester,
  played_minutes: ({ playedSeconds }) => Math.round(playedSeconds / 6) / 10,
  end: ({ end = 'running' }) => end,
  crashes: ({ crashes }) => crashes,
  rating: ({ rating }) => rating,
  feedback: ({ feedback }) => feedback,
  round_trip_ms: ({ lag }) => lag?.roundTripMs,
  loss_percent: ({ lag }) => lag?.lossPercent,
  fps: ({ lag }) => lag?.fps,
  slow_percent: ({ lag }) => lag?.slowPercent,
  slow_cause: ({ lag }) => lag?.cause,
  detail: ({ detail }) => detail,
  output: ({ output }) => output,
  files: ({ files }) => files?.map(({ name }) => name).join('\n'),
  files_note: ({ filesNote }) => filesNote,
}

/** Without it, Excel reads UTF-8 as the system's code page. */
const BYTE_ORDER_MARK = '\uFEFF'
/**
 * Where a spreadsheet may begin a formula. One that splits at semicolons or tabs, as in much of Europe, ignores our
 * quotes, so each of these characters and each line break can begin a cell too.
 */
const BEFORE_FORMULA = /(?<=^|[;\t\n\r])(?=[\s"]*[=+\-@＝＋－＠])/g

export function toCsv(results: readonly TestResult[]): string {
  const rows = results.map((result) => Object.values(COLUMNS).map((read) => cellText(read(result))))
  return `${BYTE_ORDER_MARK}${[Object.keys(COLUMNS), ...rows].map((row) => `${row.join()}\r\n`).join('')}`
}

function cellText(cell: Cell = ''): string {
  if (typeof cell === 'number' || cell === '') return String(cell)
  return `"${cell.replace(BEFORE_FORMULA, "'").replaceAll('"', '""')}"`
}
