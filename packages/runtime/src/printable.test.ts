// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { printable } from './printable.ts'

test('what a game writes wipes no terminal, and keeps its words', () => {
  assert.equal(
    printable('\u001b[2J\u001b[1;1H\u001b[31mno such\u001b[0m\tlevel: Ωμέγα 日本\r'),
    'no such level: Ωμέγα 日本 ',
  )
  assert.equal(printable('\u001bc\u001b]0;title\u0007a\u0000b'), 'a b')
})
