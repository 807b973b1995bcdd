// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { idleAtMs, queueDeadlineMs, sessionEndMs, startDeadlineMs } from './deadlines.ts'

test('deadlines follow from what is stored, and 0 is none', () => {
  const { session } = NESTRI_ROOM_DEFAULT_SPEC
  assert.equal(idleAtMs(session, { readyAtMs: 1_000, lastActivityMs: undefined, viewers: 0 }), 901_000)
  assert.equal(idleAtMs(session, { readyAtMs: 1_000, lastActivityMs: 5_000, viewers: 0 }), 905_000)
  assert.equal(idleAtMs(session, { readyAtMs: 1_000, lastActivityMs: undefined, viewers: 1 }), undefined)
  assert.equal(
    idleAtMs({ ...session, idleTimeoutSeconds: 0 }, { readyAtMs: 1, lastActivityMs: 1, viewers: 0 }),
    undefined,
  )
  assert.equal(sessionEndMs(session, 1_000), undefined)
  assert.equal(sessionEndMs({ ...session, maxDurationSeconds: 60 }, 1_000), 61_000)
  assert.equal(startDeadlineMs(session, 1_000), 301_000)
  assert.equal(queueDeadlineMs(session, 1_000), undefined)
  assert.equal(queueDeadlineMs({ ...session, maxQueueSeconds: 9 }, 1_000), 10_000)
})
