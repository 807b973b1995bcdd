// SPDX-License-Identifier: Apache-2.0
// What a playtest leaves behind, and what testers are charged and told, through the portal's routes.

import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import { test } from 'node:test'
import type { CommandBody, TestResults } from '@nestri/protocol/library'
import { Site } from '../../test/site.ts'
import { game } from '../../test/world.ts'
import type { RoomStatus } from '../backend.ts'
import { DAY_MS } from '../core/facts.ts'
import { type InviteOptions, parseInvite } from '../invites.ts'
import { decodeRecords, encodeRecords, type TestRecord } from './records.ts'

const LIMITS = { game: 'racer', name: 'alpha', visitors: 10, minutes: 30, sessions: 2, validMinutes: 1_440 }

async function openPlaytest(limits: Partial<typeof LIMITS> = {}) {
  const site = await Site.open()
  const { world, host } = site
  world.games = [game('racer', { hasRestrictedPod: true })]
  site.viewers = []
  const { id, secret } = await host.send('add-test-link', { ...LIMITS, ...limits })
  const visitor = (at = 1): CommandBody<'end-test'> => ({ secret, tester: `visitor-${at}`.padEnd(16) })
  const pass = async (seconds = 0): Promise<void> => {
    for (let left = seconds; left >= 0; left -= 10) {
      world.nowMs += Math.min(10, left) * 1_000
      // Any change makes the portal decide.
      await site.portal.maintain({ action: 'open-library' })
    }
  }
  const report = async (status: RoomStatus): Promise<void> => {
    world.rooms.set(world.wishes.at(-1)?.room ?? assert.fail('no wish'), status)
    await pass()
  }
  const connect = async (video: 'yes' | 'blocked' | 'gone'): Promise<void> => {
    site.viewers =
      video === 'gone' ? [] : world.wishes.map(({ room, pass: id }) => ({ room, id, hasVideo: video === 'yes' }))
    site.portal.relays.emit('rooms')
    await pass()
  }
  return {
    site,
    id,
    visitor,
    pass,
    report,
    connect,
    read: async (at = 1) => await site.client().send('read-test', visitor(at)),
    results: async () => (await host.send('list-results', {})).results,
    terminal: async (options: InviteOptions) =>
      await site.portal.invite(parseInvite([], options), 'https://games.test'),
    play: async (at = 1, build = '41', video: 'yes' | 'blocked' | 'gone' = 'yes') => {
      world.operate()
      await site.client().send('play-test', visitor(at))
      await report({ step: 'ready', build })
      await connect(video)
    },
    [Symbol.asyncDispose]: () => site[Symbol.asyncDispose](),
  }
}

test('a crash and a rating are in the records after a restart, with build, link, minutes and lag', async () => {
  await using playtest = await openPlaytest()
  const { site, visitor, pass } = playtest
  await playtest.play(1, '41')
  await pass(80)
  const crashOutput = ['\u001b[31mloading', 'Aborted']
  await playtest.report({ step: 'ended', reason: 'failed', detail: 'It failed.', build: '41', crashes: 1, crashOutput })
  assert.equal((await playtest.read(1)).last?.end, 'crashed')
  await playtest.play(2, '42')
  for (const lag of [
    { roundTripMs: 20, lossPercent: 0, fps: 60 },
    { roundTripMs: 140, lossPercent: 1, fps: 50, cause: 'rtt' },
  ] as const)
    await site.client().send('read-test', { ...visitor(2), lag })
  await pass(30)
  const { last } = await site.client().send('end-test', visitor(2))
  const answer = { session: last?.session ?? '', rating: 4, feedback: ' <b>علی\u200cرضا</b>\u001b\n=1+1 ' }
  assert.equal(await site.client().attempt('rate-test', { ...visitor(1), ...answer }), 'ERR_NO_SESSION')
  await site.client().send('rate-test', { ...visitor(2), ...answer })
  await site.restart()
  const common = { game: 'racer', link: playtest.id, linkName: 'alpha' }
  assert.partialDeepStrictEqual(await playtest.results(), [
    {
      ...common,
      build: '42',
      tester: 2,
      playedSeconds: 30,
      end: 'left',
      rating: 4,
      feedback: '<b>علی\u200cرضا</b> \n=1+1',
      lag: { roundTripMs: 80, lossPercent: 0.5, fps: 55, slowPercent: 50, cause: 'rtt' },
    },
    { ...common, build: '41', tester: 1, playedSeconds: 80, end: 'crashed', crashes: 1, output: 'loading\nAborted' },
  ])
  assert.equal((await playtest.read(2)).last?.isRated, true)
  const logged = site.audit.find(({ action }) => action === 'session-end')
  assert.partialDeepStrictEqual(logged, { build: '41', link: playtest.id, tester: 1, crashes: 1, end: 'crashed' })
})

