// SPDX-License-Identifier: Apache-2.0
// The real page and relay of 0.2.0 in a room that changes its codec, on the test drivers.

import assert from 'node:assert/strict'
import { after, test } from 'node:test'
import { setUpRelease } from '@nestri/testing'
import type { Page } from 'playwright-core'
import { longestPauseMs, openBrowser, openFirefox, openPage, openRelay, SMALL_WINDOW } from '../support/index.ts'
import { hasInputAndSound, ON_LOOPBACK, openCodecRoom, openWindow, playsIn, watchScreens } from './codec-room.ts'

const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false', NESTRI_WORKERS: '1' }

const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const relay = stack.use(await openRelay(MESH))
const peers = { ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${relay.port}` }
const released = stack.use(await openRelay(peers, relay.keys, setUpRelease('8462e147', 'relay')))
const chromium = stack.use(await openBrowser())

/** The released page, signalling to today's relay. */
async function openReleasedPage(link: string): Promise<Page> {
  const page = await openPage(chromium, `${relay.url}/healthz`, SMALL_WINDOW)
  await page.context().grantPermissions(['local-network-access'])
  await page.route(`${relay.url}/**`, async (route) => {
    const url = route.request().url().replace(relay.url, released.url)
    await route.fulfill({ response: await route.fetch({ url }) })
  })
  await page.goto(link)
  return page
}

for (const at of ['origin', 'released edge']) {
  test(`a released page at the ${at} brings a room back from H.265`, async () => {
    const name = at.replace(' ', '-')
    await using room = await openCodecRoom(relay, name)
    await using window = await openWindow(await relay.link(name, 'player'))
    await window.playsBy('vah265dec')
    const link = await (at === 'origin' ? relay : released).link(name, 'spectator')
    const page = at === 'origin' ? await openReleasedPage(link) : await openPage(chromium, link, SMALL_WINDOW)
    await playsIn(page, 'H264')
    await window.playsBy('vah264dec')
    assert.deepEqual(room.chosen(), ['h264', 'h265', 'h264'])
    await page.context().close()
  })
}

test('a released page follows a room from its fallback to its own format', async (t) => {
  await using room = await openCodecRoom(relay, 'return')
  await using firefox = await openFirefox(ON_LOOPBACK)
  const link = await relay.link('return', 'player')
  const friend = await openPage(firefox, link, SMALL_WINDOW)
  await playsIn(friend, 'VP8')
  const page = await openReleasedPage(link)
  await playsIn(page, 'VP8')
  await page.locator('.stage').click()
  const screens = await watchScreens(page)
  await longestPauseMs(page)
  await friend.goto('about:blank')
  await playsIn(page, 'H264')
  t.diagnostic(`pause at VP8 to H.264: ${Math.round(await longestPauseMs(page))} ms`)
  await room.encodes('h264 hardware')
  await hasInputAndSound(page)
  assert.deepEqual(
    (await screens()).filter((screen) => screen !== 'stalled'),
    ['playing'],
  )
})
