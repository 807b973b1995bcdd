// SPDX-License-Identifier: Apache-2.0
// `nestri backup` and `nestri restore` as commands, on the data folder of a release.

import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { gunzipSync, gzipSync } from 'node:zlib'
import type { Accounts } from '@nestri/portal'
import { copyHome, runHomeJob } from '@nestri/homes'
import { partsOf } from '../src/backup/contents.ts'
import { watchHomes } from '../src/backup/homes-in-use.ts'
import { makeSavesWhole } from '../src/backup/whole-saves.ts'
import { ROOT } from '../src/config.ts'
import { homePlaces, openHome } from '../src/room/home.ts'
import { open, PATH, skip } from './backup.support.ts'

const killAfterMoving = (part: string) => `const fs = require('node:fs/promises')
  const { rename } = fs
  fs.rename = async (from, to) => {
    await rename(from, to)
    if (String(from).endsWith('${part}')) process.kill(process.pid, 'SIGKILL')
  }`

test("restores every file, odd names, links and overlayfs's markers, and leaves out what can be made again", () => {
  using it = open()
  it.sh(`cd old/nestri; mkdir -p layers/ada/doom/files/work; mknod layers/ada/doom/files/deleted c 0 0
    setfattr -n user.overlay.opaque -v y layers/ada/doom/files/work
    mkdir -p copies/ada; echo {} >copies/ada/history.json
    mkdir -p homes/ada/a/Cache homes/ada/a/.cache; touch homes/ada/a/Cache/save homes/ada/a/.cache/save
    cd homes/ada; ln -s /etc outside; touch -- --help game.lock "$(printf 'a\\nb\\351')"; chmod 700 game.lock`)
  const expected = it.contents('old/nestri')
  it.sh(`cd old/nestri; for part in programs sandbox/cache library/scratch library/result-files layers/ada/doom/work homes/ada/.cache homes/ada/a/b/shadercache; do mkdir -p $part; touch $part/x; done
    touch library/people.json.reserve-1 homes/ada.lock; mv homes ../../disk; ln -s ../../disk homes`)
  assert.match(it.nestri('old', 'backup b.tar.gz'), /^0 Backed up/)
  assert.equal(it.sh('stat -c %a b.tar.gz'), '600\n')
  assert.match(it.nestri('new', 'restore b.tar.gz'), /^0 Restored .* Accounts: [1-9]/)
  assert.equal(it.contents('new/nestri'), expected)
  assert.equal(it.sh('getfattr --only-values -n user.overlay.opaque new/nestri/layers/ada/doom/files/work'), 'y')
})

test('a damaged, newer or foreign backup is refused with the reason, and changes nothing', () => {
  using it = open()
  it.nestri('old', 'backup good')
  const good = readFileSync(join(it.path, 'good'))
  const edited = (from: RegExp, to: string) =>
    gzipSync(Buffer.from(gunzipSync(good).toString('latin1').replace(from, to), 'latin1'))
  it.sh(`tar czf foreign old; mkdir homes; ln -s /etc homes/ada; tar czf linked -V 'nestri backup format 1' homes`)
  const before = it.contents('old/nestri')
  for (const [bytes, reason] of [
    [good.subarray(0, -4), /damaged or incomplete/],
    [good.subarray(0, 100_000), /damaged or incomplete/],
    [good.map((byte, at) => (at === 150_000 ? byte ^ 1 : byte)), /damaged or incomplete/],
    [Buffer.alloc(0), /damaged/],
    [Buffer.from('some text'), /not a .tar.gz/],
    [readFileSync(join(it.path, 'foreign')), /nestri backup has not written it/],
    [readFileSync(join(it.path, 'linked')), /homes\/ada is a link/],
    [edited(/backup format 1/, 'backup format 2'), /a newer release has written it \(format 2\)/],
    [edited(/(?<="version": ?)1/g, '2'), /people.json.*a newer release/],
  ] as const) {
    writeFileSync(join(it.path, 'bad'), bytes)
    const output = it.nestri('old', 'restore bad --replace')
    assert.match(output, /^1 bad was not restored: .* Nothing was changed.\n$/)
    assert.match(output, reason)
    assert.equal(it.contents('old/nestri'), before)
  }
})

