// SPDX-License-Identifier: Apache-2.0
// Connects a viewer's media to what its room sends.

import type { ViewerGrant } from '../auth/admission.ts'
import { decoderOfSource } from '../sfu/source-decoder.ts'
import type { RoomViewer, ViewerRoom } from '../rooms/peers.ts'
import type { MediaSource } from '../sfu/media-source.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'
import type { ViewerPass } from './viewer-pass.ts'

/** A viewer in its room. */
export interface Joined {
  grant: ViewerGrant
  /** Replaced when the room moves to or from this relay. */
  room: ViewerRoom
  viewer: RoomViewer
  pass: ViewerPass
}

export function isShowing({ connected, attached }: ViewerMedia): boolean {
  return connected && attached?.closed === false
}

/** Whether `source` needs another decoder than the video that `media` was given. */
export function isOtherFormat(media: ViewerMedia | undefined, source: MediaSource): boolean {
  return media?.inputOnly === false && decoderOfSource(media.attached) !== decoderOfSource(source)
}

/** Consumes `source`. False = it ended meanwhile; the room has said so already, and that step waits in the queue. */
export async function attach(media: ViewerMedia, source: MediaSource): Promise<boolean> {
  try {
    await media.attach(source)
    await media.attachSurround(source)
    return true
  } catch (error) {
    if (source.closed || media.closed) return false
    throw error
  }
}
