// SPDX-License-Identifier: Apache-2.0
// When a room has its NetworkPolicy. What a network makes of it is tested in e2e/cluster/network.test.ts.

import assert from 'node:assert/strict'
import { after, before, test } from 'node:test'
import { applyCrds, startApiServer } from '@nestri/cluster'
import type { ApiServer } from '@nestri/cluster'
import { waitFor } from '@nestri/runtime'
import type { NetworkPolicy } from '../../src/kube/objects.ts'
import { startOperator } from '../support/operator.ts'
import { RoomWorld } from '../support/room-world.ts'

let server: ApiServer

before(async () => {
  server = await startApiServer({ audit: 'Metadata' })
  await applyCrds(server, new URL('../../../crds', import.meta.url).pathname)
})
after(async () => await server.stop())

const pathIn = (namespace: string): string =>
  `/apis/networking.k8s.io/v1/namespaces/${namespace}/networkpolicies/doom.runner`

async function untilOwners(namespace: string, kinds: string): Promise<void> {
  const owners = async (): Promise<string> => {
    const { json } = await server.request<NetworkPolicy>('GET', pathIn(namespace))
    return (json.metadata.ownerReferences ?? []).map(({ kind }) => kind).join()
  }
  await waitFor(async () => (await owners()) === kinds, { what: `a policy of "${kinds}"`, deadlineMs: 30_000 })
}

test('the policy is there before the game and as long as it, comes back, and goes when it is switched off', async () => {
  await using world = await RoomWorld.make(server, 'closed')
  {
    await using _operator = await startOperator(server, { namespace: 'closed', config: { networkPolicy: true } })
    await world.apply('doom')
    await world.play('doom')
    await untilOwners('closed', 'NestriRoom,Pod')
    const kinds = (await world.writes()).flatMap((write) => /\b(networkpolicies|pods) /.exec(write)?.[1] ?? [])
    assert.deepEqual(kinds, ['networkpolicies', 'pods', 'networkpolicies'])
    await server.request('DELETE', pathIn('closed'))
    await untilOwners('closed', 'NestriRoom,Pod')
  }
  await using _operator = await startOperator(server, { namespace: 'closed' })
  await untilOwners('closed', '')
})

test('no game starts while its policy is refused', async () => {
  await using world = await RoomWorld.make(server, 'wrong')
  const config = { networkPolicy: true, closedNetworks: ['10.0.0.0/88'] }
  await using _operator = await startOperator(server, { namespace: 'wrong', config })
  await world.apply('doom')
  const { message = '' } = await world.untilReason('doom', 'PodScheduled', 'AdmissionRefused')
  assert.match(message, /NetworkPolicy doom\.runner: .*10\.0\.0\.0\/88/)
  assert.equal(await world.kubelet.pod('doom-runner'), undefined)
})

test('a closed network that is written with a host address keeps no room from starting', async () => {
  await using world = await RoomWorld.make(server, 'cidr')
  const config = { networkPolicy: true, closedNetworks: ['203.0.113.7/24', '2001:db8::7/32'] }
  await using _operator = await startOperator(server, { namespace: 'cidr', config })
  await world.apply('doom')
  await world.untilPod('doom')
  const { json } = await server.request<NetworkPolicy>('GET', pathIn('cidr'))
  const closed = json.spec?.egress?.flatMap(({ to = [] }) => to.flatMap(({ ipBlock }) => ipBlock?.except ?? []))
  assert.deepEqual(closed, ['203.0.113.0/24', '2001:db8::/32'])
})

test('a room that enforces its sandbox has its policy before its pod, until it asks for the network host', async () => {
  await using world = await RoomWorld.make(server, 'own')
  await using _operator = await startOperator(server, { namespace: 'own' })
  await world.apply('doom', { gpu: { mode: 'none' }, sandbox: { network: 'none', enforce: true } })
  await world.untilPod('doom')
  await untilOwners('own', 'NestriRoom,Pod')
  assert.match((await world.writes()).find((write) => /\b(networkpolicies|pods) /.test(write)) ?? '', /networkpolicies/)
  await world.untilReason('doom', 'Confined', 'Enforced')
  await world.apply('doom', { gpu: { mode: 'none' }, sandbox: { network: 'host', enforce: true } })
  await untilOwners('own', '')
})
