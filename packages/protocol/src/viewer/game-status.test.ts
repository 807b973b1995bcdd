// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { GameFacts } from '../messages/room-info.ts'
import { gameNews, gameWords } from './game-status.ts'

const info = (state: GameFacts['state'], againInMs = 0, reason = ''): GameFacts => ({ state, reason, againInMs })

test('a game that plays, and a room that says nothing of it, are no news', () => {
  const ended = gameNews(undefined, info('ended', 3_000), 0)
  assert.notEqual(ended, undefined)
  assert.equal(gameNews(ended, info('playing'), 1_000), undefined)
  assert.equal(gameNews(ended, undefined, 1_000), undefined)
})

test('a countdown goes on evenly although the same figures come late or twice', () => {
  const first = gameNews(undefined, info('ended', 3_000), 10_000)
  const repeated = gameNews(first, info('ended', 3_000), 11_000)
  const over = gameNews(repeated, info('ended'), 12_000)
  for (const news of [first, repeated, over]) assert.equal(news?.againAtMs, 13_000)
  assert.equal(gameNews(over, info('failed', 5_000, 'no'), 12_000)?.againAtMs, 17_000, 'another end counts anew')
})

test('it is said what happens next, and why a game failed', () => {
  const failed = { state: 'failed', reason: 'game.sh ended with exit code 3', againAtMs: 5_000 } as const
  assert.deepEqual(gameWords(failed, 500), {
    title: 'The game has stopped',
    text: 'It starts again in 5 s.',
    hint: 'game.sh ended with exit code 3',
    busy: false,
  })
  assert.equal(gameWords(failed, 6_000).text, 'It starts again in a moment.')
  assert.equal(gameWords({ state: 'starting', reason: '', againAtMs: undefined }, 0).title, 'The game is starting')
})
