// SPDX-License-Identifier: Apache-2.0
// `npm run verify:long`: the tests that take too long for each change, in parts. A run resumes where the last one stopped.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { setupOrExit } from './setup.mjs'
import { root } from './setup/paths.mjs'
import { duration } from './setup/progress.mjs'
import { withFingerprints } from './test/fingerprints.mjs'
import { parts } from './test/long-parts.mjs'
import { hasPassed, readPassed, recordResult, remaining } from './test/passed-parts.mjs'
import { runInOrder } from './test/run-in-order.mjs'

const RESULTS = join(root, 'build', 'verify-long.json')
/** Twice a part's budget: its first run also fills caches. */
const PART_WITHIN_MS = 80 * 60_000
const groups = [...new Set(parts.flatMap(({ group }) => group ?? []))]
const named = (name, among = parts) => among.filter((part) => part.name === name || part.group === name)

const USAGE = `Usage: npm run verify:long -- [--only PART[,PART] | --restart | --status]

Runs the tests that take too long for each change, as root. It skips the parts that have passed, until all have.
A pass expires when a file that the part depends on changes.

${parts.map(({ name, what }) => `  ${name.padEnd(19)}${what}`).join('\n')}

${groups
  .map(
    (group) =>
      `  ${group.padEnd(19)}means ${named(group)
        .map(({ name }) => name)
        .join(', ')}`,
  )
  .join('\n')}

--only PART  run these parts, even if they have passed
--restart    forget which parts have passed
--status     list the parts with their last pass
--help       this text
`

function wrong(problem) {
  process.stderr.write(`${problem}\n\n${USAGE}`)
  return process.exit(64)
}

function readArguments() {
  const flag = { type: 'boolean' }
  try {
    return parseArgs({ options: { only: { type: 'string' }, restart: flag, status: flag, help: flag } }).values
  } catch (error) {
    return wrong(error.message)
  }
}

function status(current) {
  const passed = readPassed(RESULTS)
  const line = (part) => {
    const { ms, commit, date } = passed[part.name] ?? {}
    const expired = hasPassed(passed, part) ? '' : 'to do: its inputs have changed since it '
    const state = ms === undefined ? 'to do' : `${expired}passed in ${duration(ms)} at ${commit}, ${date}`
    return `  ${part.name.padEnd(19)}${state}\n`
  }
  return current.map(line).join('')
}

function choose(current, { only, restart }) {
  if (only === undefined) return remaining(RESULTS, current, { restart })
  if (restart) wrong('choose one of --only and --restart')
  const names = only.split(',')
  const unknown = names.find((name) => named(name).length === 0)
  return unknown === undefined
    ? [...new Set(names.flatMap((name) => named(name, current)))]
    : wrong(`"${unknown}" is not a part`)
}

async function main(options) {
  if (options.help) return void process.stdout.write(USAGE)
  // Before the set-up builds anything, so that a file that is edited during the run expires the pass.
  const current = withFingerprints(parts)
  if (options.status) return void process.stdout.write(status(current))
  const chosen = choose(current, options)
  if (options.only === undefined && chosen.length < parts.length) {
    process.stdout.write(`resuming; --restart runs every part again\n${status(current)}`)
  }
  const startedMs = Date.now()
  await setupOrExit('test')
  const head = spawnSync('git', ['-c', 'safe.directory=*', 'rev-parse', '--short', 'HEAD'], {
    cwd: root,
    encoding: 'utf8',
  })
  const run = {
    startedMs,
    again: (name) => `npm run verify:long -- --only ${name}`,
    onResult: (row) => {
      const { fingerprint } = current.find(({ name }) => name === row.name)
      recordResult(RESULTS, row, head.stdout?.trim() || 'an unknown commit', fingerprint)
    },
  }
  process.exit(await runInOrder(chosen, { long: true, files: [], deadlineMs: PART_WITHIN_MS }, run))
}

await main(readArguments())
