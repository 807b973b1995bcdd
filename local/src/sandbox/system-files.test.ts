// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { chmodSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { test } from 'node:test'
import { privateFiles } from './system-files.ts'

test('finds private files and folders, and names the folder of very many', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-opt-'))
  const many = Array.from({ length: 300 }, (_, at) => [`app/data/${at}`, 0o600] as const)
  const modes = {
    'app/': 0o755,
    'app/data/': 0o755,
    'app/run': 0o755,
    'app/.env': 0o640,
    'own/': 0o744,
    'own/a': 0o644,
  }
  for (const [name, mode] of [...Object.entries(modes), ...many]) {
    const path = join(folder.path, name)
    if (name.endsWith('/')) mkdirSync(path)
    else writeFileSync(path, '')
    chmodSync(path, mode)
  }
  const found = await privateFiles([folder.path, join(folder.path, 'missing')])
  assert.deepEqual(found.map((path) => relative(folder.path, path)).sort(), ['app/.env', 'app/data', 'own'])
})
