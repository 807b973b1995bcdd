// SPDX-License-Identifier: Apache-2.0
// A whole portal on a World's clock, stores and rooms. Requests reach it over HTTP/2 in memory, as they do from a relay.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { type ClientHttp2Session, connect, type IncomingHttpHeaders } from 'node:http2'
import { duplexPair } from 'node:stream'
import { text } from 'node:stream/consumers'
import { parseEnv, portalEnv, type PortalSettings } from '@nestri/protocol'
import { ADDRESS_HEADER, ORIGIN_HEADER } from '@nestri/protocol/library'
import type { AuditEntry, Command, CommandBody, CommandResult, PortalEvents } from '@nestri/protocol/library'
import { createLogger } from '@nestri/runtime'
import type { Backend, HomeJobs } from '../src/backend.ts'
import { Portal } from '../src/portal.ts'
import { restoredAccounts } from '../src/restore/restored-accounts.ts'
import { World } from './world.ts'

export const ORIGIN = 'http://library.test'
export const PROXY_SECRET = 'made-up-made-up-made-up'
export const GATEWAY_SECRET = 'made-up-for-the-gateway'

type Headers = Record<string, string>

interface Reply {
  /** `ok`, or the code of the refusal. */
  outcome: string
  headers: IncomingHttpHeaders
  body: string
}

/** One browser, with its cookies. */
export class Client {
  readonly cookies = new Map<string, string>()
  readonly #site: Site
  readonly #address: string
  readonly #headers: Headers

  constructor(site: Site, address: string, headers: Headers) {
    this.#site = site
    this.#address = address
    this.#headers = headers
  }

  /** Of an event stream, it reads what is sent at the start. */
  async request(method: string, path: string, sent = '', more: Headers = {}): Promise<Reply> {
    const stream = this.#site.connection.request({
      ':method': method,
      ':path': `/portal/${path}`,
      [ADDRESS_HEADER]: this.#address,
      [ORIGIN_HEADER]: ORIGIN,
      origin: ORIGIN,
      'content-type': 'application/json',
      cookie: [...this.cookies].map((pair) => pair.join('=')).join('; '),
      ...this.#headers,
      ...more,
    })
    if (!stream.writableEnded) stream.end(sent)
    const [headers] = (await once(stream, 'response')) as [IncomingHttpHeaders]
    this.#keepCookies(headers['set-cookie'] ?? [])
    let body = ''
    if (headers['content-type']?.startsWith('text/event-stream') && !path.includes('poll')) {
      const last = path.includes('host') ? /event: host\n.*\n\n/ : /event: state\n.*\n\n/
      for await (const chunk of stream.setEncoding('utf8')) if (last.test((body += String(chunk)))) break
    } else body = await text(stream)
    const problem = Number(headers[':status']) >= 400 ? body : (headers.location ?? '')
    return { outcome: /ERR_\w+/.exec(problem)?.[0] ?? 'ok', headers, body }
  }

  /** Returns `ok`, or the code of the refusal. */
  async attempt<C extends Command>(command: C, body: CommandBody<C>): Promise<string> {
    return (await this.request('POST', command, JSON.stringify(body))).outcome
  }

  /** Throws a refusal as an error with its `code`. */
  async send<C extends Command>(command: C, body: CommandBody<C>): Promise<CommandResult<C>> {
    const reply = await this.request('POST', command, JSON.stringify(body))
    if (reply.outcome !== 'ok') throw Object.assign(new Error(reply.body), { code: reply.outcome })
    return JSON.parse(reply.body) as CommandResult<C>
  }

  /** What a page that opens now is shown. */
  async view<E extends 'state' | 'games' | 'host' | 'people' | 'found'>(event: E): Promise<PortalEvents[E]> {
    const { body } = await this.request('GET', event === 'state' || event === 'games' ? 'events' : 'events?host=1')
    return JSON.parse(new RegExp(`event: ${event}\ndata: (.*)`).exec(body)?.[1] ?? assert.fail(body)) as PortalEvents[E]
  }

  async accept({ secret }: { secret: string }): Promise<this> {
    await this.send('accept-invite', { secret })
    return this
  }

  async signInByCode(confirmer: Client): Promise<this> {
    const { code, secret } = await this.send('new-code', { device: 'TV' })
    await confirmer.send('confirm-code', { code })
    await this.send('poll-code', { secret })
    return this
  }

  /** Returns `ok`, or the code of the refusal. */
  async signInByProxy(user: string, groups = '', userHeader = 'x-forwarded-user'): Promise<string> {
    const headers = { 'x-nestri-proxy-secret': PROXY_SECRET, [userHeader]: user, 'x-forwarded-groups': groups }
    return (await this.request('GET', 'proxy-login', '', headers)).outcome
  }

  #keepCookies(lines: string[]): void {
    for (const [name = '', value = ''] of lines.map((line) => line.split(/[=;]/))) this.cookies.set(name, value)
  }
}

