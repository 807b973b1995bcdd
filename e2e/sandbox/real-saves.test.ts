// SPDX-License-Identifier: Apache-2.0
// Real Wine and real SQLite in the libraries of ordinary users: their saves survive going back, and moving elsewhere.

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { test } from 'node:test'
import { LONG } from '../support/index.ts'
import { installPackages } from '../support/real-games.ts'
import { enterTestMachine, HostUser, ORDINARY_UID } from './support/machine.ts'
import { Player } from './support/player.ts'

// The test's own network reaches no mirror.
if (LONG) await installPackages(['sqlite3', 'wine', 'wine64'])
const skip = LONG ? enterTestMachine(import.meta.url) : 'Wine is installed for npm run verify:long'

const WINE = 'export WINEDEBUG=-all WINEDLLOVERRIDES="mscoree,mshtml="; cd;'
const OWN_PREFIX = `${WINE} mkdir -p prefixes; export WINEPREFIX=~/prefixes/kart;`
/** Adds a word to a Windows game's save, and prints all its words. */
const wineSaves = (word: string): string =>
  String.raw`wine cmd /c 'echo ${word}>>%APPDATA%\slot.sav& type %APPDATA%\slot.sav' 2>/dev/null | tr -d '\r' | xargs; wineserver -w`
/** Leaves the database open, so that the game dies of SIGTERM and its journal stays. */
const keepOpen = (file: string, sql: string): string =>
  `(echo "pragma journal_mode = wal; ${sql}"; echo '.shell touch /tmp/done'; sleep 900) | sqlite3 ${file} >/dev/null &
  until [ -e /tmp/done ]; do sleep 0.1; done`

test('play, back up, restore under another user and path, go back, and play on', { skip }, async () => {
  await using first = new HostUser()
  await using second = new HostUser(ORDINARY_UID + 1)
  // The game reaches its world by an absolute path in its settings, and then by an absolute link.
  const session = (day: string): string => `${WINE} ${wineSaves(day)}
    [ -e world ] || { mkdir -p world/1; ln -s ~/world/1 world/last; echo ~/world/last/db >world/settings; }
    ${keepOpen('$(cat world/settings)', `create table if not exists days(day); insert into days values ('${day}');`)}
    sqlite3 world/1/db 'pragma integrity_check; select day from days' | xargs`
  const before = await Player.asHost(first, { env: { USER: 'first' } })
  await before.play(session('mon'))
  assert.equal(await before.play(session('tue')), 'mon tue\nok mon tue')
  await first.nestri('backup', `${first.home}/all.tar.gz`)
  await before.stopLibrary()

  await second.nestri('restore', second.put('all.tar.gz', readFileSync(`${first.home}/all.tar.gz`)))
  const after = await Player.asHost(second, { env: { USER: 'nestri' } })
  const { undo } = await after.goBack()
  assert.equal(await after.play(session('wed')), 'mon wed\nok mon wed')
  await after.goBack(undo ?? assert.fail('there is no undo'))
  assert.equal(await after.play(session('thu')), 'mon tue thu\nok mon tue thu')
})

test('a Wine game finds its save in a library that another user runs', { skip }, async () => {
  await using first = new HostUser()
  await using second = new HostUser(ORDINARY_UID + 1)
  const from = await Player.asHost(first, { env: { USER: 'first' } })
  // Downloads of earlier releases have no record.
  await from.play(`${OWN_PREFIX} ${wineSaves('mon')}; rm -f .nestri-identity`)
  const to = await Player.asHost(second, { env: { USER: 'nestri' } })
  await to.play(`${OWN_PREFIX} ${wineSaves('other')}`)
  await to.upload(await from.download())
  assert.equal(await to.play(`${OWN_PREFIX} ${wineSaves('tue')}`), 'mon tue')
  // An upload replaces the record, but may leave a large prefix alone.
  second.put(`${to.home}/.nestri-identity`, JSON.stringify({ user: 'third', account: 'third', paths: [] }))
  assert.equal(await to.play(`${OWN_PREFIX} ${wineSaves('wed')}`), 'mon tue wed')
})

test('going back to before the first Wine game leaves Wine working', { skip }, async () => {
  await using user = new HostUser()
  const player = await Player.asHost(user)
  const line = String.raw`${OWN_PREFIX} echo 'WScript.Echo TypeName(CreateObject("Scripting.Dictionary"))' >/tmp/a.vbs
    wine cscript //nologo 'Z:\tmp\a.vbs' 2>/dev/null; wineserver -w`
  const before = await player.play(line)
  assert.match(before, /Dictionary|Object/)
  await player.goBack()
  assert.equal(await player.play(line), before)
})

test('going back does not damage a large SQLite save', { skip }, async () => {
  await using user = new HostUser()
  const player = await Player.asHost(user)
  const add = (count: number): string =>
    `insert into blocks select random(), randomblob(3000) from generate_series(1, ${count});`
  const check = "sqlite3 ~/world.db 'pragma quick_check(1); select count(*) from blocks'"
  await player.play(
    keepOpen(
      '~/world.db',
      `create table blocks(place unique, data); ${add(36_000)} pragma wal_checkpoint(truncate); ${add(50)}`,
    ),
  )
  await player.play(`sqlite3 ~/world.db "${add(1_500)}"`)
  const { notes, undo } = await player.goBack()
  assert.equal(await player.play(check), 'ok\n37550')
  assert.notDeepEqual(notes, [])
  await player.goBack(undo)
  assert.equal(await player.play(check), 'ok\n37550')
})

test("an upload that does not fit leaves room for other people's saves", { skip }, async () => {
  await using user = new HostUser()
  user.mountDisk('.local', '200m')
  const player = await Player.asHost(user)
  await player.library.invite('ada')
  await player.begin('cd; (until [ -e go ]; do sleep 0.1; done; head -c 100000 /dev/zero >save; touch result) &')
  await assert.rejects(new Player(user, player.library, 'ada').upload(randomBytes(220 * 2 ** 20)), /upload-saves: /)
  user.put(`${player.home}/go`, '')
  await user.takeResult(player.library.launcher, 'host')
  assert.equal(user.sh(`wc -c <${player.home}/save`), '100000')
})
