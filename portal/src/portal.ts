// SPDX-License-Identifier: Apache-2.0
// Builds the portal, the server behind the library's page: its state, its connections to the relays, and the handling
// of the requests that arrive over them. Requests go to http/routes.ts, and core/decide.ts starts and ends sessions.

import { randomBytes } from 'node:crypto'
import { createServer } from 'node:http2'
import type { Http2Server } from 'node:http2'
import { isDeepStrictEqual } from 'node:util'
import { checkMessage, NestriError } from '@nestri/protocol'
import type { PortalSettings } from '@nestri/protocol'
import type { AuditEntry, GraphicsView } from '@nestri/protocol/library'
import { messageOf } from '@nestri/runtime'
import type { Logger } from '@nestri/runtime'
import type { Registry } from 'prom-client'
import type { Backend, Game, Warning } from './backend.ts'
import type { State } from './core/documents.ts'
import { followMerges } from './core/merged-games.ts'
import { firstHost, invite } from './core/people.ts'
import { expireUnused } from './core/unused-accounts.ts'
import { testProgress, usageOf } from './core/usage.ts'
import { graphicsOf, namedOwner } from './core/views.ts'
import { admittedIds } from './core/visitors.ts'
import type { Services } from './http/context.ts'
import { Exchange } from './http/exchange.ts'
import { closeLibrary, openLibrary } from './http/member-commands.ts'
import { Rates } from './http/rates.ts'
import { handle } from './http/routes.ts'
import { Streams } from './http/streams.ts'
import { inviteRequest } from './invites.ts'
import type { InviteAnswer } from './invites.ts'
import { maintenanceRequest } from './maintenance.ts'
import type { Closing, MaintenanceState } from './maintenance.ts'
import { Relays } from './relays/relays.ts'
import { SavesJobs } from './saves/jobs.ts'
import { DeviceCodes } from './sign-in/codes.ts'
import { Oidc } from './sign-in/oidc.ts'
import { Pairings } from './sign-in/pairings.ts'
import { groupsHeaderWarning } from './sign-in/proxy.ts'
import { Audit, endRecord } from './state/audit.ts'
import { Library } from './state/library.ts'
import { PortalMetrics } from './state/metrics.ts'
import { Turns } from './state/turns.ts'
import { Warnings } from './state/warnings.ts'
import { FileUploads } from './testers/file-uploads.ts'
import { ResultFiles } from './testers/files.ts'
import { Results } from './testers/results.ts'
import { runInvite } from './terminal-invites.ts'

/** How often sessions and relays are checked. A change in the backend also triggers a check at once. */
const TICK_MS = 1_000
/** How often unused accounts are looked for. */
const EXPIRY_CHECK_MS = 3_600_000
/** The portal counts as in use for this long after a signed-in person's request. */
const IN_USE_MS = 30_000
/** How long a shutdown or a maintenance request waits for the documents to be stored. */
const SAVE_TIMEOUT_MS = 2_000
/**
 * The memory limit of an HTTP/2 session. After a restart every page gets the list of games at once. Node counts each
 * unsent response in full, although they all share one buffer, so the limit must be high.
 */
const MAX_UNSENT_MB = 1_024

export interface PortalOptions {
  backend: Backend
  settings: PortalSettings
  log: Logger
  onAudit: (entry: AuditEntry) => void
  /** Called once when a warning begins. By default, it is logged. */
  onWarning?: (warning: Warning) => void
  registry?: Registry
  /** Returns the current time in Unix ms. */
  now?: () => number
}

/** One library's portal. Call `start` to load its documents; disposing of it stores them a last time. */
export class Portal implements AsyncDisposable {
  /** The HTTP/2 server. It listens on no port: `relays` connects to each relay, and passes each connection to it. */
  readonly server: Http2Server
  readonly relays: Relays
  readonly registry: Registry
  readonly resultFiles: ResultFiles
  readonly #failure = Promise.withResolvers<never>()
  readonly #services: Services
  readonly #streams: Streams
  #timer: NodeJS.Timeout | undefined
  #runningTick: Promise<void> | undefined
  #needsAnotherTick = false
  #lastSeenGames: readonly Game[] = []
  #expiryCheckedAtMs = -Infinity
  #lastRequestAtMs = -Infinity

