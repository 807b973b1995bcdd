// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { findLanguage } from '@nestri/protocol/library'
import { chooseInnoLanguage } from './inno-languages.ts'

const choose = (code: string, ...lines: string[]) => chooseInnoLanguage(lines, findLanguage(code))

test("a language is found by the installer's name for it, or by its title", () => {
  for (const line of ['de', 'de-DE', 'de_AT', 'german Deutsch', 'lang2 Deutsch'])
    assert.deepEqual(choose('de', 'en-US English', line, 'ru'), { name: line.split(' ')[0] })
  assert.equal(choose('pt-BR', 'pt-PT', 'brazilianportuguese').name, 'brazilianportuguese')
  assert.equal(choose('zh-Hant', 'zh-Hans', 'zh-Hant').name, 'zh-Hant')
})

test('without the wanted language, English is taken and the host is told', () => {
  assert.deepEqual(choose('', 'ru', 'en', 'pl'), { name: 'en' })
  assert.deepEqual(choose('ja', 'ru', 'en'), {
    name: 'en',
    warning: 'The installer has no Japanese, so it used English. It has Russian, English.',
  })
})

test('an installer whose languages cannot be listed gets the usual name', () => {
  assert.deepEqual([choose('de'), choose('')], [{ name: 'german' }, { name: undefined }])
})
