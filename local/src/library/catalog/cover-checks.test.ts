// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { ROOT } from '../../config.ts'
import { CoverChecks } from './cover-checks.ts'

test('judges a cover by its content and size, and again after each change', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-covers-'))
  const [checks, file] = [new CoverChecks(), join(folder.path, 'kart.png')]
  const jpeg = readFileSync(join(ROOT, 'examples/games/kobo.jpg'))
  const cases = [
    ['<!doctype html>', `${file} is not shown: its content is not PNG, JPEG or WebP`],
    [jpeg, undefined],
    [Buffer.concat([jpeg], 4 * 2 ** 20 + 1), `${file} is not shown: a cover may have at most 4 MiB`],
  ] as const
  for (const [ctimeMs, [content, problem]] of cases.entries()) {
    writeFileSync(file, content)
    assert.equal(await checks.problemOf(file, Object.assign(statSync(file), { ctimeMs })), problem)
  }
})
