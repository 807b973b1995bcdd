// SPDX-License-Identifier: Apache-2.0
// The GPU and codec of the whole library.

import { codecChoice, type GraphicsChoice } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Button, Field, Form } from '../parts/controls.tsx'
import { Section } from '../parts/page.tsx'
import { Picker } from '../parts/picker.tsx'

const VENDORS = [
  { value: 'auto', title: 'Automatic' },
  { value: 'nvidia', title: 'NVIDIA' },
  { value: 'amd', title: 'AMD' },
  { value: 'intel', title: 'Intel' },
] as const

const CODECS = [
  { value: 'auto', title: 'Automatic', note: 'The best that GPU and device share' },
  { value: 'h264', title: 'H.264', note: 'Plays everywhere' },
  { value: 'h265', title: 'H.265', note: 'Not in every browser' },
  { value: 'av1', title: 'AV1', note: 'Slow or missing without a recent GPU' },
  { value: 'vp8', title: 'VP8', note: 'CPU only, no Moonlight' },
] as const

export function GraphicsForm({ stored }: { stored: GraphicsChoice }): VNode {
  const [choice, setChoice] = useState(stored)
  const change = (part: Partial<GraphicsChoice>): void => setChoice((before) => ({ ...before, ...part }))
  const setCodec = (codec: ReturnType<typeof codecChoice>): void =>
    setChoice(({ vendor, name }) =>
      codec === 'auto' ? { vendor, name, codec: 'h264', isCodecAutomatic: true } : { vendor, name, codec },
    )
  return (
    <Section title="GPU and codec">
      <Form onSubmit={() => act('set-graphics', { ...choice, name: choice.name.trim() }, () => notify('Saved.'))}>
        <div class="actions">
          <Picker label="GPU" options={VENDORS} value={choice.vendor} onChange={(vendor) => change({ vendor })} />
          <Picker label="Codec" options={CODECS} value={codecChoice(choice)} onChange={setCodec} />
        </div>
        <Field
          label="Part of the GPU's name, such as 4070"
          placeholder="Any model"
          maxLength={128}
          value={choice.name}
          onChange={(name) => change({ name })}
        />
        <p>This applies to new sessions. A game whose file chooses a GPU or codec keeps it.</p>
        <Button kind="primary">Save GPU and codec</Button>
      </Form>
    </Section>
  )
}
