// SPDX-License-Identifier: Apache-2.0
// Launchers in different PID namespaces share one folder for their runs.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { existsSync, globSync, mkdtempDisposableSync, rmSync, utimesSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { spawnChild, waitFor } from '@nestri/runtime'
import { ulid } from 'ulid'
import { makeRunFolder, sweepRuns } from '../src/process/run-folder.ts'

const skip = process.getuid?.() !== 0 && 'it needs root'
const SOURCES = new URL('../src/process/', import.meta.url).pathname
const NODE_APART = ['--pid', '--kill-child', '--mount-proc', process.execPath, '--conditions=source']

test("a sweep that cannot see a living launcher leaves its folder, also an earlier release's", { skip }, async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), 'nestri-runs-'))
  const make = async () => await makeRunFolder(parent.path, ulid().toLowerCase())
  await using locked = await make()
  await using earlier = await make()
  await using abandoned = await make()
  for (const { path } of [earlier, abandoned]) rmSync(join(path, 'lock'))
  for (const { keys } of [locked, abandoned]) utimesSync(keys, 1, 1)
  execFileSync('unshare', [...NODE_APART, `${SOURCES}sweep-main.ts`, parent.path])
  assert.deepEqual(
    [locked, earlier, abandoned].map(({ keys }) => existsSync(keys)),
    [true, true, false],
  )
})

test('a launcher without a lock is found in a namespace below ours', { skip }, async () => {
  using parent = mkdtempDisposableSync(join(tmpdir(), 'nestri-runs-'))
  const script = `const { makeRunFolder } = await import('${SOURCES}run-folder.ts')
    await makeRunFolder('${parent.path}', '${ulid().toLowerCase()}'); process.stdin.resume()`
  const env = { PATH: '/usr/bin:/bin' }
  const launcher = spawnChild({ name: 'launcher', command: 'unshare', args: [...NODE_APART, '-e', script], env })
  using stack = new DisposableStack()
  stack.defer(() => launcher.signal('SIGKILL'))
  const owner = await waitFor(() => globSync(`${parent.path}/*/launcher`)[0], {
    what: 'its folder',
    deadlineMs: 30_000,
  })
  rmSync(join(owner, '../lock'))
  utimesSync(join(owner, '../keys'), 1, 1)
  assert.deepEqual(await sweepRuns(parent.path), [])
})
