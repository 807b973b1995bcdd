// SPDX-License-Identifier: Apache-2.0
// Installed Steam games, from the manifests in each of Steam's libraries.

import { existsSync, realpathSync } from 'node:fs'
import { basename, join } from 'node:path'
import { filesIn, firstExisting, readUtf8 } from './files.ts'
import type { Scan } from './scan.ts'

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
  for (const [{ command }, candidates] of roots) {
    const root = candidates.find((folder) => existsSync(join(folder, 'steamapps')))
    if (root === undefined) continue
    for (const file of await manifestsOf(scan, root)) {
      await scan.attempt(file, async () => {
        const values = parseVdf(await readUtf8(file))
        const [key = '', title = '', flags] = ['appid', 'name', 'stateflags'].map((name) =>
          values.get(`appstate/${name}`),
        )
        if (!/^\d+$/.test(key) || title === '') throw new Error('it needs appid and name')
        if ((Number(flags) & FULLY_INSTALLED) === 0 || TOOLS.test(title)) return
        const cover = await coverOf(join(root, 'appcache/librarycache', key))
        scan.games.push({
          source: 'Steam',
          key,
          title,
          cover,
          launcher: 'store',
          command: [...command, `steam://rungameid/${key}`],
        })
      })
    }
  }
}

async function manifestsOf(scan: Scan, root: string): Promise<string[]> {
  const list = join(root, 'steamapps/libraryfolders.vdf')
  const values = (await scan.attempt(list, async () => parseVdf(await readUtf8(list)))) ?? []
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
