// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fromStreamerEnv } from '@nestri/protocol'
import { createLogger } from '@nestri/runtime'
import { takeHome } from './room-home.ts'

async function take(home: string): ReturnType<typeof takeHome> {
  return await takeHome({
    settings: { ...fromStreamerEnv({}).settings, homeLock: 'on' },
    env: { HOME: home },
    mark: 'test',
    path: '/usr/bin',
    signal: new AbortController().signal,
    onChange: () => undefined,
    log: createLogger('test', 'silent'),
  })
}

test("a volume with another user's Wine prefix gives the game that user's name", async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'nestri-room-home-'))
  mkdirSync(join(home.path, '.wine/drive_c/users/first'), { recursive: true })
  writeFileSync(join(home.path, '.wine/drive_c/users/first/save'), '')
  await using taken = await take(home.path)
  assert.equal(taken.env['USER'], 'first')
})

test('a room outside the library rolls back an interrupted restore when it takes the home', async () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'nestri-room-home-'))
  for (const folder of ['.nestri-copies', '.nestri-staging']) mkdirSync(join(home.path, folder))
  writeFileSync(join(home.path, '.nestri-copies/journal.json'), '[{"path":"home/save","action":"put"}]')
  writeFileSync(join(home.path, '.nestri-staging/old-0'), 'old')
  writeFileSync(join(home.path, 'save'), 'new')
  await using _lock = await take(home.path)
  assert.equal(readFileSync(join(home.path, 'save'), 'utf8'), 'old')
})
