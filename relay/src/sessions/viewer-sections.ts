// SPDX-License-Identifier: Apache-2.0
// Assigns media to the m-sections of a viewer's next offer. Pure.

import type { ViewerSection } from '../sdp/viewer-offer.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'

/** Sections of the next offer: known ones keep their place, new ones follow (RFC 9429 §5.2.2). */
export function nextSections(known: readonly ViewerSection[], media: ViewerMedia): ViewerSection[] {
  const current = media.sent.map(({ kind, mid, parameters, consumer }): ViewerSection => {
    const surround = kind === 'audio' ? media.offeredSurround : undefined
    const parity = kind === 'video' && media.player && consumer !== undefined
    return { use: 'media', kind, mid, parameters, surround, parity, active: consumer !== undefined }
  })
  if (media.player) current.push({ use: 'data', mid: 'data' })
  const kept = known.map((section) => current.find(({ mid }) => mid === section.mid) ?? section)
  return [...kept, ...current.filter(({ mid }) => !known.some((section) => section.mid === mid))]
}
