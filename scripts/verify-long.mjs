// SPDX-License-Identifier: Apache-2.0
// `npm run verify:long`: the tests that take too long for each change, in parts. A run resumes where the last one stopped.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { setupOrExit } from './setup.mjs'
import { root } from './setup/paths.mjs'
import { duration } from './setup/progress.mjs'
import { LEVELS, longFiles, phaseOfPart, releasePhases, running } from './test/levels.mjs'
import { parts } from './test/long-parts.mjs'
import { cleanCommit, readPassed, recordResult, remaining } from './test/passed-parts.mjs'
import { runInOrder } from './test/run-in-order.mjs'
import { RELEASE_VARIABLE, runsInRelease } from './test/slow.mjs'

const RESULTS = join(root, 'build', 'verify-long.json')
/** The longest part takes hours. Each test file has a deadline of its own. */
const PART_WITHIN_MS = 10 * 60 * 60_000

const USAGE = `Usage: npm run verify:long -- [--level NAME | --only PART|FILE[,...] | --restart | --status]

Runs the tests that take too long for each change, as root. Without options it runs the level extended of these parts,
except those that have passed at this commit. A pass counts only at its commit, and only without uncommitted changes.

${parts.map(({ name, what }) => `  ${name.padEnd(10)}${what}`).join('\n')}

--level NAME ci: what .ci/run runs
             release: the main paths that CI leaves out, in one run. A release needs its pass
             extended: everything else, beginning with the part whose last pass is oldest
--only PART  run these parts at both levels, even if they have passed
--only FILE  run the slow files whose path contains this text, such as gpu/codecs
--restart    forget which parts have passed
--status     list the last pass of each part
--help       this text
`

function wrong(problem) {
  process.stderr.write(`${problem}\nnpm run verify:long -- --help lists the options and parts.\n`)
  return process.exit(64)
}

function readArguments() {
  const flag = { type: 'boolean' }
  try {
    const text = { type: 'string' }
    return parseArgs({ options: { only: text, level: text, restart: flag, status: flag, help: flag } }).values
  } catch (error) {
    return wrong(error.message)
  }
}

function status(commit) {
  const passed = readPassed(RESULTS)
  const line = ({ name }) => {
    const { ms, commit: then = '', date = '' } = passed[name] ?? {}
    const last = ms === undefined ? '' : `passed in ${duration(ms)} at ${then.slice(0, 8)}, ${date.slice(0, 10)}`
    const state = then === commit ? last : ['to do', last].filter(Boolean).join('; last ')
    return `  ${name.padEnd(10)}${state}\n`
  }
  return [
    'The level release, which passes only as a whole:\n',
    line({ name: 'release' }),
    '\nThe level extended:\n',
    ...parts.map(line),
  ].join('')
}

/** A part, or else the files whose path contains the name. */
function phaseNamed(name) {
  const part = parts.find((one) => one.name === name)
  if (part !== undefined) return phaseOfPart(part, longFiles())
  const files = name === '' ? [] : longFiles().filter((file) => file.includes(name))
  if (files.length === 0) wrong(`"${name}" is not a part, and no slow file has it in its path`)
  return { name, what: files.join(', '), ...running(files) }
}

function choose({ only, restart, level }, commit) {
  if (only !== undefined && (restart || level !== undefined)) wrong('choose one of --only, --restart and --level')
  if (only !== undefined) return [...new Set(only.split(','))].map(phaseNamed)
  if (level === 'release') return releasePhases()
  const files = longFiles().filter((file) => !runsInRelease(file))
  return remaining(RESULTS, parts, { commit, restart }).map((part) => phaseOfPart(part, files))
}

function againCommand({ name, again }) {
  return again ?? `npm run verify:long -- --only ${name}`
}

/** Says whether the run proves its commit, and returns the exit status. */
function concludeRelease(failed, commit, ms) {
  const isProven = failed === 0 && commit !== undefined && cleanCommit(root) === commit
  recordResult(RESULTS, { name: 'release', ms, result: { failed: isProven ? 0 : 1 } }, commit)
  const verdict = failed > 0 ? 'has failed' : 'does not count, because the clone has uncommitted changes or has changed'
  process.stdout.write(`the level release ${isProven ? `has passed at ${commit}` : verdict}\n`)
  return isProven ? 0 : 1
}

async function main(options) {
  const { level } = options
  if (options.help) return void process.stdout.write(USAGE)
  if (level !== undefined && !LEVELS.includes(level)) wrong(`"${level}" is not a level`)
  const commit = cleanCommit(root)
  if (options.status) return void process.stdout.write(status(commit))
  const chosen = choose(options, commit)
  // With a cluster of the user's, `npm run e2e` would leave out the journeys that change a node.
  if (level !== undefined) delete process.env.KUBECONFIG
  if (level === 'release') Object.assign(process.env, { [RELEASE_VARIABLE]: '1', NESTRI_KUBERNETES: 'newest' })
  if (level === 'ci') process.exit(spawnSync(join(root, '.ci', 'run'), { stdio: 'inherit' }).status ?? 1)
  // Some slow tests use APIs that the default version lacks, such as DeviceTaintRule.
  process.env.NESTRI_KUBERNETES ??= 'newest'
  if (commit === undefined) process.stdout.write('the clone has uncommitted changes, so no pass is recorded\n')
  const startedMs = Date.now()
  await setupOrExit('test')
  const run = {
    startedMs,
    again: (name) => againCommand(chosen.find((part) => part.name === name) ?? { name }),
    onResult: (row) => {
      // The level release passes only as a whole, and single files do not stand for their part.
      if (level === 'release' || !parts.some(({ name }) => name === row.name)) return
      recordResult(RESULTS, row, cleanCommit(root) === commit ? commit : undefined)
    },
  }
  const failed = await runInOrder(chosen, { long: true, files: [], deadlineMs: PART_WITHIN_MS }, run)
  process.exit(level === 'release' ? concludeRelease(failed, commit, Date.now() - startedMs) : failed)
}

await main(readArguments())
