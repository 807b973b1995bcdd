// SPDX-License-Identifier: Apache-2.0
// What people read in a browser that cannot play.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openAs } from '../support/browser-profiles.ts'
import { openMachineSite } from '../support/library/machine.ts'
import { click, control, inspect, sees, urlOf } from '../support/library/pages.ts'

test('a browser reads what it lacks before Play, also by a link', async () => {
  await using site = await openMachineSite()
  const { page, errors } = await openAs(
    site.browser,
    { options: {}, lacks: ['RTCPeerConnection', 'VideoDecoder'] },
    site.hostLink,
  )
  await click(page, 'Sign in', 'Doom')
  await sees(page, 'This browser has no WebRTC')
  assert.equal(await control(page, 'Play').count(), 0)
  await inspect(page, 'no-webrtc')
  for (const link of ['#guest=abcdefghijklmnopqrstuv', '?room=demo']) {
    await page.goto(urlOf(page, link))
    await sees(page, 'This browser has no WebRTC')
  }
  assert.deepEqual(errors, [])

  await page.route(
    '**/*.js',
    async (route) => await route.fulfill({ contentType: 'text/javascript', body: 'new syntax !' }),
  )
  await page.goto(urlOf(page))
  await sees(page, 'this browser is too old')
})
