// SPDX-License-Identifier: Apache-2.0
// Admission by token for viewers, runners and API calls. The room does not have to exist yet. A room checks its own
// limits, and sessions watch the access list for revocations.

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

/** What a link grants. */
interface LinkGrant extends Credentials {
  role: Role
  /** When the link expires, in Unix seconds; undefined = there is no link. */
  linkExp: number | undefined
  /** Set if it is a pass of the library. */
  pass?: PassTraits & { name?: string }
  viewer?: string
}

/** The seat and player number in a resume token, and the Unix second of its issue. */
export interface TokenSeat {
  seat: number
  player?: number | undefined
  issuedAt: number
}

/** A viewer that may join. */
export interface ViewerGrant extends LinkGrant {
  room: string
  viewer: string
  /** Claim on a seat from an earlier connection, with the second when it was put down. */
  claim: TokenSeat | undefined
  /** Whether it came back with a resume token. */
  resumed: boolean
}

/** What an API caller may see. */
export type Caller =
  | { kind: 'anybody' }
  | { kind: 'operator' }
  | { kind: 'home'; home: string }
  | { kind: 'portal'; namespace: string }
  | { kind: 'room'; room: string }

type Hello = Extract<ViewerMessage, { type: 'hello' }>
type Announce = Extract<RunnerMessage, { type: 'announce' }>

/** What holds for a room whose runner has no token (NESTRI_AUTH=open) and wishes nothing. */
const OPEN_ROOM = { public: true, seats: 1, maxViewers: 100 }
/** A viewer without a token (NESTRI_AUTH=open) is never revoked. */
const WITHOUT_LINK = { generation: Number.MAX_SAFE_INTEGER, link: [], linkExp: undefined }
const LINK_USES = ['invite', 'guest', 'play-along'] as const

export class Admission {
  readonly #keys: KeyFolder
  readonly #open: boolean
  readonly #access: AccessList

  constructor(keys: KeyFolder, auth: 'token' | 'open', access: AccessList = new AccessList()) {
    this.#access = access
    this.#keys = keys
    this.#open = auth === 'open'
  }

  /**
   * A viewer's right to join: the resume token where it is good, else the invite.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async viewer(hello: Pick<Hello, 'room' | 'resume' | 'token' | 'role'>): Promise<ViewerGrant> {
    const { room, resume, token, role } = hello
    if (resume !== undefined) {
      try {
        return await this.#resumed(room, resume, token)
      } catch (error) {
        if (token === undefined && !this.#open) throw error
      }
    }
    const newcomer = { room, viewer: ulid(), claim: undefined, resumed: false }
    if (token !== undefined) return { ...newcomer, ...(await this.#invited(room, token)) }
    if (!this.#open) throw new NestriError('ERR_TOKEN_MISSING')
    return { ...newcomer, role: role ?? 'spectator', ...WITHOUT_LINK }
  }

  /**
   * A runner's right to publish its room.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async runner({
    room,
    epoch,
    token,
    wishes,
  }: Pick<Announce, 'room' | 'epoch' | 'token' | 'wishes'>): Promise<RunnerClaims> {
    if (token === undefined) {
      if (!this.#open) throw new NestriError('ERR_TOKEN_MISSING')
      return { use: 'runner', room, uid: '', epoch, generation: 0, ...(wishes ?? OPEN_ROOM) }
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
   * The right to publish `room` of somebody who announces nothing (WHIP): the epoch is the token's.
   * @throws {NestriError} ERR_TOKEN_*
   */
  async publisher(room: string, token: string | undefined): Promise<RunnerClaims> {
    return token === undefined ? await this.runner({ room, epoch: 1 }) : await this.#runnerClaims(room, token)
  }

