// SPDX-License-Identifier: Apache-2.0
// The claims of a room's invite and runner tokens. The operator stores a hash of their JSON, so a change in the order of
// the keys makes it sign every room's tokens again. Pure.

import type { InviteClaims, NestriRoomSpec, Role, RunnerClaims } from '@nestri/protocol'

/** Lifetime of an invite, in seconds. */
export const INVITE_LIFETIME_SECONDS: number = 30 * 24 * 3600

/** The part of a room that its tokens describe. */
export interface TokenSubject {
  /** The room's name at the relay. */
  name: string
  session: NestriRoomSpec['session']
}

/** The `exp` claim of a token that is signed now, in Unix seconds. */
export function expiry(nowUnixMs: number, lifetimeSeconds: number): number {
  return Math.floor(nowUnixMs / 1000) + lifetimeSeconds
}

/** The claims of an invite, without its expiry. */
export function inviteClaims({ name, session }: TokenSubject, role: Role): Omit<InviteClaims, 'exp'> {
  return { use: 'invite', room: name, role, generation: session.accessGeneration }
}

/**
 * The claims of a runner's token. A higher epoch or access generation revokes it.
 * @param runner `uid` distinguishes rooms of the same name; `removed` lists the ids of revoked links
 */
export function runnerClaims(
  { name, session }: TokenSubject,
  { uid, epoch, removed }: { uid: string; epoch: number; removed?: string[] | undefined },
): RunnerClaims {
  return {
    use: 'runner',
    room: name,
    uid,
    epoch,
    generation: session.accessGeneration,
    public: session.visibility === 'public',
    seats: session.seats,
    maxViewers: session.maxParticipants,
    ...(removed !== undefined && { removed }),
  }
}
