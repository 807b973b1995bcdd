// SPDX-License-Identifier: Apache-2.0
/// <reference lib="dom" />
// Players who open the link of a room that is asleep: what they are told, who may wake it, what its operator hears, and that
// they are in the game when it is there, whichever relay it comes to.

import assert from 'node:assert/strict'
import { existsSync } from 'node:fs'
import { test } from 'node:test'
import { fileURLToPath } from 'node:url'
import { waitStatusPath } from '@nestri/protocol'
import type { RoomWaitStatus } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, operatorClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { chromium } from 'playwright-core'
import type { Page } from 'playwright-core'
import { EXECUTABLE } from './support/chromium-viewer.ts'
import { startMesh } from './support/mesh.ts'
import { startPublisher } from './support/publisher.ts'

const BUILD = fileURLToPath(new URL('../../web/dist/index.html', import.meta.url))
const ASLEEP = { state: 'asleep', generation: 1 } as const

/** What the operator of the room says. */
async function report(
  { url, keys }: RelayProcess,
  outlook: RoomWaitStatus,
  claims = operatorClaims(),
): Promise<number> {
  const headers = { authorization: `Bearer ${await keys.sign(claims)}` }
  return (await fetch(`${url}${waitStatusPath('demo', outlook)}`, { method: 'POST', headers })).status
}

async function heard(relay: RelayProcess): Promise<void> {
  const wish = async (): Promise<boolean> => (await relay.room('demo'))?.wake === true
  await waitFor(wish, { what: 'the wish in the room list', deadlineMs: 10_000 })
}

test('a player wakes a room that is asleep; spectators and links that are void do not', async () => {
  await using relay = await startRelay()
  const { url, keys } = relay
  const join = async (role: 'player' | 'spectator', generation = 1): Promise<TestViewer> =>
    new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', role, { generation })) })
  assert.equal(await report(relay, ASLEEP), 404, 'nobody waits for it')
  using player = await join('player')
  assert.equal((await player.message('room-state')).outlook, undefined, 'as before, where no operator says anything')
  assert.equal(await report(relay, ASLEEP, inviteClaims('demo', 'player') as never), 403)
  assert.equal((await fetch(`${url}/api/rooms/demo/outlook?state=asleep`, { method: 'POST' })).status, 401)
  assert.equal(await report(relay, ASLEEP), 200)
  await player.message('room-state', ({ outlook }) => outlook?.state === 'asleep')

  using spectator = await join('spectator')
  await spectator.message('room-state', ({ outlook }) => outlook?.state === 'asleep')
  spectator.send({ type: 'wake' })
  assert.equal((await spectator.message('error')).code, 'ERR_ROLE')
  using former = await join('player', 0)
  assert.equal((await former.message('error')).code, 'ERR_TOKEN_GENERATION')
  assert.equal((await relay.room('demo'))?.wake, false)

  player.send({ type: 'wake' })
  await spectator.message('room-state', ({ outlook }) => outlook?.wish === 'open')
  await heard(relay)
  const everybody = (await (await fetch(`${url}/api/rooms`, { headers: {} })).json()) as { rooms: object[] }
  assert.deepEqual(everybody.rooms, [])
  await report(relay, { state: 'queued', generation: 1, position: 2, length: 3 })
  const { outlook } = await player.message('room-state', (message) => message.outlook?.state === 'queued')
  assert.deepEqual(outlook, { state: 'queued', position: 2, length: 3 })
  assert.equal((await relay.room('demo'))?.wake, false, 'it was heard')

  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  await player.playing()
  assert.equal((await player.message('room-state')).outlook, undefined)
})

test('a room is woken from another relay than the one that had it, and comes back to a third one', async () => {
  await using mesh = await startMesh(3)
  const [first, second, third] = mesh.relays as [RelayProcess, RelayProcess, RelayProcess]
  const { keys } = first
  using publisher = startPublisher({ url: first.url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  using player = new TestViewer({
    url: second.url,
    room: 'demo',
    token: await keys.sign(inviteClaims('demo', 'player')),
  })
  await player.playing()
  publisher.send({ type: 'bye', reason: 'it is suspended' })
  await player.message('room-state', ({ state }) => state === 'waiting')
  assert.equal(await report(first, ASLEEP), 200)
  await player.message('room-state', ({ outlook }) => outlook?.state === 'asleep')
  player.send({ type: 'wake' })
  await heard(first)
  const token = await keys.sign(runnerClaims('demo', { epoch: 2 }))
  using next = startPublisher({ url: third.url, room: 'demo', epoch: 2, token })
  await next.flowing()
  await player.playing()
  assert.equal(player.socket.readyState, 1)
})

/** The words over the picture, and the buttons below them. */
async function output(page: Page): Promise<string[]> {
  return await page.evaluate(() =>
    ['.screen-title', '.screen-text', '.screen-actions'].map((name) => document.querySelector(name)?.textContent ?? ''),
  )
}

test('the page says that the room is asleep, wakes it with Play, tells the place in the queue, and shows the game', {
  skip: existsSync(BUILD) ? false : 'the page is not built',
}, async () => {
  await using relay = await startRelay()
  const { url, keys } = relay
  await using browser = await chromium.launch({ executablePath: EXECUTABLE, args: ['--no-sandbox'] })
  const open = async (role: 'player' | 'spectator'): Promise<Page> => {
    const page = await browser.newPage()
    await page.goto(`${url}/?room=demo#token=${await keys.sign(inviteClaims('demo', role))}`)
    return page
  }
  const [player, spectator] = [await open('player'), await open('spectator')]
  const says = async (page: Page, title: string): Promise<string[]> =>
    await waitFor(async () => ((await output(page))[0] === title ? await output(page) : undefined), {
      what: title,
      deadlineMs: 20_000,
    })
  await says(player, 'demo is not running yet')
  await report(relay, ASLEEP)
  assert.deepEqual((await says(player, 'demo is asleep')).slice(1), ['Press Play to wake it.', 'PlayAll rooms'])
  assert.equal((await says(spectator, 'demo is asleep'))[2], 'All rooms')
  await player.getByRole('button', { name: 'Play', exact: true }).click()
  await says(spectator, 'Waking demo')
  await heard(relay)
  await report(relay, { state: 'queued', generation: 1, position: 1, length: 4 })
  assert.match((await says(player, 'demo waits for its turn'))[1] ?? '', /next in the queue for a free GPU/)
  await report(relay, { state: 'suspended', generation: 1 })
  assert.match((await says(player, 'demo is switched off'))[1] ?? '', /only the host can start it again/)

  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  const connected = async (page: Page): Promise<boolean> =>
    await page.evaluate(() => {
      const { nestri } = globalThis as unknown as { nestri: { peerConnection: () => RTCPeerConnection | undefined } }
      return nestri.peerConnection()?.connectionState === 'connected'
    })
  for (const page of [player, spectator]) {
    await waitFor(async () => await connected(page), { what: 'a connected page', deadlineMs: 30_000 })
  }
})
