// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { guessLayout } from './layout-guess.ts'

test('the keys decide, and the language chooses among layouts with the same keys', () => {
  assert.equal(guessLayout('qzö#', 'en-US'), 'de')
  assert.equal(guessLayout('qzö$', 'de'), 'ch')
  assert.equal(guessLayout('qy;\\', 'de'), 'us')
  assert.equal(guessLayout('qy;\\', 'pl'), 'pl')
  assert.equal(guessLayout("qyö'", 'fi-FI'), 'fi')
})

test('without known keys the language decides, and other scripts get the US layout', () => {
  const layouts = {
    fr: 'fr',
    'fr-CA': 'ca',
    'de-AT': 'de',
    'es-MX': 'latam',
    'pt-BR': 'br',
    fil: 'us',
    ru: 'us',
    '': 'us',
  }
  for (const typed of [undefined, '    '])
    for (const [language, layout] of Object.entries(layouts)) assert.equal(guessLayout(typed, language), layout)
})
