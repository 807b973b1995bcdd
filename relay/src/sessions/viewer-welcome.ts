// SPDX-License-Identifier: Apache-2.0
// The first message to a viewer. Pure.

import { SIGNALING_VERSION } from '@nestri/protocol'
import type { IceServer, RelayToViewer } from '@nestri/protocol'
import type { ViewerGrant } from '../auth/admission.ts'

type Welcome = Extract<RelayToViewer, { type: 'welcome' }>

export function welcomeOf(
  { room, viewer, role }: ViewerGrant,
  tokens: Pick<Welcome, 'resume' | 'guest' | 'playAlong'>,
  iceServers: IceServer[],
): Welcome {
  const stunServers = iceServers.flatMap(({ urls }) => urls.filter((url) => url.startsWith('stun:')))
  const version = SIGNALING_VERSION
  const abilities = { canCapBitrate: true, canSocketMedia: true }
  return { type: 'welcome', version, room, viewer, role, ...tokens, stunServers, iceServers, ...abilities }
}
