// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { guessLanguage, legacyName } from './zip-names.ts'

test("the bytes of a name come back from bsdtar's escapes, unless they are UTF-8", () => {
  assert.deepEqual(legacyName(String.raw`\203\\.txt`), [Buffer.from([0x83, 0x5c, ...Buffer.from('.txt')])])
  for (const line of ['Süd.txt', String.raw`S\303\274d`, String.raw`maps\\203.txt`])
    assert.deepEqual(legacyName(line), [])
})

test('the code page of names is guessed from their words', () => {
  for (const [code, codePage, ...names] of [
    ['ja', 932, '物語.exe', 'データ/ソ表.txt'],
    ['ja', 932, '物語.exe'],
    ['ru', 866, 'Ведьма.exe', 'Данные/карта.dat'],
    ['zh-Hans', 936, '游戏.exe', '数据/地图.dat'],
    ['en', 437, 'Süd.exe', 'Größe/café.txt'],
    ['en', 437, 'Größe.txt'],
  ] as const) {
    const bytes = names.map((input) => execFileSync('iconv', ['-f', 'UTF-8', '-t', `CP${codePage}`], { input }))
    assert.equal(guessLanguage(bytes)?.code, code, names.join())
  }
})
