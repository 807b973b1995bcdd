// SPDX-License-Identifier: Apache-2.0
// A library for friends on the Internet, through a public relay or the home's router.

import assert from 'node:assert/strict'
import { join } from 'node:path'
import { test } from 'node:test'
import { enterOwnNetwork } from '@nestri/cluster'
import { writeGames } from '../support/library/machine.ts'
import { click, newFriend, pressPlay, sees, showsGame, signIn } from '../support/library/pages.ts'
import { gameObject, GAMES } from '../support/library/site.ts'
import { startRelay } from './support/friend.ts'
import { ACME, Lab } from './support/lab.ts'

const skip = enterOwnNetwork(import.meta.url)
const HOST_LINK = /^ +Host +(\S+)$/

async function gamesOf(lab: Lab): Promise<string> {
  const folder = join(lab.folder, 'games')
  await writeGames(folder, [...GAMES, gameObject('own', 'Own', { home: { of: 'host' } })])
  return folder
}

test("a public relay serves one home's library from behind carrier-grade NAT, and refuses a second", {
  skip,
}, async () => {
  await using lab = await Lab.open({ isCarrierNat: true })
  const [{ line }, games] = [await startRelay(lab), await gamesOf(lab)]
  const library = lab.nestri(lab.home, ['start', games, '--relay', line])
  const host = await signIn(await lab.browser(), await library.says(HOST_LINK))
  const friend = await newFriend(host, 'Ada')
  await pressPlay(friend)
  await showsGame(friend)
  await click(host, /^Own/)
  await sees(host, 'start the library with --without-sandbox')

  await library[Symbol.asyncDispose]()
  await friend.reload()
  await sees(friend, 'The library is offline')
  const other = await lab.nestri(lab.server, ['relay', '--add-home', 'other']).says(/--relay '(.*)'$/)
  assert.match(
    await lab.nestri(lab.friend, ['start', games, '--relay', other]).ended(),
    /already serves the library of another site/,
  )

  await lab.nestri(lab.home, ['start', games, '--relay', '--without-sandbox']).says(HOST_LINK)
  await pressPlay(friend, 'Own')
  await showsGame(friend)
})

test("with --internet, an invite that the host makes at home has the router's address", { skip }, async () => {
  await using lab = await Lab.open()
  await lab.startRouter()
  const library = lab.nestri(lab.home, ['start', await gamesOf(lab), '--internet', ...ACME])
  const host = await signIn(await lab.browser(lab.home), await library.says(HOST_LINK), { ignoreHTTPSErrors: true })
  await click(host, 'Host', 'Invite a friend', 'Create link')
  const link = await host.getByLabel('Link', { exact: true }).inputValue()
  assert.match(link, /^https:\/\/11\.0\.0\.2\/#invite=[\w-]{22}$/)
  const friend = await signIn(await lab.browser(), link)
  await pressPlay(friend)
  await showsGame(friend)
})
