// SPDX-License-Identifier: Apache-2.0
// How a runner offers its second rendition: another SSRC in the video section, with the same codec and timestamps.
// Relays that do not know the attribute ignore it, and never ask for that stream.

/** `a=x-nestri-second-rendition:<ssrc>` */
export const SECOND_RENDITION_ATTRIBUTE = 'x-nestri-second-rendition'

const ATTRIBUTE_LINE = new RegExp(`^a=${SECOND_RENDITION_ATTRIBUTE}:(\\d{1,10})\\r?$`, 'm')

/** The SSRC of the second rendition; undefined if the offer names none, or one that is out of range. */
export function offeredSecondRendition(offer: string): number | undefined {
  const video = offer.split(/^(?=m=)/m).find((section) => section.startsWith('m=video ')) ?? ''
  const ssrc = Number(ATTRIBUTE_LINE.exec(video)?.[1])
  return ssrc > 0 && ssrc <= 0xffff_ffff ? ssrc : undefined
}
