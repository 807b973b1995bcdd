// SPDX-License-Identifier: Apache-2.0
// The sandbox of one room (docs/sandbox.md): decides its folders, network and limits, and prepares what it stores.

import { realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Arguments } from '@nestri/command-line'
import { HostCopies } from '@nestri/homes'
import type { AdoptedHome } from '@nestri/homes'
import type { NestriRoomSpec } from '@nestri/protocol'
import type { Network } from '@nestri/protocol/library'
import { isWithin, makeFolder } from '@nestri/runtime'
import type { ChildOptions } from '@nestri/runtime'
import { ROOT } from '../config.ts'
import type { LaunchConfig } from '../config.ts'
import { enterCommand, gameAccount, isRoot, sandboxCommand } from './command.ts'
import type { Contents } from './command.ts'
import { homeAliases } from './home-paths.ts'
import { followHostUpdates } from './layer-updates.ts'
import { openLayers, tidyLayers } from './layers.ts'
import type { Layer } from './layers.ts'
import { limitsOf } from './limits.ts'
import { readMounts } from './mount-table.ts'
import { chooseNetwork, desktopSocket } from './network.ts'
import { createNvidiaDevices } from './nvidia-devices.ts'
import { tracePath } from './paths.ts'
import { readPlaces } from './places.ts'
import type { Places } from './places.ts'
import type { SandboxSupport } from './probe.ts'
import { describeShares, programIn, resolveShares, sharesOf } from './shares.ts'
import type { ResolvedShare, Share } from './shares.ts'
import { privateFiles } from './system-files.ts'
import { Trust } from './trust.ts'
import type { Watched } from './watchdog.ts'

/** What the host has decided for a game, or gets by default. */
export interface SandboxPolicy {
  support: SandboxSupport
  network: Network
  /** The limit that the game's file sets. The field's default is meant for clusters. */
  memory: string | number | undefined
  /** As `inUse` of `Trust.markWritable`. */
  files: readonly string[]
}

export interface SandboxOptions extends SandboxPolicy {
  spec: NestriRoomSpec
  home: string
  /** A scratch home has none. */
  identity: AdoptedHome | undefined
  /** Holds the layers of this game for this home. It is outside the home, where the game could tamper with them. */
  layerFolder: string
  /** As for `followHostUpdates`. */
  isInLibrary?: boolean
  /** The folder with the template of Wine prefixes, if the game needs it. */
  wineTemplate?: string | undefined
  limits: Arguments['limits']
  config: LaunchConfig
  signal: AbortSignal
  /** Gets a sentence without a full stop if the game cannot save beside its files. */
  onNotice: (text: string) => void
}

/** Dispose of it after its runner has ended. */
export interface Sandbox extends AsyncDisposable, Watched {
  /** What it sees of the host, for the terminal. */
  summary: string
  network: Network
  /** Sentences without a full stop. */
  warnings: string[]
  /** The runner's settings of these names. */
  commands: { confine: string; confineGame: string }
  isWritable: (path: string) => boolean
  /** Holds what the game writes in its own folder. Missing if it cannot write there. */
  ownLayer: Layer | undefined
  /** Changes the runner's command so that it starts inside. */
  wrap: (runner: ChildOptions, publicAddresses: readonly string[]) => ChildOptions
}

/** @throws {NestriError} ERR_SHARED_FOLDER */
export async function openSandbox(options: SandboxOptions): Promise<Sandbox> {
  const { spec, home, support, config } = options
  const places = readPlaces(config)
  const trust = new Trust(config.dataFolder)
  const wanted = sharesOf(spec, places)
  const resolved = resolveShares(wanted, places, { home: realpathSync(home), writableFolders: trust.writableFolders })
  const written = resolved.filter(({ access }) => access === 'write').map(({ real }) => real)
  for (const folder of written) await trust.markWritable(folder, options.files)
  const shares = await withLayers(resolved, wanted, places, options)
  const stores = [...new Set(shares.flatMap(({ layer }) => layer?.store ?? []))]
  const lonePrograms = shares
    .filter(
      ({ real, layer }) => !layer && shares.some((outer) => outer.access === 'empty' && outer.real === dirname(real)),
    )
    .map(({ real }) => real)
  const cache = join(config.dataFolder, 'sandbox', 'cache')
  await makeFolder(cache, { mode: 0o700 })
  const hidden = [...places.secret, ...(await hiddenPaths(config))]
  const gpuWarnings = spec.gpu.mode === 'none' ? [] : await createNvidiaDevices()
  const limits = limitsOf(options.memory, options.limits)
  const { network, notice } = chooseNetwork(options.network, support, desktopSocket())
  const aliases = aliasesOf(shares, options)
  const account = options.identity?.account ?? gameAccount(config.env)
  const contents = { network, limits, shares, hidden, saved: { home, cache, account, aliases } }
  const changeable = [...trust.writableFolders, ...shares.filter(({ layer }) => layer).map(({ real }) => real)]
  const copies = hostCopiesOf(shares, options)
  const updates = copies && (await followHostUpdates(copies, options))
  return {
    summary: summaryOf(network, wanted, options),
    network,
    warnings: [...gpuWarnings, ...(notice === undefined ? [] : [notice])],
    limits,
    folders: [realpathSync(home), ...written, ...stores],
    reachesDesktop: network === 'host' && !support.hasLandlock,
    // The desktop never gets the host's network, where other sessions would find its abstract socket.
    commands: { confine: enterCommand(limits, 'none'), confineGame: enterCommand(limits, network) },
    isWritable: (path) =>
      tracePath(path, changeable).writable !== undefined || aliases.some((alias) => isWithin(alias, path)),
    ownLayer: wanted.map(({ path }) => shares.find((share) => share.path === path)?.layer).find(Boolean),
    wrap: (runner, publicAddresses) => wrap(runner, { ...contents, publicAddresses }, options),
    [Symbol.asyncDispose]: async () => {
      await updates?.[Symbol.asyncDispose]()
      for (const store of stores) await tidyLayers(store, lonePrograms)
    },
  }
}

