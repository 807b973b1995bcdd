// SPDX-License-Identifier: Apache-2.0
// Decides whether the page takes a room's 5.1 stream. Chromium decodes multistream Opus but never lists it, so the
// page has to add the codec to its own answer.

import { acceptsSurround, offeredSurround, SURROUND_OPUS, withSurround } from '@nestri/protocol'

/** Chromium does not reorder decoded channels. Its speakers are front left and right, centre, LFE, rear left and right. */
const SPEAKER_ORDER = '0,1,4,5,2,3'

/** Edits the offer before the browser gets it, and the browser's answer. */
export type SdpEdit = (sdp: string) => string

/** The edit that selects the offer's 5.1 stream. It changes nothing if there is none, or if it cannot be played here. */
export async function surroundEdit(offer: string): Promise<SdpEdit> {
  const stream = offeredSurround(offer)
  const unchanged: SdpEdit = (sdp) => sdp
  // Safari shares Chromium's WebRTC library and may pass the trial, but the channel order is known for Chromium only.
  if (stream === undefined || !navigator.userAgent.includes('Chrome/')) return unchanged
  const edit: SdpEdit = (sdp) => (acceptsSurround(sdp) ? sdp : withSurround(sdp, stream, SPEAKER_ORDER))
  try {
    return speakerCount() >= SURROUND_OPUS.channels && (await canDecode(offer, edit)) ? edit : unchanged
  } catch (error) {
    console.info('5.1 sound is not available, using stereo', error)
    return unchanged
  }
}

function speakerCount(): number {
  const context = new AudioContext()
  const { maxChannelCount } = context.destination
  void context.close()
  return maxChannelCount
}

/** Tries the edit on a spare connection, because a browser that refuses it would leave the real one without video. */
async function canDecode(offer: string, edit: SdpEdit): Promise<boolean> {
  const pc = new RTCPeerConnection()
  try {
    // Without candidates it cannot reach the relay.
    await pc.setRemoteDescription({ type: 'offer', sdp: edit(offer).replaceAll(/^a=candidate:.*\r\n/gm, '') })
    await pc.setLocalDescription({ type: 'answer', sdp: edit((await pc.createAnswer()).sdp ?? '') })
    const codecs = pc.getReceivers().flatMap((receiver) => receiver.getParameters().codecs)
    return codecs.some(({ mimeType }) => mimeType === SURROUND_OPUS.mimeType)
  } finally {
    pc.close()
  }
}
