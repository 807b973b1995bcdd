// SPDX-License-Identifier: Apache-2.0
// Forward error correction, from an edge relay's decision to Chromium's decoder.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inboundStats, openBrowser, openMediaProxies, openRelay, openRunner } from '../support/index.ts'
import { inGameMenu } from '../support/page/game-menu.ts'

const ROOM = 'parity'
const PAYLOAD_TYPE = { parity: 99, sound: 100, video: 101, retransmission: 102, probe: 127 }
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
const LOSE_EVERY = 30

const payloadTypeOf = (packet: Buffer) => (packet.readUInt8(0) >> 6 === 2 ? packet.readUInt8(1) % 128 : undefined)

test('a seated player gets parity only on a lossy line, and Chromium restores packets from it', async () => {
  await using origin = await openRelay(MESH)
  await using edge = await openRelay({ ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }, origin.keys)
  await using _runner = await openRunner(origin, { room: ROOM, env: { AUDIO_CAPTURE_METHOD: 'pulseaudio' } })
  await using line = await openMediaProxies(edge, ROOM)
  await using browser = await openBrowser()
  const seen = { video: 0, parity: 0, repeatedSound: 0, lost: 0, probes: 0 }
  const drops = { video: false, retransmissions: false }
  const soundSeqs = new Set<number>()
  line.impair({
    delayMs: 10,
    loses: (packet) => {
      const type = payloadTypeOf(packet)
      if (type === PAYLOAD_TYPE.parity) seen.parity++
      if (type === PAYLOAD_TYPE.probe) seen.probes++
      if (type === PAYLOAD_TYPE.sound && soundSeqs.size === soundSeqs.add(packet.readUInt16BE(2)).size)
        seen.repeatedSound++
      if (type === PAYLOAD_TYPE.retransmission) return drops.retransmissions
      const isLost = type === PAYLOAD_TYPE.video && drops.video && ++seen.video % LOSE_EVERY === 0
      if (isLost) seen.lost++
      return isLost
    },
  })
  const page = await line.openPage(browser, 'player')
  const decodeFrames = async (count: number): Promise<void> => {
    const decoded = async (): Promise<number> => (await inboundStats(page))?.framesDecoded ?? 0
    const goal = (await decoded()) + count
    await waitFor(async () => (await decoded()) >= goal, { what: `${count} frames`, deadlineMs: 20_000 })
  }
  await decodeFrames(40)
  assert.deepEqual([seen.parity, seen.repeatedSound], [0, 0])

  drops.video = true
  await waitFor(() => seen.parity > 0 && seen.repeatedSound > 0, { what: 'redundant packets', deadlineMs: 20_000 })
  await decodeFrames(10)
  const before = await inboundStats(page)
  drops.retransmissions = true
  seen.lost = 0
  await waitFor(() => seen.lost >= 10, { what: 'ten lost packets', deadlineMs: 20_000 })
  await decodeFrames(10)
  // Without parity and retransmissions, the video could go on only with a key frame.
  assert.equal((await inboundStats(page))?.pliCount, before?.pliCount)

  drops.retransmissions = false
  await inGameMenu(page, 'Players', 'Just watch')
  await decodeFrames(10)
  const withoutSeat = [seen.parity, seen.repeatedSound]
  await decodeFrames(20)
  assert.deepEqual([seen.parity, seen.repeatedSound], withoutSeat)
  // A viewer may ignore the probes of mediasoup's estimator, which would look like loss and keep parity on.
  assert.equal(seen.probes, 0)
})