test('existing data is replaced only with --replace while no game runs, and is kept aside', async () => {
  using it = open()
  it.nestri('old', 'backup b')
  it.sh('cd old/nestri; echo later >homes/ada/save; mkdir -p sandbox/writable; touch sandbox/writable/later')
  const before = it.contents('old/nestri')
  assert.match(it.nestri('old', 'restore b'), /^1 .*--replace moves them aside/)
  {
    const dataFolder = join(it.path, 'old/nestri')
    await using _home = await openHome({
      name: 'ada',
      room: 'doom',
      dataFolder,
      path: PATH,
      signal: new AbortController().signal,
      onWait: assert.fail,
    })
    assert.match(it.nestri('old', 'restore b --replace'), /^1 .*a room is using/)
  }
  assert.match(
    it.nestri('old', 'restore - --replace', ['sh', '-c', 'cat b | "$@"', 'sh']),
    /^0 Restored.*before-restore-/s,
  )
  assert.equal(it.contents('old/nestri/before-restore-*'), before)
  assert.equal(it.sh('cd old/nestri; stat -c %s homes/ada/save; ls sandbox/writable'), '300000\nlater\n')
})

test('a restore readmits nobody and opens no network or link, also if it is repeated after a power cut', () => {
  using it = open()
  const file = (name: string) => join(it.path, 'old/nestri', name)
  const read = (name: string) => JSON.parse(readFileSync(file(name), 'utf8')) as Accounts
  const write = (name: string, value: object) => writeFileSync(file(name), JSON.stringify(value))
  const choices = (networks: object) => ({ version: 1, sharedEarlier: [], networks: Object.entries(networks) })
  it.sh('cd old/nestri; mkdir -p links public-relay/keys; cd public-relay/keys; echo 1 >own.json; echo 2 >site.json')
  write('links/doom.json', { links: ['revoked'] })
  write('library/sandbox.json', { ...choices({ a: 'host', b: 'none', c: 'host' }), sharedEarlier: ['hidden since'] })
  it.nestri('old', 'backup b')
  const then = read('library/people.json')
  const [host, removed = assert.fail()] = then.people
  write('library/people.json', { ...then, people: [host], retired: [removed.handle], shared: {} })
  write('links/doom.json', { links: [] })
  write('library/sandbox.json', choices({ a: 'internet', b: 'host' }))
  it.sh('rm old/nestri/public-relay/keys/site.json')
  writeFileSync(join(it.path, 'kill.cjs'), killAfterMoving('library/people.json'))
  assert.match(it.nestri('old', 'restore b --replace', ['NODE_OPTIONS=--require=./kill.cjs']), /^null /)
  assert.ok(!existsSync(file('library/people.json')))
  assert.match(it.nestri('old', 'restore b --replace'), new RegExp(`^0 .*still removed: ${removed.name}`, 's'))
  const { people, shared, hidden } = read('library/people.json')
  assert.deepEqual([people.flatMap(({ devices }) => devices), shared, hidden], [host?.devices, {}, then.shared])
  assert.deepEqual(read('library/sandbox.json'), choices({ a: 'internet', b: 'none' }))
  assert.deepEqual(read('links/doom.json'), { links: [] })
  assert.equal(it.sh('ls old/nestri/public-relay/keys'), 'own.json\n')
})

test('a backup names a home in use, and its restore gives the save from before the session', async () => {
  using it = open()
  const [dataFolder, { signal }] = [join(it.path, 'old/nestri'), new AbortController()]
  const take = async (name: string) =>
    await openHome({ name, room: 'ada-kart', dataFolder, path: PATH, signal, onWait: assert.fail })
  it.sh('cd old/nestri/homes/ada; mkdir .kart; echo whole >.kart/save')
  {
    await using _home = await take('ada')
    await copyHome(homePlaces(dataFolder, 'ada'), { game: 'kart', room: 'ada-kart' }, signal)
    it.sh('cd old/nestri/homes/ada; echo half >.kart/save; touch .kart/save.part')
    assert.match(it.nestri('old', 'backup b'), /^2 .*In use.*: homes\/ada\.\n$/s)
    it.sh(`echo '{"games":{"kart":{"system":"Game Boy","isSandboxed":true}}}' >old/nestri/library/found.json`)
    await using _withoutCopy = await take('bob')
    assert.match(it.nestri('old', 'backup both'), /^2 /)
  }
  assert.match(it.nestri('old', 'backup later'), /^0 /)
  assert.match(it.nestri('new', 'restore b --check'), /homes\/ada was in use/)
  assert.match(it.nestri('new', 'restore b'), /^0 .*homes\/ada was in use .* from before that session/s)
  const save = () => it.sh('cd new/nestri/homes/ada/.kart; ls; cat save')
  assert.equal(save(), 'save\nwhole\n')
  const places = homePlaces(join(it.path, 'new/nestri'), 'ada')
  const { copies, lastChange } = await runHomeJob(places, { kind: 'read' }, '', signal)
  assert.equal(lastChange?.kind, 'backup')
  await runHomeJob(places, { kind: 'restore', copy: copies[0]?.id ?? '' }, '', signal)
  assert.equal(save(), 'save\nsave.part\nhalf\n')
  assert.match(it.nestri('other', 'restore both'), /^2 .*homes\/bob was in use .* may hold half a save/s)
  assert.equal(it.sh('cat other/nestri/homes/ada/.kart/save'), 'half\n', "RetroArch's saves are always whole")
})

