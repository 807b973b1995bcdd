// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SavesCopy } from '@nestri/protocol/library'
import { copiesOfGame, nameGames, previewLines, previewWarning } from './texts.ts'

test('names every affected game, and counts those that the person no longer sees', () => {
  const titles = new Map([...'abcdefg'].map((id) => [id, id.toUpperCase()]))
  assert.equal(nameGames(['b', 'a'], titles), 'B and A')
  assert.equal(nameGames(['a', 'hidden'], titles), 'A and 1 other game')
  assert.equal(nameGames(['g', '*'], titles), 'A, B, C, D, E, and 2 other games')
})

test('a preview names what stays first, counts what its lists omit, and offers no change without effect', () => {
  const [none, kept, removed] = [
    { names: [], count: 0 },
    { names: ['~/a'], count: 1 },
    { names: ['~/b/c'], count: 3 },
  ]
  const preview = { id: '', kept, removed, changed: { names: ['~/b'], count: 1 } }
  assert.deepEqual(previewLines(preview), {
    lines: [
      ['Stays', '~/a'],
      ['Removed', '~/b/c'],
      ['Changes', '~/b'],
    ],
    count: 5,
  })
  assert.deepEqual(previewWarning(preview), ['One save stays as it is now.', '3 files or folders are removed.'])
  assert.match(previewWarning({ ...preview, changed: none, removed: none }).join(), /nothing else to change/)
})

test("a game's page lists its own sessions and the changes that have concerned it", () => {
  const copies: Pick<SavesCopy, 'id' | 'before' | 'game' | 'affects'>[] = [
    { id: 'went back for kart', before: 'restore', game: 'kart', affects: ['kart', 'quest'] },
    { id: 'went back for quest', before: 'restore', game: 'quest', affects: ['quest'] },
    { id: 'played kart', before: 'session', game: 'kart', affects: ['kart', 'quest'] },
    { id: 'played quest', before: 'session', game: 'quest', affects: ['kart', 'quest'] },
    { id: 'uploaded for kart', before: 'upload', game: '', affects: ['kart'] },
    { id: 'uploaded all', before: 'upload', game: '', affects: ['*'] },
  ]
  assert.deepEqual(
    copiesOfGame({ copies }, 'quest').map(({ id }) => id),
    ['went back for quest', 'played quest', 'uploaded all'],
  )
})
