// SPDX-License-Identifier: Apache-2.0
// Rooms get their GPU from a real device plugin and from a real DRA driver, and see the device that was allocated to them
// and no other. The devices are no GPUs: what is proven is who gets which.

import assert from 'node:assert/strict'
import { after, before, describe } from 'node:test'
import { waitFor } from '@nestri/runtime'
import '@nestri/testing/end-process'
import {
  inRunner,
  relayIs,
  relayObject,
  roomIs,
  roomObject,
  roomOf,
  roomSays,
  untilGone,
} from '../support/cluster/rooms.ts'
import { install, openNamespace, openSuite, step } from '../support/cluster/suite.ts'
import type { Place, Suite } from '../support/cluster/suite.ts'

const NAMESPACE = 'e2e-gpu'
const RESOURCE = 'example.com/resource'
const CLASS = 'nestri-e2e'
const DRIVER = 'test-driver.cdi.k8s.io'

interface Claim {
  metadata: { name: string; ownerReferences?: { name: string }[] }
  status?: { allocation?: { devices?: { results?: { device: string; driver: string }[] } } }
}

describe('rooms with a GPU', async () => {
  const suite: Suite = await openSuite()
  let place: Place
  const skip = suite.cluster === undefined

  before(async () => {
    if (skip) return
    // The cluster's devices stand for a vendor's.
    await install(suite, [`gpu.resources.nvidia={${RESOURCE}}`, `gpu.deviceClasses.nvidia=${CLASS}`])
    place = await openNamespace(suite, NAMESPACE)
    const selectors = [{ cel: { expression: `device.driver == '${DRIVER}'` } }]
    const deviceClass = { apiVersion: 'resource.k8s.io/v1', kind: 'DeviceClass', metadata: { name: CLASS } }
    await suite.kubectl.applyObjects(NAMESPACE, relayObject('nestri'), { ...deviceClass, spec: { selectors } })
    await relayIs(suite, NAMESPACE, 'nestri')
  })
  after(async () => {
    if (skip) return
    await place?.[Symbol.asyncDispose]()
    await suite.kubectl.run(['delete', 'deviceclass', CLASS, '--ignore-not-found'])
    await install(suite)
  })

  const applyRooms = async (names: readonly string[], allocation: string): Promise<void> => {
    const gpu = { mode: 'exclusive', vendor: 'nvidia', allocation }
    await suite.kubectl.applyObjects(NAMESPACE, ...names.map((name) => roomObject(name, { gpu })))
  }
  const deleteRooms = async (...names: string[]): Promise<void> => {
    await suite.kubectl.run(['delete', 'nr', ...names, '-n', NAMESPACE])
    await untilGone(
      suite,
      NAMESPACE,
      names.map((name) => `pod/${name}-runner`),
    )
  }

  /** The device of a room's claim, which its runner sees prepared and no other. */
  const claimedDevice = async (room: string, name: string): Promise<string> => {
    const claim = await suite.kubectl.get<Claim>(NAMESPACE, ['resourceclaim', name])
    const [result, ...more] = claim?.status?.allocation?.devices?.results ?? []
    assert.deepEqual([result?.driver, more.length], [DRIVER, 0])
    // The driver's CDI file sets one variable for each device of the claim.
    const variables = (await inRunner(suite, NAMESPACE, room, 'env | grep ^claim_')).split('\n')
    assert.deepEqual(variables, [`claim_${name.replaceAll('-', '_')}_gpu=true`])
    return result?.device ?? ''
  }

  if (skip) return

  step(
    'each see the one device that the device plugin gave them; who comes third waits and is told its place',
    async () => {
      await applyRooms(['first', 'second'], 'extendedResource')
      const seen: string[] = []
      for (const room of ['first', 'second']) {
        const { status } = await roomIs(suite, NAMESPACE, room, 'Streaming')
        assert.deepEqual([status?.gpu?.allocation, status?.gpu?.resource], ['extendedResource', RESOURCE])
        seen.push(await inRunner(suite, NAMESPACE, room, 'ls /tmp | grep ^Dev-'))
        assert.match(
          await inRunner(suite, NAMESPACE, room, 'echo $NVIDIA_DRIVER_CAPABILITIES'),
          /graphics.*video|video.*graphics/,
        )
      }
      const unused = await roomSays(suite, NAMESPACE, 'first', { type: 'GPUUsed', reason: 'EncodedOnCPU' })
      assert.match(unused.message ?? '', /example\.com\/resource is reserved, but nestrix264enc encodes on the CPU: \w/)
      assert.deepEqual(seen.toSorted(), ['Dev-1', 'Dev-2'], 'one device each, and not the same')

      await applyRooms(['third'], 'extendedResource')
      const said = await roomSays(suite, NAMESPACE, 'third', { type: 'PodScheduled', reason: 'WaitingForGPU' })
      assert.match(said.message ?? '', /every example\.com\/resource.*is in use; the room is number 1 of 1/s)
      const { status } = await roomOf(suite, NAMESPACE, 'third')
      assert.deepEqual([status?.phase, status?.queue?.position, status?.queue?.length], ['Queued', 1, 1])
      await deleteRooms('first')
      await roomIs(suite, NAMESPACE, 'third', 'Streaming')
      assert.equal(
        await inRunner(suite, NAMESPACE, 'third', 'ls /tmp | grep ^Dev-'),
        seen[0],
        'the device that became free',
      )
      await deleteRooms('second', 'third')
    },
  )

  step('each see what the DRA driver prepared for their claim', async () => {
    const rooms = ['claims', 'claims-too']
    await applyRooms(rooms, 'resourceClaim')
    const devices: string[] = []
    for (const room of rooms) {
      const { status } = await roomIs(suite, NAMESPACE, room, 'Streaming')
      assert.deepEqual([status?.gpu?.allocation, status?.gpu?.resource], ['resourceClaim', CLASS])
      devices.push(await claimedDevice(room, status?.gpu?.claimName ?? ''))
    }
    assert.deepEqual(devices.toSorted(), ['device-00', 'device-01'], 'one device each, and not the same')
    await deleteRooms(...rooms)
    await waitFor(async () => (await suite.kubectl.list(NAMESPACE, ['resourceclaims'])).length === 0, {
      what: 'the end of the claims',
      deadlineMs: 60_000,
      everyMs: 300,
    })
  })
})
