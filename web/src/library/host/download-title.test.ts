// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { titleOfDownload } from './download-title.ts'

test("a download's name loses its version, its platform and the word setup", () => {
  for (const [path, title] of [
    ['/d/setup_long_saga_2_1.0.4_(64bit)_(51234).exe', 'Long Saga 2'],
    ['/d/moon_cave_1_2_0_33456.sh', 'Moon Cave'],
    ['/d/Kart-linux-x86_64.tar.gz', 'Kart'],
    ['/d/Süd & West v2.zip', 'Süd & West'],
    ['/d/Old Disc/SETUP.EXE', 'Old Disc'],
  ] as const)
    assert.equal(titleOfDownload(path), title)
})
