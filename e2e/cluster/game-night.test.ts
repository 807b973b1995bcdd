// SPDX-License-Identifier: Apache-2.0
// A game night in a library on a cluster. Blobby Volley is in the demo image, and the cartridge in a collection.

import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { after } from 'node:test'
import { withRetroArch } from '../support/cluster/retroarch.ts'
import { putFile } from '../support/cluster/rom-volume.ts'
import { openSuite, step } from '../support/cluster/suite.ts'
import { ROOT } from '../support/config.ts'
import { LIBRARY_NAMESPACE, openClusterSite } from '../support/library/cluster.ts'
import { CARTRIDGE, gameNight } from '../support/library/game-night.ts'
import { sees, signIn, until } from '../support/library/pages.ts'
import { collectionObjects } from '../support/library/rom-play.ts'
import { twoBlocksRom } from '../support/library/two-blocks.ts'

const VOLUME = 'e2e-game-night'
const SHARE = `/var/lib/nestri-volumes/${VOLUME}`

const suite = await openSuite()
const { kubectl } = suite
const folder = join((await withRetroArch(suite)).root, SHARE)
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
stack.defer(async () => {
  await kubectl.run(['delete', 'pv', VOLUME, '--ignore-not-found'])
  await rm(folder, { recursive: true, force: true })
})
await putFile(folder, `nes/${CARTRIDGE}.nes`, twoBlocksRom())
const site = stack.use(await openClusterSite(suite, []))
await kubectl.run(['apply', '-n', LIBRARY_NAMESPACE, '-k', `${ROOT}examples/games`])
await kubectl.applyObjects(LIBRARY_NAMESPACE, ...collectionObjects(VOLUME, SHARE))

step(
  "two phones join by the TV's QR code, play Blobby Volley, and follow to a cartridge while the portal restarts",
  async (t) => {
    const tv = await signIn(site.browser, site.hostLink)
    await sees(tv, CARTRIDGE, 150_000)
    await gameNight(t, site, tv)
    await until('the end of the room', async () => (await site.countRooms()) === 0)
  },
)