export class Site implements AsyncDisposable {
  readonly world = new World()
  readonly audit: AuditEntry[] = []
  /** Warnings and errors, each as JSON. */
  readonly logged: string[] = []
  readonly homes: string[] = []
  readonly covers = new Map<string, Uint8Array | undefined>()
  /** A test of saved games replaces it, and restarts. */
  homeJobs: HomeJobs = {
    transferFolder: '',
    looksDuringPlay: true,
    list: async () => this.homes,
    run: () => assert.fail('this site has no homes'),
    remove: () => assert.fail('this site has no homes'),
  }
  /** A test of testers' files sets it, and restarts. */
  files: Pick<Backend, 'resultStore' | 'filesToken'> = {}
  readonly host = this.client()
  readonly settings: PortalSettings = { ...parseEnv(portalEnv, {}).values, proxySecret: PROXY_SECRET }
  /** What the relays report of viewers. While it is undefined, no relay reports. */
  viewers: { room: string; id: string; hasVideo: boolean; isOnSocket?: boolean }[] | undefined
  portal!: Portal
  connection!: ClientHttp2Session

  /** Starts a portal, and signs its host in. */
  static async open(settings: Partial<PortalSettings> = {}): Promise<Site> {
    const site = new Site()
    Object.assign(site.settings, settings)
    await site.#start()
    await site.host.accept({ secret: (await site.portal.hostInvite()).replace('/#invite=', '') })
    return site
  }

  client(address = '192.0.2.1', headers: Headers = {}): Client {
    return new Client(this, address, headers)
  }

  /** A studio's script, with a token for playtests. */
  backend(token: string): Client {
    return this.client('192.0.2.9', { authorization: `Bearer ${token}` })
  }

  /** A new player on a device of their own. */
  async invite(name: string): Promise<Client> {
    return await this.client().accept(await this.host.send('invite', { name }))
  }

  async restart(): Promise<void> {
    await this[Symbol.asyncDispose]()
    await this.#start()
  }

  /** Stops the portal, restores these accounts as `nestri restore` does, and starts it. Returns what the host reads. */
  async restore(backup: string): Promise<string[]> {
    await this[Symbol.asyncDispose]()
    const { text = backup, lines } = restoredAccounts(backup, this.world.texts.people, this.world.nowMs)
    this.world.texts.people = text
    delete this.world.texts.sessions
    await this.#start()
    return lines
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.connection.destroy()
    await this.portal[Symbol.asyncDispose]()
  }

  async #start(): Promise<void> {
    const note = (...parts: unknown[]): void => void this.logged.push(JSON.stringify(parts))
    this.portal = new Portal({
      backend: {
        ...this.world.backend,
        results: {
          name: 'results',
          read: async () => this.world.results.text,
          write: async (written) => {
            assert.ok(!this.world.results.isBroken, 'the disk is full')
            this.world.results.text = written
          },
        },
        ...this.files,
        problems: () => [],
        cover: async () => undefined,
        homes: this.homeJobs.list,
        homeJobs: this.homeJobs,
        uploadedCovers: {
          read: async (id) => this.covers.get(id),
          write: async (id, image) => void this.covers.set(id, image),
        },
        relays: () => [],
        roomPrefix: '',
        sign: async (claims) => JSON.stringify(claims),
        onChange: () => undefined,
      },
      settings: this.settings,
      log: Object.assign(createLogger('portal', 'silent'), { warn: note, error: note }),
      onAudit: (entry) => this.audit.push(entry),
      now: () => this.world.nowMs,
    })
    Object.defineProperties(this.portal.relays, {
      passes: { get: () => this.viewers ?? [] },
      passesOnSocket: { get: () => (this.viewers ?? []).flatMap(({ id, isOnSocket }) => (isOnSocket ? id : [])) },
      passesWithVideo: { get: () => this.viewers?.flatMap(({ id, hasVideo }) => (hasVideo ? id : [])) },
    })
    await this.portal.start()
    const [ours, theirs] = duplexPair()
    this.portal.server.emit('connection', theirs)
    this.connection = connect(ORIGIN, { createConnection: () => ours })
  }
}
