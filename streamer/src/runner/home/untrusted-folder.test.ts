// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync, readlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { UntrustedFolder } from './untrusted-folder.ts'

test('keeps names in UTF-8, and makes a missing home', () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'nestri-untrusted-'))
  const home = join(temporary.path, 'zoë')
  const file = join(home, 'ゼルダ', 'Pokémon.srm')
  const folder = new UntrustedFolder(home)
  assert.equal(folder.read(file), undefined)
  folder.write(file, 'saved')
  assert.equal(readFileSync(file, 'utf8'), 'saved')
  assert.equal(folder.read(file)?.toString(), 'saved')
})

test("neither follows nor removes a game's links", () => {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'nestri-untrusted-'))
  const at = (path: string): string => join(temporary.path, path)
  const folder = new UntrustedFolder(temporary.path)
  folder.write(at('real/file'), 'kept')
  folder.link(at('to-folder'), 'real')
  folder.link(at('to-file'), 'real/file')
  assert.throws(() => folder.read(at('to-file')), /not followed/)
  assert.throws(() => folder.write(at('to-folder/file'), 'changed'), /not followed/)
  assert.equal(readlinkSync(at('to-folder')), 'real')
  assert.equal(readFileSync(at('real/file'), 'utf8'), 'kept')
})
