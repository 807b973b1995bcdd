// SPDX-License-Identifier: Apache-2.0
// The files of a tester's crashed game on one machine: from the sandbox to `nestri results` and the Host page.

import assert from 'node:assert/strict'
import fs from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { descendants } from '../support/launcher.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, drawsGame, openDevice, sees, signIn, until, urlOf } from '../support/library/pages.ts'
import { assertCrashFiles, buildPingus, COLLECT, resultsIn } from '../support/library/pingus.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'

const room = {
  ...SMALL_ROOM,
  display: { widthPixels: 640, heightPixels: 480, framerate: 10 },
  runner: { launchCommand: ['./start.sh'], workingDirectory: '../build' },
}
const site = await openMachineSite({
  games: [gameObject('pingus', 'Pingus', { collect: COLLECT, room })],
  prepare: async (home) => await buildPingus(join(home, 'build')),
})
after(async () => await site[Symbol.asyncDispose]())
const host = await signIn(site.browser, site.hostLink)

async function nestri(...words: string[]): Promise<string> {
  return await ends(startCommand([...NESTRI, ...words], { HOME: site.home }), 0)
}

test("a crashed game's dump and log outlast a restart, and its giant file and its link are left out", async () => {
  const [link = ''] = (await nestri('invite', '--game', 'pingus')).split('\n')
  const tester = await openDevice(site.browser, link)
  await sees(tester, /\*\.dmp/)
  await click(tester, 'Play')
  await drawsGame(tester)
  for (const pid of descendants(site.launcher().child.pid ?? 0, /^\.\/pingus /)) process.kill(pid, 'SIGABRT')
  await until('the files', async () => (await command(host, 'list-results', {})).results[0]?.files !== undefined)

  await site.restart()
  const [output, build] = [join(site.home, 'results'), join(site.home, 'build')]
  await nestri('results', '--output', output)
  const crashed = resultsIn(output)[0] ?? assert.fail()
  assertCrashFiles(crashed, output, build)

  const address = urlOf(host, `portal/result-file?session=${crashed.session}&name=run.log`)
  const [download] = await Promise.all([host.waitForEvent('download'), host.evaluate((to) => void open(to), address)])
  assert.match(fs.readFileSync(await download.path(), 'utf8'), /^started\n/)
  assert.equal(await tester.evaluate(async (to) => (await fetch(to)).status, address), 401)
})
