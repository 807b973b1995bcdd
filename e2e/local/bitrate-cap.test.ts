// SPDX-License-Identifier: Apache-2.0
// A player's `cap-bitrate` reaches the encoder through a mesh.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import { inviteClaims, LONG, openReceiver, openRelay, openStreamer } from '../support/index.ts'

const ROOM = 'capped'
const STREAM = { RESOLUTION: '320x240', FRAMERATE: '20', VIDEO_BITRATE: '3000', VIDEO_BITRATE_MAX: '3000' }
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
const skip = !LONG && 'it runs in npm run verify:long'

test('a player on an edge relay caps and pauses the encoder', { skip }, async () => {
  await using origin = await openRelay(MESH)
  await using edge = await openRelay({ ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }, origin.keys)
  await using _streamer = await openStreamer(origin, { room: ROOM, env: STREAM })
  const token = await origin.keys.sign(inviteClaims(ROOM, 'player'))
  using player = openReceiver({ url: edge.url, room: ROOM, token })
  const encodes = async (kbps: number, skippedFrames: number) => {
    const fits = async () => {
      const stats = (await origin.room(ROOM))?.stats
      return stats?.targetBitrateKbps === kbps && (stats.drops.network ?? 0) >= skippedFrames
    }
    await waitFor(fits, { what: `${kbps} kbit/s`, deadlineMs: 20_000 })
  }

  assert.equal((await player.message('welcome')).canCapBitrate, true)
  player.send({ type: 'cap-bitrate', maxKbps: 1_000 })
  await encodes(1_000, 0)
  player.send({ type: 'cap-bitrate', maxKbps: 2_000, pauseMs: 500 })
  await encodes(2_000, 4)
  player.send({ type: 'cap-bitrate', maxKbps: 2_000, pauseMs: 501 })
  assert.match((await player.message('error')).message, /pauseMs/)
})
