// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { readDataPlaces } from '../../sandbox/data-places.ts'
import { localHomeJobs } from './home-jobs.ts'

test('the files of a deleted, linked home stay hidden from games while they exist', async () => {
  using root = mkdtempDisposableSync(`${tmpdir()}/nestri-homes-`)
  const [dataFolder, files] = [`${root.path}/data`, `${root.path}/disk/ada`]
  execFileSync('sh', ['-ec', 'mkdir -p data/homes disk/ada; ln -sr disk/ada data/homes'], { cwd: root.path })
  const jobs = localHomeJobs({ dataFolder, path: '/usr/bin' }, root.path)
  await jobs.remove('ada', new AbortController().signal)
  assert.deepEqual(await jobs.list(), [])
  assert.ok(readDataPlaces(dataFolder).secret.includes(files))
  rmSync(files, { recursive: true })
  assert.ok(!readDataPlaces(dataFolder).secret.includes(files))
})