  /**
   * What the caller of an HTTP request may see. Without a token: public rooms, in open mode every room.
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
        link: claims.use === 'resume' ? (claims.link?.ids ?? []) : chainOf(claims, token),
      })
    return { kind: 'room', room }
  }

  /**
   * Lets only an operator through, and returns when its token was issued, in Unix seconds.
   * @param room the only room that the request is about; a home or a portal passes for its own
   * @throws {NestriError} ERR_TOKEN_*
   */
  async operator(token: string | undefined, room = ''): Promise<number> {
    if (token === undefined) throw new NestriError('ERR_TOKEN_MISSING')
    const { issuedAt, key } = await verifyToken(this.#keys, token, ['operator'])
    assertCovers(key, room)
    return issuedAt
  }

  /**
   * The room that a viewer wants. A short link does not name it.
   * @throws {NestriError} ERR_TOKEN_UNKNOWN or ERR_TOKEN_EXPIRED
   */
  roomOf({ room, token }: Pick<Hello, 'room' | 'token'>): string {
    return isLinkSecret(token) ? this.#access.shortLinks.find(token).room : room
  }

  async #invited(room: string, token: string): Promise<LinkGrant> {
    if (isLinkSecret(token)) {
      const link = this.#access.shortLinks.find(token)
      assertRoom(link.room, room)
      return link
    }
    const { claims } = await verifyToken(this.#keys, token, [...LINK_USES, 'pass'])
    assertRoom(claims.room, room)
    if (claims.use === 'pass') {
      const { role, link, viewer = ulid(), use: _use, room: _room, exp: _exp, ...pass } = claims
      // The expiry is only for joining. The visit lasts until the portal removes it.
      return { role, link, viewer, generation: 0, linkExp: NEVER, pass }
    }
    const { role, generation, exp } = claims
    return { role, generation, link: chainOf(claims, token), linkExp: exp }
  }

  async #resumed(room: string, resume: string, token: string | undefined): Promise<ViewerGrant> {
    const { claims, issuedAt } = await verifyToken(this.#keys, resume, ['resume'])
    assertRoom(claims.room, room)
    const { role, viewer, seat, player } = claims
    const claim = seat === undefined ? undefined : { seat, issuedAt, ...(player !== undefined && { player }) }
    const grant = { room, role, viewer, claim, resumed: true, ...(await this.#linkBehind(claims, token)) }
    // Checked here too, so that a new link counts in a tab whose resume token is revoked.
    this.#access.assertAdmits(room, grant)
    return grant
  }

  /** The link that a resume token was issued for. */
  async #linkBehind(claims: ResumeClaims, token: string | undefined): Promise<Omit<LinkGrant, 'role'>> {
    const { room, role, generation, viewer, link, pass, exp } = claims
    if (link !== undefined) return { generation, link: link.ids, linkExp: link.exp, ...(pass && { pass }) }
    if (generation === WITHOUT_LINK.generation) return WITHOUT_LINK
    // Resume tokens of earlier releases do not name their link, but pages send the link along.
    const sent = token === undefined ? undefined : await this.#invited(room, token).catch(() => undefined)
    return sent?.role === role && sent.generation === generation
      ? sent
      : { generation, link: [idOf(viewer)], linkExp: exp }
  }

  async #runnerClaims(room: string, token: string): Promise<RunnerClaims> {
    const { claims, isExpired } = await readToken(this.#keys, token, ['runner'])
    assertRoom(claims.room, room)
    // A session must be able to reconnect while its operator is away and cannot renew the token.
    if (!isExpired || isCurrentSession(this.#access.get(room), claims)) return claims
    throw new NestriError(claims.renewable === true ? 'ERR_TOKEN_STALE' : 'ERR_TOKEN_EXPIRED')
  }
}

/** The ids of a link and of those that it was minted from. */
function chainOf(claims: InviteClaims | GuestClaims | PlayAlongClaims, token: string): string[] {
  // The signature is left out: base64url can spell the same one in several ways.
  const id = idOf(token.slice(0, token.lastIndexOf('.')))
  return claims.use === 'invite' ? [id] : [...(claims.parents ?? []), id]
}

function idOf(text: string): string {
  return createHash('sha256').update(text).digest().toString('base64url', 0, 8)
}

function assertRoom(granted: string, asked: string): void {
  if (granted !== asked) throw new NestriError('ERR_TOKEN_ROOM', { granted, asked })
}
