// SPDX-License-Identifier: Apache-2.0
// Reverse proxies in front of a relay: with the lines of docs/proxy.md a room plays, also below a path, and without them
// the page and the log name what is missing.

import assert from 'node:assert/strict'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, describe, test } from 'node:test'
import type { RoomInfo, RoomList } from '@nestri/protocol'
import { freePorts, pause, spawnChild, waitFor } from '@nestri/runtime'
import type { Browser } from 'playwright-core'
import { openBrowser, openPage } from '../support/browser.ts'
import { LONG } from '../support/config.ts'
import { condaWith, without } from '../support/foreign/foreign-programs.ts'
import { openRelay, openStreamer, type Relay } from '../support/programs.ts'

const ROOM = 'behind'
const TRAEFIK_READS_MS = 2_000
const DOCS = new URL('../../docs/proxy.md', import.meta.url)
/** The blocks before this heading are for `nestri start`. */
const RELAY_HEADING = '\n## A proxy in front of a relay\n'
/** A room as a relay lists it. */
const LISTED: RoomInfo = {
  id: 'x',
  room: 'doom',
  epoch: 1,
  state: 'live',
  code: 'live',
  reason: '',
  public: true,
  sinceUnixMs: 0,
  players: 0,
  spectators: 0,
  seats: [],
  encoder: null,
  stats: null,
}

/** The lines that the documents have for a program. */
async function documented(language: string, relay: Relay): Promise<string> {
  const [, section = ''] = (await readFile(DOCS, 'utf8')).split(RELAY_HEADING)
  const [, lines = ''] = new RegExp(`^\`\`\`${language}\n([^]*?)^\`\`\``, 'm').exec(section) ?? []
  assert.match(lines, /localhost:8088/)
  return lines.replaceAll('localhost:8088', new URL(relay.url).host)
}

interface Proxy extends AsyncDisposable {
  origin: string
}

interface Configuration {
  text: string
  /** Of the program. */
  args: string[]
}

/** Starts a program in a folder of its own, with a configuration for the port that it gets. */
async function startProxy(
  command: string,
  configure: (place: { port: number; folder: string; file: string }) => Configuration,
): Promise<Proxy> {
  const folder = await mkdtemp(join(tmpdir(), 'nestri-proxy-'))
  const port = await freePorts()
  // Traefik goes by the ending; the others take any.
  const file = join(folder, 'proxy.toml')
  const { text, args } = configure({ port, folder, file })
  await writeFile(file, text)
  const program = spawnChild({
    name: command,
    command,
    args,
    env: { PATH: `${process.env['PATH'] ?? ''}:/usr/sbin`, HOME: folder },
    stdin: 'ignore',
  })
  const origin = `http://localhost:${port}`
  const answers = async (): Promise<boolean> =>
    await fetch(origin).then(
      () => true,
      () => false,
    )
  const started = waitFor(answers, { what: command, deadlineMs: 10_000 })
  await started.catch((error: unknown) => assert.fail(`${String(error)}: ${program.stderrTail().join(' ')}`))
  return {
    origin,
    [Symbol.asyncDispose]: async () => {
      await program.stop({ graceMs: 2_000 })
      await rm(folder, { recursive: true, force: true })
    },
  }
}

async function nginx(location: string): Promise<Proxy> {
  return await startProxy('nginx', ({ port, folder, file }) => ({
    args: ['-p', folder, '-e', 'error.log', '-c', file],
    text: `daemon off;
pid nginx.pid;
events {}
http {
  access_log off;
  client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path f; uwsgi_temp_path u; scgi_temp_path s;
  server { listen 127.0.0.1:${port}; ${location} }
}`,
  }))
}

async function apache(lines: string): Promise<Proxy> {
  const modules = ['mpm_event', 'authz_core', 'proxy', 'proxy_http'].map(
    (name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`,
  )
  return await startProxy('apache2', ({ port, folder, file }) => ({
    args: ['-X', '-d', folder, '-f', file],
    text: `${modules.join('\n')}
Listen 127.0.0.1:${port}
ServerName localhost
User nobody
Group nogroup
PidFile apache.pid
ErrorLog error.log
DefaultRuntimeDir .
Mutex file:.
${lines}`,
  }))
}

async function caddy(lines: string): Promise<Proxy> {
  return await startProxy(join(await condaWith('caddy=2.11.2'), 'caddy'), ({ port, file }) => ({
    args: ['run', '--adapter', 'caddyfile', '--config', file],
    text: `{\nadmin off\n}\nhttp://localhost:${port} {\nbind 127.0.0.1\n${lines}}\n`,
  }))
}

async function traefik(text: string): Promise<Proxy> {
  const proxy = await startProxy(join(await condaWith('traefik=3.7.1'), 'traefik'), ({ port, file }) => ({
    args: [
      ...[`--entryPoints.web.address=127.0.0.1:${port}`, `--providers.file.filename=${file}`],
      // A minute as it comes. No player may be sent away by it.
      `--entryPoints.web.transport.respondingTimeouts.readTimeout=${TRAEFIK_READS_MS}ms`,
      '--global.checkNewVersion=false',
    ],
    text,
  }))
  // It listens before it has read its routes.
  const hasRoutes = async (): Promise<boolean> =>
    (await (await fetch(`${proxy.origin}/play/`)).text()) !== '404 page not found\n'
  await waitFor(hasRoutes, { what: 'the routes of Traefik', deadlineMs: 10_000 })
  return proxy
}

