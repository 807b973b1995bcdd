// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Pass } from '@nestri/protocol/library'
import { Site } from '../../test/site.ts'
import { game } from '../../test/world.ts'
import type { Game } from '../backend.ts'

const claimsOf = ({ token }: Pass) => JSON.parse(token) as Record<string, unknown>

async function playing(more: Partial<Game> = {}): Promise<Site> {
  const site = await Site.open()
  site.world.games = [game('kart', more), game('duel')]
  await site.host.send('play', { game: 'kart', codecs: ['vp8'], keyboardLayout: 'fr' })
  return site
}

test("each scan is a viewer of its own, a second scan the same one, and a phone learns the ROM's system", async () => {
  await using site = await playing({ isEmulated: true, system: 'NES' })
  const { code } = await site.host.send('phone-code', {})
  const phone = site.client()
  const first = await phone.send('join-phone', { code })
  const second = await phone.send('join-phone', { code, earlier: 'of another evening' })
  assert.deepEqual(await phone.send('join-phone', { code, earlier: first.secret }), first)
  const [one, two] = [await phone.send('guest-pass', first), await phone.send('guest-pass', second)]
  assert.notEqual(claimsOf(one)['viewer'], claimsOf(two)['viewer'])
  assert.equal(one.system, 'NES')
  assert.equal(await phone.attempt('guest-pass', { secret: code }), 'ERR_GUEST_LINK')
  assert.equal(await phone.attempt('join-phone', { code: first.secret }), 'ERR_PHONE_CODE')
  for (const secret of [code, first.secret]) assert.ok(!JSON.stringify([site.world.texts, site.audit]).includes(secret))
})

test("the owner's phone is another viewer than the screen, chooses games for that screen, and ends with Continue", async () => {
  await using site = await playing()
  const phone = await site.client().signInByCode(site.host)
  const own = await phone.send('join-phone', await site.host.send('phone-code', {}))
  const [screen, pad] = [claimsOf(await site.host.send('pass', {})), claimsOf(await phone.send('guest-pass', own))]
  assert.notEqual(pad['viewer'], screen['viewer'])
  assert.deepEqual([screen['owner'], pad['owner'], pad['name']], [true, undefined, screen['name']])
  await phone.send('play', { game: 'duel', replace: true, keepGroup: true, codecs: ['h264'] })
  await phone.send('dismiss', {})
  assert.partialDeepStrictEqual(site.world.wishes, [{ game: 'duel', codecs: ['vp8'], keyboardLayout: 'fr' }])
  assert.equal(await phone.attempt('guest-pass', own), 'ok')
  await phone.send('pass', {})
  assert.equal(await phone.attempt('guest-pass', own), 'ERR_GUEST_LINK')
})

test('a guest has one name, and each tab its own lasting viewer', async () => {
  await using site = await playing()
  const link = await site.host.send('guest-link', { role: 'player' })
  const inTab = async (tab: string) => claimsOf(await site.client().send('guest-pass', { ...link, tab }))
  const { name, viewer } = await inTab('one')
  assert.equal((await site.client().send('read-guest', link)).name, name)
  assert.equal((await site.host.view('state')).session?.visitors[0]?.guestName, name)
  assert.equal((await inTab('one'))['viewer'], viewer)
  assert.notEqual((await inTab('two'))['viewer'], viewer)
})

test("a pass has the device's layout unless the game's is fixed, and an unknown one is refused", async () => {
  for (const hasFixedLayout of [false, true]) {
    await using site = await playing({ hasFixedLayout })
    const { keyboardLayout } = claimsOf(await site.host.send('pass', { keyboardLayout: 'de' }))
    assert.equal(keyboardLayout, hasFixedLayout ? undefined : 'de')
    assert.match((await site.host.request('POST', 'pass', '{"keyboardLayout":"xx"}')).body, /must be a known layout/)
  }
})

test('a restart replaces the session once, however often it is sent', async () => {
  await using site = await playing()
  const sessionId = async () => (await site.host.view('state')).session?.id ?? ''
  const request = { game: 'kart', restart: await sessionId() }
  await site.host.send('play', request)
  const second = await sessionId()
  await site.host.send('play', request)
  assert.notEqual(second, request.restart)
  assert.equal(await sessionId(), second)
})

test('only a host reads the fields that keep a game from running', async () => {
  await using site = await Site.open()
  const [ada, problem] = [await site.invite('Ada'), 'spec.runner.image is missing']
  site.world.games = [game('broken', { problem }), game('kart')]
  await ada.send('play', { game: 'kart' })
  site.world.rooms.set(site.world.wishes[0]?.room ?? '', { step: 'ended', reason: 'failed', detail: problem })
  await site.host.send('dismiss', {})
  const shown = JSON.stringify([await ada.view('games'), await ada.view('state')])
  assert.match(shown, /needs the host.*failed/)
  assert.doesNotMatch(shown, /spec\./)
  assert.equal((await site.host.view('games'))[0]?.problem, problem)
})

test("only the owner of an emulator's session has the keyboard without a loan", async () => {
  for (const hasEmulatorMenu of [true, false]) {
    await using site = await playing({ hasEmulatorMenu })
    const guest = await site.client().send('guest-pass', await site.host.send('guest-link', { role: 'player' }))
    assert.equal(claimsOf(guest)['borrowsKeys'], hasEmulatorMenu || undefined)
    assert.equal(claimsOf(await site.host.send('pass', {}))['borrowsKeys'], undefined)
  }
})

test('a guest gets no keyboard while the running game is missing from the catalog', async () => {
  await using site = await playing({ hasEmulatorMenu: true })
  const link = await site.host.send('guest-link', { role: 'player' })
  site.world.games = [game('duel')]
  assert.equal(claimsOf(await site.client().send('guest-pass', link))['borrowsKeys'], true)
  assert.equal(claimsOf(await site.host.send('pass', {}))['borrowsKeys'], undefined)
})
