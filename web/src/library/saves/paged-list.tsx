// SPDX-License-Identifier: Apache-2.0
// A list in a dialog. A gamepad cannot scroll a list that has no controls, so it turns pages.

import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { Button, type Parent } from '../parts/controls.tsx'

const LINES_PER_PAGE = 6

/** Shows the first lines of `count`, with the dialog's buttons below. */
export function PagedList({ lines, count, children }: Parent & { lines: VNode[]; count: number }): VNode {
  const [start, setStart] = useState(0)
  const end = Math.min(lines.length, start + LINES_PER_PAGE)
  return (
    <>
      {count > 0 && (
        <ul class="facts" tabIndex={0}>
          {lines.slice(start, end)}
          {count > end && <li>and {count - end} more</li>}
        </ul>
      )}
      <div class="actions">
        {children}
        {lines.length > LINES_PER_PAGE && (
          <Button onClick={() => setStart(end < lines.length ? end : 0)}>More files</Button>
        )}
      </div>
    </>
  )
}
