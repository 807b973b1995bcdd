// SPDX-License-Identifier: Apache-2.0
// How much a copy, download or upload of saved games may hold.

import { formatBytes, HIGHEST_SAVES_LIMITS, SAVES_LIMITS } from '@nestri/protocol/library'
import type { SavesLimits } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Button, Form } from '../parts/controls.tsx'
import { Section } from '../parts/page.tsx'
import { Picker } from '../parts/picker.tsx'

/** Offers each limit from its default to its highest value, in doubling steps. */
export function SavesLimitsForm({ stored }: { stored: SavesLimits }): VNode {
  const [limits, setLimits] = useState(stored)
  const picker = (name: keyof SavesLimits, label: string, format: (value: number) => string): VNode => {
    const values = new Set([stored[name]])
    for (let value = SAVES_LIMITS[name]; value <= HIGHEST_SAVES_LIMITS[name]; value *= 2) values.add(value)
    const options = [...values].sort((a, b) => a - b).map((value) => ({ value, title: format(value) }))
    const onChange = (value: number): void => setLimits((before) => ({ ...before, [name]: value }))
    return <Picker label={label} options={options} value={limits[name]} onChange={onChange} />
  }
  return (
    <Section title="Copies of saved games">
      <Form onSubmit={() => act('set-saves-limits', limits, () => notify('Saved.'))}>
        <div class="actions">
          {picker('bytes', 'Total size', formatBytes)}
          {picker('fileBytes', 'Largest file', formatBytes)}
          {picker('files', 'Files', (count) => count.toLocaleString('en'))}
        </div>
        <p>
          These apply to each person's next copy, download and upload. Larger copies take more of the disk, and make
          Play slower.
        </p>
        <Button kind="primary">Save limits of copies</Button>
      </Form>
    </Section>
  )
}
