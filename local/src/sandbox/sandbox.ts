// SPDX-License-Identifier: Apache-2.0
// The sandbox of one room (docs/sandbox.md): decides its folders, network and limits, and prepares what it stores.

import { readFileSync, realpathSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { Arguments } from '@nestri/cli'
import type { NestriRoomSpec } from '@nestri/protocol'
import type { Network } from '@nestri/protocol/library'
import { makeFolder } from '@nestri/runtime'
import type { ChildOptions } from '@nestri/runtime'
import type { LaunchConfig } from '../config.ts'
import { enterCommand, isRoot, sandboxCommand } from './command.ts'
import type { Contents } from './command.ts'
import { openLayers, tidyLayers } from './layers.ts'
import { limitsOf } from './limits.ts'
import { chooseNetwork, desktopSocket } from './network.ts'
import { createNvidiaDevices } from './nvidia-devices.ts'
import { tracePath } from './paths.ts'
import { readPlaces } from './places.ts'
import type { SandboxSupport } from './probe.ts'
import { describeShares, resolveShares, sharesOf, shareWarnings } from './shares.ts'
import type { ResolvedShare, Share } from './shares.ts'
import { privateFiles } from './system-files.ts'
import { Trust } from './trust.ts'
import type { Watched } from './watchdog.ts'

/** What the host has decided for a game, or gets by default. */
export interface SandboxPolicy {
  support: SandboxSupport
  network: Network
  /** As for `sharesOf`. */
  keepsPersonal: boolean
  /** As `inUse` of `Trust.markWritable`. */
  files: readonly string[]
}

export interface SandboxOptions extends SandboxPolicy {
  spec: NestriRoomSpec
  home: string
  /** Holds the layers of this game for this home. It is outside the home, where the game could tamper with them. */
  layerFolder: string
  limits: Arguments['limits']
  config: LaunchConfig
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
  /** Changes the runner's command so that it starts inside. */
  wrap: (runner: ChildOptions, publicAddresses: readonly string[]) => ChildOptions
}

/** @throws {NestriError} ERR_SHARED_FOLDER */
export async function openSandbox(options: SandboxOptions): Promise<Sandbox> {
  const { spec, home, support, config } = options
  const places = readPlaces(config)
  const trust = new Trust(config.dataFolder)
  const wanted = sharesOf(spec, places, options.keepsPersonal)
  const resolved = resolveShares(wanted, places, { home: realpathSync(home), writableFolders: trust.writableFolders })
  const written = resolved.filter(({ access }) => access === 'write').map(({ real }) => real)
  for (const folder of written) await trust.markWritable(folder, options.files)
  const shares = await withLayers(resolved, wanted, options)
  const stores = [...new Set(shares.flatMap(({ layer }) => layer?.store ?? []))]
  const lonePrograms = shares
    .filter(
      ({ real, layer }) => !layer && shares.some((outer) => outer.access === 'empty' && outer.real === dirname(real)),
    )
    .map(({ real }) => real)
  const cache = join(config.dataFolder, 'sandbox', 'cache')
  await makeFolder(cache, { mode: 0o700 })
  const hidden = await hiddenPaths(config)
  const gpuWarnings = spec.gpu.mode === 'none' ? [] : await createNvidiaDevices()
  const limits = limitsOf(spec, options.limits)
  const { network, notice } = chooseNetwork(options.network, support, desktopSocket())
  const contents = { network, limits, shares, hidden, saved: { home, cache, userName: config.env['USER'] } }
  const changeable = [...trust.writableFolders, ...shares.filter(({ layer }) => layer).map(({ real }) => real)]
  return {
    summary: `sandbox: network ${network}; the game sees ${['the system', 'its home', ...describeShares(wanted)].join(', ')}`,
    network,
    warnings: [...shareWarnings(wanted, places), ...gpuWarnings, ...(notice === undefined ? [] : [notice])],
    limits,
    folders: [realpathSync(home), ...written, ...stores],
    reachesDesktop: network === 'host' && !support.hasLandlock,
    // The desktop never gets the host's network, where other sessions would find its abstract socket.
    commands: { confine: enterCommand(limits, 'none'), confineGame: enterCommand(limits, network) },
    isWritable: (path) => tracePath(path, changeable).writable !== undefined,
    wrap: (runner, publicAddresses) => wrap(runner, { ...contents, publicAddresses }, options),
    [Symbol.asyncDispose]: async () => {
      for (const store of stores) await tidyLayers(store, lonePrograms)
    },
  }
}

function wrap(runner: ChildOptions, contents: Contents, { support, onNotice }: SandboxOptions): ChildOptions {
  const certificateFile = runner.env['NODE_EXTRA_CA_CERTS']
  const program = [runner.command, ...(runner.args ?? [])]
  const { words, layers } = sandboxCommand(support, { ...contents, certificateFile }, program)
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
  { layerFolder, onNotice }: SandboxOptions,
): Promise<Contents['shares']> {
  const layered = wanted
    .flatMap(({ path }) => shares.filter((share) => share.path === path))
    .filter(({ access }) => access === 'layer' || access === 'empty')
  const layers = await openLayers(
    layerFolder,
    layered.map(({ real }) => real),
  )
  const mounts = readFileSync('/proc/self/mounts', 'utf8')
  return shares.map((share) => {
    if (!layered.includes(share)) return share
    // An overlay would hide the file systems that are mounted below the folder.
    const hasMounts = share.access === 'layer' && mounts.includes(` ${share.real.replaceAll(' ', String.raw`\040`)}/`)
    if (hasMounts) onNotice(noLayerNotice(share.real))
    return hasMounts ? share : { ...share, layer: layers.get(share.real) }
  })
}

function noLayerNotice(folder: string): string {
  return `the game cannot save beside its files, because the kernel offers no writable layer over ${folder}. If it has to, name that folder in storage.folders with readOnly: false; all players then share those saves`
}

async function hiddenPaths({ homeFolder, dataFolder, runsFolder, env }: LaunchConfig): Promise<string[]> {
  // For root the game runs as nobody, whom the files' own modes keep out.
  const files = isRoot() ? [] : await privateFiles(['/etc', '/opt'])
  return [homeFolder, dataFolder, runsFolder(), ...(env['NESTRI_TLS_KEY'] ? [env['NESTRI_TLS_KEY']] : []), ...files]
}
