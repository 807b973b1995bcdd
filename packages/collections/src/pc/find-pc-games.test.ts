// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { windowsProgram, writeFiles } from '../../test/pc-files.ts'
import { hasChanged } from '../roms/disk.ts'
import { findPcGames } from './find-pc-games.ts'

const EXE = windowsProgram()

test('lists each subfolder with the art beside it, and neither links nor loose files', async () => {
  using temporary = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'nestri-pc-'))
  const { path } = temporary
  const art = ['Dr. Moon.png', 'images/B.jpg', 'media/covers/c.webp']
  writeFiles(path, Object.fromEntries([...art, 'Dr.png', 'setup.exe', '@eaDir/a'].map((file) => [file, ''])))
  writeFiles(path, { 'Dr. Moon/a.exe': EXE, 'B/a.exe': EXE, 'C/a.exe': EXE })
  symlinkSync('B', join(path, 'Link'))
  const { games, looseFiles, problems } = await findPcGames(path)
  assert.deepEqual(
    [...games].map(([name, { cover }]) => [name, cover?.slice(path.length + 1)]),
    [
      ['B', art[1]],
      ['C', art[2]],
      ['Dr. Moon', art[0]],
    ],
  )
  assert.deepEqual(
    [looseFiles, problems],
    [['setup.exe'], [`${path}/Link is skipped: a game's folder must not be a link`]],
  )
  assert.equal((await findPcGames(join(path, 'missing'))).games.size, 0)
})

test('notices a change, and reads only the games whose files or choice have changed', async (t) => {
  // The scanner trusts only folders that are not brand-new.
  t.mock.timers.enable({ apis: ['Date'], now: 0 })
  using temporary = mkdtempDisposableSync(join(realpathSync(tmpdir()), 'nestri-pc-'))
  const { path } = temporary
  writeFiles(path, { 'A/a.exe': EXE, 'B/bin/b.exe': EXE, 'C/c.exe': EXE, 'C/d.exe': EXE })
  const last = await findPcGames(path)
  const changes = () => Promise.all([last, ...last.games.values()].map(({ stamps }) => hasChanged(stamps)))
  assert.deepEqual(await changes(), [false, false, false, false])
  rmSync(join(path, 'B/bin/b.exe'))
  assert.deepEqual(await changes(), [false, false, true, false])
  const { games } = await findPcGames(path, { last, choiceOf: (name) => (name === 'C' ? { program: 'd.exe' } : {}) })
  assert.equal(games.get('A'), last.games.get('A'))
  assert.deepEqual(
    [...games.values()].map(({ launch }) => launch?.program),
    ['a.exe', undefined, 'd.exe'],
  )
})
