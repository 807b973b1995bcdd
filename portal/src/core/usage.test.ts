// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Site } from '../../test/site.ts'
import { World } from '../../test/world.ts'
import type { Session } from './documents.ts'
import { followGpu } from './usage.ts'

test('a session has one record across restarts and a failed end, and no metric names its person', async () => {
  await using site = await Site.open()
  const { world } = site
  const player = await site.invite('Zelmira')
  const pass = async (seconds: number): Promise<void> => {
    world.nowMs += seconds * 1_000
    await player.send('dismiss', {})
  }
  const metrics = async (): Promise<string> => await site.portal.registry.metrics()
  await player.send('play', { game: 'kart' })
  const session = world.wishes[0]?.room ?? ''
  const graphics = { encoder: 'vah264enc', encoderType: 'hardware', renderer: 'AMD Radeon RX 7600 (LLVM 19)' } as const
  world.rooms.set(session, { step: 'ready', graphics })
  await pass(12)
  await pass(90)
  assert.match(await metrics(), /nestri_portal_sessions\{game="kart",state="playing"\} 1/)
  assert.doesNotMatch(await metrics(), /zelmira/i)

  // The game goes on, because its end was never stored.
  world.beforeWrite = () => assert.fail('the API server is down')
  await player.send('end', {})
  await site.restart()
  world.beforeWrite = () => undefined
  world.rooms.set(session, { step: 'ended', reason: 'quit' })
  await pass(60)
  assert.doesNotMatch(await metrics(), /zelmira/i)
  await site.restart()
  const released = { atUnixMs: world.nowMs, actor: 'zelmira', action: 'session-end', target: 'kart', address: '' }
  assert.deepEqual(
    site.audit.filter(({ action }) => action === 'session-end'),
    [{ ...released, result: 'quit', session, title: 'kart', minutes: 2.5, waitSeconds: 12, gpu: 'AMD Radeon RX 7600' }],
  )
})

test('pauses are no minutes, and somebody who leaves the queue has only waited', async () => {
  const world = await World.with('Ada', 'Bo', 'Cy')
  for (const person of ['ada', 'bo', 'cy']) await world.press(person)
  await world.settle()
  for (const isPaused of [true, false, true]) {
    await world.tick(30)
    world.library.pauses = new Map([[world.wishes[0]?.room ?? '', isPaused]])
    await world.tick()
  }
  await world.tick(30)
  await world.library.updateNow(({ accounts }, { nowMs }) => void (accounts.closed = { message: 'Bye', endsAt: nowMs }))
  assert.deepEqual(
    world.records.map(({ person, usage }) => [person, usage.minutes, usage.waitSeconds, usage.gpu]),
    [
      ['cy', 0, 120, ''],
      ['ada', 1, 0, ''],
      ['bo', 2, 0, ''],
    ],
  )
})

test('a GPU that does not draw is named by its resource or its encoder', () => {
  const gpuOf = (status: object): string | undefined => {
    const session = {} as Session
    followGpu(session, { ...status, step: 'ready' })
    return session.gpu
  }
  const cpu = { encoder: 'x264enc', encoderType: 'software', renderer: 'software' }
  const statuses = [
    { graphics: cpu },
    { graphics: cpu, gpuResource: 'nvidia.com/gpu' },
    { graphics: { ...cpu, encoder: 'nvh264enc', encoderType: 'hardware' } },
  ]
  assert.deepEqual(statuses.map(gpuOf), [undefined, 'nvidia.com/gpu', 'nvh264enc'])
})
