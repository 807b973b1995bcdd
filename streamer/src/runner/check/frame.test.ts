// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { parseFrame, showsPicture } from './frame.ts'

/** Whether a rectangle of one grey level, on the noise of compressed black, counts as a picture. */
function shows(widthPx: number, heightPx: number, level: number): boolean {
  const rgb = Buffer.alloc(3 * 1280 * 720, 6)
  for (let y = 0; y < heightPx; y++) rgb.fill(level, 3 * 1280 * y, 3 * (1280 * y + widthPx))
  return showsPicture(parseFrame(Buffer.concat([Buffer.from('P6\n1280 720\n255\n'), rgb])) ?? assert.fail())
}

test('black with a pointer is no picture, but a line of text and a dark scene are', () => {
  assert.deepEqual([shows(0, 0, 0), shows(32, 32, 255)], [false, false])
  assert.deepEqual([shows(160, 10, 255), shows(1280, 720, 30)], [true, true])
})

test('a file that is not one whole frame is refused', () => {
  for (const text of ['', 'P6\n2 1\n255\nabc', 'P6\n0 0\n255\n', 'P5\n1 1\n255\nabc', 'P6\n99999999 99999999\n255\n'])
    assert.equal(parseFrame(Buffer.from(text)), undefined)
})
