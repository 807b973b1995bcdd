// SPDX-License-Identifier: Apache-2.0
// Applies the host's rules for video to a session that starts.

import { formatSize } from '@nestri/protocol'
import { boundVideo, DEFAULT_VIDEO_RULES } from '@nestri/protocol/library'
import type { VideoRequest, VideoRules } from '@nestri/protocol/library'
import type { Session } from './documents.ts'

const { usual: DEFAULT_MODE } = DEFAULT_VIDEO_RULES

export type SessionVideo = Pick<Session, 'video' | 'playerScreen' | 'hardwareVideo' | 'isDefaultSize' | 'maxSize'>

export function applyVideoRules(session: SessionVideo, stored: VideoRules | undefined, isFound: boolean): void {
  const rules = stored ?? DEFAULT_VIDEO_RULES
  // The host's default is only for found games.
  setHardwareVideo(session, isFound ? rules : { ...rules, usual: DEFAULT_MODE })
  if (isFound) boundFoundGame(session, rules)
}

/** For size and frame rate, the player's choice wins over the host's, and the host's over the screen. */
function setHardwareVideo(session: SessionVideo, { usual, most }: VideoRules): void {
  const { video: request = {}, playerScreen } = session
  if (request.hasBars === true) return
  const hasHostSize = formatSize(usual) !== formatSize(DEFAULT_MODE)
  const size = hasSize(request) ? request : hasHostSize ? undefined : playerScreen
  const framerate =
    request.framerate ?? (usual.framerate === DEFAULT_MODE.framerate ? playerScreen?.framerate : undefined)
  if (size === undefined && framerate === undefined) return
  const { widthPixels, heightPixels } = size ?? {}
  // A host's bitrate may be all that their upload carries, so a larger screen alone does not raise it.
  const hasHostBitrate = usual.maxKbps !== DEFAULT_MODE.maxKbps
  const { maxKbps } = boundVideo(hasHostBitrate ? request : { maxKbps: most.maxKbps, ...request }, { usual, most })
  session.hardwareVideo = {
    wanted: {
      ...(widthPixels && { widthPixels }),
      ...(heightPixels && { heightPixels }),
      ...(framerate && { framerate }),
    },
    most: { ...most, maxKbps },
  }
}

/** A found game has no spec that could bound the player's request, so the host's rules do. */
function boundFoundGame(session: SessionVideo, rules: VideoRules): void {
  const { video: request = {} } = session
  const hasPlayerChosen = request.hasBars !== true && hasSize(request)
  const hasHostChosen = formatSize(rules.usual) !== formatSize(DEFAULT_MODE)
  if (!hasPlayerChosen && !hasHostChosen) session.isDefaultSize = true
  session.maxSize = { widthPixels: rules.most.widthPixels, heightPixels: rules.most.heightPixels }
  session.video = { ...request, ...boundVideo(request, rules) }
}

function hasSize({ widthPixels, heightPixels }: VideoRequest): boolean {
  return (widthPixels ?? heightPixels) !== undefined
}
