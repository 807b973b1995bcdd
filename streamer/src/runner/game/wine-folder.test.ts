// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { chownSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { test } from 'node:test'
import { makeWineFolder, refillWineFolder } from './wine-folder.ts'

const NAMED = '"ProfileImagePath"="C:\\\\users"'
const cases = [
  { what: 'that Wine could not finish is filled again', note: '1673628034\n', registry: 'WINE REGISTRY', again: true },
  { what: 'that lacks files is filled again', note: '1673628034\n', registry: NAMED, files: false, again: true },
  { what: 'that was finished stays', note: '1673628034\n', registry: NAMED, again: false },
  { what: 'that its owner keeps from Wine stays', note: 'disable\n', registry: 'WINE REGISTRY', again: false },
  { what: 'without a registry stays', note: '1673628034\n', registry: undefined, again: false },
]

for (const { what, note, registry, files = true, again } of cases) {
  test(`a folder of Wine ${what}`, () => {
    const home = mkdtempSync(join(tmpdir(), 'nestri-wine-'))
    try {
      const folder = join(home, '.wine')
      mkdirSync(join(folder, 'drive_c', 'windows'), { recursive: true })
      if (files) writeFileSync(join(folder, 'drive_c', 'windows', 'win.ini'), '')
      writeFileSync(join(folder, '.update-timestamp'), note)
      if (registry !== undefined) writeFileSync(join(folder, 'system.reg'), registry)
      assert.equal(refillWineFolder({ HOME: home }), again ? folder : undefined)
      assert.equal(existsSync(join(folder, '.update-timestamp')), !again)
      assert.equal(refillWineFolder({ HOME: '/nowhere', WINEPREFIX: folder }), undefined)
    } finally {
      rmSync(home, { recursive: true })
    }
  })
}

test("Wine gets its folder in a home that is not the user's own, where it would refuse to start", {
  skip: process.getuid?.() !== 0 && 'needs root',
}, (t) => {
  const home = mkdtempSync(join(tmpdir(), 'nestri-wine-'))
  t.after(() => rmSync(home, { recursive: true }))
  chownSync(home, 1000, 1000)
  makeWineFolder({ HOME: home, PATH: home })
  assert.ok(!existsSync(join(home, '.wine')), 'not without Wine')
  writeFileSync(join(home, 'wine'), '#!/bin/sh\n', { mode: 0o755 })
  makeWineFolder({ HOME: home, PATH: home })
  assert.ok(existsSync(join(home, '.wine')))
})
