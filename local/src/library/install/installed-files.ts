// SPDX-License-Identifier: Apache-2.0
// Collects what an installer has changed in its scratch home: on drive C:, in the registry, and in the game's folder.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { Folder, readOpaque, REGISTRY_CHANGES, SETUP_FOLDER, WINDOWS_GAMES_FOLDER } from '@nestri/homes'
import { makeFolders, MAX_FILES, mergeTree, nameOf, openBelow } from './merge-tree.ts'
import type { MergeOptions } from './merge-tree.ts'

const MAX_REGISTRY_BYTES = 32 * 2 ** 20
const LOCAL = 'users/[^/]+/(appdata/local|local settings(/application data)?)'
/** On drive C:. Installers keep copies of themselves for a later repair. */
const DISPOSABLE = new RegExp(
  `^(${[
    'windows/(temp|installer|logs|downloaded installations)',
    // Wine compiles these for the session's devices.
    'windows/inf/.*\\.pnf',
    'config\\.msi',
    'te?mp',
    'programdata/package cache',
    'users/[^/]+/temp',
    `${LOCAL}/(temp|package cache|downloaded installations|temporary internet files|microsoft/windows/inetcache)`,
  ].join('|')})$`,
  'i',
)
/** Of a game that the installer has started at its end. */
const CACHE = /\.dxvk-cache$|_(d3d\d+|dxgi)\.log$/i

export interface InstalledOptions extends Pick<MergeOptions, 'freeDisk' | 'signal'> {
  /** The installer's home, and the layer's copy of the game's folder. No process may be using them. */
  home: string
  layer: string
  gameFolder: string
  /** Of the prefix. */
  name: string
}

export interface Installed {
  files: number
  /** The paths in the game's folder that the installer has deleted. */
  removed: string[][]
  /** One text for each of `REGISTRY_CHANGES`. */
  registry: string[]
}

/**
 * Moves the installer's files to their places in `changes`.
 * @throws with a sentence for the host, or the signal's reason
 */
export async function takeInstalled(changes: string, options: InstalledOptions): Promise<Installed> {
  using home = Folder.at(options.home)
  using prefix = openBelow(home, [WINDOWS_GAMES_FOLDER, nameOf(options.name)])
  if (prefix === undefined || prefix.stat('system.reg') !== undefined)
    throw new Error('the installer was stopped before its changes were stored')
  const registry = REGISTRY_CHANGES.map((name) => readRegistry(prefix, name))
  const isSkipped = (path: string): boolean => DISPOSABLE.test(path) || CACHE.test(path)
  using top = Folder.at(changes)
  const installed: Installed = { files: 0, removed: [], registry }
  if (existsSync(options.layer)) {
    using layer = Folder.at(options.layer)
    using game = Folder.at(options.gameFolder)
    installed.removed = await removedBy(layer, game)
    const drive = `${SETUP_FOLDER}/drive_c/`
    installed.files += await mergeTree(layer, top, {
      ...options,
      isSkipped: (path) => (path.startsWith(drive) ? isSkipped(path.slice(drive.length)) : CACHE.test(path)),
    })
  }
  using drive = openBelow(prefix, ['drive_c'])
  if (drive === undefined) return installed
  using target = makeFolders(top, [SETUP_FOLDER, 'drive_c'])
  installed.files += await mergeTree(drive, target, { ...options, isSkipped, foldsCase: true })
  return installed
}

/** Wine itself registers drivers for the session's devices, so such keys do not count. */
export function hasChanges({ files, removed, registry }: Installed): boolean {
  return (
    files > 0 ||
    removed.length > 0 ||
    registry.some((text) => /^\[(?!System\\\\(CurrentControlSet|ControlSet\d+)\\)/im.test(text))
  )
}

/** Latin-1, and empty unless it is a regular file. */
export function readRegistry(folder: Folder, name: string): string {
  const stats = folder.stat(name)
  if (stats?.isFile() !== true) return ''
  if (stats.size > MAX_REGISTRY_BYTES) throw new Error(`its ${name} has more than ${MAX_REGISTRY_BYTES} bytes`)
  return Buffer.concat([...folder.read(name, stats.size)]).toString('latin1')
}

/** Overlayfs marks a deleted entry with a device, and a folder that was deleted and made again as opaque. */
async function removedBy(layer: Folder, game: Folder): Promise<string[][]> {
  const [removed, folders]: [string[][], string[][]] = [[], []]
  const visit = (upper: Folder, lower: Folder, parents: string[]): void => {
    for (const name of upper.list(MAX_FILES)) {
      const [path, own] = [[...parents, name], lower.stat(name)]
      if (own === undefined) continue
      using inner = openBelow(upper, [name])
      if (inner === undefined ? upper.stat(name)?.isCharacterDevice() : !own.isDirectory()) removed.push(path)
      else if (inner !== undefined) {
        folders.push(path)
        using below = lower.open(name)
        visit(inner, below, path)
      }
    }
  }
  visit(layer, game, [])
  if (folders.length === 0) return removed
  const areOpaque = await readOpaque(
    layer,
    folders.map((path) => join(...path)),
  )
  return [...removed, ...folders.filter((_, at) => areOpaque[at])]
}
