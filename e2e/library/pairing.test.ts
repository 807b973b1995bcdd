// SPDX-License-Identifier: Apache-2.0
// What page, portal, relay and runner do for Moonlight apps. The test sends the gateway's requests itself.

import assert from 'node:assert/strict'
import { once } from 'node:events'
import { copyFileSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { describe, test } from 'node:test'
import type { RelayToViewer } from '@nestri/protocol'
import { gatewayHeaders } from '@nestri/protocol/library'
import type { Command, CommandBody, CommandResult } from '@nestri/protocol/library'
import type { Page } from 'playwright-core'
import { WebSocket } from 'ws'
import { inboundStats } from '../support/browser.ts'
import { LONG } from '../support/config.ts'
import { endAll, sceneOf } from '../support/library/first-journeys.ts'
import { openMachineSite } from '../support/library/machine.ts'
import {
  click,
  command,
  inspect,
  newFriend,
  padReaches,
  pressPlay,
  sees,
  showsGame,
  until,
  urlOf,
} from '../support/library/pages.ts'
import { pairInPage } from '../support/library/pairing.ts'

const SECRET = 'made-up-for-the-gateway'
const TOKEN = 't'.repeat(43)
const OWN_ADDRESS = '127.0.0.1'

function prepare(home: string): void {
  mkdirSync(join(home, 'applications'))
  copyFileSync('/usr/share/applications/lbreakouthd.desktop', join(home, 'applications/bricks.desktop'))
}

function headersOf(address = OWN_ADDRESS): Record<string, string> {
  return { ...gatewayHeaders(SECRET, address), authorization: `Bearer ${TOKEN}`, 'content-type': 'application/json' }
}

/** A refusal has `code`. */
async function asApp<C extends Command>(
  page: Page,
  name: C,
  body: CommandBody<C>,
  address?: string,
): Promise<CommandResult<C> & { code?: string }> {
  const init = { method: 'POST', headers: headersOf(address), body: JSON.stringify(body) }
  return (await (await fetch(urlOf(page, `portal/${name}`), init)).json()) as never
}

/** Ends once somebody has entered a PIN. */
async function showPin(page: Page, shown: string, address?: string): Promise<void> {
  const { id } = await asApp(page, 'offer-pairing', {}, address)
  const pin = await until('a PIN', async () => (await asApp(page, 'await-pin', { id }, address)).pin)
  await asApp(page, 'finish-pairing', { id, ...(pin === shown && { token: TOKEN }) }, address)
}

/** Waits for the first seat, and returns the growing list of the relay's messages. */
async function joinAsApp(page: Page): Promise<RelayToViewer[]> {
  const { room, token } = await asApp(page, 'pass', {})
  const messages: RelayToViewer[] = []
  const socket = new WebSocket(urlOf(page, 'signal'), { headers: headersOf() })
  socket.on('message', (data: Buffer) => messages.push(JSON.parse(data.toString()) as RelayToViewer))
  await once(socket, 'open')
  socket.send(JSON.stringify({ type: 'hello', version: 1, room, token, pinned: true }))
  const { viewer } = await until('the welcome', () => messages.find((one) => one.type === 'welcome'))
  await until('the first seat', () => messages.some((one) => one.type === 'seats' && one.seats[0]?.holder === viewer))
  return messages
}

async function refusalIn(messages: RelayToViewer[], deadlineMs?: number): Promise<string> {
  return (await until('a refusal', () => messages.find((one) => one.type === 'error'), deadlineMs)).code
}

describe('a library with a gateway', { skip: !LONG && 'it runs in npm run verify:long' }, () => {
  const scene = sceneOf(
    async () =>
      await openMachineSite({
        env: { NESTRI_PORTAL_GATEWAY_SECRET: SECRET, NESTRI_PORTAL_GATEWAY_ADDRESS: 'games.example.org:47989' },
        prepare,
      }),
  )

  test('the page preselects only the own address, warns of others, and shows each outcome', async () => {
    const { host } = scene
    const enter = async (pin: string, outcome: string): Promise<void> => {
      await host.getByLabel("The app's PIN").fill(pin)
      await click(host, 'Pair')
      await sees(host, outcome)
    }
    await host.goto(urlOf(host, '?account'))
    await click(host, 'Pair Moonlight')
    await sees(host, 'games.example.org:47989')
    await inspect(host, 'pairing-empty')
    const stranger = showPin(host, '9999', '203.0.113.9')
    await sees(host, '*.*.*.9')
    await enter('1111', 'Choose your app in the list.')
    const own = showPin(host, '0042')
    await host.getByRole('button', { name: /Your address/, pressed: true }).waitFor()
    await sees(host, 'never one that somebody sent you')
    await click(host, /Another address/)
    await sees(host, "This app's address is not yours")
    await inspect(host, 'pairing-list')
    await enter('1111', 'The PIN was wrong')
    await host.getByRole('button', { name: /Your address/, pressed: true }).waitFor()
    await enter('1111', 'works only once')
    await inspect(host, 'pairing-refused')
    await enter('0042', 'Moonlight is paired')
    await inspect(host, 'pairing-done')
    await click(host, 'Done')
    await sees(host, 'plays only')
    await inspect(host, 'pairing-account')
    await Promise.all([stranger, own])
  })

  test('a session has 5 ms sound, and moves to the app and back with the first seat', async () => {
    const { host, site } = scene
    await host.goto(urlOf(host))
    await pressPlay(host)
    await showsGame(host)
    const sound = await until('sound', async () => {
      const stats = await inboundStats(host, 'audio')
      return stats !== undefined && stats.packetsReceived > 200 && stats
    })
    assert.equal(sound.bytesReceived / sound.packetsReceived, (128 * 5) / 8)
    const app = await joinAsApp(host)
    await sees(host, 'You are playing somewhere else')
    await click(host, 'Use this tab')
    assert.equal(await refusalIn(app), 'ERR_SUPERSEDED')
    await showsGame(host)
    await padReaches(host, async () => await site.inHome('host', 'cat pad | wc -c'))
  })

  test('a removed app leaves within 2 s, and joins the same session after pairing again', async () => {
    const { host } = scene
    await host.goto(urlOf(host, '?account'))
    const app = await joinAsApp(host)
    await click(host, 'Remove Moonlight', 'Remove')
    assert.match(await refusalIn(app, 2_000), /^ERR_TOKEN_/)
    await Promise.all([showPin(host, '0043'), pairInPage(host, '0043', 'TV')])
    await joinAsApp(host)
    await endAll(scene, 'host')
  })

  test('a found game follows the wish for 5.1', async () => {
    const { host } = scene
    const { games } = await command(host, 'search-games', { text: 'LBreakout', system: '', state: 'all' })
    const game = games[0]?.id ?? assert.fail('the game was not found')
    await command(host, 'share', { games: [game], isShared: true, groups: [] })
    await asApp(host, 'play', { game, surround: true, video: { heightPixels: 240, framerate: 10 } })
    const app = await joinAsApp(host)
    await until('an offer of 5.1', () => app.some((one) => one.type === 'offer' && one.sdp.includes('nestri-surround')))
    await endAll(scene, 'host')
  })

  test("50 event streams and 600 strangers do not use up the relay's requests for the gateway", async (t) => {
    const { host } = scene
    const streams = []
    for (const name of ['Ada', 'Bo']) {
      const friend = await newFriend(host, name)
      const [cookie] = await friend.context().cookies()
      const init = { headers: { ...headersOf(), authorization: `Bearer ${cookie?.value}` }, signal: t.signal }
      for (let count = 0; count < 25; count++) streams.push(await fetch(urlOf(host, 'portal/events'), init))
    }
    const unknown = { headers: { ...headersOf(), authorization: `Bearer ${'u'.repeat(43)}` } }
    const waits = []
    for (let count = 0; count < 600; count++) {
      const request = await asApp(host, 'offer-pairing', {}, `203.0.113.${count % 30}`)
      assert.match(await (await fetch(urlOf(host, 'portal/me'), unknown)).text(), /"people":\[\]/)
      waits.push(asApp(host, 'await-pin', request))
    }
    await Promise.all([showPin(host, '0044'), pairInPage(host, '0044')])
    assert.ok(streams.every(({ ok }) => ok))
    assert.deepEqual(
      new Set((await Promise.all(waits)).map(({ code }) => code)),
      new Set([undefined, 'ERR_PAIRING_GONE']),
    )
  })
})