test('a ROM that starts during a backup does not hide the session before it', async () => {
  using it = open()
  const [dataFolder, { signal }] = [join(it.path, 'old/nestri'), new AbortController()]
  it.sh(`echo '{"games":{"rom":{"system":"Game Boy","isSandboxed":true}}}' >old/nestri/library/found.json`)
  const usesSince = await watchHomes(await partsOf(dataFolder), { folder: dataFolder, path: PATH })
  it.sh('cd old/nestri/homes/ada; mkdir .kart; echo whole >.kart/save')
  await using _home = await openHome({ name: 'ada', room: 'r', dataFolder, path: PATH, signal, onWait: assert.fail })
  await copyHome(homePlaces(dataFolder, 'ada'), { game: 'rom', room: 'r' }, signal)
  // The backup has read the home while the earlier game was saving.
  it.sh('echo half >old/nestri/homes/ada/.kart/save')
  const targets = [{ path: '', folder: dataFolder, staging: dataFolder, asidePrefix: '' }] as const
  await makeSavesWhole(targets, await usesSince(), { limits: undefined, signal })
  assert.equal(it.sh('cat old/nestri/homes/ada/.kart/save'), 'whole\n')
})

test('an earlier backup is kept if it has a home that is gone, as when a disk is not mounted', () => {
  using it = open()
  for (const _ of [1, 2]) assert.match(it.nestri('old', 'backup b'), /^0 /)
  it.sh('cp b good; rm -r old/nestri/homes/ada')
  assert.match(it.nestri('old', 'backup b'), /^2 .*\nhomes\/ada: gone since the earlier backup, which is kept as/s)
  assert.equal(it.sh('cmp kept-*-b good; tar tf b | grep -c homes/ada || true'), '0\n')
})

test('every kind of name, owner and time is counted, and a backup through a pipe passes the check', { skip }, () => {
  using it = open()
  it.sh(String.raw`cd old/nestri/homes; odd=$(printf 'a b\\c\n\303\251'); mkdir "$odd"; touch "$odd/tar: x" stray; ln -s stray link
    touch -d @-5 ada/early; touch -d @99999999999 ada/late; chown 4000000000:70000 ada/late; mknod ada/device c 1 3`)
  assert.match(it.nestri('old', 'backup -', ['sh', '-c', '"$@" | cat >b', 'sh']), /^0 Backed up(?!.*Warning)/s)
  assert.match(it.nestri('new', 'restore - --check', ['sh', '-c', 'cat b | "$@"', 'sh']), /^0 - is whole/)
})

test('damaged accounts do not overwrite a good backup', () => {
  using it = open()
  it.sh('echo good >b; : >old/nestri/library/people.json')
  assert.match(it.nestri('old', 'backup b'), /^1 No backup was written: .*people.json/)
  assert.equal(it.sh('cat b'), 'good\n')
})

test('a file that a game has made unreadable is named, and the rest is backed up', { skip }, () => {
  using it = open()
  it.sh('echo x >old/nestri/homes/ada/hidden; chmod 0 old/nestri/homes/ada/hidden')
  const output = it.nestri('old', 'backup b', ['setpriv', '--bounding-set=-all', '--inh-caps=-all'])
  assert.match(output, /^2 Backed up.*homes\/ada\/hidden: .*Permission denied/s)
  assert.match(it.nestri('new', 'restore b'), /^0 .*homes\/ada is incomplete/s)
})