test('a tester whom no video reaches pays nothing, loses the place after a minute, and the host learns why', async () => {
  await using playtest = await openPlaytest()
  await playtest.play(1, '41', 'blocked')
  await playtest.pass(50)
  assert.partialDeepStrictEqual((await playtest.site.host.view('host')).sessions, [{ isAbsent: true }])
  // The page tries again.
  for (const video of ['gone', 'blocked'] as const) await playtest.connect(video)
  await playtest.pass(10)
  assert.partialDeepStrictEqual(await playtest.read(), { minutesLeft: 30, last: { end: 'unreachable' } })
  assert.match((await playtest.site.host.view('host')).problems[0]?.hint ?? '', /TURN/)
})

test('a closed tab costs no minutes, and a connection without video does not hold the place', async () => {
  await using playtest = await openPlaytest({ minutes: 3 })
  await playtest.play()
  await playtest.pass(2)
  await playtest.connect('gone')
  await playtest.pass(200)
  assert.equal((await playtest.read()).session?.isPaused, undefined)
  await playtest.connect('blocked')
  await playtest.pass(100)
  assert.partialDeepStrictEqual(await playtest.results(), [{ playedSeconds: 2, end: 'unreachable' }])
  assert.equal((await playtest.read()).minutesLeft, 3)
  assert.match(
    await playtest.site.portal.registry.metrics(),
    /played_seconds_total\{game="racer",player="tester"\} 2\n/,
  )
})

test('each end has its own name, and an expired link still takes a rating', async () => {
  await using playtest = await openPlaytest({ minutes: 1, validMinutes: 2 })
  const { site, visitor } = playtest
  await site.client().send('play-test', visitor(1))
  await playtest.report({ step: 'ended', reason: 'failed', crashes: 1, output: ['libFLAC.so.12: not found'] })
  await playtest.play(1)
  await playtest.pass(60)
  await playtest.play(2)
  await site.host.send('end-session', { person: site.world.wishes[0]?.person ?? '' })
  await playtest.pass(30)
  await playtest.play(3)
  await playtest.pass(30)
  const results = await playtest.results()
  assert.deepEqual(
    results.map(({ end }) => end),
    ['expired', 'host', 'time', 'not-started'],
  )
  await site.client().send('rate-test', { ...visitor(3), session: results[0]?.session ?? '', feedback: 'More!' })
})

test('a visitor is promised no more minutes than the link lasts', async () => {
  await using playtest = await openPlaytest({ validMinutes: 1 })
  assert.equal((await playtest.read()).minutesLeft, 1)
})

test('a session that a restart has forgotten reads as interrupted, with its time', async () => {
  await using playtest = await openPlaytest()
  const { site } = playtest
  await playtest.play()
  await playtest.pass(70)
  await site[Symbol.asyncDispose]()
  delete site.world.texts.sessions
  site.world.rooms.clear()
  await site.restart()
  assert.equal((await playtest.read()).last?.end, 'interrupted')
  assert.partialDeepStrictEqual(await playtest.results(), [{ playedSeconds: 70, end: 'interrupted' }])
})

test('a young session is in the store with some of its time, for a crash or a backup', async () => {
  await using playtest = await openPlaytest()
  await playtest.play()
  for (let i = 0; i < 10; i++) {
    await playtest.pass(3)
    // A listing may start a write, and the next listing waits for it.
    await playtest.results()
    await playtest.results()
  }
  const { records } = await decodeRecords(playtest.site.world.results.text ?? '', 'results')
  assert.ok((records[0]?.playedSeconds ?? 0) >= 15, JSON.stringify(records))
})

