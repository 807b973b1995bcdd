// SPDX-License-Identifier: Apache-2.0
// The tokens that a relay issues to a connected viewer: a resume token and, for players, invite links. They become
// invalid when the viewer's own link expires, is revoked or is removed.

import { randomBytes } from 'node:crypto'
import { MAX_LINK_DEPTH, NestriError } from '@nestri/protocol'
import type { RelayToViewer, Role, StoredLink, ViewerMessage } from '@nestri/protocol'
import { hashOf } from '@nestri/runtime'
import type { ViewerGrant } from './admission.ts'
import type { KeyFolder } from './key-folder.ts'
import { newSecret } from './short-links.ts'
import type { ShortLinks } from './short-links.ts'
import { signGuest, signResume } from './tokens.ts'

export type ViewerTokens = Omit<Extract<RelayToViewer, { type: 'resume-token' }>, 'type'>

const RESUME_SECONDS = 600
const GUEST_SECONDS = 86_400
const PLAY_ALONG_SECONDS = 30 * 86_400

/** Whether the viewer's link has expired. It stays connected, but cannot rejoin, wake the room or invite. */
function hasExpired({ linkExp }: ViewerGrant): boolean {
  return linkExp !== undefined && Date.now() >= linkExp * 1_000
}

/** @throws {NestriError} if the viewer's token does not allow this request */
export function assertMayAsk(grant: ViewerGrant, request: ViewerMessage['type']): void {
  if (request === 'wake' && hasExpired(grant)) throw new NestriError('ERR_TOKEN_EXPIRED')
  // The portal decides when a session runs and who is in it.
  if (grant.pass !== undefined && !request.startsWith('seat-') && request !== 'emulator' && request !== 'draw-pointer')
    throw new NestriError('ERR_TOKEN_USE', { use: 'pass' })
}

/** Short links that a player has been sent, for friends. They open nothing until `giveAway` has stored them. */
export interface SpareLinks {
  guest: string
  playAlong: string
}

export function spareLinks(): SpareLinks {
  return { guest: newSecret(), playAlong: newSecret() }
}

export function giveAway(links: ShortLinks, grant: ViewerGrant, { guest, playAlong }: SpareLinks): void {
  if (!mayInvite(grant)) return
  const { room, generation, link } = grant
  const minted = (secret: string, role: Role, seconds: number): StoredLink => ({
    hash: hashOf(secret),
    role,
    generation,
    parents: [...link],
    exp: expiryIn(grant, seconds),
  })
  links.add(room, [minted(guest, 'spectator', GUEST_SECONDS), minted(playAlong, 'player', PLAY_ALONG_SECONDS)])
}

function mayInvite(grant: ViewerGrant): boolean {
  return grant.role === 'player' && grant.pass === undefined && !hasExpired(grant) && grant.link.length < MAX_LINK_DEPTH
}

function expiryIn({ linkExp }: ViewerGrant, seconds: number): number {
  return Math.min(Math.floor(Date.now() / 1_000) + seconds, linkExp ?? Infinity)
}

/** Signs the tokens of a viewer who holds `seat`. Its links for friends are `spare`, or else differ with each call. */
export async function signViewerTokens(
  keys: KeyFolder,
  grant: ViewerGrant,
  { seat, player }: { seat: number | undefined; player?: number | undefined },
  spare?: SpareLinks,
): Promise<ViewerTokens> {
  const { room, role, generation, viewer, link, linkExp, pass } = grant
  const expIn = (seconds: number): number => expiryIn(grant, seconds)
  const resume = await signResume(keys, {
    use: 'resume',
    room,
    role,
    generation,
    viewer,
    ...(seat !== undefined && { seat }),
    ...(player !== undefined && { player }),
    ...(linkExp !== undefined && { link: { ids: [...link], exp: linkExp } }),
    ...(pass && { pass }),
    exp: expIn(RESUME_SECONDS),
  })
  if (!mayInvite(grant)) return { resume }
  if (spare !== undefined) return { resume, ...spare }
  const minted = { room, generation, parents: [...link], jti: randomBytes(6).toString('base64url') }
  const [guest, playAlong] = await Promise.all([
    signGuest(keys, { ...minted, use: 'guest', role: 'spectator', exp: expIn(GUEST_SECONDS) }),
    signGuest(keys, { ...minted, use: 'play-along', role: 'player', exp: expIn(PLAY_ALONG_SECONDS) }),
  ])
  return { resume, guest, playAlong }
}
