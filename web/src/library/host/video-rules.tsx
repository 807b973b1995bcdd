// SPDX-License-Identifier: Apache-2.0
// The default quality of found games, and the limit for them and for games that follow the player's screen.

import {
  boundVideo,
  DEFAULT_VIDEO_RULES,
  HIGHEST_VIDEO,
  type VideoMode,
  type VideoRules,
} from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { act } from '../data/portal.ts'
import { notify } from '../data/store.ts'
import { Button, Form } from '../parts/controls.tsx'
import { Section } from '../parts/page.tsx'
import { VideoFields } from '../parts/video-fields.tsx'

const SHAPE = 16 / 9

/** Changing one of the two modes moves the other along, so that the default stays within the limit. */
export function VideoRulesForm({ stored, hasFoundGames }: { stored: VideoRules; hasFoundGames: boolean }): VNode {
  const [rules, setRules] = useState(stored)
  const setUsual = (usual: VideoMode): void => setRules({ usual, most: combine(Math.max, usual, rules.most) })
  // A default that nobody chose must not stay low when the limit is raised again.
  const setMost = (most: VideoMode): void => {
    const wasPushedDown = isSameMode(rules.usual, combine(Math.min, DEFAULT_VIDEO_RULES.usual, rules.most))
    setRules({ usual: combine(Math.min, wasPushedDown ? DEFAULT_VIDEO_RULES.usual : rules.usual, most), most })
  }
  return (
    <Section title="Quality">
      <Form onSubmit={() => act('set-video', rules, () => notify('Saved.'))}>
        {hasFoundGames && (
          <div class="stack" role="group" aria-label="Default">
            <strong>Default of found games</strong>
            <VideoFields values={rules.usual} onChange={(part) => setUsual(changed(rules.usual, part))} />
          </div>
        )}
        <div class="stack" role="group" aria-label="Limit">
          <strong>Limit</strong>
          <VideoFields values={rules.most} onChange={(part) => setMost(changed(rules.most, part))} />
        </div>
        <p>
          With a GPU, new sessions follow the player's screen up to the limit.
          {hasFoundGames && ' A default other than 720p or 60 fps replaces the size or rate of the screen.'} Some games
          have a fixed quality.
        </p>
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

function isSameMode(a: VideoMode, b: VideoMode): boolean {
  return (Object.keys(a) as (keyof VideoMode)[]).every((key) => a[key] === b[key])
}

function combine(pick: (a: number, b: number) => number, a: VideoMode, b: VideoMode): VideoMode {
  return {
    widthPixels: pick(a.widthPixels, b.widthPixels),
    heightPixels: pick(a.heightPixels, b.heightPixels),
    framerate: pick(a.framerate, b.framerate),
    maxKbps: pick(a.maxKbps, b.maxKbps),
  }
}
