// SPDX-License-Identifier: Apache-2.0
// The library in Firefox. The other journeys use Chromium.

import { test } from 'node:test'
import { openFirefox } from '../support/index.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, command, inspect, pressPlay, showsGame, signIn, urlOf } from '../support/library/pages.ts'
import { gameObject, SMALL_ROOM } from '../support/library/site.ts'

test('a friend signs in with Firefox, plays, and continues in a new page', async () => {
  // Firefox would have to download H.264.
  const room = { ...SMALL_ROOM, video: { codec: 'vp8' } }
  await using site = await openMachineSite({ games: [gameObject('doom', 'Doom', { room })] })
  const host = await signIn(site.browser, site.hostLink)
  const { secret } = await command(host, 'invite', { name: 'Ada' })
  await using firefox = await openFirefox()
  const friend = await signIn(firefox, urlOf(host, `#invite=${secret}`))
  await pressPlay(friend)
  await showsGame(friend)
  await friend.goto(urlOf(friend))
  await inspect(friend, 'firefox')
  await click(friend, 'Continue')
  await showsGame(friend)
})
