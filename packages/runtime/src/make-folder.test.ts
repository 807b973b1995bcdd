// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { mkdtemp, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { fileProblem } from './base/errors.ts'
import { makeFolder } from './make-folder.ts'

test('folders are made with those above them, once, and refused where none can be', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-make-folder-'))
  t.after(async () => await rm(folder, { recursive: true }))
  const deep = join(folder, 'a', 'b', 'c')
  await Promise.all([makeFolder(deep, { mode: 0o700 }), makeFolder(deep, { mode: 0o700 })])
  await makeFolder(deep)
  assert.equal((await stat(deep)).mode & 0o777, 0o700)
  await writeFile(join(folder, 'file'), '')
  await assert.rejects(makeFolder(join(folder, 'file')), { code: 'EEXIST' })
  await assert.rejects(makeFolder(join(folder, 'file', 'below')), { code: /ENOTDIR|EEXIST/ })
  await assert.rejects(makeFolder('/proc/nix/below'), { code: 'ENOENT' })
})

test('a file where the environment names a folder, as XDG_DATA_HOME may, is told in words', async (t) => {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-make-folder-'))
  t.after(async () => await rm(folder, { recursive: true }))
  const file = join(folder, 'file')
  await writeFile(file, '')
  const words = await makeFolder(join(file, 'nestri')).catch(fileProblem)
  assert.equal(words, `${file} cannot be used: something else is in its place (EEXIST)`)
})
