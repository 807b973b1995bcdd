// SPDX-License-Identifier: Apache-2.0
// The default and the highest quality of found games.

import { boundVideo, HIGHEST_VIDEO, type VideoMode, type VideoRules } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Button, Form } from '../parts/controls.tsx'
import { Section } from '../parts/page.tsx'
import { VideoFields } from '../parts/video-fields.tsx'

const SHAPE = 16 / 9

/** Changing one of the two modes moves the other along, so that the default stays within the limit. */
export function VideoRulesForm({ stored }: { stored: VideoRules }): VNode {
  const [rules, setRules] = useState(stored)
  const setUsual = (usual: VideoMode): void => setRules({ usual, most: combine(Math.max, usual, rules.most) })
  const setMost = (most: VideoMode): void => setRules({ usual: combine(Math.min, rules.usual, most), most })
  return (
    <Section title="Quality of found games">
      <Form onSubmit={() => act('set-video', rules, () => notify('Saved.'))}>
        <div class="stack" role="group" aria-label="Default">
          <strong>Default</strong>
          <VideoFields values={rules.usual} onChange={(part) => setUsual(changed(rules.usual, part))} />
        </div>
        <div class="stack" role="group" aria-label="Limit">
          <strong>The most that a player can choose</strong>
          <VideoFields values={rules.most} onChange={(part) => setMost(changed(rules.most, part))} />
        </div>
        <p>This applies to new sessions. For a game with a file, the file sets both default and limit.</p>
        <Button kind="primary">Save quality</Button>
      </Form>
    </Section>
  )
}

/** The bitrate follows a new size or frame rate. */
function changed(mode: VideoMode, part: Partial<VideoMode>): VideoMode {
  const width = part.heightPixels === undefined ? {} : { widthPixels: part.heightPixels * SHAPE }
  return boundVideo({ ...part, ...width }, { usual: mode, most: HIGHEST_VIDEO })
}

function combine(pick: (a: number, b: number) => number, a: VideoMode, b: VideoMode): VideoMode {
  return {
    widthPixels: pick(a.widthPixels, b.widthPixels),
    heightPixels: pick(a.heightPixels, b.heightPixels),
    framerate: pick(a.framerate, b.framerate),
    maxKbps: pick(a.maxKbps, b.maxKbps),
  }
}
