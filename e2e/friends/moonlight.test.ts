// SPDX-License-Identifier: Apache-2.0
// Moonlight apps find a library at home, and reach it through the router.

import assert from 'node:assert/strict'
import { renameSync } from 'node:fs'
import { join } from 'node:path'
import { test } from 'node:test'
import { enterOwnNetwork } from '@nestri/cluster'
import type { Page } from 'playwright-core'
import { LONG, MoonlightApp, NODE, prepareMoonlight } from '../support/index.ts'
import { descendants } from '../support/launcher.ts'
import { appId, pair, plays } from '../support/library/moonlight-journey.ts'
import { signIn } from '../support/library/pages.ts'
import { startRelay } from './support/friend.ts'
import { Lab } from './support/lab.ts'
import { addGames, problemsOf, startService } from './support/service.ts'

if (LONG) await prepareMoonlight()
const skip = LONG ? enterOwnNetwork(import.meta.url) : 'npm run verify:long runs it'
const HOST_LINK = /^ +Host +(\S+)$/
const DEVICE = { ignoreHTTPSErrors: true }

/** The host that the home's other machine finds. */
async function discover(lab: Lab): Promise<{ address: string; port: number }> {
  await using browser = lab.run(lab.neighbour, NODE, [`${import.meta.dirname}/support/browse-main.ts`])
  const [address = '', port] = (await browser.says(/^[\d.]+:\d+$/)).split(':')
  return { address, port: Number(port) }
}

async function pairAndPlay(app: MoonlightApp, page: Page): Promise<void> {
  await pair(app, page)
  await app.launch(await appId(app, 'Clock'), { widthPixels: 800, heightPixels: 240 })
  await plays(app)
}

test('with --lan, an app finds the library and plays, and finds it again at a new address', { skip }, async () => {
  await using lab = await Lab.open()
  const library = lab.nestri(lab.home, ['start', await addGames(lab), '--lan', '--moonlight'])
  const page = await signIn(await lab.browser(lab.neighbour), await library.says(HOST_LINK), DEVICE)
  await library.says(/^Moonlight apps add the host 192\.168\.77\.10:47989 /)
  await using app = await MoonlightApp.start({ ...(await discover(lab)), network: lab.neighbour })
  await pairAndPlay(app, page)

  lab.setAddress(lab.home, '192.168.77.11')
  await library.says(/Moonlight apps add the host 192\.168\.77\.11:47989$/)
  assert.deepEqual(await discover(lab), { address: '192.168.77.11', port: 47_989 })
})

for (const speaks of ['igd2', 'pmp'] as const) {
  test(`with --internet and ${speaks}, a friend plays through a port with another number`, { skip }, async () => {
    await using lab = await Lab.open()
    await lab.startRouter({ speaks, lowestPort: 47_999 })
    const words = ['start', await addGames(lab), '--internet', '--port', '50000', '--moonlight']
    const library = lab.nestri(lab.home, words)
    const page = await signIn(await lab.browser(lab.home), await library.says(HOST_LINK), DEVICE)
    const port = Number(await library.says(/on your local network, and 11\.0\.0\.2:(\d+) elsewhere \(/))
    await using app = await MoonlightApp.start({ address: '11.0.0.2', port, network: lab.friend })
    await pairAndPlay(app, page)

    await library.child.stop({ graceMs: 30_000 })
    assert.equal(await app.ended(), 0)
    assert.deepEqual(lab.mappings(), [])
  })
}

test('with --relay, it says that apps play at home only, and they do', { skip }, async () => {
  await using lab = await Lab.open({ isCarrierNat: true })
  const { line } = await startRelay(lab)
  const library = lab.nestri(lab.home, ['start', await addGames(lab), '--relay', line, '--moonlight'])
  const page = await signIn(await lab.browser(lab.neighbour), await library.says(HOST_LINK))
  await library.says(/Moonlight works only on your local network/)
  await using app = await MoonlightApp.start({ ...(await discover(lab)), network: lab.neighbour })
  await pairAndPlay(app, page)
})

test('a service outlives a gateway that cannot restart, and shows it in its status', { skip }, async () => {
  await using lab = await Lab.open()
  const library = startService(lab, lab.home, 'library', ['start', await addGames(lab), '--lan', '--moonlight'])
  await library.reaches()
  assert.match(await library.ask('status'), /moonlight +Moonlight apps add the host 192\.168\.77\.10:47989$/m)
  const keys = join(library.dataFolder, 'moonlight')
  renameSync(keys, `${keys}-away`)
  for (const pid of descendants(library.child.pid ?? 0, /gateway\/src\/main/)) process.kill(pid, 'SIGKILL')
  const status = await library.reaches(({ conditions }) => conditions.some(({ message }) => message.includes(keys)))
  assert.equal(problemsOf(status), 'moonlight')
  renameSync(`${keys}-away`, keys)
  await library.reaches()
  assert.equal(library.lines.filter((line) => line.includes('gateway ended')).length, 1)
})
