// SPDX-License-Identifier: Apache-2.0
// The tokens that a relay issues to a connected viewer: a resume token and, for players, invite links. They become
// invalid when the viewer's own link expires, is revoked or is removed.

import { randomBytes } from 'node:crypto'
import { MAX_LINK_DEPTH } from '@nestri/protocol'
import type { RelayToViewer } from '@nestri/protocol'
import type { ViewerGrant } from './admission.ts'
import type { KeyFolder } from './key-folder.ts'
import { signGuest, signResume } from './tokens.ts'

export type ViewerTokens = Omit<Extract<RelayToViewer, { type: 'resume-token' }>, 'type'>

const RESUME_SECONDS = 600
const GUEST_SECONDS = 86_400
const PLAY_ALONG_SECONDS = 30 * 86_400

/** Whether the viewer's link has expired. It stays connected, but cannot rejoin, wake the room or invite. */
export function hasExpired({ linkExp }: ViewerGrant): boolean {
  return linkExp !== undefined && Date.now() >= linkExp * 1_000
}

/** Signs the tokens of a viewer who holds `seat`. The links differ with each call. */
export async function signViewerTokens(
  keys: KeyFolder,
  grant: ViewerGrant,
  seat: number | undefined,
): Promise<ViewerTokens> {
  const { room, role, generation, viewer, link, linkExp } = grant
  const expIn = (seconds: number): number => Math.min(Math.floor(Date.now() / 1_000) + seconds, linkExp ?? Infinity)
  const resume = await signResume(keys, {
    use: 'resume',
    room,
    role,
    generation,
    viewer,
    ...(seat !== undefined && { seat }),
    ...(linkExp !== undefined && { link: { ids: [...link], exp: linkExp } }),
    exp: expIn(RESUME_SECONDS),
  })
  if (role !== 'player' || hasExpired(grant) || link.length >= MAX_LINK_DEPTH) return { resume }
  const minted = { room, generation, parents: [...link], jti: randomBytes(6).toString('base64url') }
  const [guest, playAlong] = await Promise.all([
    signGuest(keys, { ...minted, use: 'guest', role: 'spectator', exp: expIn(GUEST_SECONDS) }),
    signGuest(keys, { ...minted, use: 'play-along', role: 'player', exp: expIn(PLAY_ALONG_SECONDS) }),
  ])
  return { resume, guest, playAlong }
}
