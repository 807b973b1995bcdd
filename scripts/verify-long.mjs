// SPDX-License-Identifier: Apache-2.0
// `npm run verify:long`: the tests that take too long for each change, in parts. A run resumes where the last one stopped.

import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { setupOrExit } from './setup.mjs'
import { root } from './setup/paths.mjs'
import { duration } from './setup/progress.mjs'
import { filesOf, LEVELS, longMinutes, partsOfLevel } from './test/levels.mjs'
import { parts } from './test/long-parts.mjs'
import { cleanCommit, readPassed, recordResult, remaining } from './test/passed-parts.mjs'
import { runInOrder } from './test/run-in-order.mjs'
import { RELEASE_VARIABLE } from './test/slow.mjs'

const RESULTS = join(root, 'build', 'verify-long.json')
/** Twice a part's budget: its first run also fills caches. */
const PART_WITHIN_MS = 80 * 60_000
const groups = [...new Set(parts.flatMap(({ group }) => group ?? []))]
const named = (name) => parts.filter((part) => part.name === name || part.group === name)

const USAGE = `Usage: npm run verify:long -- [--level NAME | --only PART[,PART] | --restart | --status]

Runs the tests that take too long for each change, as root. Without options it runs all these parts, except those
that have passed at this commit. A pass counts only at its commit, and only without uncommitted changes.

${parts.map(({ name, what }) => `  ${name.padEnd(19)}${what}`).join('\n')}

${groups
  .map(
    (group) =>
      `  ${group.padEnd(19)}means ${named(group)
        .map(({ name }) => name)
        .join(', ')}`,
  )
  .join('\n')}

--level NAME ci: what .ci/run runs
             release: the main paths that CI leaves out, in one run. A release needs its pass
             extended: everything else, beginning with the part whose last pass is oldest
--only PART  run these parts, even if they have passed
--restart    forget which parts have passed
--status     list the parts with their recorded time and last pass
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
  const line = (name, some) => {
    const { ms, commit: then = '', date = '' } = passed[name] ?? {}
    const minutes = Math.ceil(longMinutes(some))
    const last = ms === undefined ? '' : `passed in ${duration(ms)} at ${then.slice(0, 8)}, ${date.slice(0, 10)}`
    const state = then === commit ? last : ['to do', last].filter(Boolean).join('; last ')
    return `  ${name.padEnd(29)}${(minutes > 0 ? `${minutes} min` : '').padStart(7)}  ${state}\n`
  }
  const rotating = extended()
  const others = parts.filter((part) => !rotating.some(({ name }) => name === part.name))
  const lines = (some) => some.map((part) => line(part.name, [part]))
  return [
    'The level release, which passes only as a whole:\n',
    line('release', partsOfLevel('release')),
    '\nThe level extended. A part gets its time when it first runs:\n',
    ...lines(rotating),
    '\nParts with tests of the level release, as --only runs them:\n',
    ...lines(others),
  ].join('')
}

/** A part that also has tests of the level release gets another name, so that its pass does not stand for those. */
function extended() {
  const isWhole = (part) => filesOf(part).length === filesOf(named(part.name)[0]).length
  return partsOfLevel('extended').map((part) => (isWhole(part) ? part : { ...part, name: `${part.name} (extended)` }))
}

function choose({ only, restart, level }, commit) {
  if (only !== undefined && (restart || level !== undefined)) wrong('choose one of --only, --restart and --level')
  if (level === 'release') return partsOfLevel(level)
  if (only === undefined) return remaining(RESULTS, level === undefined ? parts : extended(), { commit, restart })
  const names = only.split(',')
  const unknown = names.find((name) => named(name).length === 0)
  return unknown === undefined
    ? [...new Set(names.flatMap((name) => named(name)))]
    : wrong(`"${unknown}" is not a part`)
}

function againCommand({ name, again }) {
  return again ?? `npm run verify:long -- --only ${name.split(' ')[0]}`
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
  if (level === 'release') process.env[RELEASE_VARIABLE] = '1'
  if (level === 'ci') process.exit(spawnSync(join(root, '.ci', 'run'), { stdio: 'inherit' }).status ?? 1)
  if (commit === undefined) process.stdout.write('the clone has uncommitted changes, so no pass is recorded\n')
  const startedMs = Date.now()
  await setupOrExit('test')
  const run = {
    startedMs,
    again: (name) => againCommand(chosen.find((part) => part.name === name) ?? { name }),
    // The level release passes only as a whole.
    onResult: (row) =>
      level === 'release' || recordResult(RESULTS, row, cleanCommit(root) === commit ? commit : undefined),
  }
  const failed = await runInOrder(chosen, { long: true, files: [], deadlineMs: PART_WITHIN_MS }, run)
  process.exit(level === 'release' ? concludeRelease(failed, commit, Date.now() - startedMs) : failed)
}

await main(readArguments())
