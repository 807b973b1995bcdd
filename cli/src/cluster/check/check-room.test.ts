// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Game } from '@nestri/operator/api/game'
import type { Room } from '@nestri/operator/api/room'
import { NESTRI_GAME_DEFAULT_SPEC, NESTRI_ROOM_DEFAULT_SPEC } from '@nestri/protocol'
import { checkRoom, checkTimes } from './check-room.ts'
import { roomProblem } from './room-problem.ts'
import { refusalOf } from './testers-game.ts'

const { runner, session } = NESTRI_ROOM_DEFAULT_SPEC
const ENFORCED = { type: 'Confined', status: 'True', reason: 'Enforced' }

function aGame(room: object, conditions: object[] = [ENFORCED], generation = 1): Game {
  const spec = { ...NESTRI_GAME_DEFAULT_SPEC, title: 'Racer', room }
  return { metadata: { name: 'racer.v2', generation }, spec, status: { observedGeneration: 1, conditions } } as Game
}

test('--for takes seconds, minutes and hours, and sets how long the game may be dark', () => {
  const read = (text: string): string => Object.values(checkTimes(text) ?? {}).join()
  assert.deepEqual(['1s', '90s', '12h'].map(read), ['1,30', '90,90', '43200,300'])
  for (const text of ['', '60', '0s', '-5s', '1.5m', '13h', '1d']) assert.equal(read(text), '', text)
})

test("the room is a tester's, which neither pauses, idles nor ends before the check", () => {
  const own = { pauseWithoutPlayers: true, idleTimeoutSeconds: 10, maxDurationSeconds: 60 }
  const game = aGame({ session: { ...session, ...own }, sandbox: { network: 'host' } })
  const open = () => checkRoom(game, 'main', { playSeconds: 600, darkSeconds: 300 })
  const { metadata, spec } = open()
  assert.partialDeepStrictEqual(spec, {
    sandbox: { enforce: true, network: 'internet' },
    storage: { saves: { enabled: false } },
    session: { pauseWithoutPlayers: false, idleTimeoutSeconds: 0 },
    relayRef: { name: 'main' },
  })
  assert.equal(spec.storage.home, undefined)
  assert.ok(spec.session.maxDurationSeconds > 900)
  assert.match(metadata.name, /^check-racer-v2-\w{8}$/)
  assert.notEqual(open().metadata.name, metadata.name)
})

test("a game is refused as a tester's Play would be, and never by the status of its previous version", () => {
  const said = (game: Game, accepts = false): string => Object.values(refusalOf(game, accepts) ?? {}).join(' ')
  const obstacle = (reason: string): object[] => [ENFORCED, { type: 'Obstacle', status: 'True', reason, message: 'no' }]
  const open = aGame({}, [{ type: 'Confined', status: 'False', reason: 'NotEnforced' }])
  assert.equal(said(aGame({})), '')
  assert.match(said(aGame({ runner: { ...runner, allowSandbox: true } })), /^testers cannot .*allowSandbox false$/)
  assert.match(said(open), /not known to enforce.* false$/)
  assert.equal(said(open, true), '')
  assert.match(said(aGame({}, [{ type: 'Accepted', status: 'False' }], 2)), /has not acted.* true$/)
  assert.equal(said(aGame({}, obstacle('NoGPUNode'))), 'no true')
  assert.equal(said(aGame({}, obstacle('ImagePullFailed'))), '', 'the registry may be back')
})

test('a runner that is lost fails the check only once the game has shown a picture', () => {
  const roomWith = (reason: string): Room => {
    const message = 'it is gone. Run: kubectl logs a-runner.'
    const conditions = [
      { type: 'PodScheduled', status: 'True' },
      { type: 'RunnerReady', status: 'False', reason, message },
    ]
    return { metadata: { generation: 1 }, status: { observedGeneration: 1, conditions } } as Room
  }
  assert.equal(roomProblem(roomWith('Evicted'), false), undefined)
  assert.deepEqual(roomProblem(roomWith('Evicted'), true), { problem: 'it is gone.', mayPass: false })
  assert.equal(roomProblem(roomWith('OOMKilled'), false)?.mayPass, false)
  assert.equal(roomProblem(roomWith('ImagePullFailed'), false)?.mayPass, true)
})
