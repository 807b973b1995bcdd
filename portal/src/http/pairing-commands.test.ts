// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { test } from 'node:test'
import { gatewayHeaders, MAX_DEVICES } from '@nestri/protocol/library'
import { type Client, GATEWAY_SECRET, Site } from '../../test/site.ts'
import { DAY_MS } from '../core/facts.ts'
import { PER_MINUTE } from './rates.ts'

const TOKEN = 't'.repeat(43)
const APP_ADDRESS = '198.51.100.7'
const SETTINGS = { gatewaySecret: GATEWAY_SECRET, playerGroups: ['*'] }
let nextPin = 1_000

/** The gateway, as it asks for one app. */
function appOf(site: Site, address = APP_ADDRESS, secret = GATEWAY_SECRET): Client {
  return site.client('127.0.0.1', { ...gatewayHeaders(secret, address), authorization: `Bearer ${TOKEN}` })
}

/** Returns the id of a request whose PIN the gateway has. */
async function confirmed(app: Client, person: Client): Promise<string> {
  const { id } = await app.send('offer-pairing', {})
  const waiting = app.send('await-pin', { id })
  const pin = String(nextPin++)
  await person.send('confirm-pairing', { id, pin, name: 'Deck' })
  assert.deepEqual(await waiting, { pin })
  assert.deepEqual(await person.send('read-pairing', { id }), { isPaired: false })
  return id
}

async function pair(app: Client, person: Client): Promise<void> {
  const id = await confirmed(app, person)
  await app.send('finish-pairing', { id, token: TOKEN })
  assert.deepEqual(await person.send('read-pairing', { id }), { isPaired: true })
}

async function idOf(device: Client): Promise<{ id: string }> {
  return { id: (await device.view('state')).me.device }
}

test('a paired app only plays, outlasts a restart, and goes with the device that confirmed it', async () => {
  await using site = await Site.open(SETTINGS)
  const [app, ada] = [appOf(site), await site.invite('Ada')]
  await pair(app, ada)
  const entry = { actor: 'ada', action: 'finish-pairing', target: 'Deck', address: APP_ADDRESS, result: 'ok' }
  assert.partialDeepStrictEqual(site.audit.at(-1), entry)
  assert.match(await site.portal.registry.metrics(), /method="moonlight",result="ok"} 1/)
  assert.ok(!JSON.stringify([site.world.texts, site.audit]).includes(TOKEN))
  await site.restart()
  assert.partialDeepStrictEqual((await app.view('state')).me, { handle: 'ada', playsOnly: true })
  assert.equal(await app.attempt('list-pairings', {}), 'ERR_NOT_ALLOWED')
  assert.equal(await app.attempt('play', { game: 'horror' }), 'ERR_NO_GAME')
  await site.host.send('remove-device', await idOf(ada))
  assert.equal(await app.attempt('play', { game: 'kart' }), 'ERR_SIGNED_OUT')
})

test("a profile's PIN does not lock its app", async () => {
  await using site = await Site.open(SETTINGS)
  await pair(appOf(site), site.host)
  await site.host.send('set-pin', { pin: '2468' })
  await site.host.send('lock', {})
  assert.equal(await appOf(site).attempt('play', { game: 'kart' }), 'ok')
})

test('an app pairs again after its removal with a new id, and after the sign-in of its confirmer has expired', async () => {
  await using site = await Site.open(SETTINGS)
  const [app, ada] = [appOf(site), site.client()]
  await ada.signInByProxy('ada')
  await pair(app, ada)
  const removed = await idOf(app)
  await ada.send('remove-device', removed)
  await pair(app, ada)
  assert.notDeepEqual(await idOf(app), removed)
  site.world.nowMs += 7 * DAY_MS
  assert.equal(await app.attempt('end', {}), 'ERR_SIGNED_OUT')
  await pair(app, site.host)
  assert.equal((await app.view('state')).me.handle, 'host')
})

