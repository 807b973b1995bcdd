// SPDX-License-Identifier: Apache-2.0
// Stores the size of the touch gamepad, and how far the player has moved its parts.

import { remember, remembered } from '../../../shared/storage.ts'
import type { SizeName } from './geometry.ts'

const SIZE_KEY = 'nestri:pad-size'
const OFFSETS_KEY = 'nestri:pad-places'
const NEXT_SIZE = { small: 'middle', middle: 'large', large: 'small' } as const

/** By part, as fractions of the window's size, so that they survive rotation. */
type Offsets = Readonly<Record<string, readonly [x: number, y: number]>>

export function storedSize(): SizeName {
  const size = remembered(SIZE_KEY)
  return size === 'small' || size === 'large' ? size : 'middle'
}

export function storeNextSize(): void {
  remember(SIZE_KEY, NEXT_SIZE[storedSize()])
}

/** Leaves out entries that are damaged. */
export function storedOffsets(): Offsets {
  try {
    const offsets: unknown = JSON.parse(remembered(OFFSETS_KEY) ?? '{}')
    return Object.fromEntries(Object.entries(offsets ?? {}).filter(isOffset))
  } catch {
    return {}
  }
}

export function storeOffset(part: string, x: number, y: number): void {
  remember(OFFSETS_KEY, JSON.stringify({ ...storedOffsets(), [part]: [x, y] }))
}

export function resetArrangement(): void {
  remember(SIZE_KEY, 'middle')
  remember(OFFSETS_KEY, '{}')
}

function isOffset(entry: [string, unknown]): entry is [string, [number, number]] {
  const [, value] = entry
  return Array.isArray(value) && value.length === 2 && value.every((share) => Number.isFinite(share))
}
