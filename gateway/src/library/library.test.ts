// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { NestriError } from '@nestri/protocol'
import type { LibraryState } from '@nestri/protocol/library'
import { AT_ONCE } from '../limit.ts'
import { refusalOf } from '../refusal.ts'
import { appsOf, hashAppId } from './apps.ts'
import { IDLE_MS } from './device.ts'
import { Devices } from './devices.ts'
import { untilReady } from './ready.ts'

/** Devices on a portal that knows the token `paired`, and never answers for `slow...`. */
function library() {
  const streams = new Set<() => void>()
  const portal = { state: {}, problem: undefined as Error | undefined }
  const clientOf = (_: string, token = '') => ({
    send: async () => ({}),
    listen: async (onEvent: (event: object) => void, signal: AbortSignal) => {
      if (token.startsWith('slow')) await new Promise(() => undefined)
      if (portal.problem) throw portal.problem
      onEvent({ games: [], state: portal.state })
      const { promise, resolve } = Promise.withResolvers<void>()
      streams.add(resolve)
      signal.onabort = () => resolve()
      await promise
      streams.delete(resolve)
    },
  })
  const devices = new Devices({ portal: clientOf as never, sockets: assert.fail })
  return { portal, streams, find: async (token = 'paired', address = 'a') => await devices.find(token, address) }
}

test('polls share one event stream, which closes when they stop', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] })
  const { find, streams } = library()
  for (let poll = 0; poll < 3; poll++) {
    await Promise.all([find(), find()])
    t.mock.timers.tick(IDLE_MS - 1)
    await setImmediate()
    assert.equal(streams.size, 1)
  }
  t.mock.timers.tick(1)
  await setImmediate()
  assert.equal(streams.size, 0)
})

test('a view after a command shows its effect', async () => {
  const { find, portal } = library()
  const device = await find()
  portal.state = { recent: ['game'] }
  await device.change('play', { game: 'game' })
  assert.deepEqual((await device.view()).state.recent, ['game'])
})

test('a removed device is told that it is unpaired, but not one whose portal is away', async () => {
  const { find, portal, streams } = library()
  const status = async () => await find().catch((error: unknown) => refusalOf(error).status)
  await find()
  for (const end of streams) end()
  await setImmediate()
  portal.problem = new Error('socket hang up')
  assert.equal(await status(), 503)
  portal.problem = new NestriError('ERR_SIGNED_OUT')
  assert.equal(await status(), 401)
})

test('a flood of unknown certificates delays neither known apps nor other addresses', async () => {
  const { find } = library()
  await find()
  for (let count = 0; count < AT_ONCE.perAddress; count++) void find(`slow${count}`)
  await assert.rejects(find('slow'), /gateway is busy/)
  assert.ok((await find()) && (await find('other', 'b')))
})

test('a launch that does not get ready says why', async () => {
  const outcome = async (state: object) => {
    const view = async () => ({ apps: [], state: state as LibraryState, nowMs: 0 })
    return await untilReady({ view }, 0, AbortSignal.any([])).catch((error: Error) => error.message)
  }
  assert.equal(
    await outcome({ session: { step: 'queue', position: 2, title: 'Doom' } }),
    'Waiting for a free place. You are number 2 in the queue. Keep this app open, and resume Doom in a minute.',
  )
  assert.equal(await outcome({ ended: { title: 'Doom', reason: 'time' } }), 'Doom ended because your time is up.')
  assert.equal(await outcome({}), 'No game is running. Start one.')
})

test('app ids last, and differ even if their hashes collide', () => {
  const ids = ['game-29972', 'game-38281'] as const
  assert.equal(hashAppId(ids[0]), hashAppId(ids[1]))
  const apps = appsOf(ids.map((id) => ({ id, title: id, seats: 1, home: 'none' })))
  assert.deepEqual(
    apps.map(({ appId }) => appId),
    [1_962_140_735, 1_962_140_736],
  )
})
