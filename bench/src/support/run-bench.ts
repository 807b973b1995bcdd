// SPDX-License-Identifier: Apache-2.0
// What every bench's main does around its measuring: header of the report, table, file.

import { join } from 'node:path'
import { ROOT } from '@nestri/e2e'
import { describeCommit, describeMachine } from './machine.ts'
import type { BenchOptions } from '../options.ts'
import { formatTable, type Report, type Row, valueRow, writeReport } from '../report.ts'
import { RestartWatch } from './restarts.ts'

/**
 * Runs a bench: prints its table, writes its report.
 * @param measure measures everything; calls `save` with all rows so far after each start, so that a run that is ended
 * early leaves a report
 */
export async function runBench(
  bench: string,
  options: BenchOptions,
  measure: (save: (rows: Row[]) => Promise<void>) => Promise<Row[]>,
): Promise<void> {
  const head = { bench, commit: await describeCommit(ROOT), machine: describeMachine(), settings: options.text }
  using restarts = new RestartWatch(join(ROOT, 'build', 'log', `bench-${bench}-${Date.now()}.log`), progress)
  const reportOf = (rows: Row[]): Report => {
    const row = valueRow({ name: 'unexpected-restarts', unit: 'restarts', target: { value: 0 } }, [restarts.count])
    return { ...head, rows: restarts.count === 0 ? rows : [...rows, row] }
  }
  const save = async (rows: Row[]): Promise<void> => {
    if (options.json !== undefined) await writeReport(options.json, reportOf(rows))
  }
  const rows = await measure(save)
  process.stdout.write(`\n${formatTable(reportOf(rows))}\n`)
  await save(rows)
}

/** Measures each start, and saves the rows so far after it. `measure` gets the start's index. */
export async function measureStarts<T>(
  { starts }: BenchOptions,
  save: (rows: Row[]) => Promise<void>,
  measure: (index: number) => Promise<T>,
  rowsOf: (results: readonly T[]) => Row[],
): Promise<Row[]> {
  const results: T[] = []
  for (let index = 0; index < starts; index++) {
    progress(`start ${index + 1} of ${starts}`)
    results.push(await measure(index))
    await save(rowsOf(results))
  }
  return rowsOf(results)
}

/** Milliseconds by the name of a row. */
export type Times = Readonly<Record<string, number>>

/** The rows of `count` measurements, after one that warms the caches. */
export async function measureWarm(count: number, measure: () => Promise<Times>): Promise<Row[]> {
  const times = new Map<string, number[]>()
  for (let turn = 0; turn <= count; turn++) {
    for (const [name, ms] of Object.entries(await measure())) {
      progress(`turn ${turn}, ${name}: ${Math.round(ms)} ms`)
      if (turn > 0) times.set(name, [...(times.get(name) ?? []), ms])
    }
  }
  return [...times].map(([name, values]) => valueRow({ name, unit: 'ms' }, values))
}

/** A line about what is going on, with the time since the start of the program. */
export function progress(text: string): void {
  process.stderr.write(`[${(performance.now() / 1000).toFixed(1).padStart(6)} s] ${text}\n`)
}
