// SPDX-License-Identifier: Apache-2.0
// `GET /portal/events`: sends each client its views whenever they change.

import { hash, randomUUID } from 'node:crypto'
import type { Http2ServerResponse } from 'node:http2'
import { NestriError } from '@nestri/protocol'
import {
  countSystems,
  DEFAULT_GRAPHICS,
  DEFAULT_VIDEO_RULES,
  MAX_GAMES,
  MAX_GROUPS,
  SAVES_LIMITS,
} from '@nestri/protocol/library'
import type { HostView, LibraryState, PortalEvents, SystemCounts } from '@nestri/protocol/library'
import { callerOf, isHost } from '../core/devices.ts'
import type { Person } from '../core/documents.ts'
import { DAY_MS } from '../core/facts.ts'
import type { Facts } from '../core/facts.ts'
import {
  askedGroups,
  countUnshared,
  foundGames,
  foundViews,
  gameViews,
  sandboxViews,
  unknownGroups,
} from '../core/game-views.ts'
import { groupsOf } from '../core/people.ts'
import { linkViews } from '../core/test-sessions.ts'
import { tokenViews } from '../testers/tokens.ts'
import { graphicsOf, hintOf, libraryState, namedOwner, pathsOf, personViews, sessionView } from '../core/views.ts'
import { isGroupsHeaderUntrusted } from '../sign-in/proxy.ts'
import type { Services, SignedIn } from './context.ts'

/** The relay ends a response that is silent for 15 s. */
const CLOCK_MS = 5_000
const POLL_MS = 1_000
const DIGEST_CHARS = 12
const COALESCE_MS = 10
const MAX_PER_PERSON = 30
/** Lists of games that are kept, each for one set of groups. */
const MAX_CACHED = 32

interface Stream {
  token: string
  handle: string
  wantsHost: boolean
  response: Http2ServerResponse
  /** By event: what was sent last, or a name for it. */
  sent: Map<string, string>
  openedAtMs: number
  /** Set for a poll: the digests of the events that the client has. */
  known: readonly string[] | undefined
}

