// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { expiry, INVITE_LIFETIME_SECONDS, inviteClaims, runnerClaims } from './claims.ts'

test('claims come from the session settings of the room', () => {
  const settings = { accessGeneration: 4, seats: 2, maxParticipants: 9, visibility: 'public' as const }
  const room = { name: 'demo', session: { ...NESTRI_ROOM_DEFAULT_SPEC.session, ...settings } }
  assert.deepEqual(inviteClaims(room, 'player'), { use: 'invite', room: 'demo', role: 'player', generation: 4 })
  assert.equal(expiry(5_000, INVITE_LIFETIME_SECONDS), 5 + 30 * 86_400)
  assert.deepEqual(runnerClaims(room, { uid: 'u', epoch: 2 }), {
    use: 'runner',
    room: 'demo',
    uid: 'u',
    epoch: 2,
    generation: 4,
    public: true,
    seats: 2,
    maxViewers: 9,
  })
})
