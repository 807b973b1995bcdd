// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { reachInfo } from '@nestri/protocol'
import * as v from 'valibot'
import { parseExposure } from './exposure.ts'
import type { Exposure } from './exposure.ts'
import { Reach } from './reach.ts'

const HOME = parseExposure('{"addresses":["home.example","192.168.1.10"],"ports":{"8089":30444}}')

function aReach(exposure: () => Exposure | undefined): Reach {
  const toIpAddresses = (addresses: readonly string[]): string[] =>
    addresses.map((one) => (one === 'home.example' ? '203.0.113.7' : one))
  return new Reach({ exposure, toIpAddresses })
}

test('operators are told what browsers are told, and from where the newest viewers came', () => {
  const reach = aReach(() => HOME)
  reach.saw('::ffff:192.168.1.23', '192.168.1.23')
  reach.saw('198.51.100.4', '')
  assert.deepEqual(reach.status, {
    addresses: ['home.example', '192.168.1.10'],
    ports: { 8089: 30_444 },
    found: ['203.0.113.7', '192.168.1.10'],
    viewers: ['198.51.100.4', '192.168.1.23'],
  })
})

test('who came before the relay was exposed in another way is no proof that it is reached now', () => {
  const file: { exposure?: Exposure } = {}
  const reach = aReach(() => file.exposure)
  const viewers = (): readonly string[] | undefined => reach.status?.viewers
  assert.equal(viewers(), undefined)
  file.exposure = HOME
  reach.saw('198.51.100.4')
  assert.deepEqual(viewers(), ['198.51.100.4'])
  file.exposure = parseExposure('{"addresses":["203.0.113.8"]}')
  assert.deepEqual(viewers(), [])
})

test('however many come, operators can read it', () => {
  const reach = aReach(() => HOME)
  for (let i = 0; i < 40; i += 1) reach.saw(`198.51.100.${i}`, `203.0.113.${i}`)
  assert.equal(reach.status?.viewers[0], '198.51.100.39')
  assert.ok(v.is(reachInfo, reach.status))
})
