// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { provideLocales } from './locale.ts'

const PATH = '/usr/bin:/bin'

test('a program gets locales that the machine has not generated', async () => {
  for (const own of [{ LANG: 'mi_NZ.UTF-8' }, { LC_ALL: 'sr_RS.utf8@latin' }, { LANG: 'C', LC_CTYPE: 'yi_US.UTF-8' }]) {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'nestri-locale-'))
    const env = { PATH, ...own, ...(await provideLocales({ PATH, ...own }, folder.path)) }
    assert.equal(execFileSync('sh', ['-c', 'locale charmap 2>&1'], { env, encoding: 'utf8' }), 'UTF-8\n')
  }
})

test("the C locale, other encodings, paths and a host's own LOCPATH are left alone", async () => {
  const names = ['C.UTF-8', 'ja_JP.SJIS', '../ja_JP.UTF-8']
  for (const own of [...names.map((LANG) => ({ LANG })), { LANG: 'mi_NZ.UTF-8', LOCPATH: '/opt/locales' }])
    assert.deepEqual(await provideLocales({ PATH, ...own }, '/nonexistent'), {})
})