/** Also names the fields that open more, because a game rarely says what it could not reach. */
function summaryOf(network: Network, shares: readonly Share[], { isInLibrary }: SandboxOptions): string {
  const seen = ['the system', 'its home', ...describeShares(shares)].join(', ')
  const spec = isInLibrary ? 'spec.room' : 'spec'
  const field = `${isInLibrary ? 'Host → Sandbox or ' : ''}${spec}.sandbox.network`
  const wider = {
    none: `, and ${field} opens the Internet (internet) or also your LAN (host)`,
    internet: `, and ${field}: host opens your LAN and this machine`,
    host: '',
  }
  return `sandbox: network ${network}; the game sees ${seen}. ${spec}.storage.folders adds folders${wider[network]}`
}

function aliasesOf(shares: Contents['shares'], { home, identity, config }: SandboxOptions): string[] {
  // The runner starts in the first, and its variables may name files in the second.
  const isAboveOurs = (path: string): boolean => isWithin(path, process.cwd()) || isWithin(path, config.homeFolder)
  const taken = [home, ROOT, process.execPath, ...shares.flatMap(({ path, real }) => [path, real])]
  return homeAliases(identity?.earlierPaths.filter((path) => !isAboveOurs(path)) ?? [], taken)
}

function hostCopiesOf(shares: Contents['shares'], { limits }: SandboxOptions): HostCopies | undefined {
  const overlays = shares.filter(({ access, layer }) => access === 'layer' && layer)
  const store = overlays[0]?.layer?.store
  if (store === undefined) return undefined
  const [folders, covered] = [overlays.map(({ real }) => real), shares.map(({ real }) => real)]
  return new HostCopies({ store, folders, covered, freeDisk: limits['free-disk'] })
}

function wrap(
  runner: ChildOptions,
  contents: Contents,
  { support, wineTemplate, onNotice }: SandboxOptions,
): ChildOptions {
  const certificateFile = runner.env['NODE_EXTRA_CA_CERTS']
  const program = [runner.command, ...(runner.args ?? [])]
  const { words, layers } = sandboxCommand(support, { ...contents, certificateFile, wineTemplate }, program)
  const [command = '', ...args] = words
  const onStdout = (line: string): void => {
    const folder = layers.get(/^no-layer (.*)/.exec(line)?.[1] ?? '')
    if (folder === undefined) runner.onStdout?.(line)
    else onNotice(noLayerNotice(folder))
  }
  return { ...runner, command, args, onStdout }
}

async function withLayers(
  shares: readonly ResolvedShare[],
  wanted: readonly Share[],
  places: Places,
  { spec, layerFolder, onNotice }: SandboxOptions,
): Promise<Contents['shares']> {
  const layered = wanted
    .flatMap(({ path }) => shares.filter((share) => share.path === path))
    .filter(({ access }) => access === 'layer' || access === 'empty')
  const folders = layered.map(({ real }) => real)
  const layers = await openLayers(layerFolder, folders, programIn(spec, places, folders))
  const mounts = readMounts()
  return shares.map((share) => {
    if (!layered.includes(share)) return share
    // An overlay would hide the file systems that are mounted below the folder.
    const hasMounts =
      share.access === 'layer' && mounts.some(({ point }) => point !== share.real && isWithin(share.real, point))
    if (hasMounts) onNotice(noLayerNotice(share.real))
    return hasMounts ? share : { ...share, layer: layers.get(share.real) }
  })
}

function noLayerNotice(folder: string): string {
  return `the game cannot save beside its files, because the kernel offers no writable layer over ${folder}. If it has to, name that folder in storage.folders with readOnly: false; all players then share those saves`
}

async function hiddenPaths({ homeFolder, dataFolder, runsFolder }: LaunchConfig): Promise<string[]> {
  // For root the game runs as nobody, whom the files' own modes keep out.
  const files = isRoot() ? [] : await privateFiles(['/etc', '/opt'])
  return [homeFolder, dataFolder, runsFolder(), ...files]
}
