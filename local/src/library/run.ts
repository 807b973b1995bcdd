// SPDX-License-Identifier: Apache-2.0
// `npm start -- FOLDER`: the portal inside the launcher, with one relay and a runner for each session.

import { once } from 'node:events'
import { availableParallelism, tmpdir } from 'node:os'
import { join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { isOpenToInternet } from '@nestri/command-line'
import type { Arguments } from '@nestri/command-line'
import { Portal } from '@nestri/portal'
import type { Backend, PortalOptions } from '@nestri/portal'
import {
  formatEnvProblems,
  gatewayEnv,
  NestriError,
  parseEnv,
  portalEnv,
  relayEnv,
  streamerEnv,
  variableNames,
} from '@nestri/protocol'
import type { PortalSettings } from '@nestri/protocol'
import { MAX_SESSIONS } from '@nestri/protocol/library'
import { RelayRefusal } from '@nestri/room'
import { EXIT_CONFIG, ExitError, messageOf, openMetricsServer, untilAborted } from '@nestri/runtime'
import type { App } from '@nestri/runtime'
import type { Conditions } from '../conditions.ts'
import type { LaunchConfig } from '../config.ts'
import { readLine, saveLine } from '../friends/relay-line.ts'
import { repeat } from '../health/checks.ts'
import type { Host } from '../host/host.ts'
import type { Internet } from '../host/internet.ts'
import { Moonlight } from '../moonlight/moonlight.ts'
import { gatewaySettings } from '../moonlight/settings.ts'
import { machineAddresses } from '../network/machine-addresses.ts'
import { LOOPBACK } from '../plan/plan-input.ts'
import type { Presence } from '../control/presence.ts'
import { probeSandbox, sandboxNotes } from '../sandbox/probe.ts'
import type { Screen } from '../terminal/screen.ts'
import { Catalog } from './catalog/catalog.ts'
import { CoverFetches } from './catalog/cover-fetches.ts'
import { hostControls } from './catalog/host-controls.ts'
import { folderState, FolderWatch } from './games/folder-watch.ts'
import { Installs } from './install/installs.ts'
import { Workspace } from './install/workspace.ts'
import { SandboxChoices } from './sandboxes/sandbox-choices.ts'
import { Sandboxes } from './sandboxes/sandboxes.ts'
import { Sessions } from './sessions/sessions.ts'
import { openData } from './storage/data.ts'
import type { LibraryData } from './storage/data.ts'
import { explainFullDisk, watchSpace } from './storage/disk-space.ts'
import { uploadedCovers } from './storage/uploaded-covers.ts'
import { closedNotes, eventLine, librarySummary, publicOrigin, servedLibrary, showLinks } from './terminal.ts'

export interface LibraryRunOptions {
  folder: string
  args: Arguments
  config: LaunchConfig
  screen: Screen
  openHost: (conditions: Conditions) => Promise<{ host: Host; internet: Internet | undefined }>
  openPresence: () => Promise<Presence>
  /** Registers what a second Ctrl-C does. */
  onKill: (kill: () => void) => void
}

const FOLDER_CHECK_MS = 3_000
/** The library starts without the installed games if finding them takes longer. */
const FIRST_SEARCH_MS = 3_000
/** By default, V8 lets the heap grow to several times what the scan of a large collection needs. */
const SMALL_HEAP_FLAGS = ['--semi-space-growth-factor=1', '--heap-growing-percent=20']
const CAPACITY = { usual: Math.max(1, Math.floor(availableParallelism() / 2)), most: MAX_SESSIONS }

/** Runs the library until the signal aborts, or only checks it. */
export async function runLibrary(options: LibraryRunOptions, app: App): Promise<void> {
  const { folder, args, config, screen } = options
  if (args.display !== undefined)
    throw new ExitError(EXIT_CONFIG, '--display needs a room file: each session of a library has its own desktop')
  const others = [relayEnv, streamerEnv, gatewayEnv].flatMap(variableNames)
  const { values: settings, problems } = parseEnv(portalEnv, config.env, others)
  if (problems.length > 0) throw new ExitError(EXIT_CONFIG, formatEnvProblems(problems))
  if (args.confirm) throw new ExitError(EXIT_CONFIG, '--confirm needs a room file: a library asks under Host → Sandbox')
  for (const flag of SMALL_HEAP_FLAGS) setFlagsFromString(flag)
  if (!args.check)
    return await serve({ ...settings, url: args.publicUrl ?? settings.url.replace(/\/$/, '') }, options, app).catch(
      async (error: unknown) => {
        throw await explainFullDisk(error, [config.dataFolder, tmpdir()])
      },
    )
  if (args.moonlight) gatewaySettings(args, config.env)
  const broken = await showCatalog(new Catalog(folder, args, config), options)
  for (const note of await sandboxNotes(config)) screen.line(`Note: ${note}.`)
  if (broken.length > 0) throw new ExitError(EXIT_CONFIG, 'The library would start without the games of these files.')
}

/** Scans for the first time, and returns the problems of the folder's own files. */
async function showCatalog(catalog: Catalog, { folder, args, screen }: LibraryRunOptions): Promise<string[]> {
  const broken = await catalog.scan(args.check ? undefined : FIRST_SEARCH_MS)
  screen.line(librarySummary(catalog, args.file ?? folder))
  for (const line of [...catalog.problems, ...catalog.notes]) screen.line(line)
  return broken
}

async function openCatalog(
  options: LibraryRunOptions,
  accountsText: string | undefined,
  url: string,
): Promise<Catalog> {
  const { folder, args, config, screen } = options
  const support = await probeSandbox(config).catch((error: unknown) => {
    if (!args.withoutSandbox) throw error
    screen.step(`${messageOf(error)}; players can reach your files, the accounts and each other's saved games`)
    return undefined
  })
  const choices = await SandboxChoices.open(config.dataFolder, accountsText)
  const sandboxes = support && new Sandboxes({ support, choices, network: args.network })
  const catalog = new Catalog(folder, args, config, sandboxes)
  await showCatalog(catalog, options)
  if (url !== '' && !isOpenToInternet(args))
    screen.line(
      'Note: for friends outside your network, use --public-url instead of NESTRI_PORTAL_URL (docs/proxy.md).',
    )
  screen.line('')
  return catalog
}

async function serve(given: PortalSettings, options: LibraryRunOptions, { stack, signal, log }: App): Promise<void> {
  const { folder, args, config, screen } = options
  const data = stack.use(await openData(config, args.limits['free-disk']))
  const presence = await options.openPresence()
  const { conditions } = presence
  for (const game of await Workspace.recover(config.dataFolder))
    screen.status(`Warning: an installation into ${game} was interrupted. Start it again under Host → Games → Install.`)
  const scanned = await folderState(folder)
  const catalog = await openCatalog(options, await data.people.read(), given.url)
  const { host, internet } = await options.openHost(conditions)
  const moonlight = args.moonlight ? await Moonlight.open({ ...options, conditions, host, internet }) : undefined
  const settings = { ...given, gatewaySecret: moonlight?.secret ?? given.gatewaySecret }
  await Promise.race([(internet ?? host).start(signal), untilAborted(signal)])
  if (signal.aborted) return
  let onChange = (): void => undefined
  const parts = { ...options, host, catalog, scratchFolder: data.scratchFolder, onChange: () => onChange() }
  const scan = scanner(catalog, options, parts.onChange)
  const installs = stack.use(new Installs({ ...parts, scan }))
  const sessions = stack.use(new Sessions({ ...parts, installs, isSwitchingOff: () => signal.aborted }))
  options.onKill(() => {
    sessions.kill()
    host.kill()
  })
  const backend: Backend = {
    ...backendOf(host, internet, catalog, conditions),
    ...hostControls(catalog, scan, parts.onChange),
    installs,
    coverFetches: stack.use(new CoverFetches({ ...parts, scan })),
    games: () => installs.games,
    gatewayAddress: () => moonlight?.address,
    ...storesOf(data),
    diskWarning: watchSpace([config.dataFolder, join(config.dataFolder, 'homes')], signal),
    sessions,
    rooms: () => sessions.rooms,
    uploadedCovers: uploadedCovers(config.dataFolder),
    onChange: (listener) => (onChange = listener),
  }
  const portal = await openPortal({ backend, settings, log }, { screen, catalog, data }, stack)
  sessions.onFiles = (session, files) => void portal.resultFiles.add(session, files, files.content)
  portal.relays.on('rooms', () => sessions.onEncoders(portal.relays.encoders))
  const { metricsPort: port, url } = settings
  if (port !== undefined) stack.use(await openMetricsServer({ port, address: LOOPBACK, registry: portal.registry }))
  await portal.start()
  const ended = Promise.race([host.failed, portal.failed, refusedByRelay(portal, host, args), untilAborted(signal)])
  await Promise.race([ended, untilConnected(portal, options)])
  await stack.use(moonlight)?.start(signal)
  if (signal.aborted) return
  const watch = new FolderWatch({ folder, conditions, isInUse: () => portal.isInUse, scan }, scanned)
  const check = async (): Promise<void> => await watch.check()
  await check()
  if (!catalog.isComplete) void scan()
  const invite = args.service ? undefined : await portal.hostInvite()
  showLinks(screen, host, internet, { invite, url, moonlight: moonlight?.lines })
  for (const note of closedNotes(portal)) screen.status(note)
  presence.ready(servedLibrary(portal, host, internet, url))
  if (url === '') logNewAddresses(screen, host, internet)
  await Promise.race([ended, repeat(() => FOLDER_CHECK_MS, signal, check)])
}

/** A service goes on if its public relay is away. The line is saved once that relay has accepted it. */
async function untilConnected({ relays }: Portal, { args, config }: LibraryRunOptions): Promise<void> {
  const { relay, service } = args
  const connected = once(relays, 'open').then(async () => {
    if (relay !== undefined) await saveLine(await readLine(relay, config.dataFolder), config.dataFolder)
  })
  await (service && relay !== undefined ? Promise.race([connected, once(relays, 'failed')]) : connected)
}

function logNewAddresses(screen: Screen, host: Host, internet: Internet | undefined): void {
  const log = (origin: string): void =>
    screen.status(`the library has a new address, where friends need a new invite: ${origin}/`)
  if (internet !== undefined) return void internet.on('moved', log)
  let [known] = host.plan.origins
  host.on('origins', () => {
    const origin = publicOrigin(host, internet)
    // While the network is away, there is no address to tell.
    if (origin !== known && machineAddresses().length > 0) log((known = origin))
  })
}

/** Opens a portal that reports to the terminal and the audit log. */
async function openPortal(
  options: Pick<PortalOptions, 'backend' | 'settings' | 'log'>,
  { screen, catalog, data }: { screen: Screen; catalog: Catalog; data: LibraryData },
  stack: App['stack'],
): Promise<Portal> {
  const portal = new Portal({
    ...options,
    onAudit: (entry) => {
      const line = eventLine(entry, catalog)
      if (line !== undefined) screen.status(line)
      if (entry.action.startsWith('session-')) open.note()
      data.audit(entry)
    },
    onWarning: ({ message, hint }) => screen.status(`Warning: ${message} ${hint}`),
  })
  // It is closed after the portal, which can then end no more sessions.
  const open = stack.use(await data.openSessions((result) => portal.openRecords(result)))
  return stack.use(portal)
}

function storesOf({
  people,
  results,
  resultStore,
  homes,
  homeJobs,
}: LibraryData): Pick<Backend, keyof Backend & keyof LibraryData> {
  return { people, results, resultStore, homes, homeJobs }
}

function backendOf(
  host: Host,
  internet: Internet | undefined,
  catalog: Catalog,
  conditions: Conditions,
): Omit<Backend, 'games' | 'people' | 'results' | 'homes' | 'sessions' | 'rooms' | 'onChange'> {
  const { remote, lan } = host.input
  return {
    problems: () => [...conditions.all.filter(({ ok }) => !ok).map(({ message }) => message), ...catalog.problems],
    cover: async (game) => await catalog.cover(game),
    capacity: () => CAPACITY,
    relays: () => [host.endpoint],
    ...(lan && { publicUrl: () => publicOrigin(host, internet) }),
    roomPrefix: remote === undefined ? '' : `${remote.home}.`,
    sign: host.sign,
  }
}

/** Returns a function that scans, prints what is new, and never rejects. */
function scanner(
  catalog: Catalog,
  { folder, args, screen }: LibraryRunOptions,
  onChange: () => void,
): () => Promise<void> {
  let isAnnounced = catalog.isComplete
  return async () => {
    for (const line of await catalog.rescan()) screen.status(line)
    if (!isAnnounced) screen.status(librarySummary(catalog, args.file ?? folder))
    isAnnounced = true
    onChange()
  }
}

/** Rejects if a public relay refuses this home, or cannot be reached at the start by somebody who waits for it. */
async function refusedByRelay({ relays }: Portal, { input: { remote } }: Host, { service }: Arguments): Promise<never> {
  let wasOpen = false
  relays.once('open', () => (wasOpen = true))
  return await new Promise((_, reject) => {
    relays.on('failed', (error) => {
      if (remote === undefined) return
      const { origin, home } = remote
      const code = error instanceof RelayRefusal ? error.code : ''
      if (code === 'ERR_PORTAL_TAKEN') reject(new NestriError(code))
      else if (code === 'ERR_TOKEN_KEY') reject(new NestriError('ERR_HOME_KEY', { origin, home }))
      else if (!wasOpen && !service)
        reject(new NestriError('ERR_RELAY_UNREACHABLE', { origin, detail: messageOf(error).slice(0, 200) }))
    })
  })
}
