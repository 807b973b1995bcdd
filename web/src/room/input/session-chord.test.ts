// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CHORD_WAIT_MS, SessionChord } from './session-chord.ts'

const [A, LB, RB, BACK, START] = [1, 16, 32, 64, 128]

function orders(items: number[]): number[][] {
  if (items.length === 0) return [[]]
  return items.flatMap((first) => orders(items.filter((one) => one !== first)).map((rest) => [first, ...rest]))
}

test('the game sees neither Back nor Start, in whatever order the chord is pressed and released', () => {
  const all = orders([LB, RB, BACK, START])
  for (const presses of all)
    for (const releases of all) {
      const chord = new SessionChord()
      let [held, nowMs] = [0, 0]
      for (const [i, button] of [...presses, ...releases].entries()) {
        held ^= button
        for (const endMs = nowMs + (i < 3 ? 24 : 200); nowMs < endMs; nowMs += 8)
          assert.equal(chord.filter(held, nowMs) & (i < 3 ? BACK | START : ~0), 0)
      }
    }
})

test('a short tap of Start arrives late but whole, and other buttons arrive at once', () => {
  const chord = new SessionChord()
  assert.equal(chord.filter(START | A | LB, 0), A | LB)
  assert.equal(chord.filter(0, 30), 0)
  assert.equal(chord.filter(0, CHORD_WAIT_MS), START)
  assert.equal(chord.filter(0, CHORD_WAIT_MS + 29), START)
  assert.equal(chord.filter(LB | RB, CHORD_WAIT_MS + 30), LB | RB)
})
