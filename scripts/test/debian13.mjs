// SPDX-License-Identifier: Apache-2.0
// Runs tests in the system of our runner image, Debian 13, where this machine's own is older or has no Wayland desktop. They
// run as a pod does: user 1000 on a read-only root. Arguments: test files, then the file that gets the counts.

import { spawnSync } from 'node:child_process'
import { chmodSync, copyFileSync, existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildDrivers } from '../../tools/gpu-drivers/src/build.ts'
import { insideCommand, PROJECT } from '../images/inside.mjs'
import { ensureMachineDisk } from '../images/machine.mjs'
import { orExplain } from '../setup.mjs'
import { logTime } from './times.mjs'

const RESULTS = '/run/results'
const TEST_WITHIN_MS = 120_000
/** Runs the tests and returns their exit status. */
function runTests(disk, files, folder) {
  const [tree, results] = ['tree', 'results'].map((name) => join(folder, name))
  for (const path of [tree, results]) mkdirSync(path)
  // Whoever the tests run as may write there.
  chmodSync(folder, 0o755)
  chmodSync(results, 0o777)
  const project = fileURLToPath(new URL('../..', import.meta.url)).replace(/\/$/, '')
  const test = [
    ...['/usr/local/bin/node', '--conditions=source', '--disable-warning=ExperimentalWarning', '--test'],
    ...['--test-concurrency=1', `--test-timeout=${TEST_WITHIN_MS}`],
    ...['--test-reporter=spec', '--test-reporter-destination=stdout'],
    ...[`--test-reporter=${PROJECT}/scripts/test/reporter.mjs`, `--test-reporter-destination=${RESULTS}/counts.json`],
    ...files,
  ]
  const binds = { [PROJECT]: project, [RESULTS]: results }
  const { command, args, env } = insideCommand({ disk, tree, folder: PROJECT, binds, command: test })
  const { status } = spawnSync(command, args, { stdio: 'inherit', env })
  return status ?? 1
}

const files = process.argv.slice(2, -1)
const summary = process.argv.at(-1)
await orExplain(async () => {
  const disk = await ensureMachineDisk()
  // That system has no compiler.
  await buildDrivers()
  const folder = mkdtempSync(join(tmpdir(), 'nestri-debian13-'))
  try {
    const startedMs = Date.now()
    process.exitCode = runTests(disk, files, folder)
    if (process.exitCode === 0) logTime('scripts/test/debian13.mjs', Date.now() - startedMs)
    const counts = join(folder, 'results', 'counts.json')
    if (existsSync(counts)) copyFileSync(counts, summary)
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
})
