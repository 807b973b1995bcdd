// SPDX-License-Identifier: Apache-2.0
// How long a viewer may be silent on its media connection (RFC 7675): some browsers ask once every 4 to 6 s and never repeat
// a check that was lost, so one that gets lost can be 12 s of silence on a link that works.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { waitFor } from '@nestri/runtime'
import { inviteClaims, runnerClaims, startRelay, throughProxy } from '@nestri/testing'
import '@nestri/testing/end-process'
import { TestViewer } from '@nestri/testing/viewer'
import { openCheckFilter } from './support/check-filter.ts'
import { startPublisher } from './support/publisher.ts'

const SILENCE_S = 12
const CLOCK_HZ = 90_000

test('a viewer whose checks get lost for 12 s keeps its picture and its connection, one that is silent for 30 s gets another', async () => {
  await using relay = await startRelay()
  const { url, keys, mediaPort } = relay
  await using filter = await openCheckFilter(mediaPort)
  using publisher = startPublisher({ url, room: 'demo', token: await keys.sign(runnerClaims('demo')) })
  await publisher.flowing()
  let timestamp = 0
  using viewer = new TestViewer({
    url,
    room: 'demo',
    token: await keys.sign(inviteClaims('demo', 'player')),
    mapOffer: (sdp) => throughProxy(sdp, mediaPort, filter.port),
    onVideo: (packet) => {
      timestamp = packet.timestamp
    },
  })
  await viewer.playing()
  filter.losesChecks = true
  const from = timestamp
  await waitFor(() => timestamp - from > SILENCE_S * CLOCK_HZ, {
    what: `${SILENCE_S} s of picture`,
    deadlineMs: (SILENCE_S + 10) * 1_000,
  })
  assert.ok(filter.lost > 0, 'checks were lost')
  assert.equal(viewer.connections, 1)
  await waitFor(() => viewer.connections === 2, { what: 'another connection, unasked', deadlineMs: 30_000 })
  filter.losesChecks = false
  await viewer.playing()
})
