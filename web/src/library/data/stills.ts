// SPDX-License-Identifier: Apache-2.0
// A picture of where a person stopped in each ROM. It stays on this device, and nobody else gets it.

import { remember, remembered } from '../../shared/storage.ts'
import { shownSize } from '../../shared/video-layout.ts'
import { store } from './store.ts'

const WIDTH_PX = 400
/** At about 20 KB each, several people's fit into a browser's storage. */
const MAX_STILLS = 24
/** A picture with less contrast is one colour, as between two scenes. */
const MIN_CONTRAST = 24

type Stills = [game: string, url: string][]

/** Each tile asks at each render. */
let parsed: { key: string; stills: Stills } | undefined

/** A data URL. */
export function stillOf(game: string): string | undefined {
  return read().stills.find(([id]) => id === game)?.[1]
}

export function keepStill(game: string, video: HTMLVideoElement | null): void {
  if (video === null || video.videoWidth === 0) return
  const shown = shownSize(video)
  const size = { width: WIDTH_PX, height: Math.round((WIDTH_PX * shown.height) / shown.width) }
  const canvas = Object.assign(document.createElement('canvas'), size)
  const context = canvas.getContext('2d')
  context?.drawImage(video, 0, 0, size.width, size.height)
  const pixels = context?.getImageData(0, 0, size.width, size.height).data ?? new Uint8ClampedArray()
  if (!pixels.some((value, at) => Math.abs(value - (pixels[at % 4] ?? 0)) > MIN_CONTRAST)) return
  write([[game, canvas.toDataURL('image/jpeg', 0.7)], ...read().stills.filter(([id]) => id !== game)])
}

/** Call it before the current person signs out. */
export function forgetStills(): void {
  write([])
}

function read(): NonNullable<typeof parsed> {
  // Each sign-in has its own id, so a later person with the same handle starts without pictures.
  const key = `nestri:stills:${store.state?.me.device}`
  if (parsed?.key !== key) parsed = { key, stills: JSON.parse(remembered(key) ?? '[]') as Stills }
  return parsed
}

function write(stills: Stills): void {
  parsed = { key: read().key, stills: stills.slice(0, MAX_STILLS) }
  remember(parsed.key, JSON.stringify(parsed.stills))
}
