// SPDX-License-Identifier: Apache-2.0
// The life of a party link. state/group-model.test.ts covers who is in the group.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Site } from '../../test/site.ts'

const DAY_MS = 24 * 3_600_000

test('a party link lasts 30 days, and stays dead when the clock is set back', async () => {
  await using site = await Site.open()
  const [ada, guest] = [await site.invite('Ada'), site.client()]
  const { secret, expiresUnixMs } = await ada.send('party-link', {})
  assert.equal(expiresUnixMs, site.world.nowMs + 30 * DAY_MS)
  await site.restart()
  site.world.nowMs = expiresUnixMs - 1
  assert.deepEqual(await guest.send('read-party', { secret }), {}, 'nobody plays, so it names nobody')
  site.world.nowMs = expiresUnixMs
  for (let minute = 0; minute <= 10; minute++) {
    assert.equal(await guest.attempt('read-party', { secret }), 'ERR_PARTY_LINK')
    site.world.nowMs += 60_000
    await ada.send('dismiss', {})
  }
  site.world.nowMs -= DAY_MS
  assert.equal(await guest.attempt('read-party', { secret }), 'ERR_PARTY_LINK')
})

test("a party link ends with the device that made it, and a guest's name says that they are one", async () => {
  await using site = await Site.open()
  const [ada, guest] = [await site.invite('Ada'), site.client()]
  const { secret } = await ada.send('party-link', { days: 2 })
  await ada.send('play', { game: 'kart' })
  const own = await guest.send('join-party', { secret, name: ' Host ' })
  const { me, session } = await ada.view('state')
  assert.equal(session?.visitors[0]?.guestName, 'Host (guest)')
  assert.equal((await site.host.send('read-device-removal', { id: me.device })).guestLinks, 1)
  await site.host.send('remove-device', { id: me.device })
  assert.equal(await guest.attempt('read-party', { secret }), 'ERR_PARTY_LINK')
  assert.equal(await guest.attempt('read-guest', own), 'ERR_GUEST_LINK')
})

test('guests who leave make room for others, and revoking no link writes nothing to the log', async () => {
  await using site = await Site.open()
  const [ada, guest] = [await site.invite('Ada'), site.client()]
  await ada.send('revoke-party-link', {})
  assert.doesNotMatch(JSON.stringify(site.audit), /revoke-party-link/)
  const { secret } = await ada.send('party-link', {})
  await ada.send('play', { game: 'kart' })
  const own = await guest.send('join-party', { secret, name: 'Kim' })
  await guest.send('leave-party', own)
  assert.deepEqual((await ada.view('state')).session?.visitors, [])
  assert.equal(await guest.attempt('read-guest', own), 'ERR_GUEST_LINK')
})

test('guests who type the same name get a number', async () => {
  await using site = await Site.open()
  const [ada, guest] = [await site.invite('Ada'), site.client()]
  const { secret } = await ada.send('party-link', {})
  await ada.send('play', { game: 'kart' })
  for (const name of ['Kim', 'Kim 2', 'Kim']) await guest.send('join-party', { secret, name })
  assert.deepEqual(
    (await ada.view('state')).session?.visitors.map(({ guestName }) => guestName),
    ['Kim (guest)', 'Kim 2 (guest)', 'Kim 3 (guest)'],
  )
})

test('visitors learn why their session has ended, and a page of 0.4.0 still gets the refusal', async () => {
  await using site = await Site.open()
  const [ada, bo, guest] = [await site.invite('Ada'), await site.invite('Bo'), site.client()]
  await ada.send('play', { game: 'kart' })
  await ada.send('invite-friend', { person: 'bo' })
  const earlier = await ada.send('guest-link', { role: 'player' })
  await ada.send('play', { game: 'kart', restart: site.world.wishes[0]?.room ?? '', keepGroup: true })
  assert.equal(
    (await guest.send('read-guest', { ...earlier, explains: true })).departure,
    'left',
    'it is the same game',
  )
  site.world.operate()
  await ada.send('dismiss', {})
  const link = await ada.send('guest-link', { role: 'player' })
  const { session } = await ada.view('state')
  await site.host.send('end-session', { person: 'ada' })
  assert.deepEqual((await bo.view('state')).departure, { sessionId: session?.id, reason: 'host' })
  assert.equal((await guest.send('read-guest', { ...link, explains: true })).departure, 'host')
  assert.equal(await guest.attempt('read-guest', link), 'ERR_GUEST_LINK')
  assert.equal(await guest.attempt('read-guest', { secret: 'bo', explains: true }), 'ERR_GUEST_LINK')
})

test('the host sees by which path each viewer gets the video', async () => {
  await using site = await Site.open()
  const ada = await site.invite('Ada')
  await ada.send('play', { game: 'kart' })
  for (const name of ['Bo', 'Cy']) {
    await site.invite(name)
    await ada.send('invite-friend', { person: name.toLowerCase() })
  }
  const { room, pass, visitors } = site.world.wishes[0] ?? assert.fail()
  site.viewers = [
    { room, id: pass, hasVideo: true },
    ...visitors.map(({ id }, at) => ({ room, id, hasVideo: at === 0, isOnSocket: at === 0 })),
  ]
  site.portal.relays.emit('rooms')
  assert.deepEqual((await site.host.view('host')).sessions[0]?.paths, [
    { name: 'Ada', path: 'WebRTC' },
    { name: 'Bo', path: 'WebSocket' },
  ])
})
