// SPDX-License-Identifier: Apache-2.0
// What a cluster makes of a room's network and folders.

import assert from 'node:assert/strict'
import { test } from 'node:test'
import { condition, decide } from '../../support/decisions.ts'
import { aPod, aRoom, CONFIG } from '../../support/room-fixtures.ts'
import type { NetworkPolicy } from '../../../src/kube/objects.ts'
import { confined, confinedCondition, networkOf } from '../../../src/room/state/confinement.ts'

const ENFORCING = { ...CONFIG, enforceSandbox: true }
const storage = { library: { existingClaim: 'nas' }, folders: [{ path: '/games/quest', readOnly: true }] }
const QUEST = aRoom({ sandbox: { network: 'none' }, storage })

test('a room can tighten the network that the chart gives it, and never loosen it', () => {
  for (const [enforce, config, expected] of [
    [false, CONFIG, 'host host host'],
    [true, CONFIG, 'none internet host'],
    [false, ENFORCING, 'none internet host'],
    [false, { ...CONFIG, networkPolicy: true }, 'internet internet internet'],
    [true, { ...CONFIG, networkPolicy: true }, 'none internet internet'],
  ] as const) {
    const rooms = (['none', 'internet', 'host'] as const).map((network) => aRoom({ sandbox: { network, enforce } }))
    assert.equal(rooms.map(({ spec }) => networkOf(spec, config)).join(' '), expected)
  }
})

test('a released room starts without a policy, and its condition names the ignored fields', () => {
  const plan = decide({ room: QUEST })
  assert.ok(plan.create !== undefined && plan.networkPolicy === undefined)
  assert.match(
    condition(plan, 'Confined').message ?? '',
    /spec.sandbox.network and spec.storage.folders are ignored. Set sandbox.enforce/,
  )
})

test("the network none allows only the relay and the cluster's name servers", () => {
  const config = { ...ENFORCING, closedNetworks: ['10.0.0.0/8'], nameServers: ['192.0.2.10', '192.0.2.1:54'] }
  const plan = decide({ room: QUEST, config })
  const [dns, openShift, relay, ...others] = (plan.networkPolicy as NetworkPolicy).spec?.egress ?? []
  assert.deepEqual(dns?.to, [
    { namespaceSelector: {} },
    { ipBlock: { cidr: '10.0.0.0/8' } },
    { ipBlock: { cidr: '192.0.2.10/32' } },
  ])
  assert.deepEqual(
    [dns, openShift].flatMap((rule) => rule?.ports?.map(({ port }) => port)),
    [53, 53, 5353, 5353],
  )
  assert.equal(relay?.to?.[0]?.podSelector?.matchLabels?.['nestri.io/relay'], 'main')
  assert.deepEqual([others, condition(plan, 'Confined').reason], [[], 'Enforced'])
})

test('the condition also names what enforcement cannot apply', () => {
  const specWith = (path: string, readOnly: boolean) =>
    aRoom({ storage: { ...storage, folders: [{ path, readOnly }] } }).spec
  for (const [subject, words] of [
    [{ spec: QUEST.spec, pod: aPod() }, /until the next runner/],
    [{ spec: { ...QUEST.spec, relayURL: 'wss://relay.example' } }, /spec.relayURL needs the internet/],
    [{ spec: specWith('~/roms', true) }, /ignored for ~\/roms/],
    [{ spec: specWith('/games/scores', false) }, /library.readOnly is true/],
  ] as const)
    assert.match(confined({ ...subject, config: ENFORCING })?.message ?? '', words)
})

test('a room that asks for nothing has the condition only if it had it before', () => {
  const subject = { spec: aRoom().spec, config: CONFIG }
  assert.equal(confinedCondition(subject, []), undefined)
  assert.equal(confinedCondition(subject, [{ type: 'Confined' }])?.status, 'True')
})
