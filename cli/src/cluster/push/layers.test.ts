// SPDX-License-Identifier: Apache-2.0
// How a folder becomes layers. GNU tar unpacks them.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { test } from 'node:test'
import { setTimeout as wait } from 'node:timers/promises'
import { writeFiles } from '@nestri/collections/pc-files'
import { assertUnchanged, listBuild } from './build-folder.ts'
import { layerArchive } from './layer-archive.ts'

const { signal } = new AbortController()
/** Linux before 6.13 dates files by a clock that ticks at least this often. */
const CLOCK_TICK_MS = 10
const LONG_PATH = `${'long name '.repeat(12)}/${'größe'.repeat(30)}.dat`
const FILES = { 'game.x86_64': 'program', 'data/a.pak': 'x'.repeat(700), [LONG_PATH]: '', 'lib/libz.so.1': 'library' }

async function archiveOf(root: string): Promise<Buffer> {
  return await buffer(layerArchive(root, (await listBuild(root, signal)).entries))
}

test('an archive has the files, the executable bits and the inner links, and nothing from outside the folder', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-push-'))
  const [root, unpacked] = [join(folder.path, 'build'), join(folder.path, 'unpacked')]
  writeFiles(folder.path, { 'private/key': 'outside' })
  writeFiles(root, { ...FILES, '.git/config': 'outside' })
  for (const path of [join(root, 'saves'), unpacked]) fs.mkdirSync(path)
  fs.chmodSync(join(root, 'game.x86_64'), 0o4700)
  fs.chmodSync(join(root, 'data/a.pak'), 0o600)
  const links = {
    'lib/libz.so': join(root, 'lib/libz.so.1'),
    key: '../private/key',
    out: '../private',
    gone: 'nothing',
  }
  for (const [path, target] of Object.entries(links)) fs.symlinkSync(target, join(root, path))
  execFileSync('mkfifo', [join(root, 'pipe')])
  const { leftOut } = await listBuild(root, signal)
  assert.deepEqual(
    leftOut.map(({ path }) => path),
    ['.git', 'gone', 'key', 'out', 'pipe'],
  )
  const input = await archiveOf(root)
  assert.ok(!input.includes('outside'))
  execFileSync('tar', ['-xpf', '-', '--warning=no-unknown-keyword', '-C', unpacked], { input })
  for (const [path, text] of Object.entries(FILES)) assert.equal(fs.readFileSync(join(unpacked, path), 'utf8'), text)
  const modes = ['game.x86_64', 'data/a.pak', 'saves'].map((path) => fs.statSync(join(unpacked, path)).mode & 0o7777)
  assert.deepEqual(modes, [0o755, 0o644, 0o755])
  assert.equal(fs.readlinkSync(join(unpacked, 'lib/libz.so')), 'libz.so.1')
  fs.utimesSync(join(unpacked, 'data/a.pak'), 1e9, 1e9)
  assert.ok(input.equals(await archiveOf(unpacked)), 'a copy with other times and modes gives the same bytes')
})

test('a folder that a link replaces after the listing stops the push, and so does a name that deletes', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-push-'))
  writeFiles(folder.path, { 'build/data/key': 'inside!', 'private/key': 'outside' })
  const root = join(folder.path, 'build')
  const { entries } = await listBuild(root, signal)
  fs.renameSync(join(root, 'data'), join(root, '.wh.data'))
  fs.symlinkSync('../private', join(root, 'data'))
  await assert.rejects(buffer(layerArchive(root, entries)), /key has changed during the push/)
  fs.rmSync(join(root, 'data'))
  await assert.rejects(buffer(layerArchive(root, entries)), /key has changed during the push/)
  await assert.rejects(listBuild(root, signal), /\.wh\.data must be renamed/)
})

test('a file that is rewritten, made executable, added or removed during a push stops it', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-push-'))
  const root = folder.path
  const file = join(root, 'data/a.pak')
  writeFiles(root, FILES)
  fs.utimesSync(file, 1e9, 1e9)
  const rewrite = (): void => {
    fs.writeFileSync(file, 'y'.repeat(700))
    fs.utimesSync(file, 1e9, 1e9)
  }
  for (const [path, change] of [
    ['data/a.pak', rewrite],
    ['data/a.pak', () => fs.chmodSync(file, 0o755)],
    ['data/0.pak', () => writeFiles(root, { 'data/0.pak': '' })],
    ['data/a.pak', () => fs.rmSync(file)],
    ['z', () => writeFiles(root, { z: '' })],
    ['z', () => fs.rmSync(join(root, 'z'))],
  ] as const) {
    const [listing, before] = [await listBuild(root, signal), await archiveOf(root)]
    await assertUnchanged(listing, signal)
    await wait(CLOCK_TICK_MS)
    change()
    await assert.rejects(assertUnchanged(listing, signal), {
      message: `${root}/${path} has changed during the push`,
    })
    assert.ok(!before.equals(await archiveOf(root)), `the next push misses the change of ${path}`)
  }
})

test('every program and script is executable in the image, wherever it lies', async () => {
  using folder = fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-push-'))
  const [root, unpacked] = [join(folder.path, 'build'), join(folder.path, 'unpacked')]
  const programs = ['lib/py3-linux-x86_64/Story', 'jre/bin/java', 'bin/game.x86_64', 'chrome_crashpad_handler']
  writeFiles(root, Object.fromEntries(programs.map((path) => [path, fs.readFileSync('/usr/bin/echo')])))
  writeFiles(root, { 'start.sh': `#!/bin/sh -e\n${programs.map((path) => `./${path} -n x`).join('\n')}` })
  fs.mkdirSync(unpacked)
  execFileSync('tar', ['-xpf', '-', '-C', unpacked], { input: await archiveOf(root) })
  assert.equal(String(execFileSync(join(unpacked, 'start.sh'), { cwd: unpacked })), 'xxxx')
})
