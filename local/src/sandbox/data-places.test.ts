// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { test } from 'node:test'
import { readConfig } from '../config.ts'
import { readPlaces } from './places.ts'
import { resolveShares } from './shares.ts'
import type { Share } from './shares.ts'
import { Trust } from './trust.ts'

/** The mounts for one share, after a script has arranged `data` and `disk`. A `!` marks what games could write. */
function mountsFor(script: string, path: string, access: Share['access'] = 'read'): string {
  using root = mkdtempDisposableSync(join(tmpdir(), 'nestri-places-'))
  execFileSync('sh', ['-ec', `umask 022; mkdir -p data disk/roms; ${script}`], { cwd: root.path })
  const dataFolder = join(root.path, 'data')
  const places = readPlaces({ ...readConfig(), env: {}, homeFolder: root.path, dataFolder })
  const trust = new Trust(dataFolder)
  return resolveShares([{ path: join(root.path, path), access }], places, trust)
    .map((share) => `${relative(root.path, share.real)} ${share.access}${trust.trace(share.real).writable ? '!' : ''}`)
    .join(', ')
}

test('a linked home is covered and distrusted, and the folders above it cannot be renamed', () => {
  const script = 'mkdir -p data/homes disk/a/ada/sub; ln -sr disk/a/ada data/homes'
  assert.equal(mountsFor(script, 'disk', 'write'), 'disk write, disk/a write, disk/a/ada hidden!')
  assert.throws(() => mountsFor(script, 'disk/a/ada/sub'), /homes of other rooms/)
})

test('a link in a home hides nothing', () => {
  assert.equal(mountsFor('mkdir -p data/homes/ada; ln -sr disk/roms data/homes/ada', 'disk'), 'disk read')
})

test('a folder with a link on the way to the homes is not shared as writable', () => {
  const script = 'mkdir far; ln -s ../far disk/step; ln -s ../disk/step data/homes'
  assert.equal(mountsFor(script, 'disk'), 'disk read')
  assert.throws(() => mountsFor(script, 'disk', 'write'), /could replace the link/)
})

test('if the homes are a whole disk, only its other folders are shared', () => {
  const script = 'ln -s ../disk data/homes; mkdir -m 700 disk/ada; mkdir disk/bob; touch disk/bob.lock'
  for (const path of ['disk', 'disk/roms']) assert.equal(mountsFor(script, path), 'disk/roms read!')
  for (const path of ['disk/ada', 'disk/bob']) assert.throws(() => mountsFor(script, path), /homes of other rooms/)
})
