// SPDX-License-Identifier: Apache-2.0
// The host's folders that have a meaning for the sandbox.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isWithin } from '@nestri/runtime'
import type { LaunchConfig } from '../config.ts'
import { readDataPlaces } from './data-places.ts'
import type { DataPlaces } from './data-places.ts'
import { realOrSame } from './paths.ts'

/** Every sandbox sees these, read-only. */
export const SYSTEM: readonly string[] = [
  ...['/usr', '/bin', '/sbin', '/lib', '/lib32', '/lib64', '/libx32', '/etc', '/opt', '/sys', '/var/cache/fontconfig'],
  // Where /opt and /usr/local lead on immutable systems, and where NixOS has programs and drivers.
  ...['/var/opt', '/var/usrlocal', '/nix/store', '/run/current-system', '/run/opengl-driver', '/run/opengl-driver-32'],
]

export interface Places extends DataPlaces {
  /** Where `~/` of a room's folders leads. */
  hostHome: string
  /** Real paths of the data folder and the folders of runs. Nothing in them can be shared. */
  ours: readonly string[]
  /** Real paths of Downloads, Desktop and Documents, also by their names in the user's language. */
  personal: readonly string[]
  /** Where programs are found. */
  path: string
}

/** Reads the places as they are now. */
export function readPlaces({ homeFolder, dataFolder, runsFolder, env, path }: LaunchConfig): Places {
  const runs = runsFolder()
  // The folder of runs may be /tmp, of which only ours are secret.
  const ourRuns = readdirSync(runs).filter((name) => name.startsWith(`nestri-${process.getuid?.()}-`))
  const file = join(env['XDG_CONFIG_HOME'] || join(homeFolder, '.config'), 'user-dirs.dirs')
  const lines = (existsSync(file) ? readFileSync(file, 'utf8') : '').matchAll(
    /^XDG_(?:DOWNLOAD|DESKTOP|DOCUMENTS)_DIR="(.+)"/gm,
  )
  const personal = [
    '$HOME/Downloads',
    '$HOME/Desktop',
    '$HOME/Documents',
    ...[...lines].map(([, folder = '']) => folder),
  ]
  const ours = [dataFolder, ...ourRuns.map((name) => join(runs, name))].map(realOrSame)
  const data = readDataPlaces(dataFolder, [...ours, ...(env['NESTRI_TLS_KEY'] ? [env['NESTRI_TLS_KEY']] : [])])
  return {
    ...data,
    // The host may have linked their own home in the library to their home folder, where the games are.
    secret: data.secret.filter((path) => !isWithin(path, realOrSame(homeFolder))),
    hostHome: homeFolder,
    ours,
    personal: personal.map((folder) => realOrSame(folder.replace('$HOME', () => homeFolder))),
    path: `${path}:/usr/local/games:/usr/games`,
  }
}
