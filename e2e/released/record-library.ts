// SPDX-License-Identifier: Apache-2.0
// A library on one machine: its folders after a family has used it, and what the portal answers when it starts from them.

import { cpSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { PortalEvents } from '@nestri/protocol/library'
import { freePorts, waitFor } from '@nestri/runtime'
import { startOurs } from '@nestri/testing'
import { pressRom } from '../support/launchers/press-rom.ts'
import { PortalClient, printed } from './record-portal-client.ts'
import type { Exchanged } from './record-portal-client.ts'
import { typesOf } from './record-surface.ts'

/** The id of a found game is made from its path. */
export const RECORDED_HOME = '/tmp/nestri-recorded-host'
export const ROM = 'games/roms/gb/Count (USA).gb'
const PROXY_SECRET = 'made-up-made-up-made-up'
const BY_PROXY = { 'x-nestri-proxy-secret': PROXY_SECRET, 'x-forwarded-user': 'dee', 'x-forwarded-groups': 'family' }
export const PIXEL_PNG =
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg=='

/** Tokens of devices, Cy's unused invite, and the id of the shared ROM. */
export type Family = Record<'host' | 'ada' | 'adasTv' | 'bo' | 'dee' | 'removed' | 'invite' | 'rom', string>

export interface LibraryRecord {
  atUnixMs: number
  family: Family
  /** What the host sees after the start. */
  opened: PortalEvents
  /** What Ada, the host and a removed person see later. */
  events: PortalEvents[]
  exchanges: Exchanged[]
  metrics: Record<string, string>
}

export interface Library extends AsyncDisposable {
  client: PortalClient
  home: string
  hostInvite: string
  metrics: () => Promise<Record<string, string>>
}

/** Starts the library `games` of `home`, with `data` there as XDG_DATA_HOME. */
export async function openLibrary(home: string, more: Record<string, string> = {}): Promise<Library> {
  const port = await freePorts(6)
  const env = {
    HOME: home,
    XDG_DATA_HOME: join(home, 'data'),
    XDG_DATA_DIRS: home,
    NESTRI_WORKERS: '1',
    NESTRI_PORTAL_PROXY_SECRET: PROXY_SECRET,
    NESTRI_PORTAL_PLAYER_GROUPS: 'family',
    NESTRI_PORTAL_METRICS_PORT: String(port + 5),
    ...more,
  }
  await using stack = new AsyncDisposableStack()
  const launcher = stack.use(startOurs('local/src/main.ts', env, [join(home, 'games'), '--port', String(port)]))
  const hostInvite = await printed(launcher, /#invite=(\S+)/)
  const opened = stack.move()
  return {
    client: new PortalClient(`http://127.0.0.1:${port}`),
    home,
    hostInvite,
    metrics: async () => typesOf(await (await fetch(`http://127.0.0.1:${port + 5}/metrics`)).text()),
    [Symbol.asyncDispose]: async () => await opened.disposeAsync(),
  }
}

/** Writes `library/` and `library.json` into `out`. It needs `games/` there. */
export async function recordLibrary(out: string): Promise<void> {
  using stack = new DisposableStack()
  mkdirSync(RECORDED_HOME)
  stack.defer(() => rmSync(RECORDED_HOME, { recursive: true }))
  mkdirSync(join(RECORDED_HOME, ROM, '..'), { recursive: true })
  const rom = pressRom()
  // Adds 1 to the first byte of its save, which starts at 255.
  rom.write('f33e0aea00002100a03418fe', 0x150, 'hex')
  writeFileSync(join(RECORDED_HOME, ROM), rom)
  writeFileSync(join(RECORDED_HOME, 'games/no-home.png'), PIXEL_PNG, 'base64')
  cpSync(join(out, 'games'), join(RECORDED_HOME, 'games'), { recursive: true })
  const family = await foundFamily()
  const filter = (path: string): boolean => !/\/(\.?cache|pulse)$|\.(yaml|reserve-\d)$/.test(path)
  for (const part of ['games', 'data'])
    cpSync(join(RECORDED_HOME, part), join(out, 'library', part), { recursive: true, filter })
  const atUnixMs = Date.now()
  await using library = await openLibrary(RECORDED_HOME)
  const opened = await library.client.events(family.host, ({ host }) => host)
  const events = [...(await useSession(library, family)), await useAccounts(library, family)]
  const record: LibraryRecord = {
    atUnixMs,
    family,
    opened,
    events,
    exchanges: library.client.exchanges,
    metrics: await library.metrics(),
  }
  writeFileSync(join(out, 'library.json'), JSON.stringify(record))
}

async function foundFamily(): Promise<Family> {
  await using library = await openLibrary(RECORDED_HOME)
  const { client, hostInvite } = library
  const { cookie: host } = await client.send('', 'accept-invite', { secret: hostInvite, timeZone: 'Europe/Paris' })
  const ada = await client.admit(host, { name: 'Ada', groups: ['family'] })
  const bo = await client.admit(host, { name: 'Bø "B"', handle: 'bo' })
  const removed = await client.admit(host, { name: 'Eve' })
  const dee = String((await client.ask('', 'proxy-login', undefined, BY_PROXY)).answer['cookie'])
  await client.send(host, 'remove-person', { person: 'eve' })
  await client.send(host, 'edit-person', { person: 'bo', role: 'host' })
  await client.send(host, 'edit-person', { person: 'ada', limits: { minutesPerDay: 90, minutesPerSession: 45 } })
  const { secret: invite } = await client.send(bo, 'invite', { name: 'Cy' })
  const { found } = await client.events(host, (events) => events.found?.length)
  const rom = found.find(({ source }) => source === 'ROMs')?.id ?? ''
  await client.send(host, 'share', { games: [rom], isShared: true, groups: ['family'] })
  const family = { host, ada, adasTv: await signInByCode(client, ada), bo, dee, removed, invite, rom }
  await playRom(library, family, 0)
  await client.send(ada, 'end')
  return family
}

async function signInByCode(client: PortalClient, confirmer: string): Promise<string> {
  const { code, secret } = await client.send('', 'new-code', { device: 'TV' })
  for (const command of ['read-code', 'confirm-code']) await client.send(confirmer, command, { code })
  return (await client.send('', 'poll-code', { secret, bearer: true })).token
}

async function playRom(
  { client, home }: Pick<Library, 'client' | 'home'>,
  { ada, rom }: Family,
  count: number,
): Promise<void> {
  // The ROM counts only when it boots. Since eb24aa4, a session leaves a state from which the next would continue.
  const hasState = globSync(`${home}/data/nestri/homes/ada/.config/retroarch/**/*.state.auto`).length > 0
  await client.send(ada, 'play', { game: rom, replace: true, ...(hasState && { fresh: true }) })
  await client.events(ada, ({ state }) => state?.session?.step === 'ready')
  const hasCounted = (): boolean =>
    globSync(`${home}/data/nestri/homes/ada/.config/retroarch/**/*.srm`).some((file) => readFileSync(file)[0] === count)
  await waitFor(hasCounted, { what: `a save with the count ${count}`, deadlineMs: 60_000 })
}

/** Ada goes on from her save, with visitors. Returns what she and the host saw. */
export async function useSession(library: Pick<Library, 'client' | 'home'>, family: Family): Promise<PortalEvents[]> {
  const { client } = library
  const { host, ada, adasTv, dee } = family
  await playRom(library, family, 1)
  await client.send(adasTv, 'pass')
  await client.send(ada, 'open', { isOpen: true })
  await client.send(dee, 'pass', { owner: 'ada' })
  await client.send(dee, 'ask', { owner: 'ada' })
  await client.send('', 'guest-pass', await client.send(ada, 'guest-link', { role: 'spectator' }))
  const events = [await client.events(ada, ({ state }) => state), await client.events(host, (all) => all.host)]
  const id = events[0]?.state.session?.visitors.find(({ asks }) => asks)?.id
  await client.send(ada, 'answer', { id, yes: true })
  await client.send(ada, 'remove-visitor', { id })
  await client.send(host, 'end-session', { person: 'ada' })
  events.push(await client.events(ada, ({ state }) => state?.ended))
  await client.send(ada, 'dismiss')
  await client.send(ada, 'end', { untouched: true })
  return events
}

/** Sends every request that needs no session. Returns what Bo saw while he was removed. */
export async function useAccounts(
  { client }: Pick<Library, 'client'>,
  { host, ada, adasTv, bo, dee, removed, invite, rom }: Family,
): Promise<PortalEvents> {
  for (const path of ['me', 'covers/no-home', 'oidc-login', 'oidc-callback', 'unknown']) await client.ask(ada, path)
  await client.ask('', 'proxy-login', undefined, BY_PROXY)
  for (const refused of [removed, ada, adasTv]) await client.ask(refused, 'invite', { name: 'Mal' })
  for (const command of ['read-invite', 'accept-invite']) await client.send('', command, { secret: invite })
  await signInByCode(client, ada)
  await client.send(`${ada}.${dee}`, 'switch', { person: 'ada' })
  await client.send(ada, 'rename', { name: 'Ada L.' })
  await client.send(ada, 'remove-device', { id: (await client.events(adasTv, ({ state }) => state)).state.me.device })
  await client.send(dee, 'sign-out')
  await client.send(bo, 'invite', { name: 'Eve', groups: ['family'] })
  await client.send(host, 'invite-again', { person: 'ada' })
  await client.send(host, 'edit-person', { person: 'cy', name: 'Cyd', role: 'player', groups: [], limits: {} })
  await client.send(host, 'set-limits', { sessions: 1, minutesPerSession: 60, minutesPerDay: 120, timeZone: 'UTC' })
  await client.send(host, 'share', { games: [rom], isShared: false, groups: [] })
  return await client.events(
    bo,
    (events) => 'signed-out' in events,
    async () => await client.send(host, 'remove-person', { person: 'bo' }),
  )
}
