// SPDX-License-Identifier: Apache-2.0
// Installed Steam games, from the manifests in each of Steam's libraries.

import { existsSync, realpathSync } from 'node:fs'
import { readdir } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { filesIn, firstExisting, imagesAmong, readList } from '@nestri/collections'
import type { Found, Scan } from '@nestri/collections'
import { readShortcuts } from './steam-shortcuts.ts'

const FULLY_INSTALLED = 4
const TOOLS = /^(Proton (\d|Experimental|Hotfix|Next|- |\w+ Runtime)|Steam Linux Runtime|Steamworks Common|SteamVR$)/

export async function steam(scan: Scan): Promise<void> {
  const { home } = scan.places
  const [native, flatpak] = scan.installations('steam', 'com.valvesoftware.Steam')
  const roots = [
    [
      native,
      [join(home, '.steam/steam'), join(native.data, 'Steam'), join(home, 'snap/steam/common/.local/share/Steam')],
    ],
    [flatpak, [join(flatpak.data, '../.local/share/Steam'), join(flatpak.data, 'Steam')]],
  ] as const
  for (const [{ command, problem }, candidates] of roots) {
    const root = candidates.find((folder) => existsSync(join(folder, 'steamapps')))
    if (root === undefined) continue
    const accounts = (await readdir(join(root, 'userdata')).catch(() => [])).map((id) =>
      join(root, 'userdata', id, 'config'),
    )
    const ownCover = await gridCovers(accounts)
    const add = (key: string, about: Pick<Found, 'title' | 'cover' | 'target' | 'isExcluded'>): void =>
      void scan.games.push({
        ...about,
        source: 'Steam',
        key,
        problem,
        launcher: 'store',
        command: [...command, `steam://rungameid/${key}`],
      })
    for (const file of await manifestsOf(scan, root)) {
      await scan.attempt(file, async () => {
        const values = parseVdf(await readList(file))
        const [key = '', title = '', flags] = ['appid', 'name', 'stateflags'].map((name) =>
          values.get(`appstate/${name}`),
        )
        if (!/^\d+$/.test(key) || title === '') throw new Error('it needs appid and name')
        if ((Number(flags) & FULLY_INSTALLED) === 0 || TOOLS.test(title)) return
        add(key, { title, cover: ownCover(key) ?? (await coverOf(join(root, 'appcache/librarycache', key))) })
      })
    }
    for (const file of accounts.map((folder) => join(folder, 'shortcuts.vdf'))) {
      const shortcuts = (await scan.attempt(file, async () => await readShortcuts(file))) ?? []
      for (const { appId, gameId, title, shellText, isHidden } of shortcuts)
        add(gameId, { title, cover: ownCover(`${appId}`), target: ['sh', '-c', shellText], isExcluded: isHidden })
    }
  }
}

/** Looks up the upright covers that the user has chosen in Steam. */
async function gridCovers(accounts: readonly string[]): Promise<(appId: string) => string | undefined> {
  const grids = accounts.map((folder) => join(folder, 'grid'))
  const imageOf = imagesAmong((await Promise.all(grids.map(async (grid) => await filesIn(grid)))).flat())
  return (appId) => grids.flatMap((grid) => imageOf(join(grid, `${appId}p`)) ?? [])[0]
}

async function manifestsOf(scan: Scan, root: string): Promise<string[]> {
  const list = join(root, 'steamapps/libraryfolders.vdf')
  const values = (await scan.attempt(list, async () => parseVdf(await readList(list)))) ?? []
  const others = [...values].flatMap(([key, value]) => (/^libraryfolders\/\d+(\/path)?$/.test(key) ? [value] : []))
  const libraries = new Set(
    [root, ...others].filter((folder) => existsSync(folder)).map((folder) => realpathSync(folder)),
  )
  const files = await Promise.all([...libraries].map(async (folder) => await filesIn(join(folder, 'steamapps'))))
  return files.flat().filter((file) => /^appmanifest_\d+\.acf$/.test(basename(file)))
}

async function coverOf(folder: string): Promise<string | undefined> {
  const files = await filesIn(folder, 1)
  return (
    files.find((file) => /^library_(600x900|capsule)\.jpg$/.test(basename(file))) ??
    files.find((file) => /^library_(600x900|capsule)_\w+\.jpg$/.test(basename(file))) ??
    firstExisting([`${folder}_library_600x900.jpg`])
  )
}

/** Valve's KeyValues text, as values by their lower-case path. */
function parseVdf(text: string): Map<string, string> {
  const values = new Map<string, string>()
  const path: string[] = []
  let key: string | undefined
  for (const [token, quoted] of text.matchAll(/"((?:[^"\\]|\\.)*)"|\/\/.*|[{}]|[^\s{}]+/g)) {
    if (token.startsWith('//')) continue
    const word = quoted?.replaceAll(/\\(.)/g, '$1') ?? token
    if (token === '}') path.pop()
    else if (key === undefined) key = word.toLowerCase()
    else {
      if (token === '{') path.push(key)
      else values.set([...path, key].join('/'), word)
      key = undefined
    }
  }
  if (path.length > 0 || key !== undefined) throw new Error('it is incomplete')
  return values
}
