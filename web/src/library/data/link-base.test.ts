// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict'
import { test } from 'node:test'
import { isLoopback, linkBase, nearbyBase } from './link-base.ts'

test('links keep the LAN address that the host had to use instead of the .local name', () => {
  const [name, address] = ['https://nestri-1a2b3c.local:8088', 'https://192.168.1.5:8088']
  assert.equal(linkBase(`${address}/?host`, name), address)
  assert.equal(linkBase('https://localhost:8088/?host', name), name)
  assert.equal(linkBase(`${address}/`, 'https://games.example.org'), 'https://games.example.org')
  assert.equal(linkBase('https://example.org/games/?host', undefined), 'https://example.org/games')
})

test("a phone gets the screen's own address, unless that works only on its machine", () => {
  assert.equal(nearbyBase('https://192.0.2.7:8080/?play', 'https://games.example.org'), 'https://192.0.2.7:8080')
  assert.equal(nearbyBase('https://[::1]:8080/?play', 'https://den.local:8080'), 'https://den.local:8080')
  assert.equal(isLoopback(nearbyBase('http://localhost:8080/?play', undefined)), true)
  assert.equal(isLoopback('https://localhost.example.org/'), false)
})
