// SPDX-License-Identifier: Apache-2.0
// Checks the tokens of viewers, runners and API calls, and returns what each may do. The room need not exist yet. Each
// room enforces its own limits, and each session watches the access list for later revocations.

import { createHash } from 'node:crypto'
import { isLinkSecret, NestriError } from '@nestri/protocol'
import type {
  GuestClaims,
  InviteClaims,
  PassTraits,
  PlayAlongClaims,
  ResumeClaims,
  Role,
  RunnerClaims,
  RunnerMessage,
  ViewerMessage,
} from '@nestri/protocol'
import { ulid } from 'ulid'
import { AccessList } from './access-list.ts'
import { isCurrentSession } from './access-record.ts'
import type { Credentials } from './access-record.ts'
import type { KeyFolder } from './key-folder.ts'
import { NEVER } from './short-links.ts'
import { assertCovers, readToken, verifyToken } from './tokens.ts'

/** The rights that come from the link with which a viewer joined. */
interface LinkGrant extends Credentials {
  role: Role
  /** When the link expires, in Unix seconds. Undefined if the viewer joined without a link. */
  linkExp: number | undefined
  /** Set if the token is a pass, which the library's portal issues for one of its sessions. */
  pass?: PassTraits & { name?: string }
  viewer?: string
}

/** The seat and player number in a resume token, and when the token was issued, in Unix seconds. */
export interface TokenSeat {
  seat: number
  player?: number | undefined
  issuedAt: number
}

/** A viewer that may join. */
export interface ViewerGrant extends LinkGrant {
  room: string
  viewer: string
  /** The seat that the viewer held on an earlier connection, and asks to get back. */
  claim: TokenSeat | undefined
  /** Whether the viewer was admitted by a resume token. */
  resumed: boolean
}

/** Who makes an API call, which decides the rooms that it may see. A `home` is a site that uses a public relay. */
export type Caller =
  | { kind: 'anybody' }
  | { kind: 'operator' }
  | { kind: 'home'; home: string }
  | { kind: 'portal'; namespace: string }
  | { kind: 'room'; room: string }

type Hello = Extract<ViewerMessage, { type: 'hello' }>
type Announce = Extract<RunnerMessage, { type: 'announce' }>

/** The settings of a room whose runner has no token (NESTRI_AUTH=open) and announces no settings of its own. */
const OPEN_MODE_DEFAULTS = { public: true, seats: 1, maxViewers: 100 }
/**
 * The grant of a viewer without a token (NESTRI_AUTH=open). It has the highest possible access generation, so that
 * raising a room's generation never revokes it.
 */
const WITHOUT_LINK = { generation: Number.MAX_SAFE_INTEGER, link: [], linkExp: undefined }
/** The kinds of token that people share as links. */
const LINK_USES = ['invite', 'guest', 'play-along'] as const
/** How many bytes of a SHA-256 hash make a link's ID. */
const LINK_ID_BYTES = 8

/** Verifies tokens against the relay's keys. With `auth: 'open'`, viewers and runners need no token. */
export class Admission {
  readonly #keys: KeyFolder
  readonly #isOpen: boolean
  readonly #access: AccessList

  constructor(keys: KeyFolder, auth: 'token' | 'open', access: AccessList = new AccessList()) {
    this.#access = access
    this.#keys = keys
    this.#isOpen = auth === 'open'
  }

