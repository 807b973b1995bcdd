// SPDX-License-Identifier: Apache-2.0
// Installed Lutris games, from its database.

import { existsSync } from 'node:fs'
import { copyFile, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { firstExisting } from '@nestri/collections'
import type { Scan } from '@nestri/collections'

export async function lutris(scan: Scan): Promise<void> {
  for (const { data, cache, command, problem } of scan.installations('lutris', 'net.lutris.Lutris')) {
    const file = join(data, 'lutris/pga.db')
    for (const { id, name, slug, runner, hidden } of (await scan.attempt(
      file,
      async () => await installedRows(file),
    )) ?? []) {
      if (runner === 'steam') continue
      const stem = basename(String(slug))
      scan.games.push({
        source: 'Lutris',
        // SQLite gives the id of a deleted game to the next one, which must not be shared in its place.
        key: `${Number(id)} ${stem}`,
        title: typeof name === 'string' && name !== '' ? name : stem,
        launcher: 'store',
        problem,
        isExcluded: hidden === 1,
        command: [...command, `lutris:rungameid/${Number(id)}`],
        cover: firstExisting(
          [data, cache].flatMap((folder) =>
            ['jpg', 'png'].map((type) => join(folder, `lutris/coverart/${stem}.${type}`)),
          ),
        ),
      })
    }
  }
}

/** From a copy, so that a running Lutris never finds its database locked. */
async function installedRows(file: string): Promise<Record<string, unknown>[]> {
  const { DatabaseSync } = await import('node:sqlite')
  await using folder = await mkdtempDisposable(join(tmpdir(), 'lutris-'))
  const copy = join(folder.path, 'pga.db')
  for (const suffix of ['', '-wal']) if (existsSync(file + suffix)) await copyFile(file + suffix, copy + suffix)
  using database = new DatabaseSync(copy)
  // Older versions have the column `hidden`, and newer ones a category.
  const hasCategories =
    database.prepare("SELECT 1 FROM sqlite_master WHERE name = 'games_categories'").get() !== undefined
  const query =
    "SELECT game_id FROM games_categories JOIN categories ON categories.id = category_id WHERE name = '.hidden'"
  const hidden = new Set(
    hasCategories
      ? database
          .prepare(query)
          .all()
          .map((row) => row['game_id'])
      : [],
  )
  const rows = database.prepare('SELECT * FROM games WHERE installed = 1').all()
  return rows.map((row) => (hidden.has(row['id']) ? { ...row, hidden: 1 } : row))
}