test('the terminal finds a game by its title, unless two have it', async () => {
  await using playtest = await openPlaytest()
  const { world } = playtest.site
  const found = (id: string, title: string) => game(id, { title, hasRestrictedPod: true })
  world.games = [...world.games, found('found-1', 'Brick Breaker'), found('found-2', 'Kart'), found('found-3', 'kart')]
  assert.partialDeepStrictEqual((await playtest.terminal({ game: 'brick breaker' })).data, { game: 'found-1' })
  const { data } = await playtest.terminal({ game: 'Brick Breaker', list: true })
  assert.partialDeepStrictEqual(data, [{ game: 'found-1' }])
  await assert.rejects(playtest.terminal({ game: 'Kart', list: true }), /name one of found-2, found-3/)
})

test('a clock that is wrong for a moment changes neither minutes nor links', async () => {
  await using playtest = await openPlaytest({ minutes: 2 })
  const { world, host } = playtest.site
  const party = await host.send('party-link', {})
  await playtest.play()
  const jump = async (ms: number): Promise<void> => {
    for (const step of [ms, -ms]) {
      world.nowMs += step
      await playtest.pass(3)
    }
  }
  await jump(-3_600_000)
  const { session, nowUnixMs } = await playtest.read()
  assert.ok(Math.abs((session?.endsUnixMs ?? 0) - nowUnixMs - 117_000) <= 3_000)
  await jump(400 * DAY_MS)
  assert.equal((await playtest.read()).refusal, undefined)
  assert.equal(await playtest.site.client().attempt('read-party', party), 'ok')
  assert.equal((await playtest.results()).length, 1)
})

test('fifty tabs of one browser that press Play together get one session', async () => {
  await using playtest = await openPlaytest()
  const press = async () => await playtest.site.client().attempt('play-test', playtest.visitor())
  assert.deepEqual(new Set(await Promise.all(Array.from({ length: 50 }, press))), new Set(['ok']))
  assert.equal(playtest.site.world.wishes.length, 1)
})

test('a name may have a half-space, and loses pasted direction marks', async () => {
  await using site = await Site.open()
  await site.invite('\u200fعلی\u200cرضا\u200e')
  assert.ok((await site.host.view('people')).some(({ name }) => name === 'علی\u200cرضا'))
})

test('the terminal gets the same link for the same name, lists it, and revokes it by name', async () => {
  await using playtest = await openPlaytest()
  const { terminal, site } = playtest
  const again = await terminal({ game: 'racer', name: 'alpha', visitors: '5' })
  assert.equal(again.link, `https://games.test/#test=${playtest.visitor().secret}`)
  assert.match(again.note, /exists already.* 10 visitors/)
  await site.host.send('set-limits', { sessions: 1, minutesPerSession: 0, minutesPerDay: 0, timeZone: 'UTC' })
  assert.partialDeepStrictEqual((await terminal({ list: true })).data, [{ name: 'alpha', sessionsAtOnce: 1 }])
  await terminal({ revoke: 'alpha' })
  assert.ok(!site.world.texts.people?.includes(playtest.visitor().secret))
  assert.notEqual((await terminal({ game: 'racer', name: 'alpha' })).link, again.link)
  await assert.rejects(site.portal.invite({ action: 'list-results', game: 'racr' }, ''), /has no game racr/)
})

test('a token and its links end with the host who made it, and a restore brings neither back', async () => {
  await using playtest = await openPlaytest()
  const { site } = playtest
  const ada = await site.invite('Ada')
  await site.host.send('edit-person', { person: 'ada', role: 'host' })
  const [ofAda, own] = [
    await ada.send('add-test-token', { name: 'a' }),
    await site.host.send('add-test-token', { name: 'b' }),
  ]
  const { secret } = await site.backend(ofAda.token).send('add-test-link', { ...LIMITS, name: 'beta' })
  const backup = site.world.texts.people ?? ''
  assert.ok(!backup.includes(ofAda.token))
  assert.partialDeepStrictEqual(await site.host.send('read-person-removal', { person: 'ada' }), {
    testLinks: 1,
    testTokens: 1,
  })
  await site.host.send('remove-person', { person: 'ada' })
  await site.host.send('revoke-test-token', own)
  for (const _ of ['before', 'after']) {
    for (const { token } of [ofAda, own])
      assert.equal(await site.backend(token).attempt('list-results', {}), 'ERR_PLAYTEST_TOKEN')
    assert.equal(await site.client().attempt('read-test', { ...playtest.visitor(), secret }), 'ERR_TEST_LINK')
    await site.restore(backup)
  }
})

