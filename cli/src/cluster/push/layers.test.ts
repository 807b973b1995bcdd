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
import * as fc from 'fast-check'
import { assertUnchanged, listBuild } from './build-folder.ts'
import { layerArchive } from './layer-archive.ts'
import { splitLayers } from './split-layers.ts'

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
  const { skipped } = await listBuild(root, signal)
  assert.deepEqual(
    skipped.map((sentence) => sentence.split(' ')[0]),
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
    const [{ entries }, before] = [await listBuild(root, signal), await archiveOf(root)]
    await assertUnchanged(root, entries, signal)
    await wait(CLOCK_TICK_MS)
    change()
    await assert.rejects(assertUnchanged(root, entries, signal), {
      message: `${root}/${path} has changed during the push`,
    })
    assert.ok(!before.equals(await archiveOf(root)), `the next push misses the change of ${path}`)
  }
})

test('layers hold every file once, are few enough to mount, and keep a small change under 5 % of the build', async () => {
  const sizes = fc.array(fc.noBias(fc.integer({ min: 0, max: 27 })), { minLength: 500, maxLength: 3_000, size: 'max' })
  const property = fc.property(sizes, fc.noBias(fc.nat()), (powers, choice) => {
    const files = powers.map((power, at) => ({ path: `assets/${at}`, bytes: Math.floor(2 ** (power * (power / 27))) }))
    const bytesOf = (list: readonly { bytes: number }[]): number => list.reduce((sum, { bytes }) => sum + bytes, 0)
    const before = splitLayers(files)
    assert.deepEqual(before.flat(), files)
    assert.ok(before.length <= 97, `${before.length} layers`)
    const small = files.filter(({ bytes }) => bytes < 10_000)
    const changed = small[choice % small.length]
    const known = new Set(before.map((layer) => JSON.stringify(layer)))
    const after = splitLayers(files.map((file) => (file === changed ? { ...file, bytes: file.bytes + 100 } : file)))
    const uploaded = bytesOf(after.filter((layer) => !known.has(JSON.stringify(layer))).flat())
    assert.ok(uploaded < 0.05 * bytesOf(files), `${uploaded} of ${bytesOf(files)} bytes`)
  })
  await fc.assert(property, { seed: 98, numRuns: 30 })
})