export class Streams implements Disposable {
  readonly #services: Services
  readonly #streams = new Set<Stream>()
  readonly #clock = setInterval(() => this.publish(), CLOCK_MS)
  /** Versions of the catalog start again with each portal. */
  readonly #salt = randomUUID()
  #timer: NodeJS.Timeout | undefined
  #catalog: {
    games: object
    version: number
    events: Map<string, Buffer>
    systems?: SystemCounts
    unshared?: number
    groups?: string[]
  } = {
    games: {},
    version: 0,
    events: new Map(),
  }

  constructor(services: Services) {
    this.#services = services
  }

  get count(): number {
    return this.#streams.size
  }

  /** @param pollAfter makes it a poll, which ends after the events that have changed since the poll with this id */
  add(
    { token, person: { handle } }: SignedIn,
    response: Http2ServerResponse,
    wantsHost: boolean,
    pollAfter?: string,
  ): void {
    if (response.stream.destroyed) return
    if ([...this.#streams].filter((other) => other.handle === handle).length >= MAX_PER_PERSON)
      throw new NestriError('ERR_LIBRARY_FULL', { limit: `${MAX_PER_PERSON} open pages for one person` })
    const { library, now } = this.#services
    const known = pollAfter?.split('.')
    const stream: Stream = { token, handle, wantsHost, response, sent: new Map(), openedAtMs: now(), known }
    const count = (): boolean => library.pages.set([...this.#streams].map((one) => one.handle))
    this.#streams.add(stream)
    count()
    response.once('close', () => this.#streams.delete(stream) && count())
    response.on('drain', () => this.#update(stream, library.facts()))
    response.writeHead(200, { 'content-type': 'text/event-stream; charset=utf-8', 'x-accel-buffering': 'no' })
    this.#update(stream, library.facts())
    if (known === undefined || response.writableEnded) return
    const id = [...stream.sent].map(([name, version]) => this.#digest(name, version)).join('.')
    response.end(`retry: ${POLL_MS}\nid: ${id}\n${format('clock', now())}`)
  }

  publish(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined
      const facts = this.#services.library.facts()
      for (const stream of this.#streams) this.#update(stream, facts)
      // Everybody sees who plays, so a large library batches more changes.
    }, COALESCE_MS + this.#streams.size)
  }

  [Symbol.dispose](): void {
    clearInterval(this.#clock)
    clearTimeout(this.#timer)
  }

  #digest(name: string, version: string): string {
    return hash('sha256', `${this.#salt} ${name} ${version}`, 'base64url').slice(0, DIGEST_CHARS)
  }

  #update({ token, handle, wantsHost, response, sent, openedAtMs, known }: Stream, facts: Facts): void {
    // A slow client skips states, and gets the newest when it has caught up.
    if (response.writableEnded || response.stream.destroyed || response.stream.writableNeedDrain) return
    const { state } = this.#services.library
    const caller = callerOf(state.accounts, token, facts.nowMs)
    // An app keeps its token when another person pairs it.
    if (caller?.person.handle !== handle || caller.device.lock !== undefined)
      return void response.end(format('signed-out', null))
    // Only a new request extends a sign-in, and a television may show the page for months.
    if (facts.nowMs - openedAtMs > DAY_MS) return void response.end()
    const send = (name: keyof PortalEvents, version: string, event: () => string | Buffer = () => version): void => {
      if (sent.get(name) !== version && !known?.includes(this.#digest(name, version))) response.write(event())
      sent.set(name, version)
    }
    const catalog = this.#catalogVersion(facts)
    const audience = JSON.stringify([catalog, caller.person.role, groupsOf(caller.person)])
    send('clock', String(Math.floor(facts.nowMs / CLOCK_MS)), () => format('clock', facts.nowMs))
    send('games', audience, () => this.#games(audience, caller.person, facts))
    const found = isHost(caller) ? (this.#catalog.unshared ??= countUnshared(state.accounts, facts)) : 0
    const extras = { ...this.#surroundings(), ...(found > 0 && { foundGames: found }) }
    send('state', format('state', { ...libraryState(state, caller, facts), ...extras }))
    if (!wantsHost || !isHost(caller)) return
    send('people', format('people', personViews(state, facts)))
    send('found', catalog, () => format('found', foundViews(state.accounts, facts)))
    send('sandboxes', catalog, () => format('sandboxes', sandboxViews(state.accounts, facts)))
    send('host', format('host', this.#hostView(facts)))
  }

  #surroundings(): Pick<LibraryState, 'url' | 'isDiskFull' | 'hasGateway'> {
    const { settings, backend } = this.#services
    const url = settings.url || backend.publicUrl?.()
    return {
      ...(url && { url }),
      ...(backend.diskWarning?.()?.isFull && { isDiskFull: true }),
      ...(settings.gatewaySecret !== '' && { hasGateway: true }),
    }
  }

  #catalogVersion({ games }: Facts): string {
    if (this.#catalog.games !== games) this.#catalog = { games, version: this.#catalog.version + 1, events: new Map() }
    return String(this.#catalog.version)
  }

  #games(audience: string, person: Person, facts: Facts): Buffer {
    const { events } = this.#catalog
    const event =
      events.get(audience) ??
      Buffer.from(format('games', gameViews(this.#services.library.state.accounts, person, facts)))
    if (events.size < MAX_CACHED) events.set(audience, event)
    return event
  }

  #playtests(facts: Facts): Pick<HostView, 'testLinks' | 'testTokens' | 'resultsVersion'> {
    const { library, results } = this.#services
    const { accounts } = library.state
    return {
      ...(accounts.testLinks && { testLinks: linkViews(library.state, facts) }),
      ...(accounts.testTokens && { testTokens: tokenViews(accounts, facts.nowMs) }),
      ...(results.size > 0 && { resultsVersion: results.version }),
    }
  }

  #hostView(facts: Facts): HostView {
    const {
      library: { state },
      backend,
      audit,
      settings,
    } = this.#services
    const install = backend.installs?.view()
    const surplus = backend.games().length - facts.games.size
    const tooMany = surplus > 0 ? [`A library holds at most ${MAX_GAMES} games, so ${surplus} are left out.`] : []
    const unknown = unknownGroups(state.accounts, (this.#catalog.groups ??= askedGroups(state.accounts, facts)))
    const ofGroups = unknown.map((group) => ({
      message: `A game is shared with the group ${group}, which nobody has.`,
      hint: 'Choose Groups under Games, or give that group to somebody under People.',
    }))
    return {
      sessions: [...state.play.sessions, ...state.play.queue].map((session) => ({
        ...sessionView(state, session, facts),
        owner: namedOwner(state.accounts, session),
        ...graphicsOf(session.room, facts.rooms),
        ...pathsOf(state.accounts, session, facts),
        ...hintOf(session.room, facts.rooms),
      })),
      ...(state.play.closing.length > 0 && { isSaving: true }),
      limits: state.accounts.limits,
      video: state.accounts.video ?? DEFAULT_VIDEO_RULES,
      graphics: state.accounts.graphics ?? DEFAULT_GRAPHICS,
      savesLimits: state.accounts.savesLimits ?? SAVES_LIMITS,
      capacity: facts.capacity,
      problems: [
        ...this.#services.warnings.all,
        ...audit.failures,
        ...[...tooMany, ...backend.problems().slice(0, 100)].map((message) => ({ message })),
        ...ofGroups.slice(0, MAX_GROUPS),
      ],
      ...(isGroupsHeaderUntrusted(settings, state.accounts) && { untrustedGroupsHeader: settings.proxyGroupsHeader }),
      ...(backend.sandbox && { changedFiles: backend.sandbox.changedFiles() }),
      ...(backend.folders && { folders: backend.folders.list() }),
      ...(install && { install }),
      systems: (this.#catalog.systems ??= countSystems(foundGames(facts))),
      ...this.#playtests(facts),
      audit: audit.entries,
    }
  }
}

function format<E extends keyof PortalEvents>(name: E, data: PortalEvents[E]): string {
  return `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`
}