test('records that cannot be stored stop nobody from playing, and a damaged store is not overwritten', async () => {
  await using playtest = await openPlaytest()
  const { site } = playtest
  site.world.results.isBroken = true
  await playtest.play()
  const { last } = await site.client().send('end-test', playtest.visitor())
  const answer = { ...playtest.visitor(), session: last?.session ?? '', feedback: 'Good' }
  assert.equal(await site.client().attempt('rate-test', answer), 'ERR_PORTAL_STORAGE')
  assert.match(site.portal.warnings[0]?.message ?? '', /records of testers cannot be stored.*disk is full/)
  await site[Symbol.asyncDispose]()
  Object.assign(site.world.results, { isBroken: false, text: '{"version": 1' })
  await site.restart()
  await playtest.play(2)
  await assert.rejects(playtest.results(), /cannot be read/)
  await site.restart()
  assert.equal(site.world.results.text, '{"version": 1')
})

function recordOf(at: number, link: string, feedback: string): TestRecord {
  const [session, handle] = [`portal-${randomBytes(6).toString('hex')}`, `tester-${randomBytes(8).toString('hex')}`]
  const lag = { samples: at, roundTripMs: at * 31.7, lossPercent: at / 10, fps: at * 58.3, causes: { rtt: at % 7 } }
  const times = { startedUnixMs: Date.UTC(2027, 0, 1) + at * 61_001, playedSeconds: at % 1_800 }
  return {
    session,
    handle,
    game: 'racer',
    build: '42',
    link,
    linkName: '',
    tester: at,
    ...times,
    crashes: 0,
    end: 'left',
    lag,
    feedback,
  }
}

test('2,000 records with a text each fit a Secret, and a flood costs only its own link records', async () => {
  const usual = Array.from({ length: 2_000 }, (_, at) => recordOf(at, 'alpha', randomBytes(90).toString('hex')))
  const flood = Array.from({ length: 1_500 }, (_, at) => recordOf(at, 'flood', randomBytes(750).toString('base64')))
  assert.deepEqual((await encodeRecords({ records: usual, dropped: 0 })).left, [])
  const few = usual.slice(0, 500)
  const { text } = await encodeRecords({ records: [...few, ...flood], dropped: 7 })
  const { records, dropped } = await decodeRecords(text, 'results')
  assert.ok(text.length < 2 ** 20)
  assert.deepEqual(records, [...few, ...flood.slice(dropped - 7)])
})

test("one tester's flood costs nobody else a record, on their link or another", async () => {
  const noise = () => String.fromCharCode(...Array.from(randomBytes(1_000), (byte) => 0x4e00 + byte * 80 + (byte % 79)))
  const honest = Array.from({ length: 2_000 }, (_, at) => recordOf(at, at < 100 ? 'demo' : 'alpha', 'Fun. '.repeat(60)))
  const flood = Array.from({ length: 800 }, (_, at) => ({ ...recordOf(at, 'demo', noise()), handle: 'tester-one' }))
  const { left } = await encodeRecords({ records: [...honest, ...flood], dropped: 0 })
  assert.deepEqual(new Set(left.map(({ handle }) => handle)), new Set(['tester-one']))
})

test('records of a restored backup join the present ones, and old ones are dropped and counted', async () => {
  await using playtest = await openPlaytest()
  const { site } = playtest
  await playtest.play()
  const old = { ...recordOf(1, 'old', ''), startedUnixMs: site.world.nowMs - 181 * DAY_MS }
  site.world.results.text = (await encodeRecords({ records: [old, recordOf(2, 'kept', '')], dropped: 0 })).text
  assert.equal((await playtest.results()).length, 3)
  await playtest.pass(600)
  await site.restart()
  const { data } = await site.portal.invite({ action: 'list-results' }, '')
  const { results, dropped } = data as TestResults
  assert.deepEqual([results.map(({ link }) => link), dropped], [[playtest.id, 'kept'], 1])
})
