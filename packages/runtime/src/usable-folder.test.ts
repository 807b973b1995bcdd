// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { firstUsable } from './usable-folder.ts'

const folder = mkdtempSync(join(tmpdir(), 'nf-'))
after(() => rmSync(folder, { recursive: true }))

test('a folder that the shell names is taken, unless it is missing, a file, relative or too long for sockets', () => {
  const file = join(folder, 'file')
  writeFileSync(file, '')
  const long = join(folder, 'l'.repeat(60))
  mkdirSync(long)
  assert.equal(firstUsable({ XDG_RUNTIME_DIR: folder, TMPDIR: '/' }), folder)
  for (const wrong of ['', join(folder, 'none'), file, '.', long]) {
    assert.equal(firstUsable({ XDG_RUNTIME_DIR: wrong, TMPDIR: folder }), folder, wrong)
  }
  assert.throws(() => firstUsable({ XDG_RUNTIME_DIR: '', TMPDIR: file, '/nix': '/nix' }), {
    exitCode: 78,
    message: new RegExp(`^no folder for temporary files can be written: TMPDIR=${file}, /nix\\. `),
  })
})
