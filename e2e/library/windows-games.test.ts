// SPDX-License-Identifier: Apache-2.0
// Collections, installers, failures and other Wines, in the sandbox of an ordinary user on Debian 13.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { basename, join } from 'node:path'
import { test } from 'node:test'
import { pressGamepad } from '../support/gamepad.ts'
import { installInStream } from '../support/library/installs.ts'
import { writeGames } from '../support/library/machine.ts'
import { click, inspect, newFriend, sees, until, urlOf } from '../support/library/pages.ts'
import { gameObject } from '../support/library/site.ts'
import { buildInstallers, buildProbe, putGame } from '../support/pc/games.ts'
import { end, failsWith, openPcLibrary, playOthers, putCollection, start } from '../support/pc/journeys.ts'
import { holdUntilShown, probeShows } from '../support/pc/screen.ts'
import { NEEDS_ROOT, openDebian13 } from '../support/pc/system.ts'

const OPTIONS = { skip: NEEDS_ROOT, timeout: 600_000 }
const digestOf = (...folders: string[]): string =>
  execFileSync('sh', ['-c', 'find "$@" -type f -exec md5sum {} + -o -printf "%p %l\\n" | sort', 'sh', ...folders], {
    encoding: 'utf8',
  })

test('games in the usual layouts, a 32-bit game and two real programs play without a game file', OPTIONS, async () => {
  await using system = await openDebian13(32)
  let layouts: string[] = []
  await using library = await openPcLibrary(system, async (pc) => void (layouts = await putCollection(pc, system.tree)))
  const { site, host } = library
  const ada = await newFriend(host, 'Ada')
  await inspect(ada, 'pc-games')
  for (const [at, title] of layouts.entries()) {
    const page = at % 2 === 0 ? ada : host
    await start(page, title)
    await probeShows(page, { saves: [0, 0, 0, 0] }, 150_000)
    await holdUntilShown(page, 'b', { saves: [1, 1, 1, 1] })
    await end(site, page)
  }
  await playOthers(site, [ada, host])
  const usedMiB = async (): Promise<number> =>
    Number.parseInt(await site.inHome('host', 'du -smc . ../../layers/host | tail -n 1'))
  await until("the host's data to leave the home", async () => (await usedMiB()) < 30)
})

test('a friend plays what a 32-bit installer made, through a patch, a vandal and going back', OPTIONS, async () => {
  const installers = await buildInstallers(32)
  await using system = await openDebian13(32)
  await using library = await openPcLibrary(system)
  const { site, host, pc } = library
  for (const file of Object.values(installers)) fs.cpSync(file, join(site.home, 'Downloads', basename(file)))
  const ada = await newFriend(host, 'Ada')
  await installInStream(host, 'setup_probe', { title: 'Probe' })
  await start(ada, 'Probe')
  await probeShows(ada, { isInstalled: true, isPatched: false, isDxvk: true, saves: [0, 0, 0, 0] })
  await holdUntilShown(ada, 'b', { saves: [1, 1, 1, 1] })
  await end(site, ada)
  await installInStream(host, 'patch_probe', { patches: 'Probe' })

  const shared = [pc, join(site.home, '.local/share/nestri/sandbox/wine')]
  const before = digestOf(...shared)
  await start(host, 'Probe')
  await probeShows(host, { isInstalled: true, isPatched: true })
  await holdUntilShown(host, 'x', { isInstalled: false })
  assert.equal(await site.inHome('host', 'find ../../layers/host -name engine.dll -exec cat {} +'), 'broken')
  await end(site, host)
  assert.equal(digestOf(...shared), before)

  await start(ada, 'Probe')
  await probeShows(ada, { isInstalled: true, isPatched: true, saves: [1, 1, 1, 1] })
  await holdUntilShown(ada, 'b', { saves: [2, 2, 2, 2] })
  await pressGamepad(ada, 3, true)
  await sees(ada, 'the game has crashed')
  await pressGamepad(ada, 3, false)
  await end(site, ada)
  await ada.goto(urlOf(ada, '?saves'))
  await ada
    .getByRole('button', { name: /^Go back: Before you played/ })
    .first()
    .click()
  await click(ada, 'Go back')
  await sees(ada, 'Your saves are restored.')
  await start(ada, 'Probe')
  await probeShows(ada, { isPatched: true, saves: [1, 1, 1, 1] })
})

test('a failure names its cause', OPTIONS, async () => {
  const [probe, probe32] = [await buildProbe(), await buildProbe(32)]
  await using system = await openDebian13(64)
  await using library = await openPcLibrary(system, (pc) => {
    putGame(join(pc, 'Old'), ['old.exe', probe32])
    putGame(join(pc, 'Odd'), ['odd.exe', probe], { 'nestri-game.json': '{"arguments": ["d3d9=333x222"]}' })
    putGame(join(pc, 'Needy'), ['needy.exe', probe])
    fs.writeFileSync(
      join(pc, 'Needy/needy.exe'),
      fs.readFileSync(probe, 'latin1').replace('d3d9.dll', 'vc99.dll'),
      'latin1',
    )
  })
  const { site, host } = library
  await failsWith(site, host, 'Needy', /needs the shared library vc99\.dll/)
  await inspect(host, 'pc-failure')
  await failsWith(site, host, 'Old', /has 32 bits/)
  await failsWith(site, host, 'Odd', /does not offer the display mode/)
})

test("a game keeps its saves when the host's own Wine replaces ours", OPTIONS, async () => {
  const probe = await buildProbe()
  await using system = await openDebian13(64)
  await using library = await openPcLibrary(system)
  const { site, host } = library
  const [folder, own] = [join(site.home, 'Probe'), join(site.home, 'own-wine')]
  putGame(folder, ['probe.exe', probe])
  fs.mkdirSync(join(own, 'bin'), { recursive: true })
  fs.writeFileSync(join(own, 'bin/wine'), '#!/bin/sh\necho "$1" >>~/own-wine.log\nexec /usr/bin/wine "$@"\n', {
    mode: 0o755,
  })
  for (const [count, wine] of ['wine', join(own, 'bin/wine')].entries()) {
    const runner = { workingDirectory: folder, launchCommand: [wine, 'probe.exe'] }
    const room = { flavor: 'windows', runner, storage: { folders: [{ path: own }] }, sandbox: { network: 'none' } }
    await writeGames(join(site.home, 'games'), [gameObject('probe', `Probe ${count}`, { room })])
    await start(host, `Probe ${count}`)
    await sees(host, 'Preparing Windows')
    await probeShows(host, { saves: Array<number>(4).fill(count) }, 150_000)
    await holdUntilShown(host, 'b', { saves: Array<number>(4).fill(count + 1) })
    await end(site, host)
  }
  assert.equal(await site.inHome('host', 'xargs <own-wine.log'), 'wineboot probe.exe')
})
