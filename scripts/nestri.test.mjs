// SPDX-License-Identifier: Apache-2.0
// `nestri uninstall` on the data folder that a release left.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { root } from './setup/paths.mjs'

test("nestri uninstall keeps the saved games in players' homes", (t) => {
  const home = mkdtempSync(join(tmpdir(), 'nestri-uninstall-'))
  t.after(() => rmSync(home, { recursive: true }))
  const data = join(home, '.local', 'share', 'nestri')
  for (const part of ['data/nestri', 'lan']) cpSync(join(root, 'e2e/released/b27c432', part), data, { recursive: true })
  for (const folder of [join(data, 'programs'), join(home, '.cache', 'nestri')]) mkdirSync(folder, { recursive: true })
  const options = { env: { HOME: home }, encoding: 'utf8' }
  const output = execFileSync(process.execPath, [join(root, 'scripts', 'nestri.mjs'), 'uninstall'], options)
  assert.equal(readFileSync(join(data, 'homes/ada/.config/game/save'), 'utf8'), 'level 9\n')
  assert.deepEqual([readdirSync(data), readdirSync(join(home, '.cache'))], [['homes'], []])
  assert.ok(output.includes(`Saved games stay in ${data}.`), output)
})
