// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { spawnChild } from '@nestri/runtime'
import { claimFolder, removeAbandoned } from './abandoned.ts'

test('folders of processes that have ended are removed, and no others', async (t) => {
  const parent = await mkdtemp(join(tmpdir(), 'nestri-abandoned-'))
  t.after(async () => await rm(parent, { recursive: true, force: true }))
  const make = async (name: string, pid?: number): Promise<string> => {
    const folder = join(parent, name)
    await mkdir(folder)
    if (pid !== undefined) await claimFolder(folder, pid)
    return folder
  }
  await using child = spawnChild({ name: 'sleep', command: 'sleep', args: ['60'], env: {} })
  await make('api-ended', child.pid ?? 0)
  await make('api-ours', process.pid)
  await make('api-unknown')
  await make('other', child.pid ?? 0)
  const elsewhere = join(await make('api-elsewhere', child.pid ?? 0), 'owner')
  const owner = JSON.parse(await readFile(elsewhere, 'utf8')) as object
  await writeFile(elsewhere, JSON.stringify({ ...owner, namespace: 'pid:[1]' }))
  await removeAbandoned(parent, 'api-')
  assert.equal((await readdir(parent)).length, 5)
  child.signal('SIGKILL')
  await child.exited
  await removeAbandoned(parent, 'api-')
  assert.deepEqual((await readdir(parent)).toSorted(), ['api-elsewhere', 'api-ours', 'api-unknown', 'other'])
})
