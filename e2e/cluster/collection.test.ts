// SPDX-License-Identifier: Apache-2.0
// A volume with 500 ROMs becomes a library, and friends play it in the RetroArch image. A shared folder stands for the NAS.

import assert from 'node:assert/strict'
import { mkdir, rename, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { after } from 'node:test'
import { IMAGE_CORES } from '@nestri/collections'
import type { Page } from 'playwright-core'
import { withRetroArch } from '../support/cluster/retroarch.ts'
import { collectionObjects, colour, play, shows } from '../support/library/rom-play.ts'
import { putFile, towerRom, writeRomVolume } from '../support/cluster/rom-volume.ts'
import { openSuite, step, table } from '../support/cluster/suite.ts'
import { blankTrack, redPcEngineRom, redPlayStationBios } from '../support/game-roms.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { command, inspect, newFriend, PAD, sees, signIn, tap, until, urlOf } from '../support/library/pages.ts'

const HERE = ['-n', LIBRARY_NAMESPACE]
const SHARE = '/var/lib/nestri-volumes/e2e-roms'

const suite = await openSuite()
const { kubectl } = suite
const cluster = await withRetroArch(suite)
const volume = join(cluster.root, SHARE)
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
stack.defer(async () => {
  await kubectl.run(['delete', 'pv', 'e2e-roms', '--ignore-not-found'])
  await rm(volume, { recursive: true, force: true })
})
await writeRomVolume(volume, 500)
const site = stack.use(await openClusterSite(suite, []))
const host = await signIn(site.browser, site.hostLink)

const gameCalled = async (title: string) =>
  await kubectl.run(['get', 'ng', ...HERE, '-o', `jsonpath={.items[?(@.spec.title=="${title}")].metadata.name}`])

async function reaches(reason: string, games: number) {
  const wanted = [
    `--for=jsonpath={.status.games}=${games}`,
    `--for=jsonpath={.status.conditions[?(@.type=="Ready")].reason}=${reason}`,
  ]
  for (const one of wanted)
    await kubectl.run(['wait', 'ncol/roms', ...HERE, one, '--timeout=150s'], { timeoutMs: 160_000 })
}

async function end(...pages: Page[]) {
  for (const page of pages) await command(page, 'end', {})
  await until('the end of the rooms', async () => (await site.countRooms()) === 0)
}

step('500 ROMs are listed with their covers', async (t) => {
  const startMs = performance.now()
  await kubectl.applyObjects(LIBRARY_NAMESPACE, ...collectionObjects('e2e-roms', SHARE))
  await reaches('Listed', 500)
  await host.waitForFunction(() => [...document.images].filter(({ naturalWidth }) => naturalWidth >= 180).length > 4)
  t.diagnostic(`listed after ${Math.round((performance.now() - startMs) / 1_000)} s`)
  assert.equal((await table(suite, ['cm', ...HERE, '-l', 'nestri.io/collection'])).length, 500)
  await inspect(host, 'collection')
})

step('two people play one ROM at once, confined to it, and keep their own saves', async () => {
  const [ben, game] = [await newFriend(host, 'Ben'), await gameCalled('Tower Road 7')]
  await Promise.all([play(host, game), play(ben, game)])
  for (const page of [host, ben]) await shows(page, 'light')
  await until('the press', async () => await tap(host, PAD.a).then(async () => (await colour(host)) === 'grey'))

  assert.equal(await site.inHome('ben', 'find /games -type f'), `/games/${towerRom(7)}`)
  const cores = await site.inHome('ben', 'cd /usr/lib/*/libretro && ls *.so')
  assert.deepEqual(
    cores.split('\n'),
    IMAGE_CORES.map(({ name }) => `${name}_libretro.so`),
  )
  const policies = await kubectl.list<{ spec: { egress: { ports?: { port: number }[] }[] } }>(LIBRARY_NAMESPACE, [
    'networkpolicy',
    '-l',
    'nestri.io/room',
  ])
  assert.equal(policies.length, 2)
  for (const rule of policies.flatMap(({ spec }) => spec.egress))
    if (!rule.ports?.every(({ port }) => [53, 5353].includes(port)))
      assert.match(JSON.stringify(rule), /^(?!.*ipBlock).*nestri\.io\/relay/)

  await end(host, ben)
  await Promise.all([play(host, game), play(ben, game)])
  await shows(host, 'grey')
  await shows(ben, 'light')
  await end(host, ben)
  await ben.close()
})

step('added games appear, and a disc plays once its BIOS is there', async () => {
  await putFile(volume, 'ROMs/pcengine/Red: "Card" $(HOME).pce', redPcEngineRom())
  await putFile(volume, 'ROMs/psx/Saga (USA).bin', blankTrack())
  await putFile(
    volume,
    'ROMs/psx/Saga (USA).cue',
    'FILE "Saga (USA).bin" BINARY\r\nTRACK 01 MODE2/2352\r\nINDEX 01 00:00:00\r\n',
  )
  await reaches('Listed', 502)
  const saga = await gameCalled('Saga')
  await host.goto(urlOf(host, `?game=${saga}`))
  await sees(host, /needs the BIOS file scph5501\.bin in bios/)
  await inspect(host, 'collection-bios')
  await putFile(volume, 'bios/SCPH5501.BIN', redPlayStationBios())
  const card = await kubectl.run([
    'get',
    'ng',
    ...HERE,
    '-o',
    'jsonpath={.items[?(@.spec.system=="PC Engine")].metadata.name}',
  ])
  for (const game of [card, saga]) {
    await play(host, game)
    await shows(host, 'red')
    await end(host)
  }
})

step('a NAS that is off or empty removes no game, and the library stays open', async () => {
  await rename(volume, `${volume}.off`)
  stack.defer(async () => await rm(`${volume}.off`, { recursive: true }))
  await kubectl.run(['delete', 'pod', ...HERE, '-l', 'nestri.io/collection'])
  await reaches('VolumeUnavailable', 502)
  await host.goto(urlOf(host))
  await sees(host, 'Tower Road 7')
  await mkdir(volume)
  await reaches('VolumeEmpty', 502)
})
