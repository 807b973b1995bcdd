// SPDX-License-Identifier: Apache-2.0
// The commands for saved games, on real homes.

import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, test } from 'node:test'
import { runHomeJob, volumePlaces } from '@nestri/homes'
import { type HomeJobResult, MAX_ARCHIVE_BYTES } from '@nestri/protocol/library'
import { type Client, Site } from '../../test/site.ts'

let root: string
let site: Site
let ada: Client
let bo: Client
let spareBytes: number

beforeEach(async () => {
  root = mkdtempSync(join(tmpdir(), 'nestri-saves-'))
  site = await Site.open()
  ada = await site.invite('Ada')
  bo = await site.invite('Bo')
  for (const home of ['ada', 'ada--steam', 'bo']) {
    mkdirSync(join(root, 'homes', home), { recursive: true })
    writeFileSync(join(root, 'homes', home, 'save'), home)
  }
  spareBytes = Infinity
  site.homeJobs = {
    spareBytes: () => spareBytes,
    transferFolder: join(root, 'transfers'),
    looksDuringPlay: true,
    list: async () => readdirSync(join(root, 'homes')),
    run: async ({ home, job, file, signal }) =>
      await runHomeJob(volumePlaces(join(root, 'homes', home)), job, file, signal),
    remove: async (home) => rmSync(join(root, 'homes', home), { recursive: true }),
  }
  await site.restart()
})
afterEach(async () => {
  await site[Symbol.asyncDispose]()
  rmSync(root, { recursive: true })
})

async function finish(client: Client, job: { job: string }): Promise<HomeJobResult> {
  return (await client.send('read-job', job)).result ?? (await finish(client, job))
}

const owners = async (): Promise<string[]> =>
  (await site.host.send('list-homes', {})).homes.map(
    ({ home, person, isOfRemovedPerson }) => `${home}: ${person ?? (isOfRemovedPerson ? 'removed' : 'nobody')}`,
  )

test('only its owner gets a download; an upload takes repeated parts; both are audited', async () => {
  const started = await ada.send('download-saves', { game: 'store' })
  await finish(ada, started)
  const tv = await site.client().signInByCode(ada)
  const fetched = [ada, tv, bo, site.host].map(
    async (client) => (await client.request('GET', `saves-file?job=${started.job}`)).outcome,
  )
  assert.deepEqual(await Promise.all(fetched), ['ok', 'ERR_NOT_ALLOWED', 'ERR_JOB_LOST', 'ERR_JOB_LOST'])
  const bytes = readFileSync(join(root, 'transfers', started.job))
  const { job } = await bo.send('upload-saves', { game: 'kart', name: 'a.tar.gz', bytes: bytes.length })
  const part = async (offset: number, end?: number) =>
    await bo.attempt('upload-part', { job, offset, base64: bytes.subarray(offset, end).toString('base64') })
  assert.deepEqual(
    [await part(9), await part(0, 9), await part(0, 9), await part(9), await part(9)],
    ['ERR_LIBRARY_STATE', 'ok', 'ok', 'ok', 'ok'],
  )
  await finish(bo, { job })
  assert.equal(readFileSync(join(root, 'homes/bo/save'), 'utf8'), 'ada--steam')
  assert.deepEqual(
    site.audit
      .filter(({ action, result }) => action.includes('saves') && result === 'ok')
      .map(({ actor, action, target }) => `${actor} ${action} ${target}`),
    ['ada download-saves ada--steam', 'ada saves-file ada--steam', 'bo upload-saves bo'],
  )
  await site.host.send('assign-home', { home: 'ada--steam', person: 'bo' })
  assert.match((await ada.request('GET', `saves-file?job=${started.job}`)).body, /reassigned/)
  await site.restart()
  assert.deepEqual(readdirSync(join(root, 'transfers')), [])
})

