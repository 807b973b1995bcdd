// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { addressesOf, plan } from './load-balancers.ts'
import type { Service } from './load-balancers.ts'

const pool = addressesOf('10.222.3.248/29')
const service = (name: string, spec: Service['spec'], ip?: string): Service => ({
  metadata: { name, uid: name },
  spec,
  status: { loadBalancer: ip === undefined ? {} : { ingress: [{ ip }] } },
})
const summary = (services: Service[]): string[] =>
  plan(services, pool).map((one) => `${one.service.metadata.name} ${one.address}`)

test('a pool is a network without its first and its last address', () => {
  assert.deepEqual(
    pool,
    ['249', '250', '251', '252', '253', '254'].map((end) => `10.222.3.${end}`),
  )
  assert.equal(addressesOf('10.222.3.128/25').length, 126)
})

test('services get the first free addresses, and those that have one are left alone', () => {
  const services = [
    service('a', { type: 'LoadBalancer' }),
    service('b', { type: 'LoadBalancer' }, '10.222.3.249'),
    service('c', { type: 'LoadBalancer', loadBalancerClass: 'nestri.io/cluster' }),
    service('d', { type: 'LoadBalancer', loadBalancerClass: 'example.com/other' }),
    service('e', { type: 'ClusterIP' }),
  ]
  assert.deepEqual(summary(services), ['a 10.222.3.250', 'c 10.222.3.251'])
})

test('a wanted address is given when it is free, else the service waits', () => {
  const requested = { type: 'LoadBalancer', loadBalancerIP: '10.222.3.254' }
  assert.deepEqual(summary([service('a', requested), service('b', requested)]), ['a 10.222.3.254'])
  assert.deepEqual(summary([service('a', { type: 'LoadBalancer', loadBalancerIP: '192.0.2.1' })]), [])
})

test('a service that is no load balancer any more loses its address', () => {
  assert.deepEqual(summary([service('a', { type: 'ClusterIP' }, '10.222.3.249')]), ['a '])
  assert.deepEqual(summary([service('a', { type: 'ClusterIP' }, '192.0.2.1')]), [])
})

test('when none is left, services wait', () => {
  const services = Array.from({ length: 8 }, (_, index) => service(`s${index}`, { type: 'LoadBalancer' }))
  assert.equal(plan(services, pool).length, 6)
})
