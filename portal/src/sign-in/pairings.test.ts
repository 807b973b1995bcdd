// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AWAIT_PIN_MS } from '@nestri/protocol/library'
import { MINUTE_MS } from '../core/facts.ts'
import { MAX_WAITING, Pairings } from './pairings.ts'

const HOME = '192.0.2.1'
const ADA = { handle: 'ada', token: 'token', pin: '0042', name: 'TV' }
const GONE = { code: 'ERR_PAIRING_GONE' }

test('accepts each step once and in order', async () => {
  const pairings = new Pairings(() => 0)
  const id = pairings.offer(HOME)
  const finish = async (): Promise<void> => await pairings.finish(id, async () => undefined)
  await assert.rejects(finish, GONE)
  pairings.confirm(id, ADA)
  assert.throws(() => pairings.confirm(id, { ...ADA, pin: '0043' }), GONE)
  await assert.rejects(finish, GONE)
  assert.equal(await pairings.awaitPin(id), ADA.pin)
  await assert.rejects(pairings.awaitPin(id), GONE)
  await Promise.all([finish(), assert.rejects(finish, GONE)])
  assert.equal(pairings.cancel(id), undefined)
  assert.equal(pairings.isPaired(id, 'ada'), true)
  assert.throws(() => pairings.isPaired(id, 'bo'), GONE)
})

test('refuses a used PIN for half an hour, whoever enters it', () => {
  let nowMs = 0
  const pairings = new Pairings(() => nowMs)
  pairings.confirm(pairings.offer(HOME), ADA)
  nowMs += 29 * MINUTE_MS
  assert.throws(() => pairings.confirm(pairings.offer(HOME), { ...ADA, handle: 'bo' }), {
    code: 'ERR_PAIRING_PIN_USED',
  })
  nowMs += MINUTE_MS
  assert.equal(pairings.confirm(pairings.offer(HOME), ADA), HOME)
})

test("a flood displaces only itself, and is listed after the caller's own address", async () => {
  const pairings = new Pairings(() => 0)
  const id = pairings.offer(HOME)
  const displaced = pairings.awaitPin(pairings.offer('203.0.113.1'))
  for (let count = 0; count < 3 * MAX_WAITING; count++) pairings.offer(`203.0.113.${count % 20}`)
  await assert.rejects(displaced, GONE)
  assert.equal(pairings.list(HOME).length, MAX_WAITING)
  assert.deepEqual(pairings.list(HOME)[0], { id, address: HOME, isOwnAddress: true, ageSeconds: 0 })
})

test('a request lasts while the gateway asks for it, up to ten minutes', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout', 'Date'] })
  const pairings = new Pairings(() => Date.now())
  const [asked, confirmed] = [pairings.offer(HOME), pairings.offer(HOME), pairings.offer(HOME)]
  pairings.confirm(confirmed, ADA)
  const ask = async (): Promise<string | undefined> => {
    const pin = pairings.awaitPin(asked)
    t.mock.timers.tick(AWAIT_PIN_MS)
    return await pin
  }
  assert.deepEqual([await ask(), await ask(), pairings.list(HOME).length], [undefined, undefined, 1])
  assert.throws(() => pairings.isPaired(confirmed, 'ada'), GONE)
  while (Date.now() < 10 * MINUTE_MS - AWAIT_PIN_MS) await ask()
  await assert.rejects(ask, GONE)
})

test("a person sees only the end of others' addresses, and which requests share one", () => {
  const pairings = new Pairings(() => 0)
  for (const address of [HOME, HOME, '203.0.113.1']) pairings.offer(address)
  const seenFrom = (own: string) =>
    pairings.list(own).map(({ address, isSharedAddress = false }) => `${address} ${isSharedAddress}`)
  assert.deepEqual(seenFrom(HOME), [`${HOME} true`, `${HOME} true`, '*.*.*.1 false'])
  assert.deepEqual(seenFrom('203.0.113.1'), ['203.0.113.1 false', '*.*.*.1 true', '*.*.*.1 true'])
})
