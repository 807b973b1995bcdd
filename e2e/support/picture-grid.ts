// SPDX-License-Identifier: Apache-2.0
// Measures where a picture lies between its bars, and how sharp and even its pixels are.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'

/** Out of 255. Encoding leaves some noise in black and white. */
const [BLACK_BELOW, WHITE_ABOVE] = [60, 195]
const BAR_BELOW = 12

/** Green values by row. */
export type Picture = number[][]

export function readPng(file: string): Picture {
  const rowBytes = 4 * readFileSync(file).readUInt32BE(16)
  const decode = '! pngdec ! videoconvert ! video/x-raw,format=BGRx ! fdsink'.split(' ')
  const bytes = execFileSync('gst-launch-1.0', ['-q', 'filesrc', `location=${file}`, ...decode], { maxBuffer: 1e8 })
  return Array.from({ length: bytes.length / rowBytes }, (_, y) =>
    greenOf(bytes.subarray(y * rowBytes, (y + 1) * rowBytes)),
  )
}

/** Of pixels with four bytes each. */
export function greenOf(row: Buffer): number[] {
  return [...row.filter((_, at) => at % 4 === 1)]
}

/** Whether it fills the height, and lies centred between black bars with this ratio of width and height. */
export function hasShape(picture: Picture, shape: number): boolean {
  const isLit = (picture[0] ?? []).map((_, x) => picture.some((row) => (row[x] ?? 0) > BAR_BELOW))
  const barPx = (isLit.length - picture.length * shape) / 2
  // An edge may ring into the rest of its macroblock.
  return [isLit, isLit.toReversed()].every((side) => Math.abs(side.indexOf(true) - barPx) <= 16)
}

/** Asserts that a line across a chequerboard has `count` equal fields on `lengthPx`, without grey between them. */
export function assertSharpFields(line: readonly number[], count: number, lengthPx: number): void {
  const inside = line.slice((line.length - lengthPx) / 2, (line.length + lengthPx) / 2)
  const text = inside.map((value) => (value < BLACK_BELOW ? '.' : value > WHITE_ABOVE ? '#' : '?')).join('')
  const fields = text.match(/(.)\1*/g) ?? []
  const isEven = fields.slice(1, -1).every(({ length }) => Math.abs(length - lengthPx / count) < 1)
  assert.ok(!text.includes('?') && fields.length === count && isEven, `${fields.length} fields: ${text}`)
}
