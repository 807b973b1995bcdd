// SPDX-License-Identifier: Apache-2.0

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ExitError } from '@nestri/runtime'
import { aRoom, observed } from '../test/support/room-fixtures.ts'
import { makeConfig } from './config.ts'
import { chooseGpu } from './room/state/gpu.ts'

test('images are told by flavor, digests included', () => {
  const { room } = makeConfig({ NESTRI_RUNNER_IMAGES: 'demo=r.example/a@sha256:ab,steam=r.example/b:1' }, 'me')
  assert.deepEqual(room.runnerImages, { demo: 'r.example/a@sha256:ab', steam: 'r.example/b:1' })
})

test('a vendor may have several resources, and the others keep none', () => {
  const { room } = makeConfig({ NESTRI_GPU_RESOURCES: 'intel=gpu.intel.com/xe|gpu.intel.com/i915' }, 'me')
  assert.deepEqual(room.gpu.intel.resources, ['gpu.intel.com/xe', 'gpu.intel.com/i915'])
  assert.deepEqual(room.gpu.nvidia.resources, [])
})

test('without configuration the vendors have their usual resources and classes', () => {
  const { room } = makeConfig({}, 'me')
  assert.deepEqual(room.gpu.nvidia.resources, ['nvidia.com/gpu'])
  assert.deepEqual(room.gpu.nvidia.sharedResources, ['nvidia.com/gpu.shared'])
  assert.equal(room.gpu.amd.deviceClass, 'gpu.amd.com')
})

test('user namespaces are said as before, and by themselves decided room by room', () => {
  const said = (text?: string): string => makeConfig({ NESTRI_USER_NAMESPACES: text }, 'me').room.userNamespaces
  assert.deepEqual(
    [said(), said('true'), said('yes'), said('false'), said('0')],
    ['auto', 'true', 'true', 'false', 'false'],
  )
})

test('ids and pull policy are for relays and runners alike, groups of devices for runners', () => {
  const env = { NESTRI_PLATFORM_IDS: 'true', NESTRI_IMAGE_PULL_POLICY: 'always', NESTRI_GPU_DEVICE_GROUPS: '44, 992' }
  const { room, relay } = makeConfig(env, 'me')
  assert.deepEqual([room.platformIds, relay.platformIds], [true, true])
  assert.deepEqual([room.imagePullPolicy, relay.imagePullPolicy], ['Always', 'Always'])
  assert.deepEqual(room.deviceGroups, [44, 992])
})

test('a replica is named by its pod, else by what the machine says', () => {
  assert.equal(makeConfig({ NESTRI_POD_NAME: 'operator-0' }, 'me').identity, 'operator-0')
  assert.equal(makeConfig({}, 'me').identity, 'me')
})

test('all wrong values are named at once, with status 78', () => {
  assert.throws(
    () => makeConfig({ NESTRI_GPU_RESOURCES: 'nvidea=x', NESTRI_ROOM_WORKERS: '0' }, 'me'),
    (error: unknown) =>
      error instanceof ExitError &&
      error.exitCode === 78 &&
      error.message.includes('NESTRI_GPU_RESOURCES=nvidea=x') &&
      error.message.includes('NESTRI_ROOM_WORKERS=0'),
  )
})

test('lists of GPUs can be emptied, and a room that needs one of them is told which', () => {
  const lists = { NESTRI_GPU_RESOURCES: 'none', NESTRI_GPU_SHARED_RESOURCES: 'none', NESTRI_GPU_DEVICE_CLASSES: 'none' }
  const { gpu } = makeConfig(lists, 'me').room
  assert.deepEqual([gpu.nvidia.resources, gpu.nvidia.sharedResources, gpu.amd.deviceClass], [[], [], ''])
  const choice = chooseGpu(aRoom({ gpu: { mode: 'exclusive', vendor: 'amd' } }).spec.gpu, gpu, observed().cluster)
  assert.match(choice.kind === 'missing' ? choice.wanted : '', /gpu\.resources\.amd is empty/)
})
