// SPDX-License-Identifier: Apache-2.0
// Installed games of Heroic's stores, from its caches.

import { createHash } from 'node:crypto'
import { join } from 'node:path'
import * as v from 'valibot'
import { firstExisting, readUtf8 } from './files.ts'
import type { Scan } from './scan.ts'

/** By Heroic's name for a store: the list of owned games, and that of installed ones. */
const STORES = {
  legendary: ['store_cache/legendary_library.json', 'legendaryConfig/legendary/installed.json'],
  gog: ['store_cache/gog_library.json', 'gog_store/installed.json'],
  nile: ['store_cache/nile_library.json', 'nile_config/nile/installed.json'],
  sideload: ['sideload_apps/library.json', 'sideload_apps/installed.json'],
} as const

const entries = v.optional(v.array(v.unknown()), [])
const library = v.object({ library: entries, games: entries })
const game = v.object({
  app_name: v.string(),
  title: v.string(),
  art_square: v.nullish(v.string(), ''),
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

export async function heroic(scan: Scan): Promise<void> {
  const read = async <T>(file: string, schema: v.GenericSchema<unknown, T>): Promise<T | undefined> =>
    await scan.attempt(file, async () => v.parse(schema, JSON.parse(await readUtf8(file))))
  for (const { config, command } of scan.installations('heroic', 'com.heroicgameslauncher.hgl')) {
    const folder = join(config, 'heroic')
    for (const [store, [ownedFile, installedFile]] of Object.entries(STORES)) {
      const file = join(folder, ownedFile)
      const installed = await read(join(folder, installedFile), installedIds)
      const add = (entry: unknown): void => {
        const { app_name: app, title, art_square: art, is_installed, install } = v.parse(game, entry)
        if (!(installed?.includes(app) ?? is_installed) || install?.is_dlc === true || app === 'gog-redist') return
        const covers = [`${art}?h=400&resize=1&w=300`, art].map((url) =>
          join(folder, 'images-cache', createHash('sha256').update(url).digest('hex')),
        )
        const key = `${store}/${encodeURIComponent(app)}`
        scan.games.push({
          source: 'Heroic',
          key,
          title,
          launcher: 'store',
          cover: firstExisting(covers),
          command: [...command, `heroic://launch/${key}`],
        })
      }
      const owned = Object.values((await read(file, library)) ?? {}).flat()
      for (const [i, entry] of owned.entries()) await scan.attempt(file, () => add(entry), `entry ${i + 1}`)
    }
  }
}
