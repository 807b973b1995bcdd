// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { NESTRI_GAME_DEFAULT_SPEC, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { sessionSpec } from './session.ts'
import { testProblem } from './testers.ts'

const { runner, storage } = NESTRI_ROOM_DEFAULT_SPEC
const SECRET = { secretKeyRef: { name: 'licence', key: 'key' } }

function gameWith(room: object, of: 'person' | 'host' = 'person') {
  const home = { ...NESTRI_GAME_DEFAULT_SPEC.home, of }
  return { ...NESTRI_GAME_DEFAULT_SPEC, title: 'Racer', home, room: { ...NESTRI_ROOM_DEFAULT_SPEC, ...room } }
}

test('testers get no game that could reach something of the host or of other players', () => {
  for (const [game, problem] of [
    [gameWith({}, 'host'), /host's home/],
    [gameWith({ flavor: 'steam' }), /Steam/],
    [gameWith({ runner: { ...runner, allowSandbox: true } }), /allowSandbox/],
    [gameWith({ runner: { ...runner, env: [{ name: 'KEY', valueFrom: SECRET }] } }), /Secret licence/],
    [gameWith({ storage: { ...storage, files: [{ name: 'key', ...SECRET }] } }), /Secret licence/],
    [gameWith({ storage: { ...storage, folders: [{ path: '/srv', readOnly: false }] } }), /folder \/srv/],
    [gameWith({ storage: { ...storage, saves: { ...storage.saves, existingClaim: 'all' } } }), /volume all/],
    [gameWith({ storage: { ...storage, library: { existingClaim: 'nas', readOnly: false } } }), /volume nas/],
    [gameWith({ storage: { ...storage, files: [{ name: 'a', configMapKeyRef: SECRET.secretKeyRef }] } }), /^none$/],
    [gameWith({ runner: { ...runner, imagePullSecrets: [{ name: 'registry' }] } }), /^none$/],
  ] as const)
    assert.match(testProblem(game, sessionSpec(game)) ?? 'none', problem)
})

test("a tester's room is confined and has no home, whatever its game and its wish say", () => {
  for (const [sandbox, network] of [
    [undefined, 'internet'],
    [{ network: 'host', enforce: false }, 'internet'],
    [{ network: 'none', enforce: false }, 'none'],
  ] as const) {
    const room = sessionSpec(gameWith({ sandbox }), { home: 'ada', seconds: 60, isTester: true })
    assert.deepEqual(room.sandbox, { enforce: true, network })
    assert.deepEqual([room.storage.home, room.storage.saves.enabled, room.input.uinput], [undefined, false, false])
  }
})
