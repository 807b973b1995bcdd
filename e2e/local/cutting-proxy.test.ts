// SPDX-License-Identifier: Apache-2.0
// A player behind a proxy that ends every connection, as the default backend timeout of GKE's Ingress does after 30 s.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import type { AddressInfo } from 'node:net'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inboundStats, openBrowser, openPage } from '../support/browser.ts'
import { openRelay, openStreamer } from '../support/programs.ts'

test('a player keeps the seat and gets video again each time the proxy ends the connection', async () => {
  await using relay = await openRelay()
  await using _streamer = await openStreamer(relay, { room: 'cut' })
  const cuts: (() => void)[] = []
  await using proxy = createServer((client) => {
    const upstream = connect(Number(new URL(relay.url).port), '127.0.0.1')
    const cut = (): void => {
      client.destroy()
      upstream.destroy()
    }
    for (const socket of [client, upstream]) socket.on('error', cut).on('close', cut)
    client.pipe(upstream).pipe(client)
    cuts.push(cut)
  }).listen(0, '127.0.0.1')
  await once(proxy, 'listening')
  const link = new URL(await relay.link('cut', 'player'))
  link.port = String((proxy.address() as AddressInfo).port)
  await using browser = await openBrowser()
  const page = await openPage(browser, link.href)
  const playsAnew = async (): Promise<boolean> =>
    (await page.evaluate<boolean>('window.nestri?.peerConnection() !== window.earlier')) &&
    ((await inboundStats(page))?.framesDecoded ?? 0) > 10

  for (let round = 0; round < 3; round++) {
    await waitFor(playsAnew, { what: `video after ${round} cuts`, deadlineMs: 60_000, everyMs: 100 })
    assert.equal(await page.evaluate('window.earlier = nestri.peerConnection(); nestri.seat'), 0)
    for (const cut of cuts.splice(0)) cut()
  }
})
