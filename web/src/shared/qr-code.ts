// SPDX-License-Identifier: Apache-2.0
// Draws a QR code. It is loaded on demand, so that joining does not wait for it.

import { encode } from 'uqr'
import { svg } from './dom.ts'

export function qrCode(text: string, label: string): SVGElement {
  const { size, data } = encode(text, { border: 4 })
  const squares = data.flatMap((row, y) => row.map((isDark, x) => (isDark ? `M${x} ${y}h1v1h-1z` : '')))
  return svg(
    'svg',
    {
      class: 'qr-code',
      viewBox: `0 0 ${size} ${size}`,
      role: 'img',
      'aria-label': label,
      'shape-rendering': 'crispEdges',
    },
    svg('path', { d: squares.join('') }),
  )
}