test("pairing with another person moves the app, and ends the former person's events", async () => {
  await using site = await Site.open(SETTINGS)
  const [app, ada] = [appOf(site), await site.invite('Ada')]
  await pair(app, ada)
  const events = site.connection.request({ ':path': '/portal/events', authorization: `Bearer ${TOKEN}` })
  await once(events, 'response')
  // Node refuses to iterate over an HTTP/2 stream that has already closed, so reading starts first.
  const [received] = await Promise.all([text(events), pair(app, site.host)])
  assert.match(received, /event: signed-out/)
  assert.equal((await app.view('state')).me.handle, 'host')
  assert.equal((await ada.view('state')).devices.length, 1)
})

const OBSTACLES: Record<string, [code: string, cause: (site: Site, ada: Client) => unknown]> = {
  'a removed device': ['ERR_LIBRARY_STATE', async ({ host }, ada) => await host.send('remove-device', await idOf(ada))],
  'a removed person': ['ERR_LIBRARY_STATE', async ({ host }) => await host.send('remove-person', { person: 'ada' })],
  'a full disk': ['ERR_PORTAL_STORAGE', ({ world }) => (world.beforeWrite = () => assert.fail('the disk is full'))],
  'the limit of devices': [
    'ERR_LIBRARY_FULL',
    async (site, ada) => {
      for (let count = 1; count < MAX_DEVICES; count++) await site.client().signInByCode(ada)
    },
  ],
}
for (const [name, [code, cause]] of Object.entries(OBSTACLES)) {
  test(`${name} stops a confirmed pairing, and the app stays with its former person`, async () => {
    await using site = await Site.open(SETTINGS)
    const [app, ada] = [appOf(site), await site.invite('Ada')]
    await pair(app, site.host)
    const id = await confirmed(app, ada)
    await cause(site, ada)
    assert.equal(await app.attempt('finish-pairing', { id, token: TOKEN }), code)
    assert.equal(await ada.attempt('read-pairing', { id }), name.includes('removed') ? 'ERR_SIGNED_OUT' : code)
    assert.equal((await app.view('state')).me.handle, 'host')
  })
}

test('a wrong PIN is reported, logged and counted, but a request that nobody confirmed is not', async () => {
  await using site = await Site.open(SETTINGS)
  const app = appOf(site)
  const id = await confirmed(app, site.host)
  for (const request of [{ id }, { id }, await app.send('offer-pairing', {})]) await app.send('finish-pairing', request)
  assert.equal(await app.attempt('finish-pairing', { id, token: TOKEN }), 'ERR_PAIRING_GONE')
  assert.equal(await site.host.attempt('read-pairing', { id }), 'ERR_PAIRING_FAILED')
  assert.partialDeepStrictEqual(site.audit.at(-1), { actor: 'host', result: 'ERR_PAIRING_FAILED' })
  assert.match(await site.portal.registry.metrics(), /method="moonlight",result="refused"} 1/)
})

test("rates count each app's address, which needs the right secret", async () => {
  await using site = await Site.open(SETTINGS)
  for (let count = 0; count < PER_MINUTE['pairing requests']; count++) await appOf(site).send('offer-pairing', {})
  assert.equal(await appOf(site).attempt('offer-pairing', {}), 'ERR_TOO_OFTEN')
  assert.equal(await appOf(site, '198.51.100.8').attempt('offer-pairing', {}), 'ok')
  assert.equal(await appOf(site, APP_ADDRESS, 'wrong').attempt('offer-pairing', {}), 'ERR_GATEWAY_SECRET')
  assert.equal(site.audit.at(-1)?.address, '127.0.0.1')
})

test('only a library with a gateway pairs, and says so in its state and wishes', async () => {
  for (const [gatewaySecret, hasGateway] of [
    ['', undefined],
    [GATEWAY_SECRET, true],
  ] as const) {
    await using site = await Site.open({ gatewaySecret })
    const outcome = await appOf(site, APP_ADDRESS, gatewaySecret).attempt('offer-pairing', {})
    assert.equal(outcome, hasGateway ? 'ok' : 'ERR_GATEWAY_SECRET')
    assert.equal((await site.host.view('state')).hasGateway, hasGateway)
    await site.host.send('play', { game: 'kart' })
    assert.equal(site.world.wishes[0]?.hasGateway, hasGateway)
  }
})
