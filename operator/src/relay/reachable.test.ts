// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { ReachInfo } from '@nestri/protocol'
import { aNode, aPodService, aRelay, aRelayPod, observed, aPodInfo } from '../../test/support/relay-fixtures.ts'
import type { Relay } from '../api/relay.ts'
import type { Observed } from './observed.ts'
import { planOf } from './plan.ts'
import { statusOf } from './status.ts'

const PUBLIC = { InternalIP: '10.0.0.5', ExternalIP: '203.0.113.5' }
const HOME = { InternalIP: '192.168.1.10' }

/** `Status Reason` of the condition, and the relay with the status that it then has. */
function judged(relay: Relay, change: Partial<Observed>): { says: string; message: string; next: Relay } {
  const all = observed(relay, { pods: new Map([[0, aRelayPod(0)]]), ...change })
  const status = statusOf(all, planOf(all))
  const found = status.conditions?.find(({ type }) => type === 'Reachable')
  return { says: `${found?.status} ${found?.reason}`, message: found?.message ?? '', next: { ...relay, status } }
}

/** What a pod reports that browsers are told `addresses` of. */
function reports(addresses: string[], reach: Partial<ReachInfo> = {}): Observed['podInfo'] {
  const podInfo = { addresses, ports: {}, found: addresses, viewers: [], ...reach }
  return new Map([[0, aPodInfo({ reach: podInfo })]])
}

test('outside is what is neither a node, a pod nor in a private network that they are in', () => {
  const nodes = [
    aNode('node-a', { ...PUBLIC, InternalDNS: 'node-a' }),
    aNode('node-b', { InternalIP: '2001:db8:5::b' }),
  ]
  const from = (...viewers: string[]): string =>
    judged(aRelay(), { nodes, podInfo: reports(['203.0.113.5', '10.0.0.5'], { viewers }) }).says
  for (const [what, ...viewers] of [
    ['a node', '10.0.0.5'],
    ['a node by its public address, as a router turns its own people back', '203.0.113.5'],
    ['a pod behind which a proxy is', '10.42.7.7'],
    ['a neighbour by IPv6', '2001:db8:5::77'],
    ['the machine itself', '127.0.0.1', '::1', 'fe80::1', '169.254.1.1'],
  ]) {
    assert.equal(from(...viewers), 'Unknown OnlyInside', what)
  }
  for (const [what, ...viewers] of [
    ['the internet', '198.51.100.4'],
    ['the internet by IPv6', '2001:db8:6::77'],
    ['another private network, as of a VPN', '192.168.7.7'],
    ['a page from outside, whose media came by a node', '10.0.0.5', '198.51.100.4'],
  ]) {
    assert.equal(from(...viewers), 'True ViewerConnected', what)
  }
})

test('a relay at home is reached when somebody else than the family has played', () => {
  const nodes = [aNode('node-a', HOME)]
  const alone = judged(aRelay(), { nodes, podInfo: reports(['192.168.1.10'], { viewers: ['192.168.1.23'] }) })
  assert.equal(alone.says, 'False PrivateAddress')
  assert.match(alone.message, /addresses: 192\.168\.1\.10; the last viewer came from 192\.168\.1\.23\./)
  const relay = aRelay({ exposure: { addresses: ['home.example.org', '192.168.1.10'] } })
  const addresses = relay.spec.exposure.addresses
  const found = ['203.0.113.7', '192.168.1.10']
  const family = judged(relay, {
    nodes,
    podInfo: reports(addresses, { found, viewers: ['192.168.1.23', '203.0.113.7'] }),
  })
  assert.equal(family.says, 'Unknown OnlyInside')
  assert.match(family.message, /the last one from 192\.168\.1\.23\./)
  const friend = judged(relay, {
    nodes,
    podInfo: reports(addresses, { found, viewers: ['198.51.100.4', '192.168.1.23'] }),
  })
  assert.equal(friend.says, 'True ViewerConnected')
})

test('a load balancer that has only a name is outside where the name has a public address', () => {
  const relay = aRelay({ exposure: { type: 'LoadBalancer' } })
  const name = 'k8s-play.elb.eu-central-1.amazonaws.com'
  const status = { loadBalancer: { ingress: [{ hostname: name }] } }
  const podServices = new Map([[0, aPodService(0, { spec: { type: 'LoadBalancer' }, status })]])
  const looked = (...found: string[]): string =>
    judged(relay, { podServices, podInfo: reports([name], { found }) }).says
  assert.equal(looked(name), 'False NameNotFound')
  assert.equal(looked('10.0.3.4', '10.0.5.6'), 'False PrivateAddress')
  assert.equal(looked('203.0.113.20', '203.0.113.21'), 'Unknown NobodyYet')
  assert.equal(judged(relay, { podServices }).says, 'Unknown NobodyYet', 'before its pod has said anything')
})

test('viewers who come by a TURN server need no address of the relay', () => {
  const relay = aRelay({ exposure: { type: 'ClusterIP' }, turn: { servers: ['turn:turn.example.org'] } })
  const podServices = new Map([[0, aPodService(0, { spec: { type: 'ClusterIP', clusterIPs: ['10.96.0.7'] } })]])
  assert.equal(judged(relay, { podServices, podInfo: reports(['10.96.0.7']) }).says, 'Unknown NobodyYet')
  const closed = aRelay({ exposure: { type: 'ClusterIP' } })
  assert.equal(judged(closed, { podServices, podInfo: reports(['10.96.0.7']) }).says, 'False PrivateAddress')
})

test('who has connected once has proved it, until browsers are sent elsewhere', () => {
  const nodes = [aNode('node-a', PUBLIC)]
  const addresses = ['203.0.113.5', '10.0.0.5']
  const { next } = judged(aRelay(), { nodes, podInfo: reports(addresses, { viewers: ['198.51.100.4'] }) })
  const restarted = judged(next, { nodes, podInfo: reports(addresses) })
  assert.equal(restarted.says, 'True ViewerConnected', 'the pod is new')
  assert.equal(judged(next, { nodes, pods: new Map() }).says, 'True ViewerConnected', 'the pod is being replaced')
  const edited = (spec: Parameters<typeof aRelay>[0]): Relay => {
    const relay = aRelay(spec)
    return { ...restarted.next, spec: relay.spec, metadata: { ...relay.metadata, generation: 2 } }
  }
  const scaled = judged(edited({ replicas: 2 }), { nodes, podInfo: reports(addresses) })
  assert.equal(scaled.says, 'True ViewerConnected', 'the addresses are the same')
  const elsewhere = edited({ exposure: { addresses: ['203.0.113.99'] } })
  const old = reports(addresses, { viewers: ['198.51.100.4'] })
  assert.equal(
    judged(elsewhere, { nodes, podInfo: old }).says,
    'Unknown NobodyYet',
    'the pod has not read its new address',
  )
  assert.equal(judged(edited({ exposure: { type: 'LoadBalancer' } }), { nodes }).says, 'Unknown AddressPending')
})

test('an operator that has just started leaves what was said, until it has heard the pods', () => {
  const nodes = [aNode('node-a', PUBLIC)]
  const addresses = ['203.0.113.5', '10.0.0.5']
  const { says, next } = judged(aRelay(), { nodes, podInfo: reports(addresses, { viewers: ['10.0.0.9'] }) })
  assert.equal(says, 'Unknown OnlyInside')
  const silent = new Map([[0, aPodInfo({ connected: false })]])
  assert.equal(judged(next, { nodes, podInfo: silent }).says, 'Unknown OnlyInside')
  assert.equal(judged(next, { nodes, podInfo: reports(addresses) }).says, 'Unknown NobodyYet')
})
