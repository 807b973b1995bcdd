// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdirSync, mkdtempDisposableSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { pathToFileURL } from 'node:url'
import { ownProgram } from './own-program.ts'

test('a bundle stands in for a program only while none of its inputs has changed', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-bundle-'))
  const [source, bundle] = [join(folder.path, 'src/game/main.ts'), join(folder.path, 'build/game/main.js')]
  const chosen = (): string => ownProgram('./game/main', pathToFileURL(join(folder.path, 'src/parent.ts')).href)
  for (const file of [source, bundle]) {
    mkdirSync(join(file, '..'), { recursive: true })
    writeFileSync(file, '')
  }
  assert.equal(chosen(), source, 'the list of inputs is missing')
  utimesSync(source, 5, 5)
  writeFileSync(`${bundle}.inputs`, JSON.stringify({ '../../src/game/main.ts': 5_000 }))
  assert.equal(chosen(), bundle)
  utimesSync(source, 4, 4)
  assert.equal(chosen(), source, 'an input has changed')
  rmSync(source)
  assert.equal(chosen(), source, 'an input is gone')
})
