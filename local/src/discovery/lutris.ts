// SPDX-License-Identifier: Apache-2.0
// Installed Lutris games, from its database.

import { existsSync } from 'node:fs'
import { copyFile, mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { firstExisting } from './files.ts'
import type { Scan } from './scan.ts'

export async function lutris(scan: Scan): Promise<void> {
  for (const { data, cache, command } of scan.installations('lutris', 'net.lutris.Lutris')) {
    const file = join(data, 'lutris/pga.db')
    for (const { id, name, slug, runner } of (await scan.attempt(file, async () => await installedRows(file))) ?? []) {
      if (runner === 'steam') continue
      const stem = basename(String(slug))
      scan.games.push({
        source: 'Lutris',
        // SQLite gives the id of a deleted game to the next one, which must not be shared in its place.
        key: `${Number(id)} ${stem}`,
        title: typeof name === 'string' && name !== '' ? name : stem,
        launcher: 'store',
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
  return database.prepare('SELECT * FROM games WHERE installed = 1').all()
}
