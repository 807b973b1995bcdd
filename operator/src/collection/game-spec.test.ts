// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Overrides } from '@nestri/collections'
import type { VolumeRom } from '@nestri/collections'
import { aRoom, CONFIG } from '../../test/support/room-fixtures.ts'
import { NESTRI_COLLECTION_DEFAULT_SPEC } from '../api/nestri-collection.gen.ts'
import { imageOf } from '../room/children/references.ts'
import { gameSpec, hasDefaultSeats } from './game-spec.ts'

const GAME_BOY = {
  path: 'gb/a.gb',
  aliases: [],
  database: 'Nintendo - Game Boy',
  core: 'gambatte',
  files: [],
  bios: {},
}
const NINTENDO_64 = { database: 'Nintendo - Nintendo 64', core: 'mupen64plus_next', isExtraCore: true }

function roomOf(rom: object = {}, room: object = {}, overrides = new Overrides([])) {
  const collection = { ...NESTRI_COLLECTION_DEFAULT_SPEC, existingClaim: 'nas', coresPath: 'cores', room }
  const spec = gameSpec(collection as never, { ...GAME_BOY, ...rom } as unknown as VolumeRom, overrides)
  return aRoom(spec['room'] as object)
}

test('a ROM gets a memory limit that fits its system, unless the collection chooses memory', () => {
  const limitOf = (rom: object, resources?: object) => roomOf(rom, resources && { resources }).spec.resources.limits
  assert.deepEqual(limitOf({}), { memory: '2Gi' })
  assert.deepEqual(limitOf(NINTENDO_64), { memory: '4Gi' })
  assert.deepEqual(limitOf({}, { requests: { cpu: '1' } }), { memory: '2Gi' })
  assert.deepEqual(limitOf({}, { requests: { memory: '6Gi' } }), { memory: '8Gi' })
  assert.deepEqual(limitOf({}, { limits: { memory: '1Gi' } }), { memory: '1Gi' })
})

test('the small image plays the shipped cores without a GPU, if the chart names it', () => {
  const config = { ...CONFIG, runnerImages: { retroarch: 'large' }, romImage: 'small' }
  assert.equal(imageOf(roomOf(), config), 'small')
  assert.equal(imageOf(roomOf(), { ...config, romImage: '' }), 'large')
  assert.equal(imageOf(roomOf(NINTENDO_64), config), 'large')
  assert.equal(imageOf(roomOf({ isExtraCore: true }), config), 'large')
  assert.equal(imageOf(roomOf({}, { gpu: { mode: 'auto' } }), config), 'large')
  assert.equal(imageOf(roomOf({}, { runner: { image: 'own' } }), config), 'own')
})

test("seats come from the deepest override, then from the collection's room, then from the scan", () => {
  const rom = { ...GAME_BOY, path: 'nes/party/a.nes', seats: 2, hasUnknownPlayers: true } as unknown as VolumeRom
  const ofFolder = { path: 'NES', seats: 4 }
  for (const { room, rules, seats, isDefault = false } of [
    { room: {}, rules: [{ path: 'gb', seats: 3 }], seats: 2, isDefault: true },
    { room: { session: { seats: 3 } }, rules: [], seats: 3 },
    { room: { session: { seats: 3, maxParticipants: 3 } }, rules: [ofFolder], seats: 4 },
    { room: {}, rules: [ofFolder, { path: rom.path, seats: 1 }, { path: 'nes/party', seats: 3 }], seats: 1 },
  ]) {
    const { session } = roomOf(rom, room, new Overrides(rules)).spec
    assert.equal(session.seats, seats)
    assert.ok(session.maxParticipants >= seats)
    assert.equal(hasDefaultSeats({ room } as never, rom, new Overrides(rules)), isDefault)
  }
})

test("a whole collection's seats plug no multitap into a game for two, which stays in the small image", () => {
  const [nes, room] = [{ path: 'nes/a.nes', core: 'nestopia', seats: 2 }, { session: { seats: 4 } }]
  const forTwo = roomOf(nes, room)
  assert.deepEqual(forTwo.spec.runner.launchCommand.slice(4), ['--device=2:1', '/games/nes/a.nes'])
  assert.deepEqual([forTwo.spec.session.seats, imageOf(forTwo, { ...CONFIG, romImage: 'small' })], [4, 'small'])
  const overrides = new Overrides([{ path: 'nes', seats: 3 }])
  for (const { spec } of [roomOf(nes), roomOf({ ...nes, seats: 4 }, room), roomOf(nes, room, overrides)])
    assert.deepEqual(spec.runner.launchCommand.slice(4), ['/games/nes/a.nes'])
})

test('a cartridge gets run-ahead, unless the collection sets that variable', () => {
  const [on, off] = ['1', '0'].map((value) => [{ name: 'RETROARCH_RUN_AHEAD', value }])
  assert.deepEqual(roomOf().spec.runner.env, on)
  assert.deepEqual(roomOf({}, { runner: { env: off } }).spec.runner.env, off)
  assert.deepEqual(roomOf(NINTENDO_64).spec.runner.env, [])
  assert.deepEqual(roomOf({ database: 'Nintendo - Family Computer Disk System', core: 'nestopia' }).spec.runner.env, [])
})
