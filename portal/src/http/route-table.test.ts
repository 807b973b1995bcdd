// SPDX-License-Identifier: Apache-2.0
// Every route against every kind of caller. The expectations are written out here, and not read from the table.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFAULT_VIDEO_RULES, gatewayHeaders } from '@nestri/protocol/library'
import { type Client, GATEWAY_SECRET, Site } from '../../test/site.ts'
import { DAY_MS, MINUTE_MS } from '../core/facts.ts'
import { PER_MINUTE } from './rates.ts'
import { type RoutePath, ROUTES } from './route-table.ts'

/** Who is refused, and how. */
type Refusals = Record<string, string>
const ANYBODY: Refusals = {}
const DEVICES: Refusals = Object.fromEntries(
  [
    'stranger',
    'gateway',
    'forged',
    'expired',
    'signedOut',
    'removedPerson',
    'removedDevice',
    'token',
    'revokedToken',
  ].map((kind) => [kind, 'ERR_SIGNED_OUT']),
)
const SIGNED_IN: Refusals = { ...DEVICES, locked: 'ERR_PROFILE_LOCKED' }
const PLAYERS: Refusals = { ...SIGNED_IN, waiting: 'ERR_NOT_ADMITTED' }
const ACCOUNTS: Refusals = { ...PLAYERS, playerTv: 'ERR_NOT_ALLOWED', hostTv: 'ERR_NOT_ALLOWED' }
const HOSTS: Refusals = { ...ACCOUNTS, player: 'ERR_NOT_ALLOWED' }
const { token: _token, ...notPlaytests } = HOSTS
const PLAYTESTS: Refusals = { ...notPlaytests, revokedToken: 'ERR_PLAYTEST_TOKEN' }
const GATEWAY: Refusals = Object.fromEntries(
  [...Object.keys(HOSTS), 'host'].filter((kind) => kind !== 'gateway').map((kind) => [kind, 'ERR_GATEWAY_SECRET']),
)

const WRONG_TEST_LINK = { secret: 'wrong', tester: 'a'.repeat(16) }

