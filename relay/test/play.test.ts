// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ECHO_STREAM_ID, encodeEcho, encodeInput } from '@nestri/protocol'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, runnerClaims, startRelay } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { helloText } from './support/ask.ts'
import { startPublisher } from './support/publisher.ts'

test('a player and a spectator see the room, and only the player in the seat reaches the game', async () => {
  await using relay = await startRelay()
  const { url, keys } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')), audio: true })
  await publisher.flowing()
  using player = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'player')) })
  using spectator = new TestViewer({ url, room: 'demo', token: await keys.sign(inviteClaims('demo', 'spectator')) })
  await Promise.all([player.playing(30), spectator.playing(30)])

  assert.equal((await player.message('welcome')).role, 'player')
  assert.ok(player.keyFrames > 0 && spectator.keyFrames > 0)
  assert.ok(player.audioPackets > 0 && spectator.audioPackets > 0)
  for (const viewer of [player, spectator]) {
    assert.ok(
      viewer.withPlayoutDelay >= 0.99 * viewer.videoPackets,
      `${viewer.withPlayoutDelay}/${viewer.videoPackets}`,
    )
    assert.ok(viewer.withCaptureTime >= 0.99 * viewer.videoPackets, `${viewer.withCaptureTime}/${viewer.videoPackets}`)
  }
  const { sdp } = await spectator.message('offer')
  assert.match((await player.message('offer')).sdp, new RegExp(` ${relay.mediaPort} typ`), "on the runner's worker")
  assert.match(sdp, new RegExp(` ${relay.mediaPort + 1} typ`), 'on another worker')
  assert.ok(!sdp.includes('m=application'), 'a spectator is offered no data channel')
  assert.match((await player.message('offer')).sdp, /transport-cc/, "the player's link is estimated")
  assert.match(sdp, /a=rtcp-fb:\d+ transport-cc[^]*transport-wide-cc/, "a spectator's line is measured too")

  const key = encodeInput({ type: 'key', code: 30, pressed: true, seq: 1 })
  await publisher.message('input-stream')
  await player.input('input', key)
  await player.input('motion', encodeInput({ type: 'relative', dx: 3, dy: -4, seq: 2 }))
  await waitFor(() => publisher.inputs.length === 2, { what: 'both inputs at the runner', deadlineMs: 5_000 })
  const { viewer } = await player.message('welcome')
  assert.deepEqual(new Set(publisher.inputs.map(({ channel }) => channel)), new Set(['input', 'motion']))
  assert.ok(publisher.inputs.every((input) => input.viewer === viewer))
  assert.deepEqual(
    Buffer.from(publisher.inputs.find(({ channel }) => channel === 'input')?.bytes ?? []),
    Buffer.from(key),
  )

  publisher.echo(encodeEcho({ rtpTimestamp: 7, seq: 1 }))
  await waitFor(() => player.echoes.length === 1, { what: 'the frame echo', deadlineMs: 5_000 })
})

test("no player's input gets the stream of the runner's echo, however many have joined", async () => {
  await using relay = await startRelay()
  const { url, keys } = relay
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  const hello = helloText('demo', { token: await keys.sign(inviteClaims('demo', 'player')) })
  const ids = (): number[] => publisher.messages.flatMap((one) => (one.type === 'input-stream' ? [one.streamId] : []))
  for (let streams = 2; streams <= ECHO_STREAM_ID + 4; streams += 2) {
    const socket = new WebSocket(`${url.replace(/^http/, 'ws')}/signal`)
    socket.addEventListener('open', () => socket.send(hello))
    await waitFor(() => ids().length === streams, { what: `${streams} input streams`, deadlineMs: 10_000, everyMs: 5 })
    socket.close()
  }
  assert.deepEqual(ids().slice(-6), [98, 99, 101, 102, 103, 104])
})
