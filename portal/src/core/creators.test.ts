// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { type Client, Site } from '../../test/site.ts'
import { World } from '../../test/world.ts'
import { addDevice } from './devices.ts'
import { DAY_MS } from './facts.ts'
import { providerHandle } from './people.ts'

async function secondHost(site: Site): Promise<Client> {
  const bo = await site.invite('Bo')
  await site.host.send('edit-person', { person: 'bo', role: 'host' })
  return bo
}

async function areSignedIn(...clients: Client[]): Promise<boolean[]> {
  return await Promise.all(clients.map(async (client) => (await client.attempt('dismiss', {})) === 'ok'))
}

test("removing a host lists and revokes their unused invites and the hosts' devices, and keeps their players", async () => {
  await using site = await Site.open()
  const bo = await secondHost(site)
  const player = await site.client().accept(await bo.send('invite', { name: 'Cy' }))
  const asHost = await site.client().accept(await bo.send('invite-again', { person: 'host' }))
  const unused = [await bo.send('invite-again', { person: 'host' }), await asHost.send('invite', { name: 'Di' })]
  const { devices, invites } = await site.host.send('read-person-removal', { person: 'bo' })
  assert.deepEqual(
    devices.map(({ owner }) => owner),
    ['Host', 'Bo'],
  )
  assert.deepEqual(invites, ['Host', 'Di'])
  await site.restart()
  await site.host.send('remove-person', { person: 'bo' })
  assert.deepEqual(await areSignedIn(bo, asHost, player, site.host), [false, false, true, true])
  for (const invite of unused) assert.equal(await site.client().attempt('accept-invite', invite), 'ERR_INVITE')
})

test("a device that a removed host has admitted as a player does not become a host's", async () => {
  await using site = await Site.open()
  const [bo, ada] = [await secondHost(site), await site.invite('Ada')]
  const asAda = await site.client().accept(await bo.send('invite-again', { person: 'ada' }))
  await site.host.send('remove-person', { person: 'bo' })
  await site.restart()
  await site.host.send('edit-person', { person: 'ada', role: 'host' })
  assert.deepEqual(await areSignedIn(asAda, ada), [false, true])
})

test('a demoted host loses their device as another host, and a handover locks nobody out', async () => {
  await using site = await Site.open()
  const bo = await secondHost(site)
  const asHost = await site.client().accept(await bo.send('invite-again', { person: 'host' }))
  await site.host.send('edit-person', { person: 'bo', role: 'player' })
  assert.deepEqual(await areSignedIn(asHost, bo, site.host), [false, true, true])
  await site.host.send('edit-person', { person: 'bo', role: 'host' })
  await bo.send('edit-person', { person: 'host', role: 'player' })
  assert.equal(await bo.attempt('invite', { name: 'Cy' }), 'ok')
})

test('removing a lost phone lists and revokes its devices and guest links, and not those of another device', async () => {
  await using site = await Site.open()
  const phone = await site.invite('Ada')
  const laptop = await site.client().accept(await site.host.send('invite-again', { person: 'ada' }))
  const [lostTv, keptTv] = [await site.client().signInByCode(phone), await site.client().signInByCode(laptop)]
  await phone.send('play', { game: 'kart' })
  const lostLink = await phone.send('guest-link', { role: 'player' })
  const keptLink = await laptop.send('guest-link', { role: 'player' })
  const id = (await phone.view('state')).me.device
  assert.deepEqual(await laptop.send('read-device-removal', { id }), {
    devices: [{ id: (await lostTv.view('state')).me.device, name: 'TV', owner: 'Ada' }],
    invites: [],
    guestLinks: 1,
  })
  const other = await site.invite('Eve')
  for (const command of ['read-device-removal', 'remove-device'] as const)
    await assert.rejects(other.send(command, { id }), /no such device/)
  await laptop.send('remove-device', { id })
  assert.deepEqual(await areSignedIn(phone, lostTv, laptop, keptTv), [false, false, true, true])
  assert.equal(await site.client().attempt('guest-pass', lostLink), 'ERR_GUEST_LINK')
  assert.equal(await site.client().attempt('guest-pass', keptLink), 'ok')
})

test('signing out keeps the devices that one has admitted, and does not hide them from a removal', async () => {
  await using site = await Site.open()
  const bo = await secondHost(site)
  const middle = await site.client().accept(await bo.send('invite-again', { person: 'host' }))
  const last = await site.client().accept(await middle.send('invite-again', { person: 'host' }))
  for (const client of [middle, bo]) await client.send('sign-out', {})
  assert.deepEqual(await areSignedIn(last), [true])
  await site.host.send('remove-person', { person: 'bo' })
  assert.deepEqual(await areSignedIn(last), [false])
})

test('devices without a recorded creator stay', async () => {
  await using site = await Site.open()
  const phone = await site.invite('Ada')
  const tv = await site.client().signInByCode(phone)
  site.world.texts.people = site.world.texts.people?.replaceAll(/"creators":\[.*?\],/g, '') ?? ''
  await site.restart()
  await site.host.send('remove-device', { id: (await phone.view('state')).me.device })
  assert.deepEqual(await areSignedIn(phone, tv), [false, true])
})

test('a host who becomes a player loses their unused invites', async () => {
  await using site = await Site.open()
  const invite = await (await secondHost(site)).send('invite-again', { person: 'host' })
  await site.host.send('edit-person', { person: 'bo', role: 'player' })
  assert.equal(await site.client().attempt('accept-invite', invite), 'ERR_INVITE')
})

test("an invite for a provider's person lasts 7 days, and ends when the provider refuses them", async () => {
  await using site = await Site.open({ playerGroups: ['family'], hostGroups: ['admins'] })
  const [bo, person] = [site.client(), providerHandle('proxy', 'bo')]
  await bo.signInByProxy('bo', 'admins')
  const invited = await site.client().accept(await bo.send('invite-again', { person }))
  site.world.nowMs += 7 * DAY_MS
  assert.deepEqual(await areSignedIn(invited), [false])
  await bo.signInByProxy('bo', 'admins')
  const unused = [await bo.send('invite-again', { person }), await bo.send('invite-again', { person: 'host' })]
  assert.equal(await site.client().signInByProxy('bo', 'former'), 'ERR_NOT_ADMITTED')
  assert.deepEqual(await areSignedIn(bo), [false])
  for (const invite of unused) assert.equal(await site.client().attempt('accept-invite', invite), 'ERR_INVITE')
})

test('500 people with 10 devices each still fit, with their creators', async () => {
  const { library, texts } = await World.with(...Array.from({ length: 499 }, (_, i) => `Somebody ${i}`))
  await library.update(({ accounts }, facts) => {
    for (const person of accounts.people) {
      const creators = [`@${person.handle}`, 'phone-11-ch', '@host', 'host-11-chr']
      for (let i = 0; i < 10; i++) addDevice(person, { name: 'Chrome on Windows', by: 'code', creators }, facts)
    }
  })
  assert.ok((texts.people?.length ?? Infinity) < 1_000_000)
})
