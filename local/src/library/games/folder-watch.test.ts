// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdir, mkdtempDisposable, rmdir } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { test } from 'node:test'
import { Conditions } from '../../conditions.ts'
import { folderState, FolderWatch } from './folder-watch.ts'

test('scans when the folder comes or goes, and otherwise only while the library is in use', async (t) => {
  await using parent = await mkdtempDisposable(`${tmpdir()}/nestri-games-`)
  let [scans, isInUse, nowMs] = [0, false, 0]
  t.mock.method(performance, 'now', () => nowMs)
  const folder = `${parent.path}/games`
  const conditions = new Conditions(() => undefined)
  const options = { folder, conditions, isInUse: () => isInUse, scan: async () => void scans++ }
  const watch = new FolderWatch(options, await folderState(folder))
  const check = async (): Promise<unknown[]> => {
    nowMs += 60_000
    await watch.check()
    return [scans, conditions.all[0]?.ok]
  }
  assert.deepEqual(await check(), [0, false])
  await mkdir(folder)
  assert.deepEqual(await check(), [1, true])
  assert.deepEqual(await check(), [1, true])
  isInUse = true
  assert.deepEqual(await check(), [2, true])
  isInUse = false
  await rmdir(folder)
  assert.deepEqual(await check(), [3, false])
})

test('one slow scan delays the next only a little, and many slow ones get their full pause', async (t) => {
  let nowMs = 0
  const seconds: number[] = []
  t.mock.method(performance, 'now', () => nowMs)
  t.mock.method(process, 'cpuUsage', () => ({ user: 1_000_000, system: 0 }))
  const scan = async () => void seconds.push(nowMs / 1_000)
  const options = { folder: '/', conditions: new Conditions(() => undefined), isInUse: () => true, scan }
  const watch = new FolderWatch(options, await folderState('/'))
  for (; nowMs <= 350_000; nowMs += 5_000) await watch.check()
  assert.deepEqual(seconds, [0, 10, 30, 70, 150, 250, 350])
})
