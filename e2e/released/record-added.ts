// SPDX-License-Identifier: Apache-2.0
// A library to which the host has added a folder and a downloaded game, which saves beside its files.

import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { playDiary, TAR_OPTIONS } from './record-household.ts'
import { openLibrary, RECORDED_HOME } from './record-library.ts'

export interface AddedRecord {
  atUnixMs: number
  /** The token of the host's browser. */
  host: string
  /** The id of the added game. */
  game: string
}

export const SAVES_LIMITS: Record<string, number> = { bytes: 2 ** 30, fileBytes: 2 ** 28, files: 100_000 }
const PROGRAM = 'downloads/Tally/start.sh'
const SCRIPT = `#!/bin/sh
mkdir -p ~/.cache
echo "$* score=$(cat score)" >~/.cache/finding
printf I >>score
mv ~/.cache/finding ~/.cache/found
exec xev
`

/** Writes `added/` into `out`. */
export async function recordAdded(out: string): Promise<void> {
  using stack = new DisposableStack()
  mkdirSync(RECORDED_HOME)
  stack.defer(() => rmSync(RECORDED_HOME, { recursive: true }))
  for (const folder of ['games', join(PROGRAM, '..')]) mkdirSync(join(RECORDED_HOME, folder), { recursive: true })
  writeFileSync(join(RECORDED_HOME, PROGRAM), SCRIPT)
  mkdirSync(join(out, 'added'))
  writeFileSync(join(out, 'added/added.json'), JSON.stringify(await addAndPlay()))
  const excluded = ['--exclude=sandbox/cache', '--exclude=*.reserve-?']
  const parts = ['-C', RECORDED_HOME, 'data', 'downloads', 'games']
  execFileSync('tar', [...TAR_OPTIONS, ...excluded, '-czf', join(out, 'added/home.tar.gz'), ...parts])
}

async function addAndPlay(): Promise<AddedRecord> {
  await using library = await openLibrary(RECORDED_HOME)
  const { client, hostInvite } = library
  const { cookie: host } = await client.send('', 'accept-invite', { secret: hostInvite })
  await client.send(host, 'set-saves-limits', SAVES_LIMITS)
  await client.send(host, 'set-folders', { folders: [join(RECORDED_HOME, 'downloads')] })
  const program = { path: join(RECORDED_HOME, PROGRAM), arguments: '--level "two words"' }
  const { game } = await client.send<{ game: string }>(host, 'set-program', program)
  await client.send(host, 'share', { games: [game], isShared: true, groups: ['family'] })
  await playDiary(RECORDED_HOME, host, client, game)
  return { atUnixMs: Date.now(), host, game }
}
