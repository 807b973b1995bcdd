// SPDX-License-Identifier: Apache-2.0
// Runs phases of tests one after the other, whatever the ones before said, and ends with a table and the counts.

import { duration } from '../setup/progress.mjs'
import { endCurrent, runPhase } from './run-phase.mjs'

const verdictOf = ({ failed, isNotRun }) => (failed > 0 ? 'FAILED' : isNotRun ? 'not run' : 'ok')

function printTable(rows) {
  const width = Math.max(9, ...rows.map(({ name }) => name.length)) + 2
  const line = (cells) =>
    `  ${cells[0].padEnd(width)}${cells[1].padEnd(8)}${cells[2].padStart(6)}${cells[3].padStart(9)}${cells[4].padStart(9)}\n`
  process.stdout.write(`\n${line(['phase', 'result', 'time', 'passed', 'skipped'])}`)
  for (const { name, ms, result } of rows) {
    process.stdout.write(line([name, verdictOf(result), duration(ms), String(result.passed), String(result.skipped)]))
  }
}

function printFailures(rows, again) {
  for (const { result } of rows) {
    for (const name of result.unsteady ?? []) process.stdout.write(`\nunsteady, passed the second time: ${name}\n`)
  }
  for (const { name, result } of rows.filter((row) => row.result.failed > 0)) {
    process.stdout.write(`\n${name} failed:\n${result.why.map((why) => `  ${why}\n`).join('')}`)
    process.stdout.write(`  only this phase again: ${again(name)}\n`)
  }
}

function printSkips(rows) {
  const lines = rows.flatMap(({ name, result }) => (result.skips ?? []).map((test) => `skipped in ${name}: ${test}\n`))
  if (lines.length > 0) process.stdout.write(`\n${lines.join('')}`)
}

/** Ends the run on a signal, after the clean-up. The result's `done` is set once that has begun. */
function endWithSignals(cleanUp, options) {
  /** @type {{done?: Promise<never>}} */
  const ending = {}
  for (const [signal, number] of [
    ['SIGINT', 2],
    ['SIGTERM', 15],
    ['SIGHUP', 1],
  ]) {
    process.on(signal, () => {
      endCurrent('SIGTERM')
      ending.done ??= Promise.resolve(cleanUp && runPhase(cleanUp, options)).then(() => process.exit(128 + number))
    })
  }
  return ending
}

/**
 * Runs phases, once the set-up is done.
 * @param {import('./phases.mjs').Phase[]} chosen
 * @param {Parameters<typeof runPhase>[1]} options
 * @param {object} run
 * @param {number} run.startedMs when the set-up began
 * @param {(name: string) => string} run.again the command that repeats a phase
 * @param {string[]} [run.notes] lines to print before the counts
 * @param {(row: {name: string, ms: number, result: {failed: number}}) => void} [run.onResult] called after each phase
 * @param {import('./phases.mjs').Phase} [run.cleanUp] runs last, also after a failure or a signal
 * @returns {Promise<number>} exit status
 */
export async function runInOrder(chosen, options, { startedMs, again, notes = [], onResult, cleanUp }) {
  const ending = endWithSignals(cleanUp, options)
  const rows = [{ name: 'set-up', ms: Date.now() - startedMs, result: { passed: 1, failed: 0, skipped: 0, why: [] } }]
  const run = async (phase) => {
    process.stdout.write(`\n== ${phase.name}: ${phase.what}\n`)
    const phaseStartedMs = Date.now()
    const result = await runPhase(phase, { ...options, ...phase.options })
    await ending.done
    const ms = Date.now() - phaseStartedMs
    rows.push({ name: phase.name, ms, result })
    onResult?.(rows.at(-1))
    process.stdout.write(`== ${phase.name} ${verdictOf(result)} in ${duration(ms)}\n`)
    for (const { name, ms: testMs } of result.slowest ?? []) {
      if (testMs >= 5_000) process.stdout.write(`   ${(testMs / 1000).toFixed(1)} s ${name}\n`)
    }
    return result
  }
  for (const phase of chosen) {
    const { failed } = await run(phase)
    if (failed > 0 && phase.isRequired) break
  }
  if (cleanUp !== undefined) await run(cleanUp)
  printSkips(rows)
  printTable(rows)
  printFailures(rows, again)
  if (notes.length > 0) process.stdout.write(`\n${notes.join('\n')}\n`)
  const sum = (key) => rows.reduce((total, { result }) => total + result[key], 0)
  const skipped = sum('skipped') > 0 ? `, ${sum('skipped')} skipped` : ''
  process.stdout.write(`\nin ${duration(Date.now() - startedMs)}\n`)
  process.stdout.write(`${sum('passed')} passed, ${sum('failed')} failed${skipped}\n`)
  return sum('failed') > 0 ? 1 : 0
}
