// SPDX-License-Identifier: Apache-2.0
// Finds where the focus goes when a direction is pressed. Pure.

export type Direction = 'up' | 'down' | 'left' | 'right'
export type Box = Pick<DOMRect, 'left' | 'right' | 'top' | 'bottom'>

/** A focused tile grows a little, and may then overlap its neighbour. */
const OVERLAP_PX = 12

/** Left and right stay in the row. Up and down take the next row, so that no lone button is skipped. */
export function nearest<T extends { box: Box }>(
  from: Box,
  direction: Direction,
  candidates: readonly T[],
): T | undefined {
  const gapTo = ({ box }: T): number =>
    ({
      up: from.top - box.bottom,
      down: box.top - from.bottom,
      left: from.left - box.right,
      right: box.left - from.right,
    })[direction]
  const inRowOf =
    (row: Box) =>
    ({ box }: T): boolean =>
      box.top < row.bottom && box.bottom > row.top
  const ahead = candidates.filter((one) => gapTo(one) > -OVERLAP_PX).sort((a, b) => gapTo(a) - gapTo(b))
  if (direction === 'left' || direction === 'right') return ahead.find(inRowOf(from))
  const offset = ({ box }: T): number => Math.abs(box.left + box.right - from.left - from.right)
  return ahead.filter(inRowOf(ahead[0]?.box ?? from)).sort((a, b) => offset(a) - offset(b))[0]
}
