// SPDX-License-Identifier: Apache-2.0
// Installed games of Heroic's stores, from its caches.

import { createHash } from 'node:crypto'
import { basename, isAbsolute, join } from 'node:path'
import { unescape } from 'node:querystring'
import { firstExisting, readList } from '@nestri/collections'
import type { Found, Scan } from '@nestri/collections'
import * as v from 'valibot'
import type { Installed } from './pc-games.ts'

/** By Heroic's name for a store: the list of owned games, and that of installed ones. */
const STORES = {
  legendary: ['store_cache/legendary_library.json', 'legendaryConfig/legendary/installed.json'],
  gog: ['store_cache/gog_library.json', 'gog_store/installed.json'],
  nile: ['store_cache/nile_library.json', 'nile_config/nile/installed.json'],
  zoom: ['store_cache/zoom_library.json', 'zoom_store/installed.json'],
  sideload: ['sideload_apps/library.json', 'sideload_apps/installed.json'],
} as const

const entries = v.optional(v.array(v.unknown()), [])
const library = v.object({ library: entries, games: entries })
const game = v.object({
  app_name: v.string(),
  title: v.string(),
  art_square: v.nullish(v.string(), ''),
  description: v.fallback(v.string(), ''),
  is_installed: v.optional(v.boolean()),
  install: v.nullish(v.object({ is_dlc: v.nullish(v.boolean()) })),
})
/** Amazon's, GOG's and Epic's form. */
const installedIds = v.union([
  v.pipe(
    v.array(v.object({ id: v.string() })),
    v.mapItems(({ id }) => id),
  ),
  v.pipe(
    v.object({ installed: v.array(v.object({ appName: v.string() })) }),
    v.transform(({ installed }) => installed.map(({ appName }) => appName)),
  ),
  v.pipe(
    v.record(v.string(), v.unknown()),
    v.transform((games) => Object.keys(games)),
  ),
])
const gogFolders = v.fallback(
  v.object({ installed: v.array(v.object({ appName: v.string(), install_path: v.fallback(v.string(), '') })) }),
  { installed: [] },
)
/** Epic's games that another store installs, each with its platform. */
const thirdPartyGames = v.array(v.tuple([v.string()]))
const settings = v.object({
  games: v.optional(v.object({ hidden: v.optional(v.array(v.object({ appName: v.string() }))) })),
})

/** Adds the games as Heroic starts them, and returns the folders of those from GOG, which need no store. */
export async function heroic(scan: Scan): Promise<Installed[]> {
  const ofGog: Installed[] = []
  const read = async <T>(file: string, schema: v.GenericSchema<unknown, T>): Promise<T | undefined> =>
    await scan.attempt(file, async () => v.parse(schema, JSON.parse(await readList(file))))
  for (const { config, command, problem } of scan.installations('heroic', 'com.heroicgameslauncher.hgl')) {
    const folder = join(config, 'heroic')
    const thirdParty =
      (await read(join(folder, 'legendaryConfig/legendary/third-party-installed.json'), thirdPartyGames))?.flat() ?? []
    const hidden = (await read(join(folder, 'store/config.json'), settings))?.games?.hidden ?? []
    for (const [store, [ownedFile, installedFile]] of Object.entries(STORES)) {
      const file = join(folder, ownedFile)
      const installed = await read(join(folder, installedFile), installedIds)
      const folders = store === 'gog' && installed ? await read(join(folder, installedFile), gogFolders) : undefined
      const add = (entry: unknown): void => {
        const { app_name: app, title, art_square: art, description, is_installed, install } = v.parse(game, entry)
        const isInstalled = thirdParty.includes(app) || (installed?.includes(app) ?? is_installed)
        if (!isInstalled || install?.is_dlc === true || app === 'gog-redist') return
        const key = `${store}/${encodeURIComponent(app)}`
        const found: Found = {
          source: 'Heroic',
          key,
          title,
          launcher: 'store',
          description,
          problem,
          isExcluded: hidden.some(({ appName }) => appName === app),
          cover: coverOf(folder, app, art),
          // Heroic then shows no store, and ends with the game.
          command: [...command, '--no-gui', `heroic://launch/${key}`],
        }
        scan.games.push(found)
        const path = folders?.installed.find(({ appName }) => appName === app)?.install_path ?? ''
        if (isAbsolute(path)) ofGog.push({ found, path })
      }
      const owned = Object.values((await read(file, library)) ?? {}).flat()
      for (const [i, entry] of owned.entries()) await scan.attempt(file, () => add(entry), `entry ${i + 1}`)
    }
  }
  return ofGog
}

function coverOf(folder: string, app: string, art: string): string | undefined {
  const own = /^(?:file:\/\/)?(\/.*)/.exec(art)?.[1]
  return firstExisting([
    ...(own === undefined ? [] : [own, unescape(own)]),
    ...[`${art}?h=400&resize=1&w=300`, art].map((url) =>
      join(folder, 'images-cache', createHash('sha256').update(url).digest('hex')),
    ),
    ...['jpg', 'png'].map((type) => join(folder, 'icons', `${basename(app)}.${type}`)),
  ])
}
