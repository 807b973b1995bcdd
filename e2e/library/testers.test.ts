// SPDX-License-Identifier: Apache-2.0
// A link for testers on one machine: from `nestri invite` to two visitors in Doom, the queue, and the revocation.

import assert from 'node:assert/strict'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { ends, NESTRI, startCommand } from '../support/cluster/command.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, drawsGame, inspect, openDevice, sees, signIn, until, urlOf } from '../support/library/pages.ts'
import { gameObject, MARKUP, SMALL_ROOM } from '../support/library/site.ts'

const TITLE = `Doom ${MARKUP}`
const site = await openMachineSite({
  games: [
    gameObject('doom', TITLE),
    gameObject('own', 'Own', { home: { of: 'host' } }),
    gameObject('broken', 'Broken', {
      room: { ...SMALL_ROOM, runner: { launchCommand: ['sh', '-c', 'kill -SEGV $$'] } },
    }),
  ],
})
after(async () => await site[Symbol.asyncDispose]())
const host = await signIn(site.browser, site.hostLink)
await command(host, 'set-limits', { sessions: 3, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })

const invite = (...words: string[]) => startCommand([...NESTRI, 'invite', ...words], { HOME: site.home })

test('two visitors play at once without an account, a third waits, a fourth is refused, and a revocation ends it', async () => {
  await ends(invite('--game', 'own'), 1, /testers cannot play own: it runs in the host's home directory/)
  const [link = ''] = (await ends(invite('--game', 'doom', '--visitors', '3'), 0, /admits 3 visitors/)).split('\n')
  const visit = async () => await openDevice(site.browser, link)
  const [first, second, third] = [await visit(), await visit(), await visit()]
  await sees(first, TITLE)
  await inspect(first, 'tester-offer')
  for (const page of [first, second]) {
    await click(page, 'Play')
    await drawsGame(page)
  }
  await click(third, 'Play')
  await sees(third, 'You are next in the queue.')
  await sees(await visit(), 'This link has reached its number of visitors.')
  await first.reload()
  await drawsGame(first)
  await first.goBack()
  await click(first, 'Quit', 'Leave')
  await sees(first, 'You can play for 30 minutes.')
  await drawsGame(third)

  await host.goto(urlOf(host, '?host=testers'))
  await sees(host, '3 of 3 visitors')
  await inspect(host, 'host-testers')
  await click(host, `Revoke the link for ${TITLE}`, 'Revoke')
  await sees(second, 'This link no longer works')
  await until('the end of the rooms', async () => (await site.countRooms()) === 0)
  const homes = join(site.home, '.local/share/nestri/homes')
  assert.deepEqual(existsSync(homes) ? readdirSync(homes) : [], [])
})

test('the Host page makes a link, and shows that its game has crashed', async () => {
  await host.goto(urlOf(host, '?host=testers'))
  await click(host, 'New link')
  await sees(host, 'Game: Broken')
  await inspect(host, 'host-new-test-link')
  await click(host, 'Create link')
  const page = await openDevice(site.browser, await host.getByRole('textbox', { name: 'Link' }).inputValue())
  await click(host, 'Done')
  await click(page, 'Play')
  const cells = host.getByRole('group', { name: 'Builds of Broken' }).getByRole('cell')
  await until('the crash', async () => /^.+,1,0,[1-9]/.test((await cells.allInnerTexts()).join()))
})

test('nestri invite also makes the link of a new member', async () => {
  const [link = ''] = (await ends(invite('Zoë B'), 0, /has the handle zoe-b/)).split('\n')
  await sees(await signIn(site.browser, link), 'Zoë B')
})
