// SPDX-License-Identifier: Apache-2.0
// Key frames of a GPU's size, from a runner whose network interface has 100 Mbit/s.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import { test } from 'node:test'
import { enterOwnNetwork, TestNetwork } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import {
  inboundStats,
  NODE,
  openBrowser,
  openPage,
  openRelay,
  roomIsLive,
  ROOT,
  runnerEnv,
  SMALL_WINDOW,
  startProgram,
} from '../support/index.ts'

const skip = enterOwnNetwork(import.meta.url)
const ROOM = 'large'
const MESH = { NESTRI_MESH: 'on', NESTRI_MESH_MDNS: 'false' }
const LARGE = {
  RESOLUTION: '1920x1080',
  FRAMERATE: '5',
  VIDEO_ENCODER: 'x264enc',
  VIDEO_RATE_CONTROL: 'cqp',
  VIDEO_CQP: '6',
}

test('a player, a spectator on another worker and one on another relay have video after one key frame', {
  skip,
}, async (t) => {
  await using network = new TestNetwork()
  const segment = await network.segment('192.0.2')
  const host = await network.host({ at: [[segment, 2]] })
  execFileSync(
    ...host.command('tc', `qdisc add dev ${segment.bridge} root tbf rate 100mbit burst 16kb latency 20ms`.split(' ')),
  )
  await using origin = await openRelay({ ...MESH, NESTRI_LISTEN_ADDRESS: '0.0.0.0' })
  await using edge = await openRelay({ ...MESH, NESTRI_MESH_PEERS: `127.0.0.1:${origin.port}` }, origin.keys)
  const env = await runnerEnv(origin, { room: ROOM, env: { ...LARGE, RELAY_URL: `ws://192.0.2.250:${origin.port}` } })
  const [command, args] = host.command(NODE, ['--conditions=source', `${ROOT}streamer/src/main.ts`])
  await using streamer = startProgram({ name: 'streamer', command, args, env })
  await roomIsLive(origin, ROOM, streamer)
  await using browser = await openBrowser()

  const keyFrames = async (): Promise<number> => {
    const encoded = async (): Promise<number | undefined> => (await origin.room(ROOM))?.stats?.framesEncoded
    const before = await encoded()
    await waitFor(async () => (await encoded()) !== before, { what: 'new stats', deadlineMs: 10_000 })
    return Object.values((await origin.room(ROOM))?.stats?.keyFrames ?? {}).reduce((sum, count) => sum + count, 0)
  }
  for (const [relay, role] of [
    [origin, 'player'],
    [origin, 'spectator'],
    [edge, 'spectator'],
  ] as const) {
    const before = await keyFrames()
    // One page at a time: a key frame that another page asks for would be counted as lost by this one.
    await using page = await openPage(browser, await relay.link(ROOM, role), SMALL_WINDOW)
    const decoded = async (least: number) => {
      const stats = await inboundStats(page)
      return (stats?.framesDecoded ?? 0) >= least ? stats : undefined
    }
    const first = await waitFor(async () => await decoded(1), { what: 'a frame', deadlineMs: 20_000, everyMs: 20 })
    assert.ok(first.packetsReceived >= 1_000, `the key frame has only ${first.packetsReceived} packets`)
    const later = await waitFor(async () => await decoded(5), { what: 'five frames', deadlineMs: 20_000 })
    t.diagnostic(`${role}: ${first.packetsReceived} packets, ${later.packetsLost} lost`)
    // Chromium asks again when a key frame takes over 200 ms, so there can be a second one. None may be lost.
    const noneLost = async (): Promise<boolean> =>
      (await keyFrames()) - before === (await inboundStats(page))?.keyFramesDecoded
    await waitFor(noneLost, { what: 'as many decoded key frames as were encoded', deadlineMs: 10_000 })
  }
})