test('saves that have become unreadable keep the earlier backup once, and fail the check', { skip }, () => {
  using it = open()
  const backUp = () => it.nestri('old', 'backup b', ['setpriv', '--bounding-set=-all', '--inh-caps=-all'])
  it.sh('cd old/nestri/homes/ada; mkdir "saves: all"; echo x >"saves: all/one"')
  assert.match(backUp(), /^0 /)
  it.sh('cp b good; chmod 0 old/nestri/homes/ada/saves*')
  assert.match(backUp(), /^2 .*homes\/ada: partly unreadable since the earlier backup, which is kept/s)
  assert.match(backUp(), /^2 /)
  assert.equal(it.sh('cmp kept-*-b good; ls -d kept-* | wc -l'), '1\n')
  assert.match(it.nestri('new', 'restore b --check'), /^2 b can be restored only in part.*homes\/ada is incomplete/s)
})

test('after a restore is killed between two moves, nothing starts or is backed up until it is repeated', () => {
  using it = open()
  it.nestri('old', 'backup b')
  const before = it.contents('old/nestri/homes')
  writeFileSync(join(it.path, 'kill.cjs'), killAfterMoving('homes/ada'))
  assert.match(it.nestri('old', 'restore b --replace', ['NODE_OPTIONS=--require=./kill.cjs']), /^null /)
  assert.equal(it.sh('ls old/nestri/homes | grep -cx ada || true; cp b good; head -c 999 b >cut'), '0\n')
  assert.match(it.nestri('old', 'restore cut --replace'), /^1 /)
  assert.match(it.nestri('old', 'backup b'), /^1 .*is unfinished/)
  const env = { PATH, XDG_DATA_HOME: join(it.path, 'old') }
  const args = ['--conditions=source', `${ROOT}local/src/main.ts`]
  const start = spawnSync(process.execPath, args, { env, encoding: 'utf8', timeout: 30_000 })
  assert.match(start.stdout + start.stderr, /Nothing was started: a restore into .* is unfinished/)
  assert.match(it.nestri('old', 'restore good --replace'), /^0 /)
  assert.equal(it.contents('old/nestri/homes'), before)
  assert.match(it.nestri('old', 'backup b'), /^0 /)
})

test('a restore keeps the reserve, and refuses by the announced size before it has read the rest', { skip }, () => {
  using it = open()
  it.disk('small', '20m')
  it.sh(`yes | head -c 18M >old/nestri/homes/ada/world
    mkdir -p new/nestri small/homes/ada; ln -s ../../small/homes new/nestri; echo mine >small/homes/ada/save
    tar czf unannounced --format=posix -V 'nestri backup format 1' -C old/nestri homes/ada/.`)
  it.nestri('old', 'backup b')
  it.sh('head -c 250000 b >start')
  const before = [it.contents('new/nestri'), it.contents('small')]
  assert.match(it.nestri('new', 'restore start --replace'), /^1 .*small\/homes has no space for it \(1\d.* of data/)
  assert.match(it.nestri('new', 'restore unannounced --replace'), /^1 .*has no space.* Nothing was changed/)
  assert.deepEqual([it.contents('new/nestri'), it.contents('small')], before)
})

test('a move that fails puts the earlier data back on every disk', { skip }, () => {
  using it = open()
  it.disk('old/nestri/layers/ada', '8m')
  it.disk('old/nestri/layers/ada/busy', '1m')
  const before = it.contents('old/nestri')
  const output = it.nestri('old', `restore ${ROOT}e2e/released/previous/services/backup.tar.gz --replace`)
  assert.match(output, /^1 .*EBUSY.* Nothing was changed/)
  assert.equal(it.contents('old/nestri'), before)
})

test("the documented commands restore one person's saves, with a layer's opaque marks", () => {
  using it = open()
  const folder = 'layers/ada/doom/files/levels'
  it.sh(`cd old/nestri; mkdir -p ${folder} homes/adam; setfattr -n user.overlay.opaque -v y ${folder}`)
  const before = it.contents('old/nestri/homes/ada')
  it.nestri('old', 'backup b')
  const [commands = ''] = /^for part in .*?^done$/ms.exec(readFileSync(`${ROOT}docs/backups.md`, 'utf8')) ?? []
  it.sh('mkdir far; mv old/nestri/homes/ada far; ln -sr far/ada old/nestri/homes')
  it.sh(`name=ada backup=$PWD/b; cd old/nestri; rm -r layers; touch homes/ada/save-wal homes/adam/later\n${commands}`)
  assert.equal(
    it.sh(`cd old/nestri; ls homes/adam; getfattr --only-values -n user.overlay.opaque ${folder}`),
    'later\ny',
  )
  assert.equal(it.contents('far/ada'), before)
})
