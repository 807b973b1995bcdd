// SPDX-License-Identifier: Apache-2.0
// A game night in a library on one machine.

import { test } from 'node:test'
import { ROOT } from '../support/config.ts'
import { putCartridge, shareCartridge } from '../support/library/found-cartridge.ts'
import { gameNight } from '../support/library/game-night.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { signIn } from '../support/library/pages.ts'

test("two phones join by the TV's QR code, play Blobby Volley, and follow to a cartridge", async (t) => {
  await using site = await openMachineSite({ games: `${ROOT}examples/games`, prepare: putCartridge })
  const tv = await signIn(site.browser, site.hostLink)
  await shareCartridge(tv)
  await gameNight(t, site, tv)
})