test("refuses the host's home, hidden games, wrong files, and a home that is in use", async () => {
  for (const [fields, message] of [
    [{ game: 'own' }, /host's own/],
    [{ game: 'demo' }, /keeps no saved games/],
    [{ game: 'horror' }, /ERR_NO_GAME/],
    [{ name: 'a.SRM' }, /not an emulated game/],
    [{ bytes: 0 }, /empty/],
    [{ bytes: MAX_ARCHIVE_BYTES + 1 }, /larger than 640 MiB/],
  ] as const)
    await assert.rejects(ada.send('upload-saves', { game: 'kart', name: 'a.zip', bytes: 1, ...fields }), message)
  await ada.send('play', { game: 'kart' })
  await assert.rejects(ada.send('restore-saves', { game: 'kart', copy: '' }), /end its session/)
  await assert.rejects(site.host.send('delete-home', { home: 'ada' }), /end its session/)
  await assert.rejects(site.host.send('assign-home', { home: 'bo', person: 'ada' }), /end its session/)
})

test('a reassigned home has one owner, also after a restart, and can be given back', async () => {
  await site.host.send('assign-home', { home: 'ada', person: 'bo' })
  await site.restart()
  assert.deepEqual(await owners(), ['ada: bo', 'ada--steam: ada', 'bo: nobody'])
  for (const client of [ada, bo]) await client.send('play', { game: 'kart' })
  assert.match(site.world.wishes.map(({ home }) => home).join(), /^ada-[a-f\d]{8},ada$/)
  assert.deepEqual(await finish(ada, await ada.send('read-saves', { game: 'kart' })), { copies: [] })
  for (const client of [ada, bo]) await client.send('end', {})
  for (const home of ['ada', 'bo']) await site.host.send('assign-home', { home, person: home })
  assert.deepEqual(await owners(), ['ada: ada', 'ada--steam: ada', 'bo: bo'])
})

test("a removed person's home can go to a provider's account, and deleting the last one frees the handle", async () => {
  for (const person of ['ada', 'bo']) await site.host.send('remove-person', { person })
  const renamed = site.client()
  await renamed.signInByProxy('bo')
  const { handle } = (await renamed.view('state')).me
  await site.host.send('assign-home', { home: 'bo', person: handle })
  assert.deepEqual(await owners(), ['ada: removed', 'ada--steam: removed', `bo: ${handle}`])
  for (const [home, outcome] of [
    ['ada', 'ERR_LIBRARY_STATE'],
    ['ada--steam', 'ok'],
  ] as const) {
    await finish(site.host, await site.host.send('delete-home', { home }))
    assert.equal(await site.host.attempt('invite', { name: 'Ada', handle: 'ada' }), outcome)
  }
})

test('a previewed upload changes nothing until its own sender confirms it, once', async () => {
  const started = await ada.send('download-saves', { game: 'kart' })
  await finish(ada, started)
  const bytes = readFileSync(join(root, 'transfers', started.job))
  writeFileSync(join(root, 'homes/bo/ghost'), '')
  const job = await bo.send('upload-saves', { game: 'kart', name: 'a.tgz', bytes: bytes.length, isPreview: true })
  await assert.rejects(bo.send('confirm-upload', job), /does not wait/)
  await bo.send('upload-part', { ...job, offset: 0, base64: bytes.toString('base64') })
  assert.deepEqual((await finish(bo, job)).preview?.removed.names, ['~/ghost'])
  assert.equal(await ada.attempt('confirm-upload', job), 'ERR_JOB_LOST')
  assert.equal(readFileSync(join(root, 'homes/bo/save'), 'utf8'), 'bo')
  await bo.send('confirm-upload', job)
  assert.deepEqual((await finish(bo, job)).notes, ['Removed: ~/ghost.'])
  assert.equal(readFileSync(join(root, 'homes/bo/save'), 'utf8'), 'ada')
  await assert.rejects(bo.send('confirm-upload', job), /does not wait/)
  assert.deepEqual(readdirSync(join(root, 'transfers')), [started.job])
})

test('an upload is refused by its announced size, and removed at once if the disk fills meanwhile', async () => {
  spareBytes = 100
  const announce = async (client: Client, bytes: number) =>
    await client.send('upload-saves', { game: 'kart', name: 'a.zip', bytes })
  await assert.rejects(announce(ada, 101), /too full for an upload of 101 bytes/)
  await announce(ada, 90)
  const job = await announce(ada, 60)
  await assert.rejects(announce(bo, 60), /too many saved games/)
  await ada.send('upload-part', { ...job, offset: 0, base64: 'AAAA' })
  spareBytes = 10
  await assert.rejects(ada.send('upload-part', { ...job, offset: 3, base64: 'AAAA' }), /too full/)
  assert.deepEqual(readdirSync(join(root, 'transfers')), [])
})

test("the host's limits reach jobs, uploads and sessions, also after a restart", async () => {
  const limits = { bytes: 2 ** 31, fileBytes: 2, files: 100_000 }
  await site.host.send('set-saves-limits', limits)
  await site.restart()
  const { current } = await finish(ada, await ada.send('read-saves', { game: 'kart' }))
  assert.deepEqual(current?.incomplete?.names, ['~/save'])
  for (const client of [ada, bo])
    await client.send('upload-saves', { game: 'kart', name: 'a.zip', bytes: limits.bytes })
  await ada.send('play', { game: 'kart' })
  assert.deepEqual(site.world.wishes[0]?.savesLimits, limits)
})

test('a game whose saves were replaced, reassigned or deleted no longer continues, until it is played again', async () => {
  const changed = async (): Promise<unknown> => (await bo.view('state')).savesChanged
  const play = async (): Promise<void> => {
    await bo.send('play', { game: 'kart' })
    site.world.operate()
    await bo.send('dismiss', {})
    await bo.send('end', {})
    site.world.operate()
    assert.equal(await changed(), undefined)
  }
  await play()
  const started = await ada.send('download-saves', { game: 'kart' })
  await finish(ada, started)
  const bytes = readFileSync(join(root, 'transfers', started.job))
  const job = await bo.send('upload-saves', { game: 'kart', name: 'a.tgz', bytes: bytes.length, isPreview: true })
  await bo.send('upload-part', { ...job, offset: 0, base64: bytes.toString('base64') })
  await finish(bo, job)
  assert.equal(await changed(), undefined, 'a preview changes nothing')
  await bo.send('confirm-upload', job)
  await finish(bo, job)
  assert.deepEqual(await changed(), ['kart'])
  await play()
  await finish(site.host, await site.host.send('delete-home', { home: 'bo' }))
  assert.deepEqual(await changed(), ['kart'])
  await play()
  await site.host.send('assign-home', { home: 'ada', person: 'bo' })
  assert.deepEqual(await changed(), ['kart'])
})
