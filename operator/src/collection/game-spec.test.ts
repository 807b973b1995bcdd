// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Overrides, VolumeRom } from '@nestri/collections'
import { aRoom, CONFIG } from '../../test/support/room-fixtures.ts'
import { NESTRI_COLLECTION_DEFAULT_SPEC } from '../api/nestri-collection.gen.ts'
import { imageOf } from '../room/children/references.ts'
import { gameSpec } from './game-spec.ts'

const GAME_BOY = { path: 'gb/a.gb', database: 'Nintendo - Game Boy', core: 'gambatte', files: [], bios: {} }
const NINTENDO_64 = { database: 'Nintendo - Nintendo 64', core: 'mupen64plus_next', isExtraCore: true }

function roomOf(rom: object = {}, room: object = {}) {
  const collection = { ...NESTRI_COLLECTION_DEFAULT_SPEC, existingClaim: 'nas', coresPath: 'cores', room }
  const overrides = { of: () => ({ audience: [] }) } as unknown as Overrides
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
