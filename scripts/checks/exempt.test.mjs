// SPDX-License-Identifier: Apache-2.0
// @ts-check
// New scripts and C++ files are checked without being listed, and the checks can fail.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { projectFiles } from '../project-files.mjs'
import { root } from '../setup/paths.mjs'
import { EXEMPT, filesToTidy, uncheckedScripts } from './exempt.mjs'

const folder = mkdtempSync(join(tmpdir(), 'nestri-checks-'))
after(() => rmSync(folder, { recursive: true }))

test('exempt-files.txt lists no deleted file, whose name a new one could take', () => {
  const files = new Set(projectFiles(/./))
  assert.deepEqual(
    EXEMPT.filter((file) => !files.has(file)),
    [],
  )
})

test('a new script must switch the type check on', () => {
  const sources = new Map([
    ['scripts/test.mjs', '// licence\n'],
    ['scripts/checked.mjs', '// licence\n// @ts-check\n'],
    ['images/late.mjs', '// licence\nexport {}\n// @ts-check\n'],
  ])
  assert.deepEqual(uncheckedScripts(sources), ['images/late.mjs: the line after its licence is not "// @ts-check"'])
})

test('the type check refuses an untyped parameter in a new folder', () => {
  for (const file of ['tsconfig.base.json', 'tsconfig.mjs.json']) cpSync(join(root, file), join(folder, file))
  symlinkSync(join(root, 'node_modules'), join(folder, 'node_modules'))
  mkdirSync(join(folder, 'new'))
  writeFileSync(join(folder, 'new/a.mjs'), '// @ts-check\nexport const same = (value) => value\n')
  const args = [join(root, 'node_modules/.bin/tsc'), '--build', 'tsconfig.mjs.json']
  assert.match(spawnSync(process.execPath, args, { cwd: folder, encoding: 'utf8' }).stdout, /new\/a\.mjs.*TS7006/)
})

test('clang-tidy gets new sources and headers of any folder, and no older ones', () => {
  const added = ['streamer/native/new/a.cpp', 'view/native/window/new.h']
  assert.deepEqual(filesToTidy([...added, ...EXEMPT, 'relay/worker/overlay/a.cpp', 'a.ts']), added)
})

const skip = spawnSync('clang-tidy-22', ['--version']).error !== undefined && 'needs clang-tidy-22'
test('clang-tidy fails on a use after free', { skip }, () => {
  const file = join(folder, 'a.cpp')
  writeFileSync(file, 'int main() { int* a = new int(1); delete a; return *a; }\n')
  const args = [join(root, 'scripts/check-native-tidy.mjs'), file]
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  assert.match(stderr, /Use of memory after it is released/)
  assert.equal(status, 1)
})

test('a file that has passed clang-tidy is checked again when its header changes', { skip }, () => {
  const file = join(folder, 'b.cpp')
  writeFileSync(file, '#include "b.h"\nint main() { int a = DIVISOR; return 1 / a; }\n')
  const env = { ...process.env, NESTRI_CACHE: join(folder, 'cache') }
  /** @param {number} divisor */
  const statusWith = (divisor) => {
    writeFileSync(join(folder, 'b.h'), `#define DIVISOR ${divisor}\n`)
    return spawnSync(process.execPath, [join(root, 'scripts/check-native-tidy.mjs'), file], { env }).status
  }
  assert.deepEqual([1, 0, 0, 1].map(statusWith), [0, 1, 1, 0])
  assert.equal(readdirSync(join(folder, 'cache/tidy')).length, 1)
})
