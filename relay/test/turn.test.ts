// SPDX-License-Identifier: Apache-2.0
/// <reference lib="dom" />
// Viewers whose network lets no UDP through, or nothing to the relay at all.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { after, before, describe, test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import type { Browser } from 'playwright-core'
import { openBrowser, startClient } from './support/http-clients.ts'
import type { BrowserClient } from './support/http-clients.ts'
import { startTurnServer } from './support/turn-server.ts'

const BUILD = fileURLToPath(new URL('../../web/dist/index.html', import.meta.url))

/** What a browser does on a network without UDP. */
const WITHOUT_UDP = '--webrtc-ip-handling-policy=disable_non_proxied_udp'

describe('a relay with a TURN server', () => {
  const stack = new AsyncDisposableStack()
  let relay: RelayProcess
  let browser: Browser
  let publisher: BrowserClient
  before(async () => {
    const turn = stack.use(await startTurnServer())
    relay = stack.use(await startRelay(turn.env))
    browser = stack.use(await openBrowser())
    const token = await relay.keys.sign(runnerClaims('demo'))
    publisher = await startClient(browser, 'whip', { url: relay.url, room: 'demo', token, relayOnly: true })
    await publisher.flowing()
  })
  after(async () => await stack.disposeAsync())
  const invite = async (): Promise<string> => await relay.keys.sign(inviteClaims('demo', 'spectator'))

  test('is reached through it by publishers and players that reach nothing else', async () => {
    const watch = { url: relay.url, room: 'demo', token: await invite(), relayOnly: true }
    const player = await startClient(browser, 'whep', watch)
    await player.flowing()
    for (const client of [publisher, player]) assert.equal((await client.stats()).localCandidate, 'relay')
  })

  test('is reached through it by the page', {
    skip: existsSync(BUILD) ? false : 'the page is not built',
  }, async () => {
    const page = await browser.newPage()
    await page.addInitScript(() => {
      const Direct = globalThis.RTCPeerConnection
      globalThis.RTCPeerConnection = class extends Direct {
        constructor(configuration?: RTCConfiguration) {
          super({ ...configuration, iceTransportPolicy: 'relay' })
        }
      }
    })
    await page.goto(`${relay.url}/?room=demo#token=${await invite()}`)
    const isConnected = async (): Promise<boolean> =>
      await page.evaluate(() => {
        const { nestri } = globalThis as unknown as {
          nestri?: { peerConnection: () => RTCPeerConnection | undefined }
        }
        return nestri?.peerConnection()?.connectionState === 'connected'
      })
    await waitFor(isConnected, { what: 'a connected page', deadlineMs: 20_000 })
  })

  test('is reached over TCP, without it, by a browser that may send no UDP', async () => {
    await using office = await openBrowser([WITHOUT_UDP])
    const player = await startClient(office, 'whep', { url: relay.url, room: 'demo', token: await invite() })
    await player.flowing()
    const { protocol, localCandidate } = await player.stats()
    assert.equal(protocol, 'tcp')
    assert.notEqual(localCandidate, 'relay')
  })
})
