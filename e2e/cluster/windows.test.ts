// SPDX-License-Identifier: Apache-2.0
// A game that was installed on one machine moves to a cluster, with a friend's saves, and plays there in restricted pods
// of runner-windows. On Debian 12 that is also an upgrade from Wine 8 to Wine 10.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { after } from 'node:test'
import type { Page } from 'playwright-core'
import { openSuite, step } from '../support/cluster/suite.ts'
import { LIBRARY_NAMESPACE } from '../support/library/cluster.ts'
import { installInStream } from '../support/library/installs.ts'
import { inspect, newFriend, sees, until, urlOf } from '../support/library/pages.ts'
import { downloadFile, uploadFile } from '../support/library/saves-journey.ts'
import { openPcCluster, type PcCluster } from '../support/pc/cluster.ts'
import { buildInstallers, buildProbe, putGame } from '../support/pc/games.ts'
import { end, openPcLibrary, playOthers, playTogether, putCollection, start } from '../support/pc/journeys.ts'
import { holdUntilShown, probeShows } from '../support/pc/screen.ts'
import { openDebian13 } from '../support/pc/system.ts'
import { installPackages } from '../support/real-games.ts'

const suite = await openSuite()
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const versions = stack.use(fs.mkdtempDisposableSync(join(tmpdir(), 'nestri-pc-'))).path
let saves: Buffer
let layouts: string[]
let cluster: PcCluster
let ada: Page

const copy = (from: string, to: string): void => void execFileSync('cp', ['-rT', from, to])

step('on one machine, the host installs and patches a game, and a friend saves in it', async () => {
  await installPackages(['wine', 'wine64'])
  const installers = await buildInstallers(64)
  await using library = await openPcLibrary(undefined)
  const { site, host, pc } = library
  for (const file of Object.values(installers)) fs.cpSync(file, join(site.home, 'Downloads', basename(file)))
  await installInStream(host, 'setup_probe', { title: 'Probe' })
  copy(join(pc, 'Probe'), join(versions, 'first'))
  const friend = await newFriend(host, 'Ada')
  await start(friend, 'Probe')
  await probeShows(friend, { isInstalled: true, saves: [0, 0, 0, 0] })
  await holdUntilShown(friend, 'b', { saves: [1, 1, 1, 1] })
  await end(site, friend)
  await friend.goto(urlOf(friend, '?saves'))
  saves = await downloadFile(friend)
  await installInStream(host, 'patch_probe', { patches: 'Probe' })
  copy(join(pc, 'Probe'), join(versions, 'patched'))
})

step('a collection lists the folders, and two people play one game at once', async () => {
  await using system = await openDebian13(32)
  cluster = stack.use(
    await openPcCluster(suite, 10, async (pc) => {
      layouts = await putCollection(pc, system.tree)
      putGame(join(pc, 'Duel'), ['duel.exe', await buildProbe()])
      copy(join(versions, 'first'), join(pc, 'Probe'))
    }),
  )
  await inspect(cluster.host, 'pc-collection')
  await using ben = await newFriend(cluster.host, 'Ben')
  await playTogether(cluster.site, 'Duel', [ben, cluster.host])
  await start(ben, 'Duel')
  await probeShows(ben, { saves: [1, 1, 1, 1] })
  assert.equal(await cluster.site.inHome('ben', 'ls /games/pc; ls .cache | grep wine || true'), 'Duel')
  const renderer = ['get', 'nr', '-n', LIBRARY_NAMESPACE, '-o', 'jsonpath={..status.encoder.direct3d}']
  assert.equal(await suite.kubectl.run(renderer), 'DXVK on llvmpipe')
  await end(cluster.site, ben)
})

step("the friend's saves arrive in all four places, and survive the patch", async () => {
  const { site, host, pc } = cluster
  ada = await newFriend(host, 'Ada')
  await ada.goto(urlOf(ada, '?saves'))
  await uploadFile(ada, 'saves.tar.gz', saves)
  await sees(ada, 'Your upload is in place.')
  await start(ada, 'Probe')
  await probeShows(ada, { isInstalled: true, isPatched: false, isDxvk: true, saves: [1, 1, 1, 1] })
  await holdUntilShown(ada, 'b', { saves: [2, 2, 2, 2] })
  await end(site, ada)
  copy(join(versions, 'patched'), join(pc, 'Probe'))
  await start(ada, 'Probe')
  await probeShows(ada, { isInstalled: true, isPatched: true, saves: [2, 2, 2, 2] })
  await end(site, ada)
})

step("the friend's saves follow a renamed folder, and the games into another collection", async () => {
  const { site, pc } = cluster
  const { kubectl } = suite
  const list = [
    'get',
    'nestrigames',
    '-n',
    LIBRARY_NAMESPACE,
    '-o',
    'jsonpath={range .items[*]}{.metadata.name}{..workingDirectory} {end}',
  ]
  const loadsSaves = async (listed: RegExp): Promise<void> => {
    await until(`${listed}`, async () => listed.test(await kubectl.run(list)), 150_000)
    await start(ada, 'Probe')
    await probeShows(ada, { isInstalled: true, saves: [2, 2, 2, 2] })
    await end(site, ada)
  }
  fs.renameSync(join(pc, 'Probe'), join(pc, 'Renamed'))
  await loadsSaves(/roms-\w+\/games\/pc\/Renamed/)
  const { apiVersion, kind, spec } = JSON.parse(
    await kubectl.run(['get', 'ncol/roms', '-n', LIBRARY_NAMESPACE, '-o', 'json']),
  ) as Record<string, unknown>
  await kubectl.run(['delete', 'ncol/roms', '-n', LIBRARY_NAMESPACE])
  await until('the end of its games', async () => (await kubectl.run(list)) === '')
  await kubectl.applyObjects(LIBRARY_NAMESPACE, { apiVersion, kind, metadata: { name: 'own' }, spec })
  await loadsSaves(/own-\w+\/games\/pc\/Renamed/)
})

step('games in the usual layouts find their data', async () => {
  for (const [at, title] of layouts.entries()) {
    const page = at % 2 === 0 ? ada : cluster.host
    await start(page, title)
    await probeShows(page, { saves: [0, 0, 0, 0] })
    await holdUntilShown(page, 'b', { saves: [1, 1, 1, 1] })
    await end(cluster.site, page)
  }
})

step('a 32-bit game at 800x600 and two real programs play', async () => {
  await playOthers(cluster.site, [ada, cluster.host])
})
