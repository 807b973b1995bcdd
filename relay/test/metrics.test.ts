// SPDX-License-Identifier: Apache-2.0
// Counters move by exactly what happened, wherever that can be counted from outside.

import assert from 'node:assert/strict'
import { describe, test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, operatorClaims, type RelayProcess, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { helloText, refusal } from './support/ask.ts'
import { startMesh } from './support/mesh.ts'
import { startPublisher } from './support/publisher.ts'
import { scrape, statsOf } from './support/scrape.ts'

/** Waits until a relay's series have these values; says which have not. */
async function shows(relay: RelayProcess, wanted: Readonly<Record<string, number>>, deadlineMs = 8_000): Promise<void> {
  let wrong: unknown
  const fits = async (): Promise<boolean> => {
    const read = await scrape(relay)
    const off = Object.entries(wanted).flatMap(([series, value]) =>
      read(series) === value ? [] : [`${series} is ${read(series)} and not ${value}`],
    )
    wrong = off.join('; ')
    return off.length === 0
  }
  await waitFor(fits, { what: 'the metrics', deadlineMs, everyMs: 200 }).catch(() => assert.fail(String(wrong)))
}

// The tests run side by side, because they mostly wait for the relays to sample their streams, every 5 s.
describe('relay metrics', { concurrency: true }, () => {
  test('a relay counts joins, refusals, frames, dead workers and draining one by one', async () => {
    await using relay = await startRelay()
    const { url, keys } = relay
    for (const _ of 'abc') assert.equal((await refusal(url, '/signal', [helloText('demo')])).code, 'ERR_TOKEN_MISSING')
    using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
    await publisher.flowing()
    using player = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
    using spectator = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'spectator')) })
    await Promise.all([player.playing(), spectator.playing()])

    const keyFrames = { start: 1, join: 2, pli: 0, drop: 0, request: 0, unasked: 0 }
    publisher.send({ type: 'stats', stats: statsOf(30, { keyFrames }) })
    const drops = { capture: 60, queue: 2, encoder: 0, send: 1 }
    const more = { drops, keyFrames: { ...keyFrames, pli: 4 }, inputEvents: 9, inputRejected: 1 }
    publisher.send({ type: 'stats', stats: statsOf(60, more) })
    await shows(relay, {
      'refusals_total{code="ERR_TOKEN_MISSING"}': 3,
      join_seconds_count: 2,
      'rooms{state="live"}': 1,
      'viewers{role="player"}': 1,
      'viewers{role="spectator"}': 1,
      'runner_frames_total{stage="encoded"}': 60,
      'runner_frames_total{stage="captured"}': 120,
      'runner_frames_dropped_total{stage="queue"}': 2,
      'runner_frames_dropped_total{stage="send"}': 1,
      'runner_key_frames_total{reason="join"}': 2,
      'runner_key_frames_total{reason="pli"}': 4,
      'runner_inputs_total{result="taken"}': 9,
      'runner_inputs_total{result="rejected"}': 1,
      worker_deaths_total: 0,
      draining: 0,
    })
    const read = await scrape(relay)
    const [probes = 0, seconds = 0] = [read('forward_seconds_count'), read('forward_seconds_sum')]
    assert.ok(probes >= 20, 'ten probes of each of two workers')
    assert.ok(seconds > 0 && seconds / probes < 0.1, `${seconds} s for ${probes} probes: none may be lost`)
    assert.ok((read('video_packets_total{direction="out"}') ?? 0) > 0)

    const [worker = 0] = await relay.workerPids()
    process.kill(worker, 'SIGKILL')
    const authorization = `Bearer ${await keys.sign(operatorClaims())}`
    await fetch(`${url}/api/drain`, { method: 'POST', headers: { authorization } })
    await shows(relay, { worker_deaths_total: 1, draining: 1 })
  })

  test('what a runner counted on another relay is not counted again', async () => {
    await using relay = await startRelay()
    using publisher = startPublisher({
      url: relay.url,
      room: 'demo',
      token: await relay.keys.sign(runnerClaims('demo')),
    })
    await publisher.message('admitted')
    publisher.send({ type: 'stats', stats: statsOf(9_000) })
    publisher.send({ type: 'stats', stats: statsOf(9_030) })
    await shows(relay, { 'runner_frames_total{stage="encoded"}': 30, 'runner_key_frames_total{reason="start"}': 0 })
  })

  test('relays of a mesh count members, rooms, pipes and moves one by one', async () => {
    await using mesh = await startMesh(2)
    const [a, b] = mesh.relays as [RelayProcess, RelayProcess]
    const { keys } = a
    const token = await keys.sign(runnerClaims('demo'))
    using publisher = startPublisher({ url: a.url, room: 'demo', token })
    await publisher.flowing()
    // Who comes before b knows where the room is waits in one of b's own, which then moves.
    await shows(b, { directory_rooms: 1 })
    using player = new TestViewer({ url: b.url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
    await player.playing()
    await player.message('seats', ({ seats }) => seats[0]?.connected === true)
    const agreed = { mesh_members: 1, gossip_peers: 1, directory_relays: 1, directory_rooms: 1 }
    const settled = { ...agreed, directory_relays_behind: 0, directory_behind_seconds: 0 }
    await shows(a, { ...settled, 'pipes{side="origin"}': 1, 'pipes{side="edge"}': 0, edge_rooms: 0 })
    await shows(b, { ...settled, 'pipes{side="origin"}': 0, 'pipes{side="edge"}': 1, edge_rooms: 1 })
    const crossed = async (): Promise<boolean> => {
      const [from, to] = await Promise.all([scrape(a), scrape(b)])
      const [sent, received] = [from('pipe_packets_total{side="origin"}'), to('pipe_packets_total{side="edge"}')]
      return (sent ?? 0) > 0 && (received ?? 0) > 0
    }
    await waitFor(crossed, { what: 'packets between relays', deadlineMs: 10_000, everyMs: 200 })
    assert.equal((await scrape(b))('video_packets_total{direction="in"}') ?? 0, 0, 'no runner sends to b')

    using successor = startPublisher({ url: b.url, room: 'demo', token })
    await successor.flowing()
    await player.playing()
    await shows(b, { rooms_moved_total: 1, seats_moved_total: 1, edge_rooms: 0, 'pipes{side="edge"}': 0 })
  })
})
