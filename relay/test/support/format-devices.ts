// SPDX-License-Identifier: Apache-2.0
// Typical devices and a typical card, for tests of a room's format.

import { DECODER_NAMES } from '@nestri/protocol'
import type { Decoders, FormatChoice } from '@nestri/protocol'
import type { FormatViewer } from '../../src/formats/choose-format.ts'

/** What a runner lists whose card encodes everything. */
export const CARD: readonly FormatChoice[] = [
  { format: 'av1', type: 'hardware', isUpgrade: true },
  { format: 'h265', type: 'hardware', isUpgrade: true },
  { format: 'h264', type: 'hardware' },
  { format: 'av1', type: 'hardware' },
  { format: 'h265', type: 'hardware' },
  { format: 'vp8', type: 'software' },
]

type Device = 'desktop' | 'laptop' | 'chromium' | 'firefox' | 'moonlight' | 'whep'

export const DEVICES: Readonly<Record<Device, Decoders>> = {
  desktop: { formats: ['av1', 'h265', 'h264', 'vp8'], hardware: ['av1', 'h265'] },
  laptop: { formats: ['av1', 'h265', 'h264', 'vp8'], hardware: ['h265'] },
  chromium: { formats: ['av1', 'h264', 'vp8'], hardware: [] },
  firefox: { formats: ['av1', 'vp8'], hardware: [] },
  moonlight: { formats: ['h265'], hardware: ['h265'], isFixed: true },
  whep: { formats: [...DECODER_NAMES], hardware: [], isFixed: true },
}

export function player(device: Device): FormatViewer {
  return { id: `${device} player`, isPlayer: true, decoders: DEVICES[device] }
}

export function spectator(device: Device | 'unknown'): FormatViewer {
  return { id: `${device} spectator`, isPlayer: false, decoders: device === 'unknown' ? undefined : DEVICES[device] }
}
