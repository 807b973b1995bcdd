// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { StepChange } from '../steps/step-change.ts'
import { CheckJudge } from './check-judge.ts'
import type { Sight } from './check-judge.ts'

type Second = Sight | Partial<StepChange>

const READY: Second = { state: 'ready' }

/** Plays one event a second, and returns the first verdict with its time. */
function verdictOf(...seconds: Second[]): string {
  const judge = new CheckJudge({ playSeconds: 5, darkSeconds: 3 })
  for (const [at, event] of seconds.entries()) {
    const report =
      typeof event === 'string'
        ? judge.onSight(event, at * 1_000)
        : judge.onChange({ step: 'game', state: 'starting', reason: '', ...event }, at * 1_000)
    if (report?.state === 'passed') return `${at}: passed`
    if (report?.state === 'failed') return `${at}: ${report.problem}`
  }
  return 'none'
}

function times(count: number, sight: Sight): Sight[] {
  return Array.from({ length: count }, () => sight)
}

test('the time counts from the first picture, and neither from the start nor from a picture before the game', () => {
  assert.equal(verdictOf({}, 'picture', READY, 'black', ...times(9, 'picture')), '9: passed')
})

test('a black loading screen and a still one pass, but only with a picture at the end', () => {
  assert.equal(verdictOf(READY, 'picture', 'black', 'nothing', 'picture', 'black', 'black', 'picture'), '7: passed')
})

test('no picture fails with what was seen in its place', () => {
  assert.equal(verdictOf(READY, 'black', 'black', 'nothing'), '3: it showed no picture for 3 s: its window is black')
  assert.match(verdictOf(READY, ...times(3, 'no-window')), /^3: .*has no window$/)
  assert.match(verdictOf(READY, 'black', 'picture', ...times(3, 'nothing')), /^5: .*has delivered no video$/)
})

test('a logo before a black screen fails', () => {
  assert.match(verdictOf(READY, ...times(4, 'picture'), ...times(9, 'black')), /^7: it showed a picture at first, but/)
})

test('any end of the game fails at once, also one after which the room would start it again', () => {
  const crash = { state: 'failed', reason: 'ended by SIGABRT', againInMs: 500 } as const
  assert.equal(verdictOf({}, crash), '1: it stopped before it showed a picture: ended by SIGABRT')
  assert.match(verdictOf(READY, 'picture', 'picture', crash), /^3: it stopped 2 s after its first picture: ended by/)
  assert.equal(
    verdictOf(READY, 'picture', { state: 'ended', endsRoom: true }),
    '2: it quit 1 s after its first picture',
  )
  assert.match(verdictOf(READY, 'picture', { state: 'stopped' }, {}), /^3: it was restarted/)
  assert.equal(verdictOf(READY, { ...crash, step: 'streamer' }), 'none')
})