  /**
   * Admits a viewer by its resume token if that is valid, and otherwise by the token of its link.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async viewer(hello: Pick<Hello, 'room' | 'resume' | 'token' | 'role'>): Promise<ViewerGrant> {
    const { room, resume, token, role } = hello
    if (resume !== undefined) {
      try {
        return await this.#grantOfResumeToken(room, resume, token)
      } catch (error) {
        if (token === undefined && !this.#isOpen) throw error
      }
    }
    const newcomer = { room, viewer: ulid(), claim: undefined, resumed: false }
    if (token !== undefined) return { ...newcomer, ...(await this.#grantOfLink(room, token)) }
    if (!this.#isOpen) throw new NestriError('ERR_TOKEN_MISSING')
    return { ...newcomer, role: role ?? 'spectator', ...WITHOUT_LINK }
  }

  /**
   * Admits a runner if its token is for the room and the epoch that it announces, and returns the token's claims.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async runner({
    room,
    epoch,
    token,
    wishes,
  }: Pick<Announce, 'room' | 'epoch' | 'token' | 'wishes'>): Promise<RunnerClaims> {
    if (token === undefined) {
      if (!this.#isOpen) throw new NestriError('ERR_TOKEN_MISSING')
      return { use: 'runner', room, uid: '', epoch, generation: 0, ...(wishes ?? OPEN_MODE_DEFAULTS) }
    }
    const claims = await this.#runnerClaims(room, token)
    if (claims.epoch !== epoch) {
      throw new NestriError('ERR_TOKEN_ROOM', {
        granted: `${claims.room} in epoch ${claims.epoch}`,
        asked: `${room} in epoch ${epoch}`,
      })
    }
    return claims
  }

  /**
   * Admits a WHIP publisher to `room`. WHIP announces no epoch, so the one in the token is used.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async publisher(room: string, token: string | undefined): Promise<RunnerClaims> {
    return token === undefined ? await this.runner({ room, epoch: 1 }) : await this.#runnerClaims(room, token)
  }

  /**
   * Identifies the caller of an HTTP request. Without a token it is `anybody`, who sees the public rooms, or every room
   * in open mode.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async caller(token: string | undefined): Promise<Caller> {
    if (token === undefined) return { kind: 'anybody' }
    if (isLinkSecret(token)) {
      const link = this.#access.shortLinks.find(token)
      this.#access.assertAdmits(link.room, link)
      return { kind: 'room', room: link.room }
    }
    const { claims, key } = await verifyToken(this.#keys, token, ['operator', 'runner', 'resume', ...LINK_USES])
    const { home, namespace } = key
    if (namespace !== undefined) return { kind: 'portal', namespace }
    if (claims.use === 'operator') return home === undefined ? { kind: 'operator' } : { kind: 'home', home }
    const { room, generation } = claims
    if (claims.use === 'runner') this.#access.assertAdmitsRunner(claims)
    else
      this.#access.assertAdmits(room, {
        generation,
        link: claims.use === 'resume' ? (claims.link?.ids ?? []) : linkIdsOf(claims, token),
      })
    return { kind: 'room', room }
  }

  /**
   * Requires an operator token, and returns when it was issued, in Unix seconds.
   * @param room the room that the request concerns, if any. A site's or portal's token is refused for others' rooms
   * @throws {NestriError} ERR_TOKEN_*
   */
  async operator(token: string | undefined, room = ''): Promise<number> {
    if (token === undefined) throw new NestriError('ERR_TOKEN_MISSING')
    const { issuedAt, key } = await verifyToken(this.#keys, token, ['operator'])
    assertCovers(key, room)
    return issuedAt
  }

  /**
   * Returns the room that a viewer asks for. A short link contains no room name, so its room is looked up.
   * @throws {NestriError} ERR_TOKEN_UNKNOWN or ERR_TOKEN_EXPIRED
   */
  roomOf({ room, token }: Pick<Hello, 'room' | 'token'>): string {
    return isLinkSecret(token) ? this.#access.shortLinks.find(token).room : room
  }

  async #grantOfLink(room: string, token: string): Promise<LinkGrant> {
    if (isLinkSecret(token)) {
      const link = this.#access.shortLinks.find(token)
      assertRoom(link.room, room)
      return link
    }
    const { claims } = await verifyToken(this.#keys, token, [...LINK_USES, 'pass'])
    assertRoom(claims.room, room)
    if (claims.use === 'pass') {
      const { role, link, viewer = ulid(), use: _use, room: _room, exp: _exp, ...pass } = claims
      // A pass's expiry limits only when it can be used to join. The viewer then stays until the portal removes it.
      return { role, link, viewer, generation: 0, linkExp: NEVER, pass }
    }
    const { role, generation, exp } = claims
    return { role, generation, link: linkIdsOf(claims, token), linkExp: exp }
  }

  async #grantOfResumeToken(room: string, resume: string, token: string | undefined): Promise<ViewerGrant> {
    const { claims, issuedAt } = await verifyToken(this.#keys, resume, ['resume'])
    assertRoom(claims.room, room)
    const { role, viewer, seat, player } = claims
    const claim = seat === undefined ? undefined : { seat, issuedAt, ...(player !== undefined && { player }) }
    const grant = { room, role, viewer, claim, resumed: true, ...(await this.#originalLink(claims, token)) }
    // Throw now if the resume token is revoked, so that `viewer()` can still try the link that came with it.
    this.#access.assertAdmits(room, grant)
    return grant
  }

  /** The link that a resume token was issued for. */
  async #originalLink(claims: ResumeClaims, token: string | undefined): Promise<Omit<LinkGrant, 'role'>> {
    const { room, role, generation, viewer, link, pass, exp } = claims
    if (link !== undefined) return { generation, link: link.ids, linkExp: link.exp, ...(pass && { pass }) }
    if (generation === WITHOUT_LINK.generation) return WITHOUT_LINK
    // Resume tokens of earlier releases do not name their link. Pages also send the link's token, so use that link if
    // it has the same role and generation.
    const sentLink = token === undefined ? undefined : await this.#grantOfLink(room, token).catch(() => undefined)
    return sentLink?.role === role && sentLink.generation === generation
      ? sentLink
      : { generation, link: [hashId(viewer)], linkExp: exp }
  }

  async #runnerClaims(room: string, token: string): Promise<RunnerClaims> {
    const { claims, isExpired } = await readToken(this.#keys, token, ['runner'])
    assertRoom(claims.room, room)
    // The runner of the room's current session may use an expired token, so that it can reconnect while no operator
    // runs to renew the token.
    if (!isExpired || isCurrentSession(this.#access.get(room), claims)) return claims
    throw new NestriError(claims.renewable === true ? 'ERR_TOKEN_STALE' : 'ERR_TOKEN_EXPIRED')
  }
}

/** The IDs of a link and of the links that it was derived from. Revoking any of them revokes this link. */
function linkIdsOf(claims: InviteClaims | GuestClaims | PlayAlongClaims, token: string): string[] {
  // The ID leaves out the signature, because base64url can encode the same signature in several ways.
  const id = hashId(token.slice(0, token.lastIndexOf('.')))
  return claims.use === 'invite' ? [id] : [...(claims.parents ?? []), id]
}

function hashId(text: string): string {
  return createHash('sha256').update(text).digest().toString('base64url', 0, LINK_ID_BYTES)
}

function assertRoom(granted: string, asked: string): void {
  if (granted !== asked) throw new NestriError('ERR_TOKEN_ROOM', { granted, asked })
}
