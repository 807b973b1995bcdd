// SPDX-License-Identifier: Apache-2.0
// What the operator asks of relay pods through their exposure file and the API.

import assert from 'node:assert/strict'
import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, test } from 'node:test'
import { describeExit, waitFor, withDeadline } from '@nestri/runtime'
import { inSeconds, inviteClaims, operatorClaims, type RelayProcess, runnerClaims } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { helloText, refusal } from './support/ask.ts'
import { startMesh } from './support/mesh.ts'
import { startPublisher } from './support/publisher.ts'

const PAGE = 'http://play.example'
const room = 'games.portal-0123456789ab'
const WITHIN = { what: 'the relay', deadlineMs: 20_000 }
const stack = new AsyncDisposableStack()
after(async () => await stack.disposeAsync())
const file = join(stack.use(await mkdtempDisposable(join(tmpdir(), 'nestri-exposure-'))).path, 'pod.json')
await writeFile(file, JSON.stringify({ addresses: [], publicURL: PAGE, restarts: true, playersAtOrigin: true }))
const mesh = stack.use(await startMesh(2, { NESTRI_EXPOSURE_FILE: file, NESTRI_DRAIN_SECONDS: '300' }))
const [origin, edge] = mesh.relays as [RelayProcess, RelayProcess]
const { keys } = origin
await keys.add('portal-0', 'portal', 'games')
const publisher = stack.use(
  startPublisher({ url: origin.url, room, token: await keys.sign(runnerClaims(room, { generation: 0 })), roams: true }),
)
await publisher.flowing()

async function post(path: string): Promise<unknown> {
  const headers = { authorization: `Bearer ${await keys.sign(operatorClaims())}` }
  return await (await fetch(origin.url + path, { method: 'POST', headers })).json()
}

test('sends a seated player to the origin, and refuses a hello that wants only the origin', async () => {
  const token = await keys.sign(inviteClaims(room, 'player'))
  using player = new TestViewer({ url: edge.url, room, token })
  assert.deepEqual(await player.message('migrate'), { type: 'migrate', url: PAGE, originOnly: true })
  assert.equal(
    (await refusal(edge.url, '/signal', [helloText(room, { token, originOnly: true })])).code,
    'ERR_ROOM_MOVED',
  )
  await player.playing()
})

test('moves a runner only to a member of the mesh', async () => {
  const url = await waitFor(
    () => publisher.messages.flatMap((one) => (one.type === 'relays' ? one.urls : []))[0],
    WITHIN,
  )
  assert.deepEqual(await post(`/api/rooms/${room}/move?to=ws://other.example`), { sent: false })
  assert.deepEqual(await post(`/api/rooms/${room}/move?to=${url}`), { sent: true })
  assert.equal((await publisher.message('migrate')).url, url)
})

test('readmits a player with a pass while it drains', async () => {
  await waitFor(async () => (await fetch(`${origin.url}/portal/me`)).status === 503, WITHIN)
  await post('/api/drain')
  const id = 'admission-1'
  const token = await keys.signWith('portal-0', {
    use: 'pass',
    room,
    role: 'player',
    link: [id],
    viewer: id,
    name: 'Ada',
    exp: inSeconds(60),
  })
  using player = new TestViewer({ url: origin.url, room, token })
  await player.playing()
})

test('a pod that will be replaced drains only as long as it has a peer', async () => {
  process.kill(origin.child.pid ?? 0, 'SIGTERM')
  using viewer = new TestViewer({ url: edge.url, room, token: await keys.sign(inviteClaims(room, 'spectator')) })
  await viewer.playing(30)
  assert.equal(origin.child.status, undefined)
  process.kill(edge.child.pid ?? 0, 'SIGTERM')
  assert.equal(describeExit(await withDeadline(origin.child.exited, WITHIN.deadlineMs, 'the end')), 'exit code 0')
})
