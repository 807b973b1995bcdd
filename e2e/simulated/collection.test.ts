// SPDX-License-Identifier: Apache-2.0
// A collection follows its volume, on a real API server. e2e/cluster/collection.test.ts plays its games.

import assert from 'node:assert/strict'
import { mkdir, mkdtempDisposable, rename, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import type { NestriGame } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import sharp from 'sharp'
import { CollectionRig } from '../support/cluster/collection-rig.ts'
import { putFile, towerRom, writeRomVolume } from '../support/cluster/rom-volume.ts'

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const volume = join(stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-roms-'))).path, 'nas')
await writeRomVolume(volume, 3)
await putFile(volume, 'ROMs/megadrive/Hedgehog: "$(HOME)" #1.md', 'rom')
const rig = stack.use(await CollectionRig.open({ scanIntervalSeconds: 1, groups: ['family'] }))
let operator = await rig.startOperator()
const scanner = await rig.startScanner(volume)

const list = async <T>(path: string) => (await rig.send<{ items: T[] }>('GET', path)).items
const games = async () => await list<NestriGame>('/apis/nestri.io/v1alpha1/nestrigames')
const titles = async () => (await games()).map(({ spec }) => spec.title).sort()
const covers = async () =>
  await list<{ binaryData: Record<string, string> }>('/api/v1/configmaps?labelSelector=nestri.io/collection')

test('lists the ROMs with titles and covers, and names a missing core', async () => {
  const { problems } = await rig.reaches('Listed', 4)
  assert.deepEqual(await titles(), ['Hedgehog: "$(HOME)" #1', 'Tower Road 0', 'Tower Road 1', 'Tower Road 2'])
  assert.deepEqual(problems, ['Hedgehog: "$(HOME)" #1: it needs the libretro core genesis_plus_gx or picodrive'])
  const images = await Promise.all(
    (await covers()).map(
      async ({ binaryData }) => await sharp(Buffer.from(binaryData['cover.jpg'] ?? '', 'base64')).metadata(),
    ),
  )
  assert.deepEqual(
    images.map(({ format }) => format),
    ['jpeg', 'jpeg', 'jpeg'],
  )
  const accepted = async () =>
    (await games())
      .map(({ status }) => status?.conditions?.[0]?.reason ?? '')
      .sort()
      .join()
  await waitFor(async () => (await accepted()) === 'Accepted,Accepted,Accepted,MissingFile', {
    what: 'the status of the games',
    deadlineMs: 30_000,
  })
})

test('an empty volume, its return and a new operator cause no write', async () => {
  const before = await rig.countWrites()
  assert.ok(before >= 7)
  await rename(volume, `${volume}.off`)
  await mkdir(volume)
  await rig.reaches('VolumeEmpty', 4)
  await operator.stop()
  await rename(`${volume}.off`, volume)
  operator = await rig.startOperator()
  await rig.reaches('Listed', 4)
  assert.equal(await rig.countWrites(), before)
  assert.equal((await list('/api/v1/pods')).length, 1)
})

test('follows added and removed ROMs, and keeps a chosen title', async () => {
  await rig.change({ overrides: [{ path: towerRom(0), title: 'Ours' }] })
  await putFile(volume, 'ROMs/nes/New.nes', 'rom')
  for (const path of [towerRom(2), 'ROMs/megadrive']) await rm(join(volume, path), { recursive: true })
  await rig.reaches('Listed', 3)
  assert.deepEqual(await titles(), ['New', 'Ours', 'Tower Road 1'])
  assert.equal((await covers()).length, 2)
})

test('a renamed folder of one group is not offered to everybody', async () => {
  await rig.change({ overrides: [{ path: 'ROMs/nes', groups: ['adults'] }] })
  await rename(join(volume, 'ROMs/nes'), join(volume, 'ROMs/famicom'))
  assert.match(JSON.stringify(await rig.reaches('OverrideLost', 2)), /restricts ROMs\/nes, which is not in the volume/)
  await rig.change({ overrides: [{ path: 'ROMs/famicom', groups: ['adults'] }] })
  await rig.reaches('Listed', 3)
})

test('an inner collection that is deleted while no operator runs releases nothing', async () => {
  const collections = '/apis/nestri.io/v1alpha1/namespaces/default/nestricollections'
  await putFile(volume, 'ROMs/gba/Club.gba', 'club')
  await rig.reaches('Listed', 4)
  await rig.send('POST', collections, {
    apiVersion: 'nestri.io/v1alpha1',
    kind: 'NestriCollection',
    metadata: { name: 'club' },
    spec: { existingClaim: 'nas', path: 'ROMs/gba', groups: ['club'] },
  })
  await rig.reaches('Listed', 3)
  await operator.stop()
  await rig.send('DELETE', `${collections}/club`)
  operator = await rig.startOperator()
  const status = await rig.reaches('OverrideLost', 3)
  assert.equal(status.problems?.[0], 'ROMs/gba/Club.gba is held back: ROMs/gba belonged to the NestriCollection club')

  const [, token] =
    /nestricollection roms -n default --overwrite nestri\.io\/release=(\w+)/.exec(JSON.stringify(status)) ?? []
  await rig.send('PATCH', `${collections}/roms`, { metadata: { annotations: { 'nestri.io/release': token } } })
  await rig.reaches('Listed', 4)
  await rm(join(volume, 'ROMs/gba'), { recursive: true })
  await rig.reaches('Listed', 3)
})

test('a damaged ledger adds no game until it is restored', async () => {
  const [ledger] = await list<{ metadata: { name: string }; data: object }>(
    '/api/v1/secrets?labelSelector=app.kubernetes.io/name=nestri-restrictions',
  )
  const path = `/api/v1/namespaces/default/secrets/${ledger?.metadata.name}`
  await rig.send('PATCH', path, { data: { 'ledger.json.gz': btoa('damaged') } })
  assert.match(JSON.stringify(await rig.reaches('GamesRefused', 3)), /nestri-restrictions-\w+, .* it is damaged/)
  await rename(join(volume, 'ROMs/famicom/New.nes'), join(volume, 'ROMs/Moved.nes'))
  await rig.send('PATCH', path, { data: ledger?.data })
  const { problems } = await rig.reaches('OverrideLost', 2)
  assert.match(problems?.join() ?? '', /Moved\.nes is held back: it may stem from ROMs\/famicom\/New\.nes/)
  await rename(join(volume, 'ROMs/Moved.nes'), join(volume, 'ROMs/famicom/New.nes'))
  await rig.reaches('Listed', 3)
})

test('names a wrong field of spec.room, and keeps the games', async () => {
  await rig.change({ room: { video: { bitrate: 1 } } })
  assert.match(JSON.stringify(await rig.reaches('GamesRefused', 3, 20_000)), /spec\.room\.video\.bitrate/)
  await rig.change({ room: null })
})

test('hides a game and changes groups while the volume cannot be read', async () => {
  await scanner[Symbol.asyncDispose]()
  await rig.change({ groups: ['adults'], overrides: [{ path: 'ROMs/famicom', hidden: true }] })
  await rig.reaches('VolumeUnavailable', 2)
  assert.deepEqual(
    (await games()).map(({ spec }) => spec.groups),
    [['adults'], ['adults']],
  )
  assert.deepEqual(await titles(), ['Tower Road 0', 'Tower Road 1'])
  assert.equal((await covers()).length, 2)
})
