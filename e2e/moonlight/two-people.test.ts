// SPDX-License-Identifier: Apache-2.0
// Two Moonlight apps behind one router play a library on one machine.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { enterOwnNetwork, TestNetwork } from '@nestri/cluster'
import { MOONLIGHT_PORT } from '@nestri/protocol'
import { MoonlightApp, prepareMoonlight, ROOT } from '../support/index.ts'
import { descendants } from '../support/launcher.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { playTogether } from '../support/library/moonlight-journey.ts'
import { signIn } from '../support/library/pages.ts'

await prepareMoonlight()
const skip = enterOwnNetwork(import.meta.url)

test('two people behind one NAT pair, play different games, resume after a crash, and keep a save', {
  skip,
}, async () => {
  await using network = new TestNetwork()
  const [ours, theirs] = [await network.segment('192.168.1'), await network.segment('192.168.2', false)]
  await network.router(theirs, ours, 2, true)
  const address = '192.168.1.250'
  const startApp = async (number: number) =>
    await MoonlightApp.start({
      address,
      port: MOONLIGHT_PORT,
      network: await network.host({ at: [[theirs, number]], gateway: '192.168.2.1' }),
    })
  // Before the browser starts, because it aborts its requests when a link is added.
  await using tv = await startApp(10)
  await using deck = await startApp(11)
  await using site = await openMachineSite({
    games: `${ROOT}examples/games`,
    args: ['--lan', '--address', address, '--moonlight'],
  })
  await playTogether({
    site,
    host: await signIn(site.browser, site.hostLink, { ignoreHTTPSErrors: true }),
    apps: [tv, deck],
    killGateway: () => {
      const [pid] = descendants(site.launcher().child.pid ?? 0, /^\S+node .*gateway\/src\/main/)
      process.kill(pid ?? assert.fail('no gateway runs'), 'SIGKILL')
    },
  })
})
