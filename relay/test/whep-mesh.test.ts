// SPDX-License-Identifier: Apache-2.0
// WHIP and WHEP where there are several relays.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, operatorClaims, type RelayProcess, runnerClaims } from '@nestri/testing'
import { openBrowser, startClient } from './support/http-clients.ts'
import { ask } from './support/http-sessions.ts'
import { startMesh } from './support/mesh.ts'

test('a room of another relay is played by WHEP, and a relay that drains sends clients on', async () => {
  await using mesh = await startMesh(2)
  const [a, b] = mesh.relays as [RelayProcess, RelayProcess]
  const { keys } = a
  await using browser = await openBrowser()
  const token = await keys.sign(runnerClaims('demo'))
  const publisher = await startClient(browser, 'whip', { url: a.url, room: 'demo', token, codec: 'video/H264' })
  await publisher.flowing()
  const isKnown = async (): Promise<boolean> => {
    const headers = { authorization: `Bearer ${await keys.sign(inviteClaims('demo', 'spectator'))}` }
    return (await (await fetch(`${b.url}/api/rooms`, { headers })).text()).includes('"live"')
  }
  await waitFor(isKnown, { what: 'the room at the other relay', deadlineMs: 10_000 })
  const invite = await keys.sign(inviteClaims('demo', 'spectator'))
  const player = await startClient(browser, 'whep', { url: b.url, room: 'demo', token: invite })
  await player.flowing(20)

  const authorization = `Bearer ${await keys.sign(operatorClaims())}`
  await fetch(`${a.url}/api/drain`, { method: 'POST', headers: { authorization } })
  for (const [kind, sent] of [
    ['whip', token],
    ['whep', invite],
  ] as const) {
    const asked = { token: sent, type: 'application/sdp', body: 'v=0' }
    const { status, headers } = await ask(`${a.url}/${kind}/demo`, asked)
    assert.deepEqual([status, headers.get('location')], [307, `${b.url}/${kind}/demo`])
    const ofPage = await ask(`${a.url}/${kind}/demo`, { ...asked, origin: a.url })
    assert.notEqual(ofPage.status, 307, 'a page would arrive there without its token')
  }
})
