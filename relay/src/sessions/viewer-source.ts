// SPDX-License-Identifier: Apache-2.0
// Connects a viewer's media to what its room sends.

import type { MediaSource } from '../sfu/media-source.ts'
import type { ViewerMedia } from '../sfu/viewer-media.ts'

export function isShowing({ connected, attached }: ViewerMedia): boolean {
  return connected && attached?.closed === false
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