/** The outcome is that of all other callers. An error there comes from the handler, so the caller was let through. */
const CASES: Record<RoutePath, [refusals: Refusals, body: object, outcome: string]> = {
  me: [ANYBODY, {}, 'ok'],
  events: [SIGNED_IN, {}, 'ok'],
  game: [PLAYERS, {}, 'ERR_NO_GAME'],
  'covers/:id': [{ ...SIGNED_IN, waiting: 'ERR_NO_GAME' }, {}, 'ok'],
  'oidc-login': [ANYBODY, {}, 'ERR_PROVIDER'],
  'oidc-callback': [ANYBODY, {}, 'ERR_PROVIDER'],
  'proxy-login': [ANYBODY, {}, 'ERR_PROXY_LOGIN'],
  'read-invite': [ANYBODY, { secret: 'wrong' }, 'ERR_INVITE'],
  'accept-invite': [ANYBODY, { secret: 'wrong' }, 'ERR_INVITE'],
  'new-code': [ANYBODY, {}, 'ok'],
  'poll-code': [ANYBODY, { secret: 'wrong' }, 'ERR_DEVICE_CODE'],
  'guest-pass': [ANYBODY, { secret: 'wrong' }, 'ERR_GUEST_LINK'],
  'read-guest': [ANYBODY, { secret: 'wrong' }, 'ERR_GUEST_LINK'],
  'join-phone': [ANYBODY, { code: 'wrong' }, 'ERR_PHONE_CODE'],
  'read-party': [ANYBODY, { secret: 'wrong' }, 'ERR_PARTY_LINK'],
  'leave-party': [ANYBODY, { secret: 'wrong' }, 'ERR_GUEST_LINK'],
  'join-party': [ANYBODY, { secret: 'wrong', name: 'Kim' }, 'ERR_PARTY_LINK'],
  'list-friends': [PLAYERS, {}, 'ERR_NO_SESSION'],
  'invite-friend': [PLAYERS, { person: 'ada' }, 'ERR_NO_SESSION'],
  'revoke-party-link': [PLAYERS, {}, 'ok'],
  'party-link': [ACCOUNTS, {}, 'ok'],
  'read-test': [ANYBODY, WRONG_TEST_LINK, 'ERR_TEST_LINK'],
  'play-test': [ANYBODY, WRONG_TEST_LINK, 'ERR_TEST_LINK'],
  'test-pass': [ANYBODY, WRONG_TEST_LINK, 'ERR_TEST_LINK'],
  'end-test': [ANYBODY, WRONG_TEST_LINK, 'ERR_TEST_LINK'],
  'rate-test': [ANYBODY, { ...WRONG_TEST_LINK, session: '', feedback: '' }, 'ERR_TEST_LINK'],
  switch: [
    {
      ...DEVICES,
      locked: 'ERR_SIGNED_OUT',
      waiting: 'ERR_SIGNED_OUT',
      host: 'ERR_SIGNED_OUT',
      hostTv: 'ERR_SIGNED_OUT',
    },
    { person: 'ada' },
    'ok',
  ],
  lock: [DEVICES, {}, 'ok'],
  'sign-out': [SIGNED_IN, {}, 'ok'],
  play: [PLAYERS, { game: 'kart' }, 'ok'],
  end: [PLAYERS, {}, 'ok'],
  favourite: [PLAYERS, { game: 'kart', isFavourite: true }, 'ok'],
  dismiss: [PLAYERS, {}, 'ok'],
  pass: [PLAYERS, {}, 'ERR_NO_SESSION'],
  'phone-code': [PLAYERS, {}, 'ERR_NO_SESSION'],
  'use-as-gamepad': [PLAYERS, {}, 'ERR_NO_SESSION'],
  'set-screen': [PLAYERS, { isOnly: true }, 'ERR_NO_SESSION'],
  open: [PLAYERS, { isOpen: true }, 'ERR_NO_SESSION'],
  ask: [PLAYERS, { owner: 'ada' }, 'ERR_NO_SESSION'],
  answer: [PLAYERS, { id: 'unknown', yes: true }, 'ERR_NO_SESSION'],
  'remove-visitor': [PLAYERS, { id: 'unknown' }, 'ERR_NO_SESSION'],
  'guest-link': [ACCOUNTS, { role: 'player' }, 'ERR_NO_SESSION'],
  'read-code': [ACCOUNTS, { code: 'wrong' }, 'ERR_DEVICE_CODE'],
  'confirm-code': [ACCOUNTS, { code: 'wrong' }, 'ERR_DEVICE_CODE'],
  rename: [ACCOUNTS, { name: 'Zoë' }, 'ok'],
  'set-pin': [ACCOUNTS, { pin: '1234' }, 'ok'],
  'read-device-removal': [ACCOUNTS, { id: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'remove-device': [ACCOUNTS, { id: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'offer-pairing': [GATEWAY, {}, 'ok'],
  'await-pin': [GATEWAY, { id: 'unknown' }, 'ERR_PAIRING_GONE'],
  'finish-pairing': [GATEWAY, { id: 'unknown', token: 'a'.repeat(43) }, 'ERR_PAIRING_GONE'],
  'list-pairings': [ACCOUNTS, {}, 'ok'],
  'confirm-pairing': [ACCOUNTS, { id: 'unknown', pin: '1234' }, 'ERR_PAIRING_GONE'],
  'read-pairing': [ACCOUNTS, { id: 'unknown' }, 'ERR_PAIRING_GONE'],
  'list-saves': [PLAYERS, {}, 'ok'],
  'read-saves': [PLAYERS, { game: 'own' }, 'ERR_LIBRARY_STATE'],
  'restore-saves': [PLAYERS, { game: 'own', copy: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'attach-saves': [PLAYERS, { game: 'own', saves: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'read-job': [PLAYERS, { job: 'unknown' }, 'ERR_JOB_LOST'],
  'download-saves': [ACCOUNTS, { game: 'own' }, 'ERR_LIBRARY_STATE'],
  'saves-file': [ACCOUNTS, {}, 'ERR_JOB_LOST'],
  'upload-saves': [ACCOUNTS, { game: 'own', name: 'a.zip', bytes: 1 }, 'ERR_LIBRARY_STATE'],
  'upload-part': [ACCOUNTS, { job: 'unknown', offset: 0, base64: 'AA==' }, 'ERR_JOB_LOST'],
  'confirm-upload': [ACCOUNTS, { job: 'unknown' }, 'ERR_JOB_LOST'],
  'list-homes': [HOSTS, {}, 'ok'],
  'measure-home': [HOSTS, { home: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'assign-home': [HOSTS, { home: 'unknown', person: 'ada' }, 'ERR_LIBRARY_STATE'],
  'delete-home': [HOSTS, { home: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'read-handle': [HOSTS, { name: 'Eve' }, 'ok'],
  invite: [HOSTS, { name: 'Eve' }, 'ok'],
  'invite-again': [HOSTS, { person: 'host' }, 'ok'],
  'add-test-link': [PLAYTESTS, { game: 'own' }, 'ERR_LIBRARY_STATE'],
  'revoke-test-link': [PLAYTESTS, { id: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'list-test-links': [PLAYTESTS, {}, 'ok'],
  'list-results': [PLAYTESTS, {}, 'ok'],
  'result-file': [PLAYTESTS, {}, 'ERR_NO_RESULT_FILE'],
  'add-result-files': [ANYBODY, { files: [], note: '', offset: 0, data: '' }, 'ERR_NOT_ALLOWED'],
  'add-test-token': [HOSTS, { name: 'another' }, 'ok'],
  'revoke-test-token': [HOSTS, { id: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'edit-person': [HOSTS, { person: 'ada', role: 'host' }, 'ok'],
  'remove-pin': [HOSTS, { person: 'ada' }, 'ok'],
  'trust-groups-header': [HOSTS, {}, 'ok'],
  'read-person-removal': [HOSTS, { person: 'ada' }, 'ok'],
  'remove-person': [HOSTS, { person: 'ada' }, 'ok'],
  'end-session': [HOSTS, { person: 'ada' }, 'ok'],
  'close-library': [HOSTS, { message: 'Back at nine', countdownSeconds: 60 }, 'ok'],
  'open-library': [HOSTS, {}, 'ok'],
  'set-video': [HOSTS, DEFAULT_VIDEO_RULES, 'ok'],
  'set-saves-limits': [HOSTS, { bytes: 1, fileBytes: 1, files: 1 }, 'ok'],
  'set-graphics': [HOSTS, { vendor: 'auto', name: '', codec: 'h264' }, 'ok'],
  'set-limits': [HOSTS, { sessions: 1, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' }, 'ok'],
  share: [HOSTS, { games: [], isShared: true, groups: [] }, 'ok'],
  'search-games': [HOSTS, { text: '', system: '', state: 'all' }, 'ok'],
  'edit-game': [HOSTS, { game: 'kart', needsKeyboard: true }, 'ok'],
  'set-cover': [HOSTS, { game: 'kart', image: null }, 'ERR_NO_GAME'],
  'set-folders': [HOSTS, { folders: [] }, 'ERR_LIBRARY_STATE'],
  'list-programs': [HOSTS, {}, 'ERR_LIBRARY_STATE'],
  'set-program': [HOSTS, { path: '/game', arguments: '' }, 'ERR_LIBRARY_STATE'],
  'remove-program': [HOSTS, { game: 'game' }, 'ERR_LIBRARY_STATE'],
  'read-program': [HOSTS, { path: '/game' }, 'ERR_LIBRARY_STATE'],
  'read-covers': [HOSTS, {}, 'ERR_LIBRARY_STATE'],
  'fetch-covers': [HOSTS, {}, 'ERR_LIBRARY_STATE'],
  'stop-covers': [HOSTS, {}, 'ERR_LIBRARY_STATE'],
  'list-installers': [HOSTS, {}, 'ERR_LIBRARY_STATE'],
  install: [HOSTS, { path: '/game.zip', title: 'Game' }, 'ERR_LIBRARY_STATE'],
  'confirm-install': [HOSTS, { id: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'end-install': [HOSTS, { id: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'set-network': [HOSTS, { games: [], network: 'none' }, 'ok'],
  'confirm-file': [HOSTS, { file: 'unknown' }, 'ERR_LIBRARY_STATE'],
  'confirm-same-game': [HOSTS, { game: 'unknown' }, 'ERR_NO_GAME'],
}

function gatewayOf(site: Site): Client {
  return site.client('127.0.0.1', gatewayHeaders(GATEWAY_SECRET, '192.0.2.1'))
}

async function everyCaller(site: Site): Promise<Record<string, Client>> {
  const { host } = site
  const [stranger, forged, expired, waiting] = [site.client(), site.client(), site.client(), site.client()]
  forged.cookies.set('nestri', 'a'.repeat(43))
  await expired.signInByProxy('old', 'admins')
  site.world.nowMs += 7 * DAY_MS
  await waiting.signInByProxy('new')
  const [player, removedPerson] = [await site.invite('Ada'), await site.invite('Bo')]
  const [removedDevice, signedOut] = [await site.invite('Cy'), await site.invite('Di')]
  await host.send('remove-person', { person: 'bo' })
  await host.send('remove-device', { id: (await removedDevice.view('state')).me.device })
  const token = signedOut.cookies.get('nestri') ?? ''
  await signedOut.send('sign-out', {})
  signedOut.cookies.set('nestri', token)
  const [playerTv, hostTv] = [await site.client().signInByCode(player), await site.client().signInByCode(host)]
  const locked = await site.client().accept(await host.send('invite-again', { person: 'host' }))
  await locked.send('set-pin', { pin: '1234' })
  await locked.send('lock', {})
  const [kept, revoked] = [
    await host.send('add-test-token', { name: 'a' }),
    await host.send('add-test-token', { name: 'b' }),
  ]
  await host.send('revoke-test-token', revoked)
  return {
    stranger,
    token: site.backend(kept.token),
    revokedToken: site.backend(revoked.token),
    gateway: gatewayOf(site),
    locked,
    forged,
    expired,
    signedOut,
    removedPerson,
    removedDevice,
    waiting,
    playerTv,
    hostTv,
    player,
    host,
  }
}

for (const [key, { method, maxBodyChars, rate, guesses }] of Object.entries(ROUTES)) {
  const [refusals, fields, outcome] = CASES[key as RoutePath]
  const [path, body] = [key.replace(':id', 'kart'), JSON.stringify(fields)]

  test(`${method} ${key} admits only its callers, and a refusal stores nothing`, async () => {
    await using site = await Site.open({ hostGroups: ['admins'], gatewaySecret: GATEWAY_SECRET })
    for (const [kind, client] of Object.entries(await everyCaller(site))) {
      site.world.nowMs += MINUTE_MS
      const before = { ...site.world.texts }
      assert.equal((await client.request(method, path, body)).outcome, refusals[kind] ?? outcome, kind)
      if (kind in refusals) assert.deepEqual(site.world.texts, before, kind)
    }
  })

  test(`${method} ${key} checks method, origin, size and rate`, async () => {
    await using site = await Site.open({ gatewaySecret: GATEWAY_SECRET })
    const ada = refusals === GATEWAY ? gatewayOf(site) : await site.invite('Ada')
    const admitted = refusals === GATEWAY ? ada : site.host
    for (const other of ['GET', 'POST', 'PUT', 'DELETE'].filter((one) => one !== method))
      assert.equal((await site.host.request(other, path, body)).outcome, 'ERR_NOT_FOUND')
    if (method === 'POST') {
      for (const headers of [{ origin: 'http://library.test:1' }, { 'content-type': 'text/plain' }])
        assert.equal((await site.host.request(method, path, body, headers)).outcome, 'ERR_PORTAL_ORIGIN')
      // The body of a caller without a collector's token is not read at all.
      const tooLarge = key === 'add-result-files' ? 'ERR_NOT_ALLOWED' : 'ERR_MESSAGE_SIZE'
      assert.equal((await admitted.request(method, path, body.padEnd(maxBodyChars + 1))).outcome, tooLarge)
    }
    const limit = outcome === 'ok' ? rate : (guesses ?? rate)
    if (limit === 'unlimited' || refusals === HOSTS) return
    site.world.nowMs += MINUTE_MS
    for (let i = 0; i < PER_MINUTE[limit]; i++) assert.equal((await ada.request(method, path, body)).outcome, outcome)
    assert.equal((await ada.request(method, path, body)).outcome, 'ERR_TOO_OFTEN')
  })
}