  constructor({ backend, settings, log, onAudit, onWarning, registry, now = Date.now }: PortalOptions) {
    const library = new Library({ backend, now, random: randomBytes })
    const metrics = new PortalMetrics(registry)
    const warnings = new Warnings(onWarning ?? (({ message, hint }) => log.warn({ hint }, message)))
    const audit = new Audit(library, now, (entry) => {
      try {
        onAudit(entry)
        // Clear the warning only if the disk has room. On a full disk, a short entry may fit although longer ones fail.
        if (backend.diskWarning?.() === undefined) warnings.set('audit', undefined)
      } catch (error) {
        warnings.set('audit', {
          message: `The audit log cannot be written: ${messageOf(error)}.`,
          hint: 'Host → Log still shows the latest events.',
        })
      }
      this.#streams.publish()
    })
    const results = new Results(backend.results, library, now).on('change', () => this.#streams.publish())
    this.resultFiles = new ResultFiles(results, backend.resultStore)
    const oidc = settings.oidcIssuer === '' ? undefined : new Oidc(settings)
    const parts = { backend, settings, log, now, library, metrics, audit, warnings, oidc }
    this.#services = {
      ...parts,
      rates: new Rates(now),
      codes: new DeviceCodes(now),
      pairings: new Pairings(now),
      savesJobs: new SavesJobs(backend.homeJobs, now),
      testerTurns: new Turns(),
      results,
      resultFiles: this.resultFiles,
      fileUploads: new FileUploads(this.resultFiles, backend.homeJobs),
      onError: (error) => this.#onError(error),
    }
    this.#streams = new Streams(this.#services)
    this.server = createServer({ maxSessionMemory: MAX_UNSENT_MB }, (request, response) => {
      const exchange = new Exchange(request, response, settings.gatewaySecret)
      void handle(this.#services, exchange, this.#streams).then(() => {
        if (exchange.actor !== '') this.#lastRequestAtMs = now()
      })
    })
    this.registry = metrics.registry
    this.relays = new Relays(backend, this.server, log).on('rooms', () => this.#syncViewers())
    library.on('change', (before) => this.#onChange(before))
    library.on('unsaved', (error) => this.#onError(error))
    library.on('endStored', (event) => audit.onEndStored(event))
    library.on('session', (event) => {
      metrics.onSession(event)
      audit.onSession(event)
      if (event.type === 'end') results.onEnd(event)
    })
  }

  /** Rejects if a stored document turns out to be damaged. The process must then exit. */
  get failed(): Promise<never> {
    return this.#failure.promise
  }

  /** True from the end of `start` until the portal is disposed of. */
  get isStarted(): boolean {
    return this.#timer !== undefined
  }

  /** Whether somebody who is signed in has a page open, or has just sent a request. */
  get isInUse(): boolean {
    return this.#streams.count > 0 || Math.abs(this.#services.now() - this.#lastRequestAtMs) < IN_USE_MS
  }

  /** The warnings that the Host page currently shows. */
  get warnings(): Warning[] {
    return this.#services.warnings.all
  }

  /** The message and deadline of the current maintenance. Undefined while the library is open. */
  get closed(): Closing | undefined {
    const { closed } = this.#services.library.state.accounts
    return closed && { message: closed.message, endsAt: new Date(closed.endsAt).toISOString() }
  }

  /**
   * Returns the audit entries that all sessions would get if they ended now. A backend whose sessions end with its
   * process writes these at shutdown.
   */
  openRecords(result: string): AuditEntry[] {
    const { accounts, play } = this.#services.library.state
    const facts = this.#services.library.facts()
    return [...play.sessions, ...play.queue].map((session) => {
      const test = testProgress(accounts, session, facts)
      const usage = usageOf(session, facts.nowMs, test && { ...test, end: 'interrupted' })
      return { atUnixMs: facts.nowMs, ...endRecord({ ...session, usage }, result) }
    })
  }

  /** The running and queued sessions, with the names of person and game. `since` is an ISO 8601 time. */
  get sessions(): {
    person: string
    game: string
    state: 'queued' | 'starting' | 'playing'
    paused?: true
    since: string
    graphics?: GraphicsView
  }[] {
    const { accounts, play } = this.#services.library.state
    const rooms = this.#services.backend.rooms()
    return [...play.sessions, ...play.queue].map((session) => {
      const { room, title, askedAt, startedAt, readyAt, pausedAt } = session
      return {
        person: namedOwner(accounts, session).name,
        game: title,
        state: startedAt === undefined ? 'queued' : readyAt === undefined ? 'starting' : 'playing',
        ...(pausedAt !== undefined && { paused: true }),
        since: new Date(readyAt ?? startedAt ?? askedAt).toISOString(),
        ...graphicsOf(room, rooms),
      }
    })
  }

  /**
   * Loads the stored documents (accounts and sessions), and starts connecting to the relays.
   * @throws {NestriError} ERR_PORTAL_DOCUMENT, or the store's error
   */
  async start(): Promise<void> {
    const { library, backend } = this.#services
    await library
      .update(() => undefined)
      .catch((error: unknown) => {
        throw (error as Error).cause ?? error
      })
    this.#timer = setInterval(() => this.#tick(), TICK_MS)
    backend.onChange(() => {
      this.#tick()
      this.#streams.publish()
    })
    this.#tick()
  }

  /**
   * Creates a one-time sign-in link for the host, and returns the part after the library's address. A host who has lost
   * access also signs in again with it.
   */
  async hostInvite(): Promise<string> {
    const { library, audit } = this.#services
    const { handle, secret } = await library.updateNow(({ accounts }, facts) => invite(firstHost(accounts), facts))
    audit.record({ actor: '', action: 'host-link', target: handle, address: '', result: 'ok' })
    return `/#invite=${secret}`
  }

  /**
   * Invites a person or testers, lists or revokes links for testers, or returns their records. It checks no rights, so expose it only to callers who may
   * also call `hostInvite`.
   * @param input an InviteRequest
   * @param url the library's address for other people
   * @throws {NestriError} with the reason for a refusal
   */
  async invite(input: unknown, url: string): Promise<InviteAnswer> {
    return await runInvite(this.#services, checkMessage(inviteRequest, input), url.replace(/\/$/, ''))
  }

  /**
   * Closes or opens the library, as the Host page does. It checks no rights, so expose it only to callers who may also
   * call `hostInvite`.
   * @param input a MaintenanceRequest
   * @throws {NestriError} ERR_MESSAGE_FORMAT
   */
  async maintain(input: unknown): Promise<MaintenanceState> {
    const { library, audit } = this.#services
    const request = checkMessage(maintenanceRequest, input)
    if (request.action !== 'read') {
      const { target } = await library.updateNow((state, facts) =>
        request.action === 'close-library' ? closeLibrary(request, { state, facts }) : openLibrary({}, { state }),
      )
      audit.record({ actor: '', action: request.action, target, address: '', result: 'ok' })
      // Store the change before answering, because the calling script may restart the machine next.
      await library.save(SAVE_TIMEOUT_MS)
    }
    const { closed } = this
    const { sessions, closing } = library.state.play
    const { accounts } = library.state
    const isStored = library.storedAccounts.every((stored) => isDeepStrictEqual(stored.closed, accounts.closed))
    return { ...(closed && { closed }), sessions: sessions.length + closing.length, isStored }
  }

  /** Loads documents that a restore has replaced since `start`. Never rejects; a damaged document rejects `failed`. */
  async reload(): Promise<void> {
    await this.#services.library.reload().catch((error: unknown) => {
      if (error instanceof NestriError) this.#onError(error)
      else this.#services.log.debug({ err: error }, 'documents not reloaded')
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const wasStarted = this.isStarted
    clearInterval(this.#timer)
    this.#timer = undefined
    this.relays[Symbol.dispose]()
    await this.#runningTick
    await this.#services.savesJobs[Symbol.asyncDispose]()
    await this.resultFiles.close(SAVE_TIMEOUT_MS)
    const { library, results } = this.#services
    if (wasStarted) results.follow()
    await Promise.all([library.save(SAVE_TIMEOUT_MS), wasStarted && results.trySave(SAVE_TIMEOUT_MS)])
    this.#streams[Symbol.dispose]()
  }

  /**
   * Reads the state of relays and backend, and updates the sessions. If a tick is still running, another one follows it
   * instead.
   */
  #tick(): void {
    if (this.#timer === undefined) return
    this.#needsAnotherTick = this.#runningTick !== undefined
    if (this.#needsAnotherTick) return
    const { library, backend, metrics, onError } = this.#services
    this.relays.follow(backend.relays())
    this.#syncViewers()
    library.inputs.set(this.relays.inputCounts)
    library.pauses = this.relays.pauses
    metrics.relays.set(this.relays.openCount)
    this.#checkWarnings()
    this.#services.savesJobs.expire()
    this.#expireAccounts().catch(onError)
    const games = backend.games()
    const changedGames = games === this.#lastSeenGames ? [] : games
    this.#lastSeenGames = games
    this.#runningTick = library
      .updateNow(({ accounts }) => followMerges(accounts, changedGames))
      .then(() => this.#observe(), onError)
      .finally(() => {
        this.#runningTick = undefined
        if (this.#needsAnotherTick) this.#tick()
      })
  }

  async #expireAccounts(): Promise<void> {
    const { library, backend, audit, now } = this.#services
    if (Math.abs(now() - this.#expiryCheckedAtMs) < EXPIRY_CHECK_MS) return
    this.#expiryCheckedAtMs = now()
    const homes = await backend.homes()
    if (this.#timer === undefined) return
    for (const target of await library.update(({ accounts }, { nowMs }) => expireUnused(accounts, homes, nowMs)))
      audit.record({ actor: '', action: 'expire-person', target, address: '', result: 'ok' })
  }

  #onChange({ play: oldPlay }: State): void {
    const { library } = this.#services
    for (const { home } of [...oldPlay.sessions, ...library.state.play.sessions])
      this.#services.savesJobs.sizes.delete(home)
    // When a visitor is removed from a session, revoke their pass at the relay even if they are offline. Otherwise
    // their resume token would let them back in while the portal is down.
    for (const { room, visitors } of library.state.play.sessions) {
      for (const { id } of oldPlay.sessions.find((before) => before.room === room)?.visitors ?? [])
        if (!visitors.some((visitor) => visitor.id === id)) this.relays.removePass(room, id)
    }
    this.#syncViewers()
    this.#checkWarnings()
    this.#observe()
    this.#streams.publish()
  }

  #observe(): void {
    const { library, metrics, results } = this.#services
    const facts = library.facts()
    metrics.observe(library.state, facts)
    this.resultFiles.follow(facts)
    this.#services.fileUploads.expire(facts.nowMs)
    results.follow(facts)
  }

  /**
   * Records which viewers are connected, and removes those whom no session admits. This also corrects a relay that has
   * lost its list of revoked passes.
   */
  #syncViewers(): void {
    const { library } = this.#services
    const { accounts, play } = library.state
    const { passes, reports, passesWithVideo } = this.relays
    library.isVideoKnown = passesWithVideo !== undefined
    if (passesWithVideo !== undefined) library.videos.set(passesWithVideo)
    library.passesOnSocket = new Set(this.relays.passesOnSocket)
    const admitted = new Map(play.sessions.map((session) => [session.room, admittedIds(accounts, session)]))
    for (const { room, id } of passes) if (admitted.get(room)?.has(id) !== true) this.relays.removePass(room, id)
    if (!isDeepStrictEqual(reports, library.reports)) this.#streams.publish()
    library.reports = reports
    if (library.passes.set(passes.map(({ id }) => id))) this.#streams.publish()
  }

  #checkWarnings(): void {
    const { library, backend, warnings, settings, results } = this.#services
    warnings.set('results', results.warning)
    const message = library.storageProblems.join(' ')
    const hint = 'Sessions can still be ended and people removed, but a restart before this is fixed would undo that.'
    warnings.set('storage', message === '' ? undefined : { message, hint })
    warnings.set('proxy', groupsHeaderWarning(settings, library.state.accounts))
    warnings.set('disk', backend.diskWarning?.())
  }

  #onError(error: unknown): void {
    const code = error instanceof NestriError ? error.code : undefined
    if (code === 'ERR_PORTAL_DOCUMENT') return this.#failure.reject(error)
    if (code !== 'ERR_PORTAL_STORAGE') return this.#services.log.error({ err: error }, 'portal request failed')
    this.#services.metrics.storageErrors.inc()
    this.#checkWarnings()
  }
}
