// SPDX-License-Identifier: Apache-2.0
// Windows games in the sandbox of an ordinary user on Debian 13, whose Wine has crashed only there.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { newFriend } from '../support/library/pages.ts'
import { buildProbe, putGame } from '../support/pc/games.ts'
import { openPcLibrary, playTogether, start } from '../support/pc/journeys.ts'
import { probeShows } from '../support/pc/screen.ts'
import { NEEDS_ROOT, openDebian13 } from '../support/pc/system.ts'

test('two people play one Direct3D 11 game through DXVK, and keep their own saves', { skip: NEEDS_ROOT }, async () => {
  const probe = await buildProbe()
  await using system = await openDebian13(64)
  await using library = await openPcLibrary(system, (pc) => putGame(join(pc, 'Pröbe'), ['bin/probe.exe', probe]))
  const { site, host } = library
  const ada = await newFriend(host, 'Ada')
  await playTogether(site, 'Pröbe', [ada, host])
  assert.match(site.launcher().lines.join('\n'), /session of ada: .*Direct3D through DXVK on llvmpipe/)
  assert.ok(Number.parseInt(await site.inHome('ada', 'du -sm .')) < 30)
  await start(ada, 'Pröbe')
  await probeShows(ada, { saves: [1, 1, 1, 1] })
})