describe('a relay behind a proxy', () => {
  let relay: Relay
  let browser: Browser

  before(async () => {
    relay = await openRelay()
    browser = await openBrowser()
  })
  after(async () => {
    await browser?.close()
    await relay?.[Symbol.asyncDispose]()
  })

  /** What the page says behind the proxy, in one text, once it is in `state`. */
  async function said(address: string, wanted: RegExp): Promise<void> {
    const link = await relay.link(ROOM, 'spectator')
    const page = await openPage(browser, link.replace(`${relay.url}/`, address))
    let text = ''
    const isSaid = async (): Promise<boolean> => wanted.test((text = await page.locator('body').innerText()))
    const watched = waitFor(isSaid, { what: String(wanted), deadlineMs: 20_000, everyMs: 100 })
    await watched.catch((error: unknown) => assert.fail(`${String(error)}: ${text}`))
    await page.context().close()
  }

  test('plays with the lines that the documents have for nginx and Apache, also below a path', async () => {
    await using _streamer = await openStreamer(relay, { room: ROOM })
    const lines = await documented('nginx', relay)
    await using first = await nginx(lines)
    await said(`${first.origin}/`, /LIVE\s+behind/)
    await using below = await nginx(lines.replace('location / ', 'location /play/ '))
    await said(`${below.origin}/play/`, /LIVE\s+behind/)
    await using second = await apache(await documented('apache', relay))
    await said(`${second.origin}/`, /LIVE\s+behind/)
  })

  const ofConda = { skip: LONG ? without('micromamba') : 'they are installed for npm run verify:long' }

  test('plays with the lines that the documents have for Caddy and Traefik, also below a path', ofConda, async () => {
    await using _streamer = await openStreamer(relay, { room: ROOM })
    for (const [start, language] of [
      [caddy, 'caddyfile'],
      [traefik, 'toml'],
    ] as const) {
      const lines = await documented(language, relay)
      for (const path of ['/', '/play/']) {
        await using proxy = await start(lines.replaceAll(/(?<=[ `"])\/(?=[*`"])/g, path))
        await said(`${proxy.origin}${path}`, /LIVE\s+behind/)
      }
    }
  })

  test("Traefik's limit for reading a request ends no player's connection", ofConda, async () => {
    await using _streamer = await openStreamer(relay, { room: ROOM })
    await using proxy = await traefik(await documented('toml', relay))
    await using page = await browser.newPage()
    const events: string[] = []
    page.on('websocket', (socket) => {
      events.push('open')
      socket.on('close', () => events.push('close'))
    })
    await page.goto((await relay.link(ROOM, 'player')).replace(relay.url, proxy.origin))
    await page.waitForFunction(() => /LIVE\s+behind/.test(document.body.innerText))
    await pause(3 * TRAEFIK_READS_MS)
    assert.deepEqual(events, ['open'])
  })

  test('a proxy that is in the way is named in the page and in the log', async () => {
    const lines = await documented('nginx', relay)
    await using asItComes = await nginx(`location / { proxy_pass ${relay.url}; }`)
    await said(`${asItComes.origin}/`, /This page may not connect here[^]*Host header/)
    await using withoutUpgrade = await nginx(lines.replaceAll(/^.*(Upgrade|Connection).*$/gm, ''))
    await said(`${withoutUpgrade.origin}/`, /A proxy is in the way[^]*pass WebSockets on/)
    await using withoutHost = await nginx(lines.replaceAll(/^.* Host .*$/gm, ''))
    await said(`${withoutHost.origin}/`, /This page may not connect here[^]*Host header/)
    const log = relay.program.lines.filter((line) => /"level":"warn"/.test(line)).join('\n')
    assert.match(log, /a proxy in front of the relay does not pass WebSockets on/)
    assert.match(log, new RegExp(`"page":"${withoutHost.origin}","host":"[^"]*","msg":"pages cannot connect: a proxy`))
  })

  test('that ends streams after a while, as Envoy does, takes no room from the list', async () => {
    const page = await browser.newPage()
    let streams = 0
    await page.route(/api\/rooms\?watch=1$/, async (route) => {
      streams++
      const list: RoomList = { rooms: [LISTED], draining: false, refusals: [] }
      const body = `retry: 100\nevent: rooms\ndata: ${JSON.stringify(list)}\n\n`
      await route.fulfill({ contentType: 'text/event-stream', body })
    })
    await page.goto(relay.url)
    await page.locator('.room-card').waitFor()
    await page.evaluate(() => {
      const holder = window as unknown as { emptied: number }
      holder.emptied = 0
      const look = (): void => {
        if (document.querySelector('.room-card') === null) holder.emptied++
      }
      new MutationObserver(look).observe(document.body, { childList: true, subtree: true })
    })
    const before = streams
    await waitFor(() => streams > before + 3, { what: 'new streams', deadlineMs: 10_000 })
    assert.equal(await page.evaluate(() => (window as unknown as { emptied: number }).emptied), 0)
    await page.close()
  })
})
