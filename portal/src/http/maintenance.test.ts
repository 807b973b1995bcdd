// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { SessionView } from '@nestri/protocol/library'
import { type Client, Site } from '../../test/site.ts'

const MESSAGE = 'Back at 9 <b>&</b> {hint} $& after --upgrade'

async function pass(site: Site, seconds: number): Promise<void> {
  site.world.nowMs += seconds * 1_000
  await site.host.send('dismiss', {})
}

async function sessionOf(client: Client): Promise<SessionView | undefined> {
  return (await client.view('state')).session
}

/** Ada plays with Bo watching and a guest link, Cy's game is starting, and Di is in the queue. */
async function busy() {
  const site = await Site.open()
  const [ada, bo, cy, di] = [
    await site.invite('Ada'),
    await site.invite('Bo'),
    await site.invite('Cy'),
    await site.invite('Di'),
  ]
  await ada.send('play', { game: 'kart' })
  site.world.operate()
  await pass(site, 0)
  for (const client of [cy, di]) await client.send('play', { game: 'kart' })
  await ada.send('open', { isOpen: true })
  const { secret } = await ada.send('guest-link', { role: 'player' })
  return { site, ada, bo, cy, di, secret }
}

test('a closed library refuses every new game with the message, and tells those who wait', async () => {
  const { site, ada, bo, cy, di } = await busy()
  await using _site = site
  const { id: restart = '' } = (await sessionOf(ada)) ?? {}
  await site.host.send('close-library', { message: ` ${MESSAGE} `, countdownSeconds: 100 })
  const presses = [
    [bo, { game: 'kart' }],
    [site.host, { game: 'kart' }],
    [ada, { game: 'demo', replace: true }],
    [ada, { game: 'kart', restart }],
  ] as const
  for (const [client, body] of presses) {
    const { code, message } = JSON.parse((await client.request('POST', 'play', JSON.stringify(body))).body) as Record<
      string,
      string
    >
    assert.deepEqual([code, message], ['ERR_LIBRARY_CLOSED', `the library is closed: ${MESSAGE}`])
  }
  for (const client of [cy, di]) {
    const { session, ended, closed } = await client.view('state')
    assert.deepEqual(
      [session, ended?.reason, ended?.detail, closed?.message],
      [undefined, 'host', `Maintenance: ${MESSAGE}`, MESSAGE],
    )
  }
  // An app resumes its game by Play, and its owner may come back to save.
  assert.deepEqual([await ada.attempt('play', { game: 'kart' }), await ada.attempt('pass', {})], ['ok', 'ok'])
  assert.equal((await sessionOf(ada))?.id, restart)
})

test('owner, friend and guest see the countdown, which survives a restart and then ends the session', async () => {
  const { site, ada, bo, secret } = await busy()
  await using _site = site
  await site.host.send('close-library', { message: MESSAGE, countdownSeconds: 200 })
  // Pages of 0.2.0 know the reason `time`, and tell an owner to save by `endsUnixMs`.
  const ending = { reason: 'time', atUnixMs: site.world.nowMs + 200_000, closedMessage: MESSAGE }
  await site.restart()
  assert.deepEqual((await sessionOf(ada))?.ending, ending)
  assert.equal((await sessionOf(ada))?.endsUnixMs, ending.atUnixMs)
  assert.deepEqual((await bo.view('state')).friends[0]?.ending, ending)
  assert.deepEqual((await site.client().send('read-guest', { secret })).ending, ending)
  for (const seconds of [100, 99]) await pass(site, seconds)
  assert.equal(site.world.wishes.length, 1)
  await pass(site, 1)
  assert.deepEqual(site.world.wishes, [])
  assert.equal(site.audit.findLast(({ action }) => action === 'session-end')?.result, 'maintenance')
})

test('closing and opening work while nothing can be stored, and opening cancels the countdown', async () => {
  const { site, ada, bo } = await busy()
  await using _site = site
  site.world.beforeWrite = () => assert.fail('the disk is full')
  await site.host.send('close-library', { message: MESSAGE, countdownSeconds: 60 })
  assert.equal(await bo.attempt('play', { game: 'kart' }), 'ERR_LIBRARY_CLOSED')
  await site.host.send('open-library', {})
  await pass(site, 61)
  const { session, closed } = await ada.view('state')
  assert.deepEqual(
    [session?.step, session?.ending, session?.endsUnixMs, closed],
    ['ready', undefined, undefined, undefined],
  )
})

test('a wrong message or countdown is refused with its cause, and closes nothing', async () => {
  await using site = await Site.open()
  const cases: [object, RegExp][] = [
    [{ message: 'x'.repeat(201) }, /message: must have at most 200 characters/],
    [{ message: '  ' }, /message: must not be empty/],
    [{ message: 'a\u001b[2Jb' }, /message: must be text without control characters/],
    [{ countdownSeconds: -1 }, /countdownSeconds/],
    [{ countdownSeconds: 3_601 }, /countdownSeconds/],
  ]
  for (const [wrong, cause] of cases) {
    const body = JSON.stringify({ message: 'Soon', countdownSeconds: 1, ...wrong })
    assert.match((await site.host.request('POST', 'close-library', body)).body, cause)
  }
  assert.equal((await site.host.view('state')).closed, undefined)
})
