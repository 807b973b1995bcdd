// SPDX-License-Identifier: Apache-2.0
// Size, frame rate and bitrate, each stepped through its common values by two buttons.

import { DEFAULT_VIDEO_RULES, type VideoMode } from '@nestri/protocol/library'
import type { VNode } from 'preact'
import { Steps } from './controls.tsx'

type Values = Omit<VideoMode, 'widthPixels'>

interface Scale {
  key: keyof Values
  label: string
  steps: readonly number[]
  format: (value: number) => string
}

const SCALES: readonly Scale[] = [
  {
    key: 'heightPixels',
    label: 'Size',
    steps: [360, 480, 540, 720, 900, 1_080, 1_440, 2_160],
    format: (rows) => `${rows}p`,
  },
  {
    key: 'framerate',
    label: 'Frame rate',
    steps: [30, 40, 50, 60, 90, 120, 144, 165, 240],
    format: (fps) => `${fps} fps`,
  },
  {
    key: 'maxKbps',
    label: 'Bitrate',
    steps: [1, 2, 3, 5, 8, 12, 15, 20, 30, 50, 80, 120, 200].map((mbps) => mbps * 1_000),
    format: (kbps) => `up to ${Number((kbps / 1_000).toFixed(1))} Mbit/s`,
  },
]

interface VideoFieldsProps {
  values: Values
  /** Offers 0, shown as "Automatic", just above the value that most games have. */
  hasAutomatic?: boolean
  onChange: (part: Partial<Values>) => void
}

/** A value between two steps is shown as it is. */
export function VideoFields({ values, hasAutomatic = false, onChange }: VideoFieldsProps): VNode {
  const fields = SCALES.map(({ key, label, steps, format }) => {
    const value = values[key]
    const rank = (step: number): number => step || DEFAULT_VIDEO_RULES.usual[key] + 1
    const offered = hasAutomatic ? [...steps, 0].sort((a, b) => rank(a) - rank(b)) : steps
    const lower = offered.findLast((step) => rank(step) < rank(value)) ?? value
    const higher = offered.find((step) => rank(step) > rank(value)) ?? value
    const text = value === 0 ? 'Automatic' : format(value)
    return <Steps key={key} label={label} text={text} onStep={(by) => onChange({ [key]: by < 0 ? lower : higher })} />
  })
  return <>{fields}</>
}
