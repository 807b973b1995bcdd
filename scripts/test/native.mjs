// SPDX-License-Identifier: Apache-2.0
// Builds the C++ tests of the addons with address and undefined-behaviour sanitizers, in build folders of their own.
// Runs them, and writes the counts to the file that it is given.

import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gatewayPackages, testPackages, viewPackages } from '../packages.mjs'
import { plainEnvironment } from '../setup/command.mjs'
import { prepareBuild, surroundings } from '../setup/meson.mjs'
import { root } from '../setup/paths.mjs'
import { logTime } from './times.mjs'

const PROJECTS = [
  { folder: 'streamer/native' },
  { folder: 'view/native', packages: [viewPackages, testPackages] },
  { folder: 'gateway/native', packages: [gatewayPackages, testPackages] },
]
// With sanitizers, -Og -g1 compiles three times as fast as -O1 -g, and reports still name their lines.
// Warnings are errors only here, so that a newer compiler does not stop a user's build.
const OPTIONS = [
  '-Dwerror=true',
  '-Ddebug=false',
  '-Dcpp_args=-g1',
  '-Doptimization=g',
  '-Db_sanitize=address,undefined',
  '-Db_lundef=false',
]

const env = plainEnvironment({
  // GLib's own allocator for small pieces would hide errors from the sanitizer.
  G_SLICE: 'always-malloc',
  // Leaks of GLib and the drivers are not ours to judge; what must come back is counted by tests.
  ASAN_OPTIONS: 'detect_leaks=0:abort_on_error=1',
  UBSAN_OPTIONS: 'print_stacktrace=1:halt_on_error=1',
})

function run(command, ...args) {
  const { status, error } = spawnSync(command, args, { cwd: root, env, stdio: 'inherit' })
  if (error) process.stderr.write(`${command} cannot be started: ${error.message}\n`)
  return status ?? 1
}

/** What meson says about each test: one JSON text per line. */
function results(build) {
  const log = join(build, 'meson-logs', 'testlog.json')
  if (!existsSync(log)) return []
  return readFileSync(log, 'utf8')
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line))
}

const ENDED_WELL = ['OK', 'EXPECTEDFAIL', 'SKIP']
const hasFailed = ({ result }) => !ENDED_WELL.includes(result)

function summarize(tests) {
  const of = (...words) => tests.filter(({ result }) => words.includes(result))
  const failures = tests.filter(hasFailed)
  return {
    passed: of('OK', 'EXPECTEDFAIL').length,
    skipped: of('SKIP').length,
    failed: failures.length,
    failures: failures.map(({ name, result, file }) => ({ name: `${name}: ${result}`, file, line: 0 })),
    slowest: tests.map(({ name, duration }) => ({ name, ms: Math.round(duration * 1000) })),
  }
}

/**
 * Builds a project's tests, or ends the program.
 * @param {string} source
 * @param {Record<string, string>[]} [packages] that its build looks for
 * @returns {Promise<string>} the build folder
 */
async function buildTests(source, packages) {
  const build = join(source, 'build-asan')
  const now = await surroundings(source, packages)
  const folder = { source, build, targets: ['meson-test-prereq'], now, options: OPTIONS }
  await prepareBuild(folder, { log: 'native-tests' }).catch(({ message, tail }) => {
    process.stderr.write(`${message}\n${tail}\n`)
    process.exit(1)
  })
  if (run('ninja', '-C', build, '--quiet', 'meson-test-prereq') !== 0) process.exit(1)
  return build
}

const all = []
for (const { folder, packages } of PROJECTS) {
  const source = join(root, folder)
  const build = await buildTests(source, packages)
  const startedMs = Date.now()
  const status = run('meson', 'test', '-C', build, '--print-errorlogs', '--no-rebuild')
  const tests = results(build)
  if (tests.length === 0) {
    process.stderr.write('the build has no tests: is doctest-dev installed?\n')
    process.exit(1)
  }
  all.push(...tests.map((one) => ({ ...one, file: join(source, 'tests') })))
  if (status !== 0) process.exitCode = status
  else logTime(`${folder}/tests`, Date.now() - startedMs)
}
if (process.argv[2]) writeFileSync(process.argv[2], JSON.stringify(summarize(all)))
