// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { countSlowSeconds } from './slow-encoder.ts'

const video = { framerateFps: 60, widthPx: 1920, heightPx: 1080 }

/** What is told in each second of these paces. */
function warnings(paces: readonly [framesPerSecond: number, encodeMsP50: number][]): string[] {
  let seconds = 0
  return paces.flatMap(([framesPerSecond, encodeMsP50]) => {
    const result = countSlowSeconds(seconds, { framesPerSecond, encodeMsP50 }, video)
    seconds = result.seconds
    return result.warning === undefined ? [] : [result.warning]
  })
}

test('an encoder that is too slow for five seconds is told once, with what helps', () => {
  assert.deepEqual(warnings(Array.from({ length: 20 }, () => [31.4, 30])), [
    'makes 31 of 60 frames a second at 1920x1080: a smaller resolution, a lower framerate or another encoder would be smoother',
  ])
})

test('a moment of load, nobody who watches, and few frames that are made quickly are not its fault', () => {
  const moment: [number, number][] = [...Array.from({ length: 4 }, (): [number, number] => [20, 40]), [60, 10]]
  assert.deepEqual(warnings([...moment, ...moment]), [])
  assert.deepEqual(warnings(Array.from({ length: 9 }, () => [0, 0])), [])
  assert.deepEqual(warnings(Array.from({ length: 9 }, () => [24, 5])), [])
})

test('an encoder that needs two seconds for each frame warns once', () => {
  assert.equal(warnings(Array.from({ length: 20 }, (_, second) => (second % 2 ? [0, 0] : [1, 2_000]))).length, 1)
})

test('slow seconds do not add up across a rest', () => {
  assert.deepEqual(countSlowSeconds(4, { framesPerSecond: 0, encodeMsP50: 0, resting: true }, video), { seconds: 0 })
})
